package io.whorl.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.testing.ReplicaPairFixture;
import org.junit.jupiter.api.Test;

class KeyWriterTest extends ReplicaPairFixture {

    @Test
    void a_value_is_newer_than_the_one_that_it_replaces_in_the_same_microsecond() {
        replica.write(KEY, PUT, 1);
        long old = replica.current(KEY).siblings().get(0).timestamp();

        replica.write(KEY, PUT, old);

        assertThat(replica.current(KEY).siblings().get(0).timestamp()).isGreaterThan(old);
    }
}
