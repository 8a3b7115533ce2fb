package io.whorl.testkit.simulation.faults;

import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Space;
import io.whorl.testkit.simulation.checks.History;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.Optional;

/** Decides whether a fault may destroy synced data. The default methods never permit that. */
public interface LossPolicy {
    /** The policy of a run that does not know which disks have which writes. */
    LossPolicy NO_LOSS = new LossPolicy() {};

    /** Returns the policy that spares the last copies of the acknowledged writes of a history. */
    static LossPolicy of(History history) {
        return new LossPolicy() {
            @Override
            public boolean mayLoseDisk(SimulatedHost host) {
                return history.losses().lastBatchToSpare(host, true) <= 0;
            }

            @Override
            public boolean mayCorrupt(SimulatedHost host) {
                return history.losses().mayCorrupt(host);
            }

            @Override
            public void onCorruption(SimulatedHost host, Space space, byte[] key) {
                history.losses().onCorruption(host, space, key);
            }

            @Override
            public boolean permitsExcuses() {
                return history.losses().permitsExcuses();
            }

            @Override
            public Optional<ClusterState> agreedState() {
                return history.epochs().newest();
            }
        };
    }

    /**
     * Returns the policy that spares no write. A disk may be lost whenever all nodes run, because one of them then knows
     * the current voters.
     */
    static LossPolicy anyDisk(HostRegistry hosts) {
        return new LossPolicy() {
            @Override
            public boolean mayLoseDisk(SimulatedHost host) {
                return hosts.surviving().stream().allMatch(SimulatedHost::isRunning);
            }
        };
    }

    default boolean mayLoseDisk(SimulatedHost host) {
        return false;
    }

    default boolean mayCorrupt(SimulatedHost host) {
        return false;
    }

    /** Records that a stored value was corrupted. */
    default void onCorruption(SimulatedHost host, Space space, byte[] key) {}

    /** Returns true if faults may destroy so many copies of a write that its loss is excused. */
    default boolean permitsExcuses() {
        return false;
    }

    /** Returns the newest state that the voters have agreed on, even if no running node knows it. */
    default Optional<ClusterState> agreedState() {
        return Optional.empty();
    }
}
