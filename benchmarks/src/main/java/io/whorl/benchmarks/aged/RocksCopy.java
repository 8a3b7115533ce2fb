package io.whorl.benchmarks.aged;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.storage.RocksOptions;
import io.whorl.storage.RocksStorageEngine;
import io.whorl.testkit.simulation.world.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A real storage engine that receives every batch of a simulated disk, and compacts its files on its own schedule. */
final class RocksCopy implements AutoCloseable {
    private final Path directory;
    private final RocksStorageEngine engine;
    private boolean isFollowing = true;

    RocksCopy() throws IOException {
        directory = Files.createTempDirectory("whorl-aged");
        engine = RocksStorageEngine.open(directory, RocksOptions.defaults());
        engine.allowJournal();
    }

    /** Copies the contents of the disk, and then all its changes. */
    void follow(SimulatedDisk disk) {
        WriteBatch contents = new WriteBatch();
        for (Space space : Space.values()) {
            disk.range(space, new byte[0], null).forEach((key, value) -> contents.put(space, key, value));
        }
        engine.apply(contents);
        disk.afterEachBatch(batch -> {
            if (isFollowing) {
                engine.apply(batch);
            }
        });
    }

    void stopFollowing() {
        isFollowing = false;
    }

    /** Returns the sizes of the table files, or those of all other files, by their names without numbers. */
    Map<String, Long> fileBytes(boolean tables) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.map(Path::toFile)
                    .filter(file -> file.isFile() && file.getName().matches(".*[.](sst|blob)") == tables)
                    .collect(Collectors.toMap(
                            file -> file.getName().replaceAll("[0-9]+", "*"),
                            file -> file.length(),
                            Long::sum,
                            TreeMap::new));
        }
    }

    @Override
    public void close() throws IOException {
        engine.close();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
