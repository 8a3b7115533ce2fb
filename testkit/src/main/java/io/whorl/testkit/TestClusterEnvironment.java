package io.whorl.testkit;

import io.whorl.core.ring.Address;
import io.whorl.core.spi.Transport;
import io.whorl.internal.NodeMemory;
import io.whorl.transport.inprocess.InProcessNetwork;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;

/** The environment that the nodes of a test cluster share: a network, and a location for their data. */
interface TestClusterEnvironment extends AutoCloseable {

    /** Returns the listen address for a node's first start. */
    Address address(int machine);

    /**
     * Returns the address of node 0, which is the contact point of all nodes, or empty if it is not known until node 0
     * has opened.
     */
    Optional<Address> contactPoint();

    /** Records that a node has opened and listens on this address. */
    void onNodeOpened(int machine, Address address);

    /** Creates the transport of a node. */
    Transport transport(Address address, ThreadFactory threads, NodeMemory memory);

    /** Creates the transport of a client, which has the given address if the network is in this process. */
    Transport clientTransport(Address address, ThreadFactory threads);

    /**
     * Returns the in-process network, whose links can be cut.
     *
     * @throws UnsupportedOperationException if the nodes use TCP
     */
    InProcessNetwork network();

    /** Returns the time that the test has skipped. */
    TimeSkips skips();

    /** Removes all network faults. */
    void heal();

    /** Returns a node's data directory, or empty if the node keeps its data in memory. */
    Optional<Path> directory(int machine);

    /** Closes the network and deletes the data. The caller must close the nodes first. */
    @Override
    void close();
}
