package io.whorl.core.membership.liveness;

import static io.whorl.core.membership.liveness.DetectorNetwork.MILLI;
import static io.whorl.core.membership.liveness.DetectorNetwork.SECOND;
import static io.whorl.core.membership.liveness.DetectorNetwork.SETTINGS;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.membership.liveness.DetectorNetwork.DetectorProcess;
import io.whorl.core.message.LivenessMessage.PeerStatus;
import io.whorl.core.meter.Counter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests completeness, accuracy and local health awareness for many seeds. */
class FailureDetectorPropertyTest {
    private static final int SEEDS = 40;

    private static DetectorNetwork network(long seed) {
        DetectorNetwork network = new DetectorNetwork(seed, 3 + (int) (seed % 8));
        network.run(10 * SECOND);
        return network;
    }

    @Test
    void all_members_declare_a_crashed_member_dead_within_the_bound() {
        for (long seed = 0; seed < SEEDS; seed++) {
            DetectorNetwork network = network(seed);
            network.lossPercent = network.draw(15);
            DetectorProcess victim = network.any();
            if (seed % 2 == 0) {
                victim.crash();
            } else {
                victim.crashSilently();
            }
            long bound = maxFailureDetectionTime(network.processes.size());
            assertThat(network.runUntil(() -> network.allSee(victim, PeerStatus.DEAD), bound))
                    .as("seed %d, %d members", seed, network.processes.size())
                    .isTrue();
        }
    }

    @Test
    @Tag("slow")
    void message_loss_does_not_get_a_live_member_declared_dead() {
        for (long seed = 0; seed < SEEDS; seed++) {
            DetectorNetwork network = network(seed);
            network.lossPercent = 1 + network.draw(15);
            network.maxDelay = (20 + network.draw(300)) * MILLI;
            network.run(300 * SECOND);
            for (DetectorProcess process : network.processes) {
                assertThat(process.count(Counter.MEMBERS_DIED))
                        .as("seed %d", seed)
                        .isZero();
            }
        }
    }

    @Test
    @Tag("slow")
    void a_one_way_cut_of_a_single_link_gets_no_member_declared_dead() {
        for (long seed = 0; seed < SEEDS; seed++) {
            DetectorNetwork network = network(seed);
            DetectorProcess source = network.processes.get(0);
            DetectorProcess other = network.processes.get(1);
            network.cut(source, other);
            network.run(300 * SECOND);
            for (DetectorProcess process : network.processes) {
                assertThat(process.count(Counter.MEMBERS_DIED))
                        .as("seed %d", seed)
                        .isZero();
            }
            assertThat(isDegraded(source.detector.snapshot(other.id).orElseThrow()))
                    .as("seed %d: the node that cannot reach the member avoids it", seed)
                    .isTrue();
        }
    }

    @Test
    void a_paused_node_raises_its_health_multiplier_and_refutes_the_suspicion() {
        for (long seed = 0; seed < SEEDS; seed++) {
            DetectorNetwork network = network(seed);
            DetectorProcess paused = network.any();
            long pause = (10 + network.draw(110)) * SECOND;
            paused.pause(pause);
            network.run(pause);
            network.runUntil(() -> paused.count(Counter.OWN_PAUSES) > 0, SECOND);
            assertThat(paused.detector.healthMultiplier()).as("seed %d", seed).isEqualTo(8);
            assertThat(network.runUntil(
                            () -> network.allSee(paused, PeerStatus.ALIVE),
                            SETTINGS.maxRecoveryDetectionTime(network.processes.size())))
                    .as("seed %d: all members see the paused node as alive again", seed)
                    .isTrue();
            network.run(60 * SECOND);
            assertThat(paused.count(Counter.MEMBERS_DIED))
                    .as("seed %d: the paused node declared no member dead", seed)
                    .isZero();
            assertThat(paused.detector.refutationCounter()).as("seed %d", seed).isPositive();
            assertThat(paused.detector.healthMultiplier())
                    .as("seed %d: its health multiplier decreases again", seed)
                    .isLessThan(8);
        }
    }

    @Test
    @Tag("slow")
    void an_isolated_node_declares_no_member_dead() {
        for (long seed = 0; seed < SEEDS; seed++) {
            DetectorNetwork network = network(seed);
            DetectorProcess isolated = network.any();
            for (DetectorProcess other : network.processes) {
                network.cut(other, isolated);
                if (seed % 2 == 0) {
                    network.cut(isolated, other);
                }
            }
            network.run(300 * SECOND);
            assertThat(isolated.count(Counter.MEMBERS_DIED)).as("seed %d", seed).isZero();
            assertThat(isolated.count(Counter.CUT_OFF)).as("seed %d", seed).isPositive();
            network.heal();
            long bound = SETTINGS.maxRecoveryDetectionTime(network.processes.size());
            assertThat(network.runUntil(
                            () -> network.processes.stream()
                                    .allMatch(process -> network.allSee(process, PeerStatus.ALIVE)),
                            bound))
                    .as("seed %d", seed)
                    .isTrue();
            network.run(60 * SECOND);
            for (DetectorProcess process : network.processes) {
                long died = process.count(Counter.MEMBERS_DIED);
                assertThat(died)
                        .as("seed %d: only the isolated node was declared dead", seed)
                        .isLessThanOrEqualTo(process == isolated ? 0 : 1);
            }
        }
    }

