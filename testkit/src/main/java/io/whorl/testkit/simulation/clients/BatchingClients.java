package io.whorl.testkit.simulation.clients;

import io.whorl.api.Quorums;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.feature.scan.QuorumScan.ScanRange;
import io.whorl.core.feature.scan.QuorumScan.ScanResult;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.KeyedMutation;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest.BatchRequest;
import io.whorl.core.node.request.KeyRequest.ScanRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.ReplicaId;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.SimulationOptions;
import io.whorl.testkit.simulation.checks.ClientRequest;
import io.whorl.testkit.simulation.checks.ClientRequest.ClientRequestType;
import io.whorl.testkit.simulation.checks.History;
import io.whorl.testkit.simulation.checks.OutcomeCheck;
import io.whorl.testkit.simulation.checks.ReplicaHistory;
import io.whorl.testkit.simulation.checks.WriteEvent;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import io.whorl.testkit.simulation.world.ViolationLog;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Clients that write one value to several keys in a batch, and read those keys together. The other checkers treat each
 * write of a batch as a separate request. This class checks atomicity: once a batch is acknowledged, a strict read that
 * finds its value as the newest for one key must not find an older value for another.
 */
public final class BatchingClients {
    /** The think time of these clients, as a multiple of the usual one. Each batch then races with a second one. */
    private static final int THINK_TIME_FACTOR = 4;

    private static final int PARTITION_KEYS = 2;
    private static final int KEYS = 3;

    private final Kernel kernel;
    private final HostRegistry hostRegistry;
    private final SimulationOptions options;
    private final History history;
    private final OutcomeCheck outcomes;
    private final ViolationLog violations;
    private final List<BucketDefinition> buckets;
    private final SplitMixRandom random;
    private boolean active;
    private int lastValue;

    /** @param buckets the workload's buckets; the caller may fill the list later */
    public BatchingClients(
            Kernel kernel,
            SimulationOptions options,
            History history,
            OutcomeCheck outcomes,
            ViolationLog violations,
            List<BucketDefinition> buckets,
            SplitMixRandom random) {
        this.kernel = kernel;
        this.hostRegistry = history.hostRegistry();
        this.options = options;
        this.history = history;
        this.outcomes = outcomes;
        this.violations = violations;
        this.buckets = buckets;
        this.random = random;
    }

    /** Starts one client on every host, if any bucket supports batches. The clients run until {@link #stop}. */
    public void begin() {
        active = buckets.stream().anyMatch(bucket -> bucket.options().partitionKeys());
        for (SimulatedHost host : active ? hostRegistry.all() : List.<SimulatedHost>of()) {
            scheduleNext(host, random.fork("host-" + host.index()));
        }
    }

    /** Stops starting new requests. Requests in flight continue. */
    public void stop() {
        active = false;
    }

    private void scheduleNext(SimulatedHost host, SplitMixRandom clientRandom) {
        kernel.causedBy(
                Kernel.NO_CAUSE,
                () -> kernel.after(1 + clientRandom.exponential(THINK_TIME_FACTOR * options.thinkTime()), () -> {
                    if (!active) {
                        return;
                    }
                    BucketDefinition bucket = clientRandom.pick(buckets);
                    int partitionKey = clientRandom.below(PARTITION_KEYS);
                    boolean writes = clientRandom.chance(0.6);
                    if (host.isReady()
                            && kernel.now() >= host.pausedUntil()
                            && bucket.options().partitionKeys()) {
                        Runnable read = () -> read(host, bucket, partitionKey, false, () -> {});
                        if (writes) {
                            SimulatedHost rival = clientRandom.pick(hostRegistry.all());
                            kernel.after(
                                    clientRandom.between(0, 4 * options.latency()),
                                    () -> write(rival, bucket, partitionKey, read));
                            write(host, bucket, partitionKey, read);
                        } else {
                            read.run();
                        }
                    }
                    scheduleNext(host, clientRandom);
                }));
    }

    /** Returns a two-part key: the length of the partition key, the partition key, and the second part. */
    private static byte[] key(int partitionKey, int number) {
        return new byte[] {0, 1, (byte) ('p' + partitionKey), (byte) ('a' + number)};
    }

