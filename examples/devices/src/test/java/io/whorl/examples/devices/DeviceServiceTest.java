package io.whorl.examples.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.NodeClosedException;
import io.whorl.examples.devices.DeviceService.Command;
import io.whorl.examples.devices.DeviceService.State;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class DeviceServiceTest {
    private static final State WARM = new State(21.5, 80);
    private static final int BURST = 48;

    @RegisterExtension
    static final TestCluster cluster = TestCluster.of(3);

    private final Thermostat thermostat = new Thermostat();
    private List<DeviceService> services;

    @BeforeEach
    void start_services() {
        services = IntStream.range(0, 3)
                .mapToObj(i -> new DeviceService(cluster.node(i)))
                .toList();
    }

    @Test
    void the_state_of_a_silent_device_expires() {
        services.get(0).report("hall", WARM);

        cluster.advance(Duration.ofMinutes(4));
        assertThat(services.get(1).state("hall")).hasValue(WARM);
        cluster.advance(Duration.ofMinutes(2));
        assertThat(services)
                .allSatisfy(service -> assertThat(service.state("hall")).isEmpty());
    }

    @Test
    void a_burst_through_three_nodes_admits_exactly_ten_reports_per_device_and_minute() throws Exception {
        assertThat(admittedOfBurst("hall")).isEqualTo(10);
        assertThat(services.get(0).report("hall", new State(0, 0))).isFalse();
        assertThat(services.get(1).state("hall")).hasValue(WARM);
        assertThat(admittedOfBurst("attic")).isEqualTo(10);

        cluster.advance(Duration.ofSeconds(70));
        assertThat(admittedOfBurst("hall")).isEqualTo(10);
    }

    @Test
    void a_device_receives_its_own_commands_in_order_and_once() {
        List<String> actions = IntStream.range(0, 12).mapToObj(i -> "step " + i).toList();
        for (int i = 0; i < actions.size(); i++) {
            services.get(i % 3).enqueue("hall", actions.get(i));
        }
        services.get(0).enqueue("attic", "cool");

        List<String> sent = new ArrayList<>();
        for (DeviceService service : services) {
            assertThat(service.deliver("hall", (command, token) -> sent.add(command.action())))
                    .isTrue();
        }

        assertThat(sent).isEqualTo(actions);
    }

    @Test
    void delivery_continues_after_the_owner_of_the_lock_has_crashed() {
        List.of("wake", "heat", "sleep").forEach(action -> services.get(2).enqueue("hall", action));
        List<Long> tokens = new ArrayList<>();
        ObjLongConsumer<Command> crashing = (command, token) -> {
            thermostat.receive(command, token);
            tokens.add(token);
            if (command.action().equals("heat")) {
                cluster.crash(0);
            }
        };

        assertThatThrownBy(() -> services.get(0).deliver("hall", crashing)).isInstanceOf(NodeClosedException.class);
        assertThat(services.get(1).deliver("hall", thermostat::receive)).isFalse();
        assertThat(thermostat.executed()).containsExactly("wake", "heat");

        cluster.advance(Duration.ofMinutes(1));
        assertThat(services.get(1).deliver("hall", thermostat::receive)).isTrue();
        assertThat(thermostat.executed()).containsExactly("wake", "heat", "sleep");
        assertThatThrownBy(() -> thermostat.receive(new Command(4, "late"), tokens.get(0)))
                .hasMessageContaining("stale");
    }

    private int admittedOfBurst(String device) throws Exception {
        CyclicBarrier start = new CyclicBarrier(BURST);
        List<Callable<Boolean>> reports = new ArrayList<>();
        for (int i = 0; i < BURST; i++) {
            DeviceService service = services.get(i % 3);
            reports.add(() -> {
                start.await();
                return service.report(device, WARM);
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(BURST);
        try {
            int admitted = 0;
            for (Future<Boolean> report : threads.invokeAll(reports, 1, TimeUnit.MINUTES)) {
                admitted += report.get() ? 1 : 0;
            }
            return admitted;
        } finally {
            threads.shutdownNow();
        }
    }
}
