package io.whorl.examples.orderbook;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class OrderBookTest {

    @Test
    void every_read_returns_a_consistent_book() {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        boolean passed = OrderBook.run(new PrintStream(printed, true, StandardCharsets.UTF_8), 200);
        assertThat(printed.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n"))
                .contains("with one node down: 600 orders placed")
                .contains("every read returned a consistent book");
        assertThat(passed).isTrue();
    }
}
