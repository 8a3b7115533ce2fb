package io.whorl.benchmarks.peers.ycsb;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.whorl.benchmarks.peers.HazelcastConfigs;
import io.whorl.benchmarks.ycsb.RecordStore;
import java.nio.file.Path;
import java.util.function.Function;

/** Hazelcast in memory, with two synchronous backups. */
final class HazelcastDeployment implements StoreDeployment {
    private static final long POLL_MILLIS = 100;

    @Override
    public void startNode(int index, YcsbPorts ports, Path directory) throws InterruptedException {
        HazelcastInstance member = Hazelcast.newHazelcastInstance(
                HazelcastConfigs.member(ports.forClients().get(index), ports.forClients()));
        long startNanos = System.nanoTime();
        while (member.getCluster().getMembers().size() < YcsbPorts.NODES) {
            if (System.nanoTime() - startNanos > START_TIMEOUT.toNanos()) {
                throw new IllegalStateException("the Hazelcast members did not form a cluster");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    @Override
    public Function<String, RecordStore> connect(YcsbPorts ports) {
        HazelcastInstance client = HazelcastClient.newHazelcastClient(HazelcastConfigs.client(ports.forClients()));
        return table -> new HazelcastRecordStore(client, table);
    }
}
