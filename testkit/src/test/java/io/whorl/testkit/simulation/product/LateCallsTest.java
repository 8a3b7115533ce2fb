package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.CompositeKey;
import io.whorl.api.Counters;
import io.whorl.api.Outcome;
import io.whorl.api.Registers;
import io.whorl.api.Sets;
import io.whorl.api.WhorlException;
import io.whorl.core.message.ClientMessage;
import io.whorl.core.message.HintMessage.StoreHint;
import io.whorl.core.message.Message;
import io.whorl.internal.call.CallFormat;
import io.whorl.testkit.simulation.world.Kernel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A member executes no change that a client has stopped waiting for, and every change that it still waits for. */
class LateCallsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration DELAY = Duration.ofSeconds(4);
    private static final CompositeKey<String, String> PAIR = CompositeKey.of("k", "k");

    enum ChangingCall {
        PUT(whorl -> texts(whorl).put("k", "late")),
        DELETE(whorl -> texts(whorl).delete("k")),
        UPDATE(whorl -> texts(whorl).update("k", old -> "late")),
        TOUCH(whorl -> texts(whorl).touch("k", Duration.ofSeconds(2))),
        BATCH(whorl -> pairs(whorl).batch().put(PAIR, "late").commit()),
        PUT_ALL(whorl -> texts(whorl).putAll(Map.of("k", "late"))),
        CLEAR(whorl -> texts(whorl).clear()),
        ADD(whorl -> counters(whorl).add("k", 1)),
        SET_ADD(whorl -> sets(whorl).add("k", "late")),
        REGISTER(whorl -> registers(whorl).update("k", old -> "late")),
        TRANSACTION(whorl -> {
            Registers<String, String> registers = registers(whorl);
            whorl.transact(TIMEOUT, transaction -> {
                transaction.put(registers, "k", "late");
                transaction.put(registers, "other", "late");
                return null;
            });
        });

        private final Consumer<BucketOperations> call;

        ChangingCall(Consumer<BucketOperations> call) {
            this.call = call;
        }
    }

    private static Bucket<String, String> texts(BucketOperations whorl) {
        return whorl.bucket("values", Codec.utf8(), Codec.utf8()).timeout(TIMEOUT);
    }

    private static Bucket<CompositeKey<String, String>, String> pairs(BucketOperations whorl) {
        return whorl.bucket("pairs", Codec.composite(Codec.utf8(), Codec.utf8()), Codec.utf8())
                .timeout(TIMEOUT);
    }

    private static Counters<String> counters(BucketOperations whorl) {
        return whorl.counters("counters", Codec.utf8()).timeout(TIMEOUT);
    }

    private static Sets<String, String> sets(BucketOperations whorl) {
        return whorl.sets("sets", Codec.utf8(), Codec.utf8()).timeout(TIMEOUT);
    }

    private static Registers<String, String> registers(BucketOperations whorl) {
        return whorl.registers("registers", Codec.utf8(), Codec.utf8()).with(TIMEOUT);
    }

    private static List<Object> contents(BucketOperations whorl) {
        return List.of(
                texts(whorl).get("k"),
                pairs(whorl).get(PAIR),
                counters(whorl).get("k"),
                sets(whorl).size("k"),
                registers(whorl).get("k"));
    }

    @ParameterizedTest
    @EnumSource
    void a_call_that_is_delayed_beyond_its_timeout_changes_nothing(ChangingCall kind) {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.startCluster();
            Machine machine = world.newMachine();
            BucketOperations client = machine.connect(cluster);
            texts(client).put("k", "first");
            List<Object> before = contents(client);
            CallFormat format = new CallFormat();
            cluster.network().conditions().lostMessages = (to, message) -> {
                if (message instanceof ClientMessage.Call call
                        && !call.isProbe()
                        && !format.decodeCall(call.body()).orElseThrow().isReadOnly()) {
                    cluster.network().clog(machine.host(), to, world.now() + DELAY.toNanos());
                }
                return false;
            };
            assertThatThrownBy(() -> kind.call.accept(client))
                    .isInstanceOfSatisfying(
                            WhorlException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
            world.sleep(DELAY.multipliedBy(2));
            assertThat(contents(client)).isEqualTo(before);
        });
    }

    @Test
    void a_call_is_applied_once_although_the_clock_of_the_only_member_was_set_forward() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.cluster("simulated").nodes(1).start();
            Counters<String> counters = counters(world.newMachine().connect(cluster));
            cluster.hosts().get(0).clock().jump(3_600_000);
            counters.add("k", 1);
            assertThat(counters.get("k")).isEqualTo(1);
        });
    }

    @ParameterizedTest
    @EnumSource
    void a_step_of_all_clocks_neither_fails_a_call_nor_sends_it_to_fallback_nodes(ChangingCall kind) {
        VirtualTime.run(world -> {
            SimulatedCluster cluster =
                    world.cluster("simulated").nodes(5).maxLatency(Kernel.MILLI).start();
            cluster.hosts().forEach(host -> host.disk().faults().preventStalls());
            kind.call.accept(cluster.node(0));
            cluster.settle();
            List<Message> hints = new ArrayList<>();
            cluster.network().conditions().lostMessages =
                    (to, message) -> message instanceof StoreHint && hints.add(message);

            for (int node = 0; node < 5; node++) {
                texts(cluster.node(node)).put("k", "first");
                cluster.hosts().forEach(host -> host.clock().jump(600_000));
                kind.call.accept(cluster.node(node));
            }

            assertThat(hints).isEmpty();
        });
    }
}
