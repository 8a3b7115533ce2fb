package io.whorl.storage;

import java.io.File;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/** Lets a test choose the size and the free space that a directory reports. */
final class SimulatedVolume {
    private SimulatedVolume() {}

    static Path of(Path directory, long totalBytes, LongSupplier freeBytes) {
        File volume = new File(directory.toString()) {
            @Override
            public long getTotalSpace() {
                return totalBytes;
            }

            @Override
            public long getUsableSpace() {
                return freeBytes.getAsLong();
            }
        };
        return (Path) Proxy.newProxyInstance(
                SimulatedVolume.class.getClassLoader(),
                new Class<?>[] {Path.class},
                (proxy, method, arguments) ->
                        method.getName().equals("toFile") ? volume : method.invoke(directory, arguments));
    }
}