    @Test
    void the_sides_of_a_network_partition_declare_each_other_dead_and_recover_after_it_heals() {
        for (long seed = 0; seed < SEEDS; seed++) {
            DetectorNetwork network = new DetectorNetwork(seed, 4 + (int) (seed % 5));
            network.run(10 * SECOND);
            int half = network.processes.size() / 2;
            for (DetectorProcess source : network.processes.subList(0, half)) {
                for (DetectorProcess other : network.processes.subList(half, network.processes.size())) {
                    network.cut(source, other);
                    network.cut(other, source);
                }
            }
            DetectorProcess first = network.processes.get(0);
            DetectorProcess last = network.processes.get(network.processes.size() - 1);
            long bound = maxFailureDetectionTime(network.processes.size());
            assertThat(network.runUntil(
                            () -> first.statusOf(last) == PeerStatus.DEAD && last.statusOf(first) == PeerStatus.DEAD,
                            bound))
                    .as("seed %d", seed)
                    .isTrue();
            network.heal();
            bound = SETTINGS.maxRecoveryDetectionTime(network.processes.size());
            assertThat(network.runUntil(
                            () -> network.processes.stream()
                                    .allMatch(process -> network.allSee(process, PeerStatus.ALIVE)),
                            bound))
                    .as("seed %d", seed)
                    .isTrue();
        }
    }

    @Test
    void a_restarted_member_is_alive_immediately_despite_updates_about_its_previous_incarnation() {
        for (long seed = 0; seed < SEEDS; seed++) {
            DetectorNetwork network = network(seed);
            DetectorProcess victim = network.any();
            victim.crash();
            network.run(network.draw(20_000) * MILLI);
            network.maxDelay = 3 * SECOND;
            network.run(network.draw(2_000) * MILLI);
            network.maxDelay = 20 * MILLI;
            victim.restart();
            assertThat(network.allSee(victim, PeerStatus.ALIVE))
                    .as("seed %d", seed)
                    .isTrue();
            network.processes.forEach(process -> process.outputs.clear());
            // Updates about the previous incarnation are still in flight.
            network.run(120 * SECOND);
            for (DetectorProcess process : network.processes) {
                assertThat(process.outputs)
                        .as("seed %d", seed)
                        .noneMatch(output -> output instanceof DetectorOutput.StatusChanged changed
                                && changed.member().member().equals(victim.id));
            }
            assertThat(victim.detector.refutationCounter()).as("seed %d", seed).isZero();
        }
    }

    @Test
    void an_idle_cluster_sends_one_probe_per_node_and_interval() {
        DetectorNetwork network = new DetectorNetwork(7, 10);
        network.run(10 * SECOND);
        long before = network.sent;
        network.run(100 * SECOND);
        assertThat(network.sent - before).isBetween(2 * 10 * 99L, 2 * 10 * 101L);
    }

    @Test
    void a_healed_link_is_used_again_before_its_regular_probe() {
        for (long seed = 0; seed < SEEDS; seed++) {
            DetectorNetwork network = network(seed);
            DetectorProcess source = network.processes.get(0);
            DetectorProcess other = network.processes.get(1);
            network.cut(source, other);
            network.run(60 * SECOND);

            network.heal();
            network.run(2 * SETTINGS.interval());

            assertThat(isDegraded(source.detector.snapshot(other.id).orElseThrow()))
                    .as("seed %d", seed)
                    .isFalse();
        }
    }

    @Test
    void a_late_confirmation_of_a_suspicion_is_not_taken_for_a_pause() {
        for (long seed = 0; seed < SEEDS; seed++) {
            DetectorNetwork network = network(seed);
            network.lossPercent = 40;
            network.any().crashSilently();
            network.run(60 * SECOND);
            for (DetectorProcess process : network.processes) {
                assertThat(process.count(Counter.OWN_PAUSES))
                        .as("seed %d", seed)
                        .isZero();
            }
        }
    }

    @Test
    void a_silent_link_to_another_zone_does_not_slow_down_detection_within_the_zone() {
        for (long seed = 0; seed < 20; seed++) {
            DetectorNetwork network = new DetectorNetwork(seed, 8);
            List<DetectorProcess> near = network.processes.subList(0, 3);
            for (DetectorProcess process : network.processes) {
                process.detector.setZones(id -> id.compareTo(near.get(2).id) <= 0 ? "near" : "far");
            }
            network.run(10 * SECOND);
            for (DetectorProcess far : network.processes.subList(3, 8)) {
                near.forEach(process -> network.cut(process, far));
                near.forEach(process -> network.cut(far, process));
            }
            FailureDetector observer = near.get(0).detector;
            assertThat(network.runUntil(() -> observer.healthMultiplier() > 0, 60 * SECOND))
                    .as("seed %d: the timeouts have grown", seed)
                    .isFalse();

            DetectorProcess victim = near.get(2);
            victim.crash();
            long bound = 2 * SETTINGS.interval() + SETTINGS.minSuspicionTimeout(8);
            assertThat(network.runUntil(() -> near.get(0).statusOf(victim) == PeerStatus.DEAD, 2 * bound))
                    .as("seed %d", seed)
                    .isTrue();
        }
    }

    /**
     * Returns the maximum time until every member that is not isolated declares a crashed member dead, even at the
     * maximum local health multiplier. It covers the wait for the member's turn, the probe, and the maximum suspicion
     * timeout, which restarts if the observer was isolated in the meantime.
     */
    private static long maxFailureDetectionTime(int members) {
        long maxInterval = SETTINGS.interval() * (1 + LivenessSettings.MAX_HEALTH_MULTIPLIER);
        return 2L * members * maxInterval + 2 * maxInterval + 2 * SETTINGS.maxSuspicionTimeout(members);
    }

    private static boolean isDegraded(MemberLiveness member) {
        return member.status() != PeerStatus.ALIVE || !member.direct();
    }
}
