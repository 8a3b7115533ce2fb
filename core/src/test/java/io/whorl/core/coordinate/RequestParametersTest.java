package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import org.junit.jupiter.api.Test;

/** A write that lost its caller's deadline or its durability in a copy could begin late, or be acknowledged early. */
class RequestParametersTest {
    private static final BucketDefinition BUCKET = new BucketDefinition(1, "b", BucketOptions.defaults());
    private static final byte[] KEY = {1};

    private static RequestParameters parameters(byte[] key, boolean strict, ForwardOrigin origin) {
        return new RequestParameters(new ReplicaId(1, 2), BUCKET, key, 3, strict, true, 4, 5, true, origin, 6);
    }

    @Test
    void a_batch_keeps_the_deadline_and_the_options_of_its_caller() {
        assertThat(parameters(KEY, false, null).withoutFallbacks()).isEqualTo(parameters(KEY, true, null));
    }

    @Test
    void a_write_of_another_key_keeps_the_deadline_and_the_options_of_its_caller() {
        byte[] other = {2};

        assertThat(parameters(KEY, true, null).withKey(other)).isEqualTo(parameters(other, true, null));
    }

    @Test
    void a_write_from_another_zone_keeps_the_deadline_and_the_options_of_its_caller() {
        ForwardOrigin origin = new ForwardOrigin(new NodeId(7), 8, 9, null, 10);

        assertThat(parameters(KEY, true, null).withOrigin(origin)).isEqualTo(parameters(KEY, true, origin));
    }
}
