package io.whorl.internal.node;

import io.whorl.ClusterMember;
import io.whorl.StopReason;
import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.BucketSize;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.DurationText;
import io.whorl.api.Locks;
import io.whorl.api.Metrics;
import io.whorl.api.NodeClosedException;
import io.whorl.api.NodeEvent;
import io.whorl.api.NodeStatus;
import io.whorl.api.Outcome;
import io.whorl.api.Registers;
import io.whorl.api.RingStatus;
import io.whorl.api.Sets;
import io.whorl.api.StartFailedException;
import io.whorl.api.StorageFailureException;
import io.whorl.api.Subscription;
import io.whorl.api.WhorlException;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.membership.CopiedCluster;
import io.whorl.core.message.Callback;
import io.whorl.core.message.ClientMessage;
import io.whorl.core.message.Failure;
import io.whorl.core.node.Node;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.Member;
import io.whorl.core.runtime.NodeListener;
import io.whorl.core.runtime.Ports;
import io.whorl.core.spi.Lane;
import io.whorl.core.spi.RandomSource;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.Transport;
import io.whorl.core.state.ClusterChange.ChangeBucket;
import io.whorl.core.state.ClusterState;
import io.whorl.internal.HostOptions;
import io.whorl.internal.admin.ChangePlanner;
import io.whorl.internal.admin.ClusterAdmin;
import io.whorl.internal.admin.ClusterChanges;
import io.whorl.internal.admin.RollingRestart;
import io.whorl.internal.call.AccessGate;
import io.whorl.internal.call.AccessTable;
import io.whorl.internal.catalog.BucketCatalog;
import io.whorl.internal.flight.FlightEvents;
import io.whorl.internal.handle.SetsHandle;
import io.whorl.internal.host.NodeEnvironment;
import io.whorl.internal.host.NodeResources;
import io.whorl.internal.host.NodeThreads;
import io.whorl.internal.platform.OnPlatform;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.register.LocalLocks;
import io.whorl.internal.request.CallbackExecutor;
import io.whorl.internal.request.InFlightCounter;
import io.whorl.internal.request.RequestDispatcher;
import io.whorl.internal.status.MetricsCollector;
import io.whorl.internal.status.RingStatuses;
import io.whorl.internal.status.StatusCollector;
import io.whorl.transport.tls.TlsSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. Wires the protocol's {@link Node} to its environment, and manages its lifecycle from start to
 * shutdown.
 */
