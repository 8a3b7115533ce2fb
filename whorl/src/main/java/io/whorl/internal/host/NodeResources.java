package io.whorl.internal.host;

import io.whorl.core.config.Config;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.Transport;
import io.whorl.internal.damage.SelfReplacement;
import io.whorl.internal.lane.LaneGroup;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The resources on which a node runs. The node's owner closes them, the transport first and the storage last.
 *
 * @param lanes the lanes that run the node's tasks
 * @param transport the connection to other nodes; empty for a node that does not listen
 * @param storage the storage engine
 * @param replacement what replaces a damaged database; empty for a node without a data directory
 */
public record NodeResources(
        LaneGroup lanes, Optional<Transport> transport, StorageEngine storage, Optional<SelfReplacement> replacement) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeResources.class);

    /** Rejects null components. */
    public NodeResources {
        Objects.requireNonNull(lanes, "lanes");
        Objects.requireNonNull(transport, "transport");
        Objects.requireNonNull(storage, "storage");
        Objects.requireNonNull(replacement, "replacement");
    }

    /** Creates the resources of a node that never replaces its storage. */
    public NodeResources(LaneGroup lanes, Optional<Transport> transport, StorageEngine storage) {
        this(lanes, transport, storage, Optional.empty());
    }

    /** See {@link SelfReplacement#configure}. */
    public Config configure(Config options) {
        return replacement.map(own -> own.configure(options)).orElse(options);
    }

    /** Closes all resources. A failure is logged, and does not prevent the others from being closed. */
    public void close() {
        transport.ifPresent(open -> closeLogged("the transport", open::close));
        closeLogged("the lanes", lanes::close);
        closeStorage(storage, replacement);
    }

    static void closeStorage(StorageEngine storage, Optional<SelfReplacement> replacement) {
        closeLogged("the storage", () -> replacement.ifPresentOrElse(own -> own.close(storage), storage::close));
    }

    private static void closeLogged(String description, Runnable close) {
        try {
            close.run();
        } catch (Throwable e) {
            LOG.error("{} could not be closed", description, e);
        }
    }
}
