package io.whorl.server;

import io.whorl.Whorl;
import io.whorl.cli.command.CommandFailedException;
import io.whorl.cli.command.ExitCodeHandler;
import io.whorl.internal.node.EmbeddedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * An empty file that exists from the moment when the next node may be stopped until this node stops. A readiness probe
 * can test for it without starting a JVM.
 */
final class ReadyFile implements AutoCloseable {
    private final Path file;
    private final Duration timeout;
    private boolean closed;

    private ReadyFile(Path file, Duration timeout) {
        this.file = file;
        this.timeout = timeout;
    }

    /**
     * Checks that the file can be written, and removes the one that a killed process may have left.
     *
     * @param timeout when to create the file at the latest. The node must still serve if a member is permanently lost
     */
    static ReadyFile prepare(Path file, Duration timeout) {
        try {
            if (Files.exists(file) && !(Files.isRegularFile(file) && Files.size(file) == 0)) {
                throw new IllegalArgumentException(
                        "the ready file " + file + " exists and is not an empty file; choose another name");
            }
            Files.deleteIfExists(file);
            Files.delete(Files.createTempFile(file.toAbsolutePath().getParent(), ".whorl", ".probe"));
            return new ReadyFile(file, timeout);
        } catch (IOException e) {
            throw new CommandFailedException(
                    ExitCodeHandler.NODE_FAILED, "cannot write the ready file " + file + ": " + e);
        }
    }

    /** The timeout does not apply to a new ephemeral node, because the platform would discard an old one with its data. */
    void createWhenNextMayStop(Whorl node) {
        CompletableFuture<Boolean> nextMayStop =
                node.nextMayStop().thenApply(ignored -> true).toCompletableFuture();
        if (!(node instanceof EmbeddedNode embedded && embedded.isEphemeralNewcomer())) {
            nextMayStop.completeOnTimeout(false, TimeUnit.MILLISECONDS.convert(timeout), TimeUnit.MILLISECONDS);
        }
        nextMayStop.thenAccept(this::create);
    }

    private synchronized void create(boolean nextMayStop) {
        if (closed) {
            return;
        }
        if (!nextMayStop) {
            LoggerFactory.getLogger(ReadyFile.class)
                    .warn("Creating {}, although it is not yet safe to stop another node", file);
        }
        try {
            Files.write(file, new byte[0]);
        } catch (IOException e) {
            LoggerFactory.getLogger(ReadyFile.class).error("Cannot write the ready file {}", file, e);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the ready file " + file + ": " + e, e);
        }
    }
}
