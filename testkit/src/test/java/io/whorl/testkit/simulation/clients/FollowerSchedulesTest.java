package io.whorl.testkit.simulation.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.message.HintMessage;
import io.whorl.core.message.Message;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.Violation;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Scripts, in the simulator, faults that random seeds seldom combine: a delete reaches a follower's source only through
 * read repair, and its coordinator then loses it.
 */
@Tag("slow")
class FollowerSchedulesTest {
    private static final long SEED = 1;

    private static final BiPredicate<SimulatedHost, Message> REPAIR =
            (to, message) -> message instanceof ReplicaMessage.Pull || message instanceof HintMessage;

    /** All ways in which a write reaches another replica. */
    private static final BiPredicate<SimulatedHost, Message> REPLICATION =
            REPAIR.or((to, message) -> message instanceof ReplicaMessage.Replicate);

    @Test
    void a_view_receives_a_delete_that_only_read_repair_has_kept() {
        assertThat(violations(Optional.empty())).isEmpty();
    }

    @Test
    void the_followers_checker_catches_a_source_that_does_not_send_that_delete() {
        assertThat(violations(Optional.of(PlantedBug.REPAIRED_DELETE_NOT_DELIVERED)))
                .extracting(Violation::checker)
                .containsExactly(Checker.FOLLOWER_DIVERGED);
    }

    private static List<Violation> violations(Optional<PlantedBug> planted) {
        FollowerScenario world = new FollowerScenario(SEED, planted);
        world.followThrough(world.b);
        world.write(world.b, "k", "v");
        world.startView();
        world.run(5_000);

        world.lose(REPLICATION);
        world.a.disk().faults().holdSyncsUntil(world.kernel.now() + Kernel.SECOND);
        world.startWrite(world.a, "k", null);
        world.run(50);
        world.lose(REPAIR);
        assertThat(world.read(world.a, "k").siblings()).isEmpty();
        world.run(50);

        world.a.crashAndLoseAllUnsynced();
        world.run(10_000);
        assertThat(world.read(world.c, "k").siblings())
                .as("read repair has kept the delete")
                .isEmpty();
        return world.healAndCheck();
    }
}
