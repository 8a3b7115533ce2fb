package io.whorl.examples.spring;

import io.whorl.Whorl;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** Limits each visitor's clicks, counted across all instances, so that one visitor cannot overload the shop. */
@Component
class ClickLimiter {
    private static final Duration WINDOW = Duration.ofSeconds(10);

    private final Counters<String> counters;
    private final long maxClicks;

    /** @param maxClicks the maximum number of clicks per visitor in a ten-second window */
    ClickLimiter(Whorl node, @Value("${shop.max-clicks:50}") long maxClicks) {
        this.counters =
                node.counters("clicks", Codec.utf8()).expireAfter(WINDOW).keepingExpiry();
        this.maxClicks = maxClicks;
    }

    /** Counts a click, and returns false if the visitor has exceeded the limit. */
    boolean tryAcquire(String visitor) {
        return counters.addAndGet(visitor, 1) <= maxClicks;
    }
}
