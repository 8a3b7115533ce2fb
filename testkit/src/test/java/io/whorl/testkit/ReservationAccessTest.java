package io.whorl.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Tls;
import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.WhorlClient;
import io.whorl.api.Codec;
import io.whorl.api.Registers;
import io.whorl.support.LoadPacer;
import io.whorl.support.Waits;
import io.whorl.transport.tls.TestAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the transaction of a client without the right to write commits, and makes no change fail. */
@Tag("slow")
class ReservationAccessTest {
    private static WhorlBuilder builder(TestAuthority authority, String name) {
        Path certificate = authority.write(name + ".pem", authority.sign("CN=" + name));
        return Whorl.builder()
                .requestTimeout(Waits.LIMIT)
                .tls(Tls.pem(certificate).members("node"));
    }

    @Test
    void changes_overtake_the_reservations_of_a_reader_which_commits_nevertheless(@TempDir Path directory) {
        TestAuthority authority = new TestAuthority(directory, "bank");
        Path access = authority.write("access", "report read accounts");
        try (Whorl node = builder(authority, "node")
                        .listen("127.0.0.1", 0)
                        .partitions(4)
                        .access(access)
                        .start();
                WhorlClient report = builder(authority, "report")
                        .contactPoints(node.address())
                        .connect()) {
            Registers<String, Long> accounts = node.registers("accounts", Codec.utf8(), Codec.int64());
            Registers<String, Long> readOnly = report.registers("accounts", Codec.utf8(), Codec.int64());

            LoadPacer pacer = new LoadPacer(Duration.ofMillis(500));
            AtomicBoolean isOvertaken = new AtomicBoolean();
            AtomicInteger runs = new AtomicInteger();

            long seen = report.transact(tx -> {
                long balance = tx.get(readOnly, "alice").orElse(0L);
                tx.get(readOnly, "bob");
                if (runs.incrementAndGet() <= 3) {
                    // After two conflicts, the third change meets a reservation.
                    CompletableFuture<?> change = accounts.async().update("alice", old -> old.orElse(0L) + 1);
                    for (int i = 0; !change.isDone() && i < 90; i++) {
                        tx.get(readOnly, "other-" + runs + "-" + i); // keeps the body from counting as stalled
                        pacer.afterRequest();
                    }
                    isOvertaken.set(change.isDone());
                    change.join();
                    tx.get(readOnly, "last-" + runs); // no snapshot has this register
                }
                return balance;
            });

            assertThat(seen).isEqualTo(3);
            assertThat(isOvertaken).isTrue();

            long seenDespiteChanges = report.transact(tx -> {
                long balance = tx.get(readOnly, "alice").orElseThrow();
                accounts.update("alice", old -> old.orElseThrow() + 1);
                return balance + tx.get(readOnly, "bob").orElse(0L);
            });

            assertThat(seenDespiteChanges).isEqualTo(4);
        }
    }
}
