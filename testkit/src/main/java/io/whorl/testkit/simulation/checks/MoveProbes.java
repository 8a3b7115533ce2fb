package io.whorl.testkit.simulation.checks;

import io.whorl.core.ring.Move;
import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.testkit.simulation.world.Probe;
import io.whorl.testkit.simulation.world.ProbeCounters;
import java.util.Optional;

/** Counts the {@link Probe} hits for moves, by comparing consecutive epochs. */
final class MoveProbes {
    private MoveProbes() {}

    static void onEpochChange(ProbeCounters probes, ClusterState before, ClusterState after) {
        for (Move move : before.layout().moves()) {
            Optional<Move> next = after.layout().move(move.partition());
            boolean continues = next.filter(move::equals).isPresent();
            boolean excluded =
                    next.filter(entry -> entry.phase() == MovePhase.EXCLUDED).isPresent();
            boolean changed = !before.ring()
                    .preferenceList(move.partition())
                    .equals(after.ring().preferenceList(move.partition()));
            boolean transferring = move.phase() == MovePhase.COPYING;
            probes.hitIf(Probe.MOVE_FINISHED, !continues && transferring && changed);
            probes.hitIf(Probe.HOLDER_EXCLUDED, !continues && transferring && excluded);
            probes.hitIf(Probe.SLOT_REBUILT, !continues && move.phase() == MovePhase.EXCLUDED && changed);
            boolean aborted = move.incoming()
                    .filter(node -> after.layout().formerReplicas().stream()
                            .anyMatch(entry -> entry.node().equals(node)))
                    .isPresent();
            probes.hitIf(Probe.SLOT_ADDED, !continues && move.phase() == MovePhase.ADDING && !aborted);
            probes.hitIf(Probe.SLOT_REMOVED, !continues && move.phase() == MovePhase.REMOVING);
        }
        probes.hitIf(Probe.VOTERS_CHANGED, !before.voters().equals(after.voters()));
        probes.hitIf(
                Probe.REPLICA_DROPPED,
                after.layout().formerReplicas().size()
                        < before.layout().formerReplicas().size());
    }
}
