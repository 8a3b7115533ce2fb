package io.whorl.core.feature.register.replica;

import io.whorl.core.ring.ReplicaId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The register replicas of one lane that need an operator.
 *
 * @param lost the replicas that reject requests because a majority was lost
 * @param unreadable the reason for each replica that has found unreadable data
 */
public record RegisterHealth(List<ReplicaId> lost, SortedMap<ReplicaId, String> unreadable) {

    public RegisterHealth {
        lost = List.copyOf(lost);
        unreadable = Collections.unmodifiableSortedMap(new TreeMap<>(unreadable));
    }
}
