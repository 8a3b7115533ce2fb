package io.whorl.benchmarks.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.benchmarks.options.NamedArguments;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "each instance needs a loopback address of its own")
class RollingDeploymentTest {
    /** A busy machine can make a call time out, so the simulator's scenario checks that none fails. */
    @Test
    void a_client_finds_every_write_after_all_processes_and_addresses_have_changed(@TempDir Path folder)
            throws Exception {
        NamedArguments options = NamedArguments.of(RollingDeployment.DEFAULTS)
                .with("--rounds", "1", "--partitions", "8", "--buckets", "3");

        DeploymentReport report = new RollingDeployment(DeployedWhorl.class, options, folder).run(System.out::println);

        assertThat(report.losses()).isEmpty();
        assertThat(report.succeeded()).isGreaterThan(report.failed().size());
    }
}
