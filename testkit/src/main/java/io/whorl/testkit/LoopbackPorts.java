package io.whorl.testkit;

import io.whorl.api.StartFailedException;
import io.whorl.core.ring.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * The ports of a cluster's nodes. The cluster keeps a node's port while the node is down, because its peers keep dialing
 * that port and a restart needs it.
 *
 * <p>Each port is bound to a socket that does not listen. Linux then refuses connections to the port and assigns it to
 * no other socket, but lets the node bind it by number, since both set {@code SO_REUSEADDR}. Other systems would reject
 * the node, so there a node chooses a free port itself and holds it only while it runs.
 */
final class LoopbackPorts implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final boolean CAN_RESERVE = System.getProperty("os.name").equals("Linux");

    private final List<Socket> reservations = new ArrayList<>();

    /** Returns the address of the node on this machine, which has port 0 if ports cannot be reserved. */
    Address address(int machine) {
        if (!CAN_RESERVE) {
            return new Address(HOST, 0);
        }
        while (reservations.size() <= machine) {
            reservations.add(reserve());
        }
        return new Address(HOST, reservations.get(machine).getLocalPort());
    }

    private static Socket reserve() {
        Socket socket = new Socket();
        try {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(HOST, 0));
            return socket;
        } catch (IOException e) {
            release(socket);
            throw new StartFailedException("cannot reserve a port on " + HOST + ": " + e.getMessage(), e);
        }
    }

    private static void release(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot release a port on " + HOST, e);
        }
    }

    /** Releases all ports. A later call of {@link #address} reserves new ones. */
    @Override
    public void close() {
        reservations.forEach(LoopbackPorts::release);
        reservations.clear();
    }
}