public final class EmbeddedNode extends ClusterOperationsDelegate implements OnPlatform {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNode.class);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

    private final Config config;
    private final Platform platform;
    private final NodeThreads threads;
    private final Address address;
    private final Node node;
    private final StorageEngine storage;
    private final CallbackExecutor callbacks;
    private final EventSubscribers subscribers;
    private final RequestDispatcher requests;
    private final LocalLocks localLocks;
    private final BucketCatalog buckets;
    private final NodeShutdown shutdown;
    private final MetricsCollector metrics;
    private final StatusCollector status;
    private final ChangePlanner planner;
    private final ClusterAdmin admin;
    private final Decommission decommission;
    private final RollingRestart rollingRestart;
    private final ClientCallServer clients;

    /** Completed on a lane, so no application code may be chained to it. */
    private final CompletableFuture<ClusterState> admitted = new CompletableFuture<>();

    /** Completed on a lane, once the node is a member and has finished waiting for the rebuild of its replicas. */
    private final CompletableFuture<ClusterState> rebuilt = new CompletableFuture<>();

    private final CompletableFuture<Whorl> ready = new CompletableFuture<>();
    private final Lane lane;
    private final long openedAt;

    private EmbeddedNode(Config config, NodeEnvironment environment, NodeThreads threads, NodeResources resources) {
        this.config = config;
        this.platform = environment.platform();
        this.threads = threads;
        this.storage = resources.storage();
        this.address = config.find(NodeOptions.ADVERTISE)
                .orElseGet(() -> resources.transport().map(Transport::address).orElse(new Address("localhost", 0)));
        this.callbacks = new CallbackExecutor(
                platform,
                config.find(HostOptions.CALLBACK_EXECUTOR),
                threads.named("callback"),
                config.nanos(HostOptions.REQUEST_TIMEOUT),
                resources.lanes().cluster()::schedule,
                resources.lanes()::afterTask);
        this.subscribers = new EventSubscribers(callbacks);
        RandomSource random = environment.random();
        this.node = Node.create(
                environment.tune(HostOptions.withDerivedOptions(config, address)
                        .with(NodeOptions.PERSISTENT, environment.isPersistent(config))),
                new Ports(
                        resources.lanes().cluster(),
                        resources.lanes().data(),
                        resources.storage(),
                        resources.transport(),
                        random),
                environment.listener(new ProtocolListener()));
        this.lane = resources.lanes().cluster();
        this.openedAt = lane.nanoTime();
        this.metrics = new MetricsCollector(node.monitor(), resources, config.find(HostOptions.ACCESS));
        InFlightCounter inFlight = new InFlightCounter(platform);
        this.requests = new RequestDispatcher(
                platform,
                PlantedBugs.of(config.find(NodeOptions.PLANTED_BUG)),
                node,
                resources.lanes(),
                callbacks,
                inFlight,
                this::closedException);
        this.localLocks = new LocalLocks(platform);
        this.buckets = new BucketCatalog(
                requests,
                localLocks,
                config.get(HostOptions.REQUEST_TIMEOUT),
                config.get(HostOptions.MAX_VALUE_SIZE),
                admitted);
        this.shutdown = new NodeShutdown(node, resources, callbacks, subscribers, requests, localLocks, inFlight);
        ClusterChanges changes = new ClusterChanges(
                node.monitor(), node.changeSubmitter(), requests, config.nanos(HostOptions.REQUEST_TIMEOUT));
        this.planner = new ChangePlanner(node.monitor(), requests, changes, random.fork("plans"));
        this.admin = new ClusterAdmin(node.monitor(), requests, changes);
        this.decommission = new Decommission(requests, changes, shutdown);
        this.rollingRestart = new RollingRestart(node.monitor(), node.dataReports(), lane, requests);
        this.clients = new ClientCallServer(
                this, node, node::observeTimestamp, requests, lane, threads.named("client"), gate());
        this.status = new StatusCollector(
                node.monitor(),
                node,
                address,
                resources.lanes().data().size(),
                requests,
                () -> Optional.ofNullable(shutdown.reason()).map(StopReason::message));
    }

    private AccessGate gate() {
        return new AccessGate(
                config.find(HostOptions.TLS).map(TlsSettings::memberNames).orElse(names -> true),
                config.find(HostOptions.ACCESS)
                        .<Supplier<AccessTable>>map(file -> file::table)
                        .orElse(AccessTable::empty));
    }

    /**
     * Opens and starts a node, without waiting until it is admitted to its cluster.
     *
     * @throws StartFailedException if the node cannot start; nothing is left open
     */
    public static EmbeddedNode open(Config config, NodeEnvironment environment) {
        EmbeddedNode created = create(config, environment);
        created.start();
        return created;
    }

    /**
     * Opens a node's resources, but does not start its {@linkplain #protocol protocol}. The simulator does that itself,
     * because it must not wait for the shutdown after a failed start.
     *
     * @throws StartFailedException if a resource cannot be opened; nothing is left open
     */
    public static EmbeddedNode create(Config config, NodeEnvironment environment) {
        String listenAddress =
                config.find(HostOptions.LISTEN).map(Address::toString).orElse("local");
        NodeThreads threads = new NodeThreads(
                environment.platform(),
                config.get(NodeOptions.CLUSTER_NAME) + "-" + listenAddress,
                config.find(HostOptions.THREAD_FACTORY));
        CompletableFuture<EmbeddedNode> opening = new CompletableFuture<>();
        NodeResources resources = openResources(config, environment, threads, opening);
        EmbeddedNode opened;
        try {
            opened = new EmbeddedNode(config, environment, threads, resources);
        } catch (RuntimeException | Error e) {
            resources.close();
            throw e;
        }
        opening.complete(opened);
        return opened;
    }

    private void start() {
        try {
            config.find(HostOptions.COPY_OF)
                    .ifPresent(original ->
                            CopiedCluster.separate(storage, original, config.get(NodeOptions.CLUSTER_NAME)));
            node.start();
        } catch (RuntimeException e) {
            stop(new StopReason(StopReason.Kind.START_FAILED, String.valueOf(e.getMessage()), Optional.of(e)));
            throw new StartFailedException("the node could not start: " + e.getMessage(), e);
        } catch (Error e) {
            stop(new StopReason(StopReason.Kind.START_FAILED, e.toString(), Optional.of(e)));
            throw e;
        }
    }

    private static NodeResources openResources(
            Config config, NodeEnvironment environment, NodeThreads threads, CompletableFuture<EmbeddedNode> opening) {
        try {
            return environment.open(
                    config, threads::named, thrown -> opening.thenAccept(node -> node.laneFailed(thrown)));
        } catch (StorageException e) {
            throw new StartFailedException("the node could not start: " + e.getMessage(), e);
        }
    }

    /**
     * Waits until the node is ready.
     *
     * @throws StartFailedException if the node is not ready within the start timeout; the node is then closed
     */
    public EmbeddedNode awaitReady() {
        String reason;
        Throwable cause;
        try {
            platform.get(admitted, config.nanos(HostOptions.START_TIMEOUT));
            // Needs no timeout: RebuildMonitor completes it by the start timeout at the latest.
            platform.get(rebuilt, Platform.FOREVER);
            return this;
        } catch (TimeoutException e) {
            reason = describeStartTimeout();
            cause = null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reason = "the calling thread was interrupted while it waited";
            cause = e;
        } catch (ExecutionException e) {
            reason = e.getCause().getMessage();
            cause = e.getCause().getCause();
        }
        stop(new StopReason(StopReason.Kind.START_FAILED, reason, Optional.ofNullable(cause)));
        throw new StartFailedException("node " + nodeId() + " at " + address + " did not start: " + reason, cause);
    }

    private String describeStartTimeout() {
        List<Address> contactPoints = config.get(NodeOptions.CONTACT_POINTS);
        int bootstrapNodes = NodeOptions.foundingNodes(config);
        if (contactPoints.isEmpty() && bootstrapNodes <= 1) {
            return "bootstrapping a cluster of its own took longer than "
                    + DurationText.of(config.get(HostOptions.START_TIMEOUT));
        }
        Object first = contactPoints.isEmpty() ? "itself" : contactPoints.get(0);
        return "no cluster named '" + config.get(NodeOptions.CLUSTER_NAME) + "' admitted it within "
                + DurationText.of(config.get(HostOptions.START_TIMEOUT)) + ": "
                + node.monitor().waitingFor()
                + ". Where there is no cluster yet, the first contact point, " + first + ", bootstraps one once "
                + bootstrapNodes
                + " nodes (foundingNodes) have contacted it, all with the same clusterName and the same first"
                + " contact point; the log shows any rejected connections";
    }

    @Override
    public <K, V> Bucket<K, V> bucket(String name, Codec<K> keys, Codec<V> values) {
        return buckets.open(name, keys, values);
    }

    @Override
    public SortedMap<String, BucketOptions> buckets() {
        return buckets.all();
    }

    @Override
    public SortedMap<String, String> bucketIds() {
        return buckets.ids();
    }

    @Override
    public int maxValueSize() {
        return config.get(HostOptions.MAX_VALUE_SIZE);
    }

    @Override
    public <K, E> Sets<K, E> sets(String name, Codec<K> keys, Codec<E> elements) {
        return new SetsHandle<>(bucket(name, Codec.composite(keys, elements), Codec.bytes()));
    }

    @Override
    public <K, V> Registers<K, V> registers(String name, Codec<K> keys, Codec<V> values) {
        return buckets.registers(name, keys, values);
    }

    @Override
    public Locks locks(String name) {
        return buckets.locks(name);
    }

    @Override
    public <K> Counters<K> counters(String name, Codec<K> keys) {
        return buckets.counters(name, keys);
    }

    @Override
    public void createBucket(String name, BucketOptions options) {
        buckets.create(name, options);
    }

    @Override
    public void defineBucket(String name, BucketOptions options) {
        buckets.define(
                name,
                options,
                (nanos, callback) -> node.changeSubmitter().change(new ChangeBucket(name, options), nanos, callback));
    }

    @Override
    public int acceptLoss(String bucket, OptionalInt partition) {
        return admin.acceptLoss(bucket, partition);
    }

    @Override
    ClusterAdmin admin() {
        return admin;
    }

    @Override
    Decommission decommission() {
        return decommission;
    }

    @Override
    ChangePlanner planner() {
        return planner;
    }

    @Override
    public String address() {
        return address.toString();
    }

    @Override
    public String nodeId() {
        return node.id().toString();
    }

    @Override
    public List<ClusterMember> members() {
        return node.state().map(ClusterState::members).orElse(List.of()).stream()
                .map(this::member)
                .toList();
    }

    @Override
    public Instant clusterTime() {
        return Instant.ofEpochMilli(node.clock().lower());
    }

    private ClusterMember member(Member member) {
        boolean local = member.id().equals(node.id());
        return new ClusterMember(
                member.id().toString(), member.address().toString(), local, local || node.isReachable(member.id()));
    }

    @Override
    public Subscription subscribe(Consumer<? super NodeEvent> subscriber) {
        return subscribers.add(subscriber);
    }

    @Override
    public NodeStatus status() {
        return status.await();
    }

    @Override
    public CompletableFuture<NodeStatus> statusAsync() {
        return status.collectAsync();
    }

    @Override
    public Metrics metrics() {
        return metrics.collect();
    }

    @Override
    public RingStatus ring() {
        return node.state()
                .map(RingStatuses::of)
                .orElseGet(() -> new RingStatus(config.get(NodeOptions.CLUSTER_NAME), List.of()));
    }

    @Override
    public SortedMap<String, BucketSize> bucketSizes() {
        requests.requireMayBlock();
        requests.enter();
        try {
            return node.state().map(node.dataReports()::bucketSizes).orElseGet(TreeMap::new);
        } finally {
            requests.leave();
        }
    }

    @Override
    public CompletionStage<Whorl> ready() {
        return ready.minimalCompletionStage();
    }

    @Override
    public CompletionStage<Whorl> nextMayStop() {
        return rollingRestart.nextMayStop().thenApply(done -> this);
    }

    @Override
    public void awaitNextMayStop(Duration timeout) {
        rollingRestart.await(timeout);
    }

    @Override
    public CompletionStage<StopReason> stopped() {
        return shutdown.stopped();
    }

    @Override
    public void close() {
        close(DRAIN_TIMEOUT);
    }

    @Override
    public void close(Duration drain) {
        if (drain.isNegative()) {
            throw new IllegalArgumentException("drain was " + DurationText.of(drain) + "; expected zero or more");
        }
        requests.requireMayBlock();
        shutdown.stop(new StopReason(StopReason.Kind.CLOSED, "closed", Optional.empty()), drain, this::failReady);
        // Wait even if another call initiated the shutdown.
        shutdown.await();
    }

    /**
     * Simulates a crash of the node's process, for the testkit. From one instant on, nothing that the node does affects
     * its disk or other nodes, and no request reports success.
     *
     * @param disconnect disconnects the node's network, and then its disk
     */
    public void crash(Runnable disconnect) {
        requests.crash();
        disconnect.run();
        stop(new StopReason(StopReason.Kind.FAILED, "crashed by a test", Optional.empty()));
    }

    @Override
    public Platform platform() {
        return platform;
    }

    @Override
    public PlantedBugs bugs() {
        return requests.bugs();
    }

    /** Returns the protocol's node, for the testkit. */
    public Node protocol() {
        return node;
    }

    /** Returns true once the application has begun to close the node, but not if it stops for another reason. */
    public boolean isClosed() {
        StopReason reason = shutdown.reason();
        return reason != null && reason.kind() == StopReason.Kind.CLOSED;
    }

    /** For the testkit; see {@link LocalLocks#renewBeforeSkip}. */
    public void renewLocksBeforeSkip(long skippedNanos) {
        localLocks.renewBeforeSkip(skippedNanos);
    }

    private void stop(StopReason reason) {
        shutdown.stop(reason, reason.kind() == StopReason.Kind.LEFT ? DRAIN_TIMEOUT : Duration.ZERO, this::failReady);
        shutdown.await();
    }

    /**
     * Stops the node from one of its own threads. The shutdown runs on a new thread, because a thread cannot wait for
     * its own termination.
     */
    private void stopFromWithin(StopReason reason) {
        shutdown.rejectRequests(reason);
        threads.named("closer").newThread(() -> stop(reason)).start();
    }

    private void laneFailed(Throwable thrown) {
        LOG.error("a task of node {} at {} threw an exception; the node stops itself", node.id(), address, thrown);
        stopFromWithin(
                new StopReason(StopReason.Kind.FAILED, "a task of the node threw " + thrown, Optional.of(thrown)));
    }

    private void failReady(StopReason reason) {
        WhorlException failure = reason.kind() == StopReason.Kind.CLOSED
                ? new NodeClosedException(Outcome.NOT_APPLIED, "the node was closed before it was ready")
                : new StartFailedException(reason.message(), reason.cause().orElse(null));
        admitted.completeExceptionally(failure);
        rebuilt.completeExceptionally(failure);
        rollingRestart.stop();
        callbacks.run(() -> ready.completeExceptionally(failure));
    }

    private WhorlException closedException() {
        StopReason reason = shutdown.reason();
        if (reason != null
                && reason.cause().filter(StorageException.class::isInstance).isPresent()) {
            return new StorageFailureException(
                    "the node has stopped itself: " + reason.message(),
                    reason.cause().get());
        }
        if (reason == null) {
            return new NodeClosedException(
                    Outcome.NOT_APPLIED,
                    "this node has transferred all its data and is about to leave the cluster; use another node");
        }
        return new NodeClosedException(
                Outcome.NOT_APPLIED,
                reason.kind() == StopReason.Kind.CLOSED
                        ? "this node is closing or closed"
                        : "this node has stopped: " + reason.message());
    }

    private final class ProtocolListener implements NodeListener {
        @Override
        public void onReady(ClusterState state) {
            LOG.info(
                    "node {} of cluster '{}' serves at {}, its data {}, members {}",
                    node.id(),
                    state.name(),
                    address,
                    config.find(HostOptions.DATA_DIRECTORY)
                            .map(path -> "in " + path)
                            .orElse("in memory"),
                    state.members().stream()
                            .map(member -> member.id() + "@" + member.address())
                            .toList());
            admitted.complete(state);
            rollingRestart.start();
            // A member that was removed while it was down must learn that before the application writes to it.
            node.changeSubmitter().findNewest(new Callback<>() {
                @Override
                public void onSuccess(ClusterState newest) {
                    completeWhenRebuilt(newest);
                }

                @Override
                public void onFailure(Failure failure) {
                    LOG.debug("Node {} stops before it is ready: {}", node.id(), failure.detail());
                }
            });
        }

        private void completeWhenRebuilt(ClusterState state) {
            Duration left = config.get(HostOptions.START_TIMEOUT).minusNanos(lane.nanoTime() - openedAt);
            new RebuildMonitor(node.monitor(), lane, left, () -> {
                        rebuilt.complete(state);
                        callbacks.run(() -> ready.complete(EmbeddedNode.this));
                    })
                    .start(config.get(HostOptions.LANES));
        }

        @Override
        public void onStartFailed(String reason) {
            LOG.error("node {} at {} could not start: {}", node.id(), address, reason);
            admitted.completeExceptionally(new StartFailedException(reason, null));
            stopFromWithin(new StopReason(StopReason.Kind.START_FAILED, reason, Optional.empty()));
        }

        @Override
        public void onEvent(NodeEvent event) {
            FlightEvents.nodeEvent(node.id(), event);
            subscribers.publish(event);
        }

        @Override
        public Optional<String> clientRejection(Optional<List<String>> names) {
            return Optional.empty();
        }

        @Override
        public void onClientCall(Transport.ClientSession client, ClientMessage.Call call) {
            clients.onCall(client, call);
        }

        @Override
        public void onLeaving(Runnable onDrained) {
            shutdown.leave(onDrained);
            lane.schedule(DRAIN_TIMEOUT.toNanos(), onDrained);
        }

        @Override
        public void onLeftCluster(String reason) {
            boolean left = node.state()
                    .flatMap(last -> last.member(node.id()))
                    .filter(self -> self.status() == Member.MembershipStatus.LEAVING)
                    .isPresent();
            LOG.info("{}", reason);
            stopFromWithin(
                    new StopReason(left ? StopReason.Kind.LEFT : StopReason.Kind.REMOVED, reason, Optional.empty()));
        }

        @Override
        public void onFatalError(String reason, Throwable cause) {
            // The message explains a storage failure, but a broken invariant needs its stack trace.
            if (cause instanceof StorageException) {
                LOG.error("{} (at {})", reason, address);
                LOG.debug("Why node {} stopped itself", node.id(), cause);
            } else {
                LOG.error("{} (at {})", reason, address, cause);
            }
            stopFromWithin(new StopReason(StopReason.Kind.FAILED, reason, Optional.ofNullable(cause)));
        }
    }
}
