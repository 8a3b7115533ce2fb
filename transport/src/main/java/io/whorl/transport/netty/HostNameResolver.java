package io.whorl.transport.netty;

import io.netty.util.NetUtil;
import io.whorl.core.ring.Address;
import io.whorl.transport.connection.JoinableThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Resolves host names outside the event loops, because the JDK's lookup blocks, for many seconds if a name server is
 * down. Numeric addresses need no lookup. The resolver's thread exists only while there is work.
 */
final class HostNameResolver {
    /** Finds the addresses of a host. May block. */
    interface HostLookup {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    private final ThreadPoolExecutor executor;
    private final HostLookup lookup;

    HostNameResolver(JoinableThreadFactory threads, HostLookup lookup) {
        this.lookup = lookup;
        this.executor = threads.newBlockingExecutor();
    }

    static boolean isNumeric(Address address) {
        return NetUtil.createByteArrayFromIpAddressString(address.host()) != null;
    }

    /**
     * Resolves an address. The callback receives either all socket addresses, at least one, or the failure. It runs on
     * the calling thread or on the resolver's thread.
     */
    void resolve(Address address, BiConsumer<List<InetSocketAddress>, UnknownHostException> callback) {
        if (isNumeric(address)) {
            lookUp(address, callback);
        } else {
            executor.execute(() -> lookUp(address, callback));
        }
    }

    private void lookUp(Address address, BiConsumer<List<InetSocketAddress>, UnknownHostException> callback) {
        try {
            callback.accept(
                    Stream.of(lookup.addressesOf(address.host()))
                            .map(ip -> new InetSocketAddress(ip, address.port()))
                            .toList(),
                    null);
        } catch (UnknownHostException e) {
            callback.accept(null, e);
        }
    }

    /**
     * Shuts the resolver down. It does not wait for a lookup that hangs in the operating system; the thread exits when
     * that lookup returns.
     */
    void close() {
        executor.getQueue().clear();
        executor.shutdown();
    }
}
