package io.whorl.transport.netty;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.NetUtil;
import io.whorl.core.ring.Address;
import io.whorl.core.spi.Transport.Sink;
import io.whorl.transport.TransportOptions;
import io.whorl.transport.codec.GeneratedCodec;
import io.whorl.transport.connection.Carrier;
import io.whorl.transport.connection.ConnectionRegistry;
import io.whorl.transport.connection.Dialer;
import io.whorl.transport.frame.FrameLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.StreamSupport;

/** Listens and connects with sockets on an {@link EventLoopGroup}. One of the group's loops is the registry thread. */
final class NettyCarrier implements Carrier {
    /**
     * Writing resumes below the low mark. Above the high mark, a small message would wait behind more than one chunk.
     */
    private static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(FrameLimits.CHUNK / 4, FrameLimits.CHUNK);

    private static final int BACKLOG = 1_024;

    /** The interval at which the TLS files are checked for changes. */
    private static final Duration TLS_RELOAD_INTERVAL = Duration.ofSeconds(10);

    private static final Address CLIENT_ADDRESS = new Address("client", 0);

    /** Only privileged users may bind ports up to this one. */
    private static final int LAST_RESERVED_PORT = 1_023;

    private final EventLoopGroup group;
    private final List<EventLoop> loops;
    private final SocketProvider sockets;
    private final EventLoop registryLoop;
    private final HostNameResolver resolver;
    private final ByteBufAllocator allocator;
    private final ConnectionRegistry registry;
    private final Optional<TlsChannels> tlsChannels;
    private final Set<Channel> channels = ConcurrentHashMap.newKeySet();
    private final PendingHandshakes<Channel> pendingHandshakes;
    /** The listening channel; empty for a client, which accepts no connections. */
    private final Optional<Channel> server;

    private final Address address;
    private volatile boolean closed;

    /**
     * Binds the address, if there is one, but does not accept connections yet.
     *
     * @throws UncheckedIOException if the address cannot be bound
     */
    NettyCarrier(
            Optional<Address> bind,
            TransportOptions options,
            EventLoopGroup group,
            HostNameResolver resolver,
            ByteBufAllocator allocator,
            Function<ConnectionRegistry, Optional<TlsChannels>> tls) {
        this.allocator = allocator;
        this.group = group;
        this.loops = StreamSupport.stream(group.spliterator(), false)
                .filter(EventLoop.class::isInstance)
                .map(EventLoop.class::cast)
                .toList();
        this.sockets = SocketProvider.of(group);
        this.registryLoop = group.next();
        this.resolver = resolver;
        this.registry = new ConnectionRegistry(this, options);
        this.pendingHandshakes = new PendingHandshakes<>(options.handshakeTimeout());
        this.tlsChannels = tls.apply(registry);
        this.server = bind.map(this::bind);
        this.address = server.map(channel ->
                        new Address(bind.get().host(), ((InetSocketAddress) channel.localAddress()).getPort()))
                .orElse(CLIENT_ADDRESS);
        runOnRegistryThread(this::warmUp);
    }

    /** Loads the classes that the first connection needs, in parallel with the rest of the node's startup. */
    private void warmUp() {
        GeneratedCodec.load();
        allocator.directBuffer(1).release();
    }

    ConnectionRegistry registry() {
        return registry;
    }

    void start(Sink sink) {
        registry.start(sink);
        server.ifPresent(channel -> channel.config().setAutoRead(true));
        tlsChannels.ifPresent(this::scheduleReload);
    }

    private void scheduleReload(TlsChannels tls) {
        schedule(TLS_RELOAD_INTERVAL, () -> {
            tls.beginReload();
            scheduleReload(tls);
        });
    }

    List<String> connections() {
        return channels.stream().map(channel -> channel.id().asLongText()).toList();
    }

    void reloadCertificates() {
        tlsChannels.ifPresent(TlsChannels::reload);
    }

    @Override
    public boolean hasTls() {
        return tlsChannels.isPresent();
    }

    @Override
    public boolean isMember(List<String> names) {
        return tlsChannels.isEmpty() || tlsChannels.get().isMember(names);
    }

    @Override
    public Address address() {
        return address;
    }

    @Override
    public void dial(Address to, Dialer dialer) {
        resolver.resolve(to, (resolved, failure) -> {
            if (failure != null) {
                runOnRegistryThread(() -> dialer.onUnresolved(failure.getMessage()));
            } else {
                runOnRegistryThread(() -> connect(resolved, dialer.beginAttempt(resolved.size()), 1, dialer));
            }
        });
    }

    @Override
    public void resolve(Address name) {
        if (!HostNameResolver.isNumeric(name)) {
            resolver.resolve(name, (resolved, failure) -> {
                if (failure == null) {
                    List<Address> addresses = resolved.stream()
                            .map(socketAddress -> new Address(
                                    NetUtil.toAddressString(socketAddress.getAddress()), socketAddress.getPort()))
                            .toList();
                    runOnRegistryThread(() -> registry.sink().onResolved(name, addresses));
                } else {
                    runOnRegistryThread(() -> registry.sink().onResolved(name, List.of()));
                }
            });
        }
    }

