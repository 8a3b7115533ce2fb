package io.whorl.core.feature.register;

import io.whorl.core.message.RegisterMessage.ListedRegister;
import io.whorl.core.message.RegisterMessage.RegisterReplicaResponse;
import io.whorl.core.ring.NodeId;
import io.whorl.core.version.ByteKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The registers that several replicas have, merged from one page of each replica's list.
 *
 * @param rows the copies by key, up to the last key that the pages of all replicas cover
 * @param end that last key, after which the next pages start; null if there are no further pages
 */
public record RegisterListing(SortedMap<ByteKey, RegisterCopies> rows, ByteKey end) {

    /** The copies of one register, by replica node. */
    public static final class RegisterCopies {
        public final Map<NodeId, ListedRegister> byNode = new LinkedHashMap<>();

        public ListedRegister newest() {
            ListedRegister newest = null;
            for (ListedRegister copy : byNode.values()) {
                int byTerm = newest == null ? 1 : copy.term().compareTo(newest.term());
                newest = byTerm > 0 || byTerm == 0 && copy.version() > newest.version() ? copy : newest;
            }
            return newest;
        }
    }

    public static RegisterListing of(Map<NodeId, RegisterReplicaResponse> responses) {
        ByteKey end = null;
        for (RegisterReplicaResponse response : responses.values()) {
            if (response.more()) {
                ByteKey last = new ByteKey(
                        response.listed().get(response.listed().size() - 1).key());
                end = end == null || last.compareTo(end) < 0 ? last : end;
            }
        }
        SortedMap<ByteKey, RegisterCopies> rows = new TreeMap<>();
        for (Map.Entry<NodeId, RegisterReplicaResponse> entry : responses.entrySet()) {
            for (ListedRegister listed : entry.getValue().listed()) {
                ByteKey key = new ByteKey(listed.key());
                if (end == null || key.compareTo(end) <= 0) {
                    rows.computeIfAbsent(key, absent -> new RegisterCopies())
                            .byNode
                            .put(entry.getKey(), listed);
                }
            }
        }
        return new RegisterListing(rows, end);
    }
}
