package io.whorl.examples.spring;

import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Supplier;

/**
 * A simulated visitor that adds one article after another to the cart, and checks each time that the cart is complete.
 */
final class SimulatedVisitor implements Callable<Integer> {
    private static final int MAX_CART_SIZE = 50;

    /** Leaves CPU time for the pod that is starting. */
    private static final long THINK_TIME_NANOS = 20_000_000;

    private final CookieManager cookies = new CookieManager();
    private final HttpClient client =
            HttpClient.newBuilder().cookieHandler(cookies).build();
    private final Random random;
    private final ReadWriteLock balancer;
    private final Supplier<List<Pod>> pods;
    private final Supplier<Boolean> keepRunning;

    /** @param balancer a lock that each request holds for reading, so that a pod is removed only between requests */
    SimulatedVisitor(int seed, ReadWriteLock balancer, Supplier<List<Pod>> pods, Supplier<Boolean> keepRunning) {
        this.random = new Random(seed);
        this.balancer = balancer;
        this.pods = pods;
        this.keepRunning = keepRunning;
    }

    /** Shops until the test ends, and returns the number of articles added. */
    @Override
    public Integer call() throws Exception {
        int articles = 0;
        List<String> cart = new ArrayList<>();
        do {
            if (cart.size() == MAX_CART_SIZE) {
                cart.clear();
                cookies.getCookieStore().removeAll(); // starts a new session
            }
            String article = "a" + articles++;
            cart.add('"' + article + '"');
            String expected = "[" + String.join(",", cart) + "]";
            String actual = post("/cart?article=" + article);
            if (!actual.equals(expected)) {
                throw new AssertionError("expected " + expected + ", but the cart was " + actual);
            }
            LockSupport.parkNanos(THINK_TIME_NANOS);
        } while (keepRunning.get());
        return articles;
    }

    private String post(String path) throws IOException, InterruptedException {
        balancer.readLock().lock();
        try {
            List<Pod> running = pods.get();
            URI uri = URI.create(running.get(random.nextInt(running.size())).url() + path);
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(uri)
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new AssertionError(uri + " responded with " + response.statusCode() + ": " + response.body());
            }
            return response.body();
        } finally {
            balancer.readLock().unlock();
        }
    }
}
