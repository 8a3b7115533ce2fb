package io.whorl.cli.cluster;

import io.whorl.ClusterMember;
import io.whorl.NodeOperations;
import io.whorl.WhorlClient;
import io.whorl.api.AccessDeniedException;
import io.whorl.api.WhorlException;
import io.whorl.cli.command.ShellWording;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One member's response to a query, or the reason why it did not respond.
 *
 * @param failure empty if the member responded
 */
record MemberReport<T>(ClusterMember member, Optional<T> response, String failure) {

    /** Queries all members, and returns the reports in the order of their addresses. */
    static <T> List<MemberReport<T>> ofAll(WhorlClient client, Function<NodeOperations, T> query) {
        return client.members().stream()
                .sorted(Comparator.comparing(ClusterMember::address))
                .map(member -> of(client, member, query))
                .toList();
    }

    /** @throws AccessDeniedException if the client lacks the right, which says nothing about the member's health */
    static <T> MemberReport<T> of(WhorlClient client, ClusterMember member, Function<NodeOperations, T> query) {
        try {
            return new MemberReport<>(member, Optional.of(query.apply(client.node(member.nodeId()))), "");
        } catch (AccessDeniedException e) {
            throw e;
        } catch (WhorlException e) {
            return new MemberReport<>(member, Optional.empty(), ShellWording.of(e.getMessage()));
        }
    }

    boolean isMissing() {
        return response.isEmpty();
    }

    String describeFailure() {
        return "no response from " + member.address() + ": " + failure;
    }

    /** Returns the JSON output for a member that did not respond. */
    StatusCommand.UnresponsiveMember unresponsive() {
        return new StatusCommand.UnresponsiveMember(member.nodeId(), member.address(), failure);
    }
}
