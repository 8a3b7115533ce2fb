package io.whorl.testkit.simulation.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.message.HintMessage;
import io.whorl.core.message.Message;
import io.whorl.core.message.Mutation;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.version.DotSet;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.Simulation;
import io.whorl.testkit.simulation.Violation;
import io.whorl.testkit.simulation.checks.ClientRequest;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Scripts, in the simulator, the faults that each rule of a follower exists for. No checker may report anything, and the
 * followers' checker must report the rule's planted bug.
 */
@Tag("slow")
class FollowerSchedulesTest {
    private static final long SEED = 1;

    private static final BiPredicate<SimulatedHost, Message> REPAIR =
            (to, message) -> message instanceof ReplicaMessage.Pull || message instanceof HintMessage;

    /** All ways in which a write reaches another replica. */
    private static final BiPredicate<SimulatedHost, Message> REPLICATION =
            REPAIR.or((to, message) -> message instanceof ReplicaMessage.Replicate);

    private FollowerScenario world;

    static Stream<PlantedBug> rules() throws IOException {
        try (InputStream catalog = Simulation.class.getResourceAsStream("planted-bugs.txt")) {
            return new String(catalog.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.endsWith(" scripted follower"))
                    .map(line -> PlantedBug.valueOf(line.split(" ")[0]));
        }
    }

    @ParameterizedTest
    @MethodSource("rules")
    void the_schedule_passes_all_checkers_without_the_bug(PlantedBug rule) {
        assertThat(violations(rule, Optional.empty())).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("rules")
    void the_followers_checker_catches_the_planted_bug(PlantedBug rule) {
        Checker expected =
                rule == PlantedBug.SOURCE_BEHIND_FLOOR ? Checker.FOLLOWER_WENT_BACK : Checker.FOLLOWER_DIVERGED;

        assertThat(violations(rule, Optional.of(rule)))
                .extracting(Violation::checker)
                .startsWith(expected)
                .isSubsetOf(Checker.FOLLOWER_WENT_BACK, Checker.FOLLOWER_DIVERGED);
    }

    private List<Violation> violations(PlantedBug rule, Optional<PlantedBug> planted) {
        world = new FollowerScenario(SEED, planted);
        switch (rule) {
            case POSITION_WITHOUT_RECORDS -> aBacklogNeedsSeveralResponses();
            case SOURCE_BEHIND_FLOOR -> theNextMemberLacksADeliveredWrite();
            case LOST_WRITE_KEPT -> aDeliveredWriteIsLost();
            case LISTED_WITHOUT_MISSED -> aKeyIsDeletedDuringALongAbsence();
            case LISTING_ENDS_AT_LAST_SEEN -> aKeyBehindTheCursorIsWritten();
            case CLOSING_ADOPTED_UNCHECKED -> actorsAreRetiredDuringAnAbsence();
            case REPAIRED_DELETE_NOT_DELIVERED -> aDeleteIsReadRepairedAndThenLost();
            case DELIVERED_BEFORE_STORED -> aFullDiskRejectsAWrite();
            case CACHED_BEHIND_POSITION -> aQuorumLagsBehindTheSource();
            case STAMP_OUTLIVES_WRITE -> aQuietPartitionIsWritten();
            default -> throw new AssertionError("there is no schedule for " + rule);
        }
        return world.healAndCheck();
    }

    /** A partition has a poll at its source only after a change; otherwise it is watched. */
    private void startViewWithAParkedPoll() {
        world.startView();
        world.write(world.a, "recent", "v");
        world.run(100);
    }

    private void aBacklogNeedsSeveralResponses() {
        world.startView();
        world.stopView();
        for (int i = 0; i < 10; i++) {
            world.write(world.a, "k" + i, i + "v".repeat(2_000));
        }
        world.resumeView();
    }

    private void theNextMemberLacksADeliveredWrite() {
        world.write(world.a, "k", "old");
        startViewWithAParkedPoll();
        world.lose(REPLICATION);
        world.followThrough(world.b);
        world.startWrite(world.a, "k", "new");
        world.run(50);
        // A delete that has seen nothing gives B a new dot for the key, whose value there is still the old one.
        world.startWrite(world.b, "k", new Mutation(null, DotSet.empty(), 0));
        world.run(1_000);
    }

    private void aDeliveredWriteIsLost() {
        world.write(world.b, "k", "old");
        world.startView();
        writeOnlyToTheUnsyncedDiskOfA("k", "lost");
        world.followThrough(world.b);
        world.a.crashAndLoseAllUnsynced();
    }

    private void writeOnlyToTheUnsyncedDiskOfA(String key, String value) {
        world.run(5_000);
        world.lose(REPLICATION);
        world.a.disk().faults().holdSyncsUntil(world.kernel.now() + Kernel.SECOND);
        world.startWrite(world.a, key, value);
        world.run(50);
    }

    private void aKeyIsDeletedDuringALongAbsence() {
        world.write(world.a, "k", "v");
        world.startView();
        world.stopView();
        world.write(world.a, "k", null);
        world.run(120_000);
        world.resumeView();
    }

    private void aKeyBehindTheCursorIsWritten() {
        for (int i = 0; i < 3; i++) {
            world.write(world.a, "k" + i, i + "v".repeat(300_000));
        }
        world.betweenPages(() -> world.startWrite(world.a, "a", "behind"));
        world.startView();
    }

    private void actorsAreRetiredDuringAnAbsence() {
        world.write(world.a, "k", "old");
        world.startView();
        world.stopView();
        world.write(world.a, "k", "new");
        world.restart(world.a);
        world.runUntil("actors are retired", () -> world.retired().latestNumber() > 0);
        world.run(5_000);
        world.resumeView();
    }

    private void aDeleteIsReadRepairedAndThenLost() {
        world.followThrough(world.b);
        world.write(world.b, "k", "v");
        world.startView();
        writeOnlyToTheUnsyncedDiskOfA("k", null);
        world.lose(REPAIR);
        assertThat(world.read(world.a, "k").siblings()).isEmpty();
        world.run(50);
        world.a.crashAndLoseAllUnsynced();
        world.run(10_000);
        assertThat(world.read(world.c, "k").siblings())
                .as("read repair has kept the delete")
                .isEmpty();
    }

    private void aFullDiskRejectsAWrite() {
        world.write(world.a, "earlier", "v");
        startViewWithAParkedPoll();
        world.a.disk().faults().fullUntil(world.kernel.now() + 100 * Kernel.MILLI);
        ClientRequest rejected = world.startWrite(world.a, "rejected", "r");
        world.runUntil("the write ends", () -> rejected.ended);
        world.run(15_000);
        world.write(world.a, "stored", "s");
    }

    private void aQuietPartitionIsWritten() {
        world.write(world.a, "k", "old");
        world.startView();
        world.run(30_000);
        world.write(world.a, "k", "new");
    }

    private void aQuorumLagsBehindTheSource() {
        world.write(world.a, "k", "old");
        world.startCache();
        assertThat(world.readThroughCache(world.b, "k")).isTrue();
        world.lose(REPLICATION.or((to, message) -> to == world.a));
        world.startWrite(world.a, "k", "new");
        world.run(50);
        world.readThroughCache(world.b, "k");
    }
}
