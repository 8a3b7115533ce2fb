package io.whorl.cli.cluster;

import io.whorl.WhorlClient;
import io.whorl.cli.command.ClusterCommand;
import io.whorl.internal.settings.Quantities;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Limits the bandwidth of moves and repair in the whole cluster. */
@Command(
        name = "bandwidth",
        description = "Limits the data per second that each node receives, and sends, for moves and repair. The limit"
                + " applies to moves in progress, survives restarts, and overrides the nodes' own option. The first"
                + " limit raises a lower cluster level to 8. 'whorl status' shows the limit.",
        footer = {"", "Examples:", "  whorl bandwidth 50MB", "  whorl bandwidth default"})
public final class BandwidthCommand extends ClusterCommand {
    @Parameters(paramLabel = "SIZE", description = "At least 1MB; or default, for each node's own option.")
    private String size;

    private OptionalLong limit;

    /** The JSON output. Public because it is serialized by reflection. */
    public record BandwidthOutput(boolean limited, OptionalLong bytesPerSecond) {}

    @Override
    public Integer call() throws Exception {
        limit = Quantities.bandwidth(size);
        if (limit.isEmpty() && !size.equalsIgnoreCase("default")) {
            throw new IllegalArgumentException(
                    "'" + size + "' is not a bandwidth; expected " + Quantities.EXPECTED_BANDWIDTH + ", or default");
        }
        return super.call();
    }

    @Override
    protected int run(WhorlClient client) {
        reachableNode(client, null).limitMoveBandwidth(limit);
        print(
                limit.isPresent()
                        ? "moves and repair are limited to " + Quantities.sizeText(limit.getAsLong()) + "/s per node"
                        : "each node limits moves and repair by its own option",
                new BandwidthOutput(limit.isPresent(), limit));
        return 0;
    }
}
