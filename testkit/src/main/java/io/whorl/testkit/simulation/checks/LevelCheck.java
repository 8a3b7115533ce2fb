package io.whorl.testkit.simulation.checks;

import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.world.FirstRelease;
import io.whorl.testkit.simulation.world.Probe;
import io.whorl.testkit.simulation.world.SimulatedHost;

/** Checks that the level of the cluster is raised only when every member supports the new level. */
final class LevelCheck {
    private LevelCheck() {}

    /** Called for each state that a node stores. */
    static void requireSupported(ClusterState state, History history) {
        for (Member member : state.members()) {
            SimulatedHost host = history.hostRegistry().hostOf(member.id());
            if (member.status() != Member.MembershipStatus.REMOVED
                    && host != null
                    && FirstRelease.runsOn(host)
                    && state.level() > ClusterLevel.FIRST) {
                history.reportViolation(
                        Checker.MEMBER_SHUT_OUT,
                        "epoch " + state.epoch() + " has level " + state.level() + ", which " + host
                                + " does not support");
            }
        }
        history.probes()
                .hitIf(
                        Probe.LEVEL_RAISED,
                        history.epochs()
                                .at(state.epoch() - 1)
                                .filter(before -> before.level() < state.level())
                                .isPresent());
    }
}
