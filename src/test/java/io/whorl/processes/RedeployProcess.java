package io.whorl.processes;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.support.Waits;
import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs an application in a class loader of its own, as a container does, and waits until that loader is collected. */
final class RedeployProcess {
    private RedeployProcess() {}

    /** Uses two nodes and a client, and closes them. */
    public static final class DeployedApplication implements Runnable {
        private static WhorlBuilder builder() {
            return Whorl.builder().requestTimeout(Duration.ofMinutes(3));
        }

        @Override
        public void run() {
            try (Whorl first = builder().partitions(2).listen("127.0.0.1", 0).start();
                    Whorl second = builder()
                            .listen("127.0.0.1", 0)
                            .contactPoints(first.address())
                            .start();
                    WhorlClient client =
                            builder().contactPoints(first.address()).connect()) {
                for (BucketOperations whorl : List.of(first, second, client)) {
                    Bucket<String, String> bucket = whorl.bucket("bucket", Codec.utf8(), Codec.utf8());
                    bucket.async().put("key", "value").join();
                    bucket.get("key");
                    bucket.view().close();
                }
            }
        }
    }

    public static void main(String[] arguments) throws Exception {
        WeakReference<ClassLoader> loader = deploy();
        Waits.await("the collection of the class loader")
                .pollInterval(Duration.ofMillis(500))
                .until(() -> {
                    System.gc();
                    return loader.refersTo(null);
                });
        System.out.println("collected");
    }

    private static WeakReference<ClassLoader> deploy() throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            ((Runnable) loader.loadClass(DeployedApplication.class.getName())
                            .getConstructor()
                            .newInstance())
                    .run();
            return new WeakReference<>(loader);
        }
    }
}