    @Override
    public void runOnRegistryThread(Runnable task) {
        if (registryLoop.inEventLoop()) {
            task.run();
        } else if (!closed) {
            try {
                registryLoop.execute(task);
            } catch (RejectedExecutionException e) {
                closed = true; // the caller's group was shut down before this transport
            }
        }
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        if (!closed) {
            Runnable unlessClosed = () -> {
                if (!closed) {
                    task.run();
                }
            };
            try {
                registryLoop.schedule(unlessClosed, delay.toNanos(), TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                closed = true; // the caller's group was shut down before this transport
            }
        }
    }

    /** Closes the port and every connection. Waits until they are closed, unless it is called on an event loop. */
    void close() {
        closed = true;
        registry.close();
        resolver.close();
        boolean onLoop = currentLoop() != null;
        if (!onLoop) {
            awaitConnectionAttempts();
        }
        Optional<ChannelFuture> port = server.map(Channel::close);
        List<ChannelFuture> closing = channels.stream().map(Channel::close).toList();
        if (onLoop) {
            tlsChannels.ifPresent(TlsChannels::close);
            return;
        }
        closing.forEach(ChannelFuture::awaitUninterruptibly);
        port.ifPresent(ChannelFuture::awaitUninterruptibly);
        tlsChannels.ifPresent(TlsChannels::close);
    }

    /**
     * Waits until every connection attempt that preceded the close is among the channels. An attempt starts on the
     * registry thread, and its channel is then initialized on the channel's own event loop.
     */
    private void awaitConnectionAttempts() {
        awaitQueuedTasks(registryLoop);
        loops.forEach(NettyCarrier::awaitQueuedTasks);
    }

    private static void awaitQueuedTasks(EventLoop loop) {
        try {
            loop.submit(() -> {}).awaitUninterruptibly();
        } catch (RejectedExecutionException e) {
            // The caller's group was shut down before this transport, so no task is pending.
        }
    }

    List<EventLoop> loops() {
        return loops;
    }

    /** Returns the event loop that the calling thread runs, or null. */
    EventLoop currentLoop() {
        for (int i = 0; i < loops.size(); i++) {
            if (loops.get(i).inEventLoop()) {
                return loops.get(i);
            }
        }
        return null;
    }

    private Channel bind(Address bind) {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group)
                .channel(sockets.server())
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.ALLOCATOR, allocator)
                .childOption(ChannelOption.ALLOCATOR, allocator)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .childHandler(initializer(null));
        ChannelFuture bound = bootstrap.bind(bind.host(), bind.port()).awaitUninterruptibly();
        if (bound.isSuccess()) {
            return bound.channel();
        }
        bound.channel().close().awaitUninterruptibly();
        throw new UncheckedIOException(cannotListen(bind, bound.cause()));
    }

    static IOException cannotListen(Address bind, Throwable cause) {
        String reason = cause instanceof IOException && isPortInUse(bind)
                ? "the address is in use by another process, or another node in this one: stop that, or choose another"
                        + " port, or port 0 for any free port"
                : cause + ": bind an address of this machine, such as 127.0.0.1, and a port that this user may open";
        return new IOException("cannot listen on " + bind + ": " + reason, cause);
    }

    /**
     * Returns true if the port, rather than the host, caused a bind to fail. The operating system's error text is
     * localized, so this method instead tries to bind another port on the same host.
     */
    private static boolean isPortInUse(Address bind) {
        InetSocketAddress socketAddress = new InetSocketAddress(bind.host(), bind.port());
        if (socketAddress.isUnresolved() || bind.port() == 0) {
            return false;
        }
        try (ServerSocket free = new ServerSocket(0, 1, socketAddress.getAddress())) {
            return free.isBound() && (bind.port() > LAST_RESERVED_PORT || isRoot());
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns true if the user may bind any port. */
    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /** Tries the addresses of a host name in turn, starting at the given index. */
    private void connect(List<InetSocketAddress> addresses, int next, int attempt, Dialer dialer) {
        if (closed) {
            return;
        }
        try {
            new Bootstrap()
                    .group(group)
                    .channel(sockets.client())
                    .option(ChannelOption.ALLOCATOR, allocator)
                    .option(ChannelOption.TCP_NODELAY, true)
                    .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(
                            Integer.MAX_VALUE,
                            registry.options().connectTimeout().toMillis()))
                    .handler(initializer(dialer))
                    .connect(addresses.get(next))
                    .addListener(connected -> {
                        if (!connected.isSuccess()) {
                            String reason = String.valueOf(connected.cause().getMessage());
                            runOnRegistryThread(() -> {
                                if (attempt < addresses.size()) {
                                    connect(addresses, (next + 1) % addresses.size(), attempt + 1, dialer);
                                } else {
                                    dialer.onFailure(reason, Dialer.DialFailure.UNREACHABLE);
                                }
                            });
                        }
                    });
        } catch (RejectedExecutionException e) {
            closed = true; // the caller's group was shut down before this transport
        }
    }

    private ChannelInitializer<Channel> initializer(Dialer dialer) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                channels.add(channel);
                channel.closeFuture().addListener(future -> channels.remove(channel));
                if (closed) {
                    channel.close();
                } else {
                    tlsChannels.ifPresent(tls -> tls.install(channel, dialer));
                    SocketPipe.install(channel, registry, dialer);
                    if (dialer == null) {
                        channel.pipeline().addFirst(new HandshakeLimitHandler(pendingHandshakes, registry.errorLog()));
                    }
                }
            }
        };
    }
}
