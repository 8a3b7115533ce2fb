package io.whorl.processes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.support.NoWarnings;
import org.junit.jupiter.api.Test;

class NoWarningsTest {
    private static final String PAUSE = "WARN io.whorl.core - Node a has not run for 9000 ms\n";
    private static final String DEAD = "WARN io.whorl.core - Node b: member a is marked dead\n";
    private static final String FULL = "WARN io.whorl.core - Node a cannot write\n";

    @Test
    void only_a_pause_excuses_a_dead_member() {
        NoWarnings.assertNoneIn(DEAD + PAUSE);

        assertThatThrownBy(() -> NoWarnings.assertNoneIn(DEAD)).hasMessageContaining("marked dead");
    }

    @Test
    void a_pause_excuses_no_other_warning() {
        assertThatThrownBy(() -> NoWarnings.assertNoneIn(PAUSE + FULL)).hasMessageContaining("cannot write");
    }
}