    private List<ClientRequest> begin(
            ClientRequestType kind, SimulatedHost host, BucketDefinition bucket, int partitionKey, byte[] value) {
        CoordinatorOptions requestOptions = new CoordinatorOptions(0, Optional.of(Quorums.STRICT), options.timeout());
        List<ClientRequest> requests = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            ClientRequest request = new ClientRequest(
                    outcomes.nextNumber(),
                    kind,
                    host,
                    bucket,
                    key(partitionKey, i),
                    value,
                    null,
                    requestOptions,
                    kernel.now());
            history.onRequestStarted(request);
            outcomes.onStarted(request);
            requests.add(request);
        }
        return requests;
    }

    private void write(SimulatedHost host, BucketDefinition bucket, int partitionKey, Runnable onComplete) {
        if (!host.isReady() || kernel.now() < host.pausedUntil()) {
            return;
        }
        byte[] value = ("b" + ++lastValue).getBytes(StandardCharsets.UTF_8);
        List<ClientRequest> requests = begin(ClientRequestType.PUT, host, bucket, partitionKey, value);
        List<KeyedMutation> writes = new ArrayList<>();
        for (ClientRequest request : requests) {
            request.batch = requests;
            writes.add(new KeyedMutation(request.key, Mutation.put(value, 0)));
        }
        ClientRequest first = requests.get(0);
        kernel.causedBy(
                first.number,
                () -> host.node().submit(bucket, new BatchRequest(writes), first.options(), new Callback<>() {
                    @Override
                    public void onSuccess(WriteResult result) {
                        requests.forEach(request -> outcomes.onSuccess(request, result));
                        onComplete.run();
                    }

                    @Override
                    public void onFailure(Failure failure) {
                        requests.forEach(request -> outcomes.onFailure(request, failure));
                    }
                }));
    }

    /** @param healed true if all writes have completed */
    private void read(
            SimulatedHost host, BucketDefinition bucket, int partitionKey, boolean healed, Runnable onComplete) {
        if (!host.isReady()) {
            return;
        }
        List<ClientRequest> requests = begin(ClientRequestType.GET, host, bucket, partitionKey, null);
        ClientRequest first = requests.get(0);
        ScanRange range =
                ScanRange.of(requests.stream().map(request -> request.key).toList());
        int partition = KeyHash.partition(bucket.hash(first.key), options.partitions());
        kernel.causedBy(
                first.number,
                () -> host.node().submit(bucket, new ScanRequest(partition, range), first.options(), new Callback<>() {
                    @Override
                    public void onSuccess(ScanResult scan) {
                        requests.forEach(read -> outcomes.onSuccess(read, ScanningClients.resultFor(read, scan)));
                        requireAtomic(requests, scan, healed);
                        onComplete.run();
                    }

                    @Override
                    public void onFailure(Failure failure) {
                        requests.forEach(read -> outcomes.onFailure(read, failure));
                        onComplete.run();
                    }
                }));
    }

    /**
     * Checks that every key has the newest of all returned values. In the healed cluster that must always hold; under
     * faults it must hold if that value was acknowledged before the read began.
     */
    private void requireAtomic(List<ClientRequest> reads, ScanResult scan, boolean healed) {
        List<Optional<WriteEvent>> newest =
                reads.stream().map(read -> newest(read, scan)).toList();
        Optional<WriteEvent> last = newest.stream()
                .flatMap(Optional::stream)
                .max(Comparator.<WriteEvent>comparingLong(event -> event.timestamp)
                        .thenComparing(event -> event.dot));
        if (last.isEmpty()
                || !(healed || mustBeVisible(last.get().request, reads.get(0)))
                || isAffectedByLoss(last.get().request)) {
            return;
        }
        for (int i = 0; i < reads.size(); i++) {
            if (newest.get(i)
                    .filter(event -> Arrays.equals(event.request.value, last.get().request.value))
                    .isEmpty()) {
                violations.add(
                        Checker.MIXED_BATCH,
                        reads.get(i) + " finds " + newest.get(i) + " as the newest value, but the same read finds "
                                + last.get() + " for another key of that batch");
                return;
            }
        }
    }

    private boolean mustBeVisible(ClientRequest write, ClientRequest read) {
        return write.acknowledged
                && write.endOrder < read.startOrder
                && outcomes.regularity().isGuaranteed(write, read);
    }

    /** Returns true if a host has lost a part of this batch, or of one that has replaced it. */
    private static boolean isAffectedByLoss(ClientRequest write) {
        return write.batch.stream()
                .filter(part -> !part.events.isEmpty())
                .anyMatch(part -> part.replica
                        .key(part.key)
                        .withPredecessors(event -> hasLostPart(event.request))
                        .get(part.events.get(0).number));
    }

    private static boolean hasLostPart(ClientRequest write) {
        return write.batch.stream().flatMap(part -> part.events.stream()).anyMatch(event -> !event.lost.isEmpty());
    }

    private ReplicaHistory replica(ClientRequest read) {
        int partition = KeyHash.partition(read.bucket.hash(read.key), options.partitions());
        return history.replica(new ReplicaId(read.bucket.number(), partition));
    }

    private Optional<WriteEvent> newest(ClientRequest read, ScanResult scan) {
        return ScanningClients.resultFor(read, scan).siblings().stream()
                .findFirst()
                .map(sibling -> replica(read).event(sibling.dot()))
                .map(ReplicaHistory.KeyedEvent::event);
    }

    /**
     * Reads all keys once more in the healed cluster. Even an unacknowledged batch must then be the newest value of all
     * its keys, or of none. Returns false if there is a violation.
     */
    public boolean readAfterHealing() {
        SimulatedHost host = hostRegistry.surviving().get(0);
        for (BucketDefinition bucket : buckets) {
            for (int partitionKey = 0;
                    partitionKey < PARTITION_KEYS && bucket.options().partitionKeys();
                    partitionKey++) {
                if (!hostRegistry.hasAllReplicaNodes(bucket, key(partitionKey, 0))) {
                    continue;
                }
                boolean[] ended = new boolean[1];
                read(host, bucket, partitionKey, true, () -> ended[0] = true);
                kernel.runUntil(() -> ended[0], kernel.now() + 2 * options.timeout());
            }
        }
        return violations.isEmpty();
    }
}
