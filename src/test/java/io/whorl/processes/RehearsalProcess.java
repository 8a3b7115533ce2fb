package io.whorl.processes;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.testkit.TestCluster;
import java.util.List;

/** A program that loads the classes of a cluster's nodes and clients, for the {@link ClassDataArchive}. */
public final class RehearsalProcess {
    private RehearsalProcess() {}

    public static void main(String[] arguments) {
        try (TestCluster cluster =
                TestCluster.builder(3).onRocksDb().overTcp().partitions(4).start()) {
            sendRequests(cluster.client());
            cluster.stop(2);
            sendRequests(cluster.node(0));
            cluster.restart(2);
            int joined = cluster.join();
            cluster.awaitBalance();
            sendRequests(cluster.node(joined));
            cluster.awaitConvergence();
        }
    }

    private static void sendRequests(BucketOperations whorl) {
        Bucket<String, String> bucket = whorl.bucket(Conversation.BUCKET, Codec.utf8(), Codec.utf8());
        for (String key : List.of("a", "b", "c", "d")) {
            bucket.async().put(key, "put").join();
            bucket.async().update(key, old -> "updated").join();
            bucket.delete(key, bucket.async().fetch(key).join().context());
        }
        bucket.scan().page();
        whorl.registers("registers", Codec.utf8(), Codec.int64()).update("a", old -> 1L);
    }
}
