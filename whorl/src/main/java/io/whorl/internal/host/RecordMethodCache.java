package io.whorl.internal.host;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.runtime.ObjectMethods;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * The cache through which JDK 17 keeps the class loader of an undeployed application. The static method handles behind the
 * {@code equals}, {@code hashCode} and {@code toString} of all records refer strongly to the types for which they were
 * last adapted. Later JDKs refer to them softly.
 */
public final class RecordMethodCache {
    private RecordMethodCache() {}

    /** Adapts those handles to a type of the JDK. Called when a node or client has closed. */
    public static void clear() {
        if (Runtime.version().feature() > 17) {
            return;
        }
        try {
            for (String method : List.of("equals", "hashCode", "toString")) {
                ObjectMethods.bootstrap(
                        MethodHandles.lookup(),
                        method,
                        MethodHandle.class,
                        String.class,
                        "value",
                        MethodHandles.identity(String.class));
            }
        } catch (Throwable e) {
            LoggerFactory.getLogger(RecordMethodCache.class).debug("could not clear the JDK's cache", e);
        }
    }
}
