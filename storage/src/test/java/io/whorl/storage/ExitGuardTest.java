package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.support.JavaCommand;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

class ExitGuardTest {
    private static final int EXIT_CODE = 7;

    @Test
    void an_exit_waits_for_running_work_and_admits_no_further_work() throws Exception {
        Process process = new ProcessBuilder(JavaCommand.of(
                        "-cp", System.getProperty("java.class.path"), getClass().getName()))
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(process.inputReader().lines()).contains("finished");
            assertThat(process.waitFor()).isEqualTo(EXIT_CODE);
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) throws RocksDBException {
        ExitGuard.tryRun(() -> {
            new Thread(() -> System.exit(EXIT_CODE)).start();
            while (ExitGuard.tryRun(() -> {})) {
                Thread.yield();
            }
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos()); // an exit that does not wait is over by now
            System.out.println("finished");
        });
    }
}
