package io.whorl.transport.netty;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Netty socket implementation: Linux's epoll, which has lower latency and overhead, or the JDK's NIO, which is
 * available everywhere.
 *
 * <p>Applications may use Netty 4.1 or 4.2. Both have the event loop groups that this class creates, although 4.2
 * deprecates them.
 *
 * @param server the class of listening channels
 * @param client the class of outgoing channels
 */
record SocketProvider(Class<? extends ServerChannel> server, Class<? extends Channel> client) {
    static final SocketProvider JDK = new SocketProvider(NioServerSocketChannel.class, NioSocketChannel.class);

    private static final Logger LOG = LoggerFactory.getLogger(SocketProvider.class);
    private static final SocketProvider BEST = choose();

    /** Returns epoll if its classes fit the rest of Netty and its native library can be loaded, and NIO otherwise. */
    static SocketProvider best() {
        return BEST;
    }

    private static SocketProvider choose() {
        try {
            // Only 4.2 has these classes. Some mixes of 4.1 and 4.2 link, and would fail at the first connection.
            if (hasClass("io.netty.channel.IoHandler") == hasClass("io.netty.channel.epoll.EpollIoHandler")) {
                return EpollSockets.ifAvailable();
            }
        } catch (LinkageError e) {
            LOG.debug("The classes of epoll cannot be linked", e);
        }
        LOG.info(
                "Whorl uses the JDK's sockets, because Netty's epoll classes are missing or belong to another version of"
                        + " Netty. To give all of Netty's jars one version, import io.netty:netty-bom in the application's build");
        return JDK;
    }

    private static boolean hasClass(String name) {
        try {
            Class.forName(name, false, SocketProvider.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** Creates event loops for this socket implementation. */
    @SuppressWarnings("deprecation")
    EventLoopGroup loops(int threads, ThreadFactory factory) {
        return this == JDK ? new NioEventLoopGroup(threads, factory) : EpollSockets.loops(threads, factory);
    }

    /** Returns the socket implementation that the given event loops support. */
    static SocketProvider of(EventLoopGroup group) {
        return BEST != JDK && EpollSockets.areServedBy(group) ? BEST : JDK;
    }

    /** Isolates the classes of epoll, so that the provider can be loaded without them. */
    @SuppressWarnings("deprecation")
    private static final class EpollSockets {
        static SocketProvider ifAvailable() {
            SocketProvider epoll = new SocketProvider(EpollServerSocketChannel.class, EpollSocketChannel.class);
            return Epoll.isAvailable() ? epoll : JDK;
        }

        static EventLoopGroup loops(int threads, ThreadFactory factory) {
            return new EpollEventLoopGroup(threads, factory);
        }

        static boolean areServedBy(EventLoopGroup group) {
            return group instanceof EpollEventLoopGroup
                    || !(group instanceof NioEventLoopGroup) && Netty42.servesEpoll(group);
        }
    }

    /** Isolates the classes that Netty 4.1 lacks. It is loaded only for a group that is not one of the 4.1 types. */
    private static final class Netty42 {
        static boolean servesEpoll(EventLoopGroup group) {
            return group instanceof IoEventLoopGroup loops && loops.isIoType(EpollIoHandler.class);
        }
    }
}
