package io.whorl.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Loopback ports that a test owns while nothing listens on them: for a node that restarts on its address, or for a
 * contact point that is down.
 *
 * <p>Each port is bound to a socket that does not listen. Linux then refuses connections to the port and assigns it to
 * no other socket, but lets a server bind it by number, since both set {@code SO_REUSEADDR}. Other systems would reject
 * that server, so there the ports are only known to have been free.
 */
public final class ReservedPorts implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    private final List<Socket> sockets = new ArrayList<>();
    private final int[] ports;

    /** Reserves the given number of ports. */
    public ReservedPorts(int count) {
        ports = new int[count];
        try {
            for (int i = 0; i < count; i++) {
                Socket socket = new Socket();
                sockets.add(socket);
                socket.setReuseAddress(true);
                socket.bind(new InetSocketAddress(HOST, 0));
                ports[i] = socket.getLocalPort();
            }
        } catch (IOException e) {
            close();
            throw new UncheckedIOException("cannot reserve " + count + " ports on " + HOST, e);
        }
        if (!System.getProperty("os.name").equals("Linux")) {
            close();
        }
    }

    public int port(int index) {
        return ports[index];
    }

    /** Returns the address of a port as {@code host:port}. */
    public String address(int index) {
        return HOST + ":" + ports[index];
    }

    @Override
    public void close() {
        try {
            for (Socket socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
