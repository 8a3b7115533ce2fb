package io.whorl.cli.cluster;

import io.whorl.ClusterMember;
import io.whorl.WhorlClient;
import io.whorl.cli.command.DestructiveCommand;
import io.whorl.cli.command.ExitCodeHandler;
import io.whorl.core.ring.TransactionBucket;
import java.util.Map;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Accepts the loss of data that no node can read. */
@Command(
        name = "accept-loss",
        description =
                "Accepts the loss of data that is gone, or that is unreadable on a node and has no other replica, so"
                        + " that the node becomes healthy again.",
        footer = {"", "Example:", "  whorl accept-loss shop-1:7701 carts"})
public final class AcceptLossCommand extends DestructiveCommand {
    @Parameters(index = "0", paramLabel = "NODE", description = "The member's id, id prefix or address.")
    private String node;

    @Parameters(index = "1", paramLabel = "BUCKET", description = "The bucket name.")
    private String bucket;

    @Option(names = "--partition", description = "Only this partition. Default: all.")
    private Integer partition;

    @Override
    protected int run(WhorlClient client) {
        ClusterMember member = findMember(client, node);
        String consequence = "The data of bucket '" + bucket + "' that no node can read will be given up as lost.";
        if (bucket.equals(TransactionBucket.NAME)) {
            consequence += " Transactions that were in flight may then remain partly applied.";
        } else {
            requireBucket(client, bucket);
        }
        if (!confirm(consequence)) {
            return ExitCodeHandler.REJECTED;
        }
        OptionalInt selectedPartition = partition == null ? OptionalInt.empty() : OptionalInt.of(partition);
        int count = client.node(member.nodeId()).acceptLoss(bucket, selectedPartition);
        print(describe(count), Map.of("accepted", count));
        return 0;
    }

    private static String describe(int count) {
        String accepted =
                "accepted data loss in " + count + (count == 1 ? " replica or partition" : " replicas and partitions");
        return count > 0
                ? accepted
                : accepted + ". A member that is down counts as lost only after 'whorl remove' or 'whorl recover'";
    }
}
