package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import org.junit.jupiter.api.Test;

class SiblingThrottleTest {
    private static final Actor ACTOR = new Actor(5, 0, ActorRole.REPLICA);
    private static final int VALUE_BYTES = 1 << 12;
    private static final long SECOND = 1_000_000_000L;

    private final SiblingThrottle throttle = new SiblingThrottle();
    private final BucketDefinition bucket = new BucketDefinition(1, "profiles", BucketOptions.defaults());

    private RequestParameters params(int key) {
        return new RequestParameters(
                new ReplicaId(1, 0),
                bucket,
                new byte[] {(byte) key},
                0,
                false,
                true,
                0,
                Long.MAX_VALUE,
                false,
                null,
                DeadlineClock.NONE);
    }

    private static Record record(int siblings) {
        Record record = Record.empty();
        for (int i = 1; i <= siblings; i++) {
            record = record.put(DotSet.empty(), new Dot(ACTOR, i), new byte[VALUE_BYTES], i, 0);
        }
        return record;
    }

    private static Mutation write(DotSet context) {
        return Mutation.put(new byte[1], context, 0);
    }

    @Test
    void only_a_key_with_many_siblings_is_throttled() {
        throttle.onWritten(params(1), record(SiblingThrottle.MIN_THROTTLED_SIBLINGS), 0);
        throttle.onWritten(params(2), record(SiblingThrottle.MIN_THROTTLED_SIBLINGS - 1), 0);
        assertThat(throttle.throttledKeyCount()).isEqualTo(1);
        assertThat(throttle.check(params(2), write(DotSet.empty()), 1)).isEmpty();

        Failure failure = throttle.check(params(1), write(DotSet.empty()), 1).orElseThrow();
        assertThat(failure.kind()).isEqualTo(FailureType.OVERLOADED);
        assertThat(failure.detail()).contains("'profiles'").contains("100 siblings");
        assertThat(throttle.check(params(1), write(DotSet.empty()), SECOND)).isEmpty();
    }

    @Test
    void a_write_that_resolves_the_siblings_is_admitted() {
        Record record = record(SiblingThrottle.MIN_THROTTLED_SIBLINGS);
        throttle.onWritten(params(1), record, 0);
        assertThat(throttle.check(params(1), write(record.siblingDots()), 1)).isEmpty();
        assertThat(throttle.check(params(1), write(null), 1)).isEmpty();
        throttle.onWritten(params(1), record(1), 2);
        assertThat(throttle.throttledKeyCount()).isZero();
    }
}
