package io.whorl.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Records which parts of a backup a restore has written, and into which bucket, so that a resumed restore can skip
 * them. The log is a file in the backup's directory. If that directory is read-only, nothing is recorded.
 *
 * <pre>
 * line = backup id | saved bucket | part | target bucket | target's id | "keep" or "replace" | "."
 * </pre>
 *
 * <p>Lines in any other form are ignored, so their parts are written again. This covers lines that a crash truncated,
 * and lines from versions that recorded no ids.
 */
final class RestoreLog {
    static final String NAME = "restored";
    private static final int FIELD_COUNT = 7;

    private final Path file;
    private final String backupId;
    private final String mode;
    private final Set<RestoredPart> restoredParts = new HashSet<>();

    /**
     * A saved bucket and the bucket that it is restored into.
     *
     * @param targetId the {@linkplain io.whorl.BucketOperations#bucketIds id} of the target, or an empty string if it
     *     has none
     */
    record RestoreDestination(String saved, String target, String targetId) {}

    private record RestoredPart(RestoreDestination destination, String part) {}

    RestoreLog(Path directory, BackupManifest manifest, boolean keepsExisting) {
        this.file = directory.resolve(NAME);
        this.backupId = manifest.id();
        this.mode = keepsExisting ? "keep" : "replace";
    }

    /**
     * Loads the records of earlier attempts. A part that was restored in "keep" mode does not count as done for a
     * restore in "replace" mode.
     */
    void load() throws IOException {
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
                String[] fields = line.split(" ");
                if (fields.length == FIELD_COUNT
                        && fields[0].equals(backupId)
                        && fields[6].equals(".")
                        && (fields[5].equals(mode) || fields[5].equals("replace"))) {
                    restoredParts.add(
                            new RestoredPart(new RestoreDestination(fields[1], fields[3], fields[4]), fields[2]));
                }
            }
        }
    }

    /** Returns the ids of all buckets named {@code target} into which earlier attempts restored the saved bucket. */
    Set<String> targetIds(String saved, String target) {
        return restoredParts.stream()
                .map(RestoredPart::destination)
                .filter(destination -> destination.saved().equals(saved)
                        && destination.target().equals(target))
                .map(RestoreDestination::targetId)
                .collect(Collectors.toSet());
    }

    boolean has(RestoreDestination destination, int part) {
        return restoredParts.contains(new RestoredPart(destination, Integer.toString(part)));
    }

    /** Records that a part has been written, and that the cluster has synced it. */
    synchronized void add(RestoreDestination destination, int part) throws IOException {
        if (isWritable() && !destination.targetId().isEmpty()) {
            String line = String.join(
                    " ",
                    backupId,
                    destination.saved(),
                    Integer.toString(part),
                    destination.target(),
                    destination.targetId(),
                    mode,
                    ".");
            Files.write(
                    file, List.of(line), StandardCharsets.UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    /** Deletes the log. Called before a restore that does not resume, and after a restore has completed. */
    void clear() throws IOException {
        if (isWritable()) {
            Files.deleteIfExists(file);
        }
    }

    private boolean isWritable() {
        return Files.isWritable(file.toAbsolutePath().getParent());
    }
}
