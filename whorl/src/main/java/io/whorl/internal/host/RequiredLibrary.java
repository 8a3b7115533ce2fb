package io.whorl.internal.host;

import io.whorl.api.StartFailedException;
import java.security.CodeSource;
import java.util.List;
import java.util.TreeSet;

/**
 * The libraries whose versions an application may override, with the versions that a node requires.
 *
 * <p>The versions are not checked at startup, because newer ones usually work. Only if a class or method turns out to
 * be missing does the error message list the required version and the jars that were found.
 */
public enum RequiredLibrary {
    NETTY(
            "Netty 4.1 or 4.2, all its jars of one version (import io.netty:netty-bom)",
            "io.netty",
            "util.Version",
            "buffer.ByteBuf",
            "resolver.NameResolver",
            "channel.Channel",
            "handler.codec.ByteToMessageDecoder",
            "handler.timeout.IdleStateHandler",
            "channel.epoll.Epoll"),
    ROCKSDB("RocksDB (rocksdbjni) 9.7 or newer", "org.rocksdb", "RocksDB"),
    SLF4J("SLF4J 2 (slf4j-api)", "org.slf4j", "Logger");

    private final String requirement;
    private final String packageName;
    private final List<String> samples;

    /** @param samples one class from each of the library's jars, relative to {@code packageName} */
    RequiredLibrary(String requirement, String packageName, String... samples) {
        this.requirement = requirement;
        this.packageName = packageName;
        this.samples = List.of(samples);
    }

    /** Translates a linkage error into an exception that names the missing or incompatible library. */
    public static StartFailedException explain(LinkageError error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof NoClassDefFoundError
                    && String.valueOf(cause.getMessage()).matches("(java|sun)/.*")) {
                return new StartFailedException(
                        "the node could not start: this Java runtime has no " + cause.getMessage()
                                + ". Build it with the modules java.base, java.logging and jdk.unsupported",
                        error);
            }
            for (RequiredLibrary library : values()) {
                if (library.isNamedBy(cause)) {
                    return new StartFailedException(library.message(error), error);
                }
            }
        }
        return new StartFailedException(
                "the node could not start, since a class is missing or has an incompatible version: " + error, error);
    }

    /**
     * Returns true if the error concerns this library. The message names a missing class or method, with dots or
     * slashes; a missing native method shows only in the stack trace.
     */
    private boolean isNamedBy(Throwable error) {
        String message = String.valueOf(error.getMessage()).replace('/', '.');
        StackTraceElement[] trace = error.getStackTrace();
        return message.contains(packageName + ".")
                || trace.length > 0 && trace[0].getClassName().startsWith(packageName + ".");
    }

    private String message(LinkageError error) {
        TreeSet<String> jars = new TreeSet<>();
        for (String sample : samples) {
            String jar = jar(packageName + "." + sample);
            if (jar != null) {
                jars.add(jar);
            }
        }
        String found = jars.isEmpty()
                ? "none was found. With a module-info, start with --add-modules ALL-MODULE-PATH"
                : "the application provides " + String.join(", ", jars) + ". Choose another version in its build";
        return "the node could not start: it needs " + requirement + ", but " + found + " (" + error + ")";
    }

    /** Returns the name of the jar that contains a class, or null if there is no such class. */
    private static String jar(String name) {
        try {
            Class<?> sample = Class.forName(name, false, RequiredLibrary.class.getClassLoader());
            CodeSource source = sample.getProtectionDomain().getCodeSource();
            String[] path = source == null || source.getLocation() == null
                    ? new String[0]
                    : source.getLocation().toString().split("[/!]+");
            return path.length == 0 ? "a jar without a name" : path[path.length - 1];
        } catch (ClassNotFoundException | LinkageError e) {
            return null;
        }
    }
}
