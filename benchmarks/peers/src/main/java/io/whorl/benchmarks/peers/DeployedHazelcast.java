package io.whorl.benchmarks.peers;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.transaction.TransactionalMap;
import io.whorl.benchmarks.deploy.DeployedStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Hazelcast with three copies in memory. A member is ready when the cluster is safe, and shuts down gracefully. */
public final class DeployedHazelcast implements DeployedStore {
    private static final long POLL_NANOS = 100_000_000L;

    private HazelcastInstance hazelcast;

    @Override
    public void start(
            InstanceRole role, String host, int port, int founders, int partitions, Optional<Path> directory) {
        List<String> service = List.of(SERVICE_NAME + ":" + port);
        if (role == InstanceRole.CLIENT) {
            ClientConfig config = HazelcastConfigs.client(List.of(port));
            config.getNetworkConfig().setAddresses(service);
            hazelcast = HazelcastClient.newHazelcastClient(config);
            return;
        }
        Config config = HazelcastConfigs.member(port, List.of(port));
        config.setProperty("hazelcast.partition.count", String.valueOf(partitions));
        config.setProperty("hazelcast.local.localAddress", host);
        config.setProperty("hazelcast.initial.min.cluster.size", String.valueOf(founders));
        config.getNetworkConfig().setReuseAddress(true).getInterfaces().setInterfaces(List.of("127.0.*.*"));
        config.getNetworkConfig().getJoin().getTcpIpConfig().setMembers(service);
        hazelcast = Hazelcast.newHazelcastInstance(config);
        while (!hazelcast.getPartitionService().isClusterSafe()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    @Override
    public ValueBucket open(String name) {
        IMap<String, byte[]> map = hazelcast.getMap(name);
        return new ValueBucket(map::set, map::containsKey);
    }

    @Override
    public long update(String key) {
        return hazelcast.<String, Long>getMap("numbers").merge(key, 1L, Long::sum);
    }

    @Override
    public void lock() {
        IMap<String, String> locks = hazelcast.getMap("locks");
        if (locks.tryLock("leader")) {
            locks.unlock("leader");
        }
    }

    @Override
    public long transact() {
        return hazelcast.executeTransaction(transaction -> {
            TransactionalMap<String, Long> pair = transaction.getMap("pair");
            long left = Objects.requireNonNullElse(pair.getForUpdate("left"), 0L) + 1;
            long right = Objects.requireNonNullElse(pair.getForUpdate("right"), 0L) + 1;
            pair.set("left", left);
            pair.set("right", right);
            return left == right ? left : -1;
        });
    }

    @Override
    public void stop() {
        hazelcast.shutdown();
    }
}
