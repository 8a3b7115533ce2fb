package io.whorl.testkit;

import io.whorl.core.ring.Address;
import io.whorl.core.spi.Transport;
import io.whorl.internal.NodeMemory;
import io.whorl.transport.inprocess.InProcessNetwork;
import io.whorl.transport.inprocess.InProcessTransport;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;

/** An environment with an in-process network. */
final class InProcessEnvironment implements TestClusterEnvironment {
    private final InProcessNetwork network = new InProcessNetwork();
    private final TemporaryDirectories directories;
    private final TimeSkips skips;

    InProcessEnvironment(boolean onDisk, TimeSkips skips) {
        this.skips = skips;
        directories = new TemporaryDirectories(onDisk);
    }

    @Override
    public Address address(int machine) {
        return new Address("node-" + machine, 1);
    }

    @Override
    public Optional<Address> contactPoint() {
        return Optional.of(address(0));
    }

    @Override
    public void onNodeOpened(int machine, Address address) {
        // All addresses are known in advance.
    }

    @Override
    public Transport transport(Address address, ThreadFactory threads, NodeMemory memory) {
        return new InProcessTransport(network, address);
    }

    @Override
    public Transport clientTransport(Address address, ThreadFactory threads) {
        return new InProcessTransport(network, address);
    }

    @Override
    public InProcessNetwork network() {
        return network;
    }

    @Override
    public TimeSkips skips() {
        return skips;
    }

    @Override
    public void heal() {
        network.healAll();
    }

    @Override
    public Optional<Path> directory(int machine) {
        return directories.directory(machine);
    }

    @Override
    public void close() {
        network.close();
        directories.close();
    }
}
