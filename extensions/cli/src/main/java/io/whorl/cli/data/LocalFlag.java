package io.whorl.cli.data;

import io.whorl.api.BucketOptions;
import io.whorl.cli.command.ClusterCommand;
import picocli.CommandLine.Option;

/** The option {@code --local}, with which a command waits only for the client's zone. */
final class LocalFlag {
    @Option(
            names = "--local",
            description = "Wait only for a majority of the replicas in the zone of --zone. With --local=false, ignore"
                    + " local=true in the configuration file.")
    private Boolean local;

    /**
     * Returns true if the command's requests are local. Registers have no local quorums, so they ignore a default from
     * the environment or the file.
     *
     * @throws IllegalArgumentException if they should be local but cannot be
     */
    boolean appliesTo(String bucket, BucketOptions options, ClusterCommand command) {
        boolean isLocal = local == null ? command.isLocalByDefault() && !options.linearizable() : local;
        if (isLocal && options.linearizable()) {
            throw new IllegalArgumentException("bucket '" + bucket + "' holds registers or locks, which always need a"
                    + " majority of all replicas; leave out --local");
        }
        if (isLocal && !command.hasZone()) {
            throw new IllegalArgumentException("--local needs the client's zone; pass --zone NAME, or set WHORL_ZONE");
        }
        return isLocal;
    }
}
