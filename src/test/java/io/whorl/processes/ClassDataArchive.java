package io.whorl.processes;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

/**
 * A class data sharing (CDS) archive of the classes that nodes and clients load. It halves the startup time, and these
 * tests start about a hundred processes.
 *
 * @param classPath the test class path with its directories packed into jars, because the JVM cannot archive a class
 *     path with directories
 * @param options the JVM options that use the archive; empty if this JVM did not create one
 */
record ClassDataArchive(String classPath, List<String> options) {

    /** Created when the first process starts. */
    static final ClassDataArchive INSTANCE = create();

    private static ClassDataArchive create() {
        try {
            Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "shared-classes");
            String classPath = packIntoJars(directory);
            Path archive = directory.resolve("classes.jsa");
            recordArchive(classPath, archive);
            return new ClassDataArchive(
                    classPath,
                    Files.exists(archive) ? List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:disable") : List.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static String packIntoJars(Path directory) throws IOException {
        List<String> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (Files.isDirectory(Path.of(entry))) {
                String jar = directory.resolve(jars.size() + ".jar").toString();
                if (ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, "cf", jar, "-C", entry, ".")
                        != 0) {
                    throw new IOException("cannot create a jar from " + entry);
                }
                jars.add(jar);
            } else if (Files.exists(Path.of(entry))) {
                jars.add(entry);
            }
        }
        return String.join(File.pathSeparator, jars);
    }

    /** If the rehearsal fails, the archive lacks some classes, which only costs time. */
    private static void recordArchive(String classPath, Path archive) throws IOException, InterruptedException {
        List<String> options = List.of("-XX:ArchiveClassesAtExit=" + archive, "-Xlog:disable", "-Xmx256m");
        ChildProcess.start(options, classPath, RehearsalProcess.class.getName()).shutDown();
    }
}
