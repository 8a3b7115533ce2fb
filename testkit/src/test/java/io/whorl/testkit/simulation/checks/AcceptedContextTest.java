package io.whorl.testkit.simulation.checks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.RecordCodec;
import io.whorl.core.version.RetiredIncarnations;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which part of an untrusted context counts as accepted. */
class AcceptedContextTest {
    private static final byte[] KEY = "k".getBytes(UTF_8);
    private static final long RETIREMENT = 5;

    private final Dot newDot = new Dot(new Actor(1, 0, ActorRole.REPLICA), 1);
    private final Dot readDot = new Dot(new Actor(2, 0, ActorRole.REPLICA), 1);
    private final Dot retiredDot = new Dot(new Actor(3, 0, ActorRole.REPLICA), 1);
    private final DotSet invented = DotSet.of(new Dot(new Actor(4, 0, ActorRole.REPLICA), 9));
    private final RetiredIncarnations retired = RetiredIncarnations.none().with(RETIREMENT, List.of(3L));
    private final ReplicaHistory replica = new ReplicaHistory(new ReplicaId(7, 0), 1, () -> retired);

    private WriteBatch batchWith(DotSet context) {
        ByteWriter out = new ByteWriter();
        RecordCodec.write(out, Record.empty().put(context, newDot, new byte[] {1}, 1, 0));
        return new WriteBatch()
                .put(
                        Space.RECORDS,
                        StoredLayout.recordKey(replica.id, KEY),
                        ChecksumEnvelope.seal((byte) 1, out.toByteArray()));
    }

    @Test
    void accepts_dots_that_the_coordinator_knew_but_not_invented_ones() {
        DotSet clientContext = DotSet.of(readDot).join(invented);

        assertThat(AcceptedContext.of(
                        clientContext, replica, KEY, newDot, DotSet.of(readDot), batchWith(DotSet.of(readDot))))
                .isEqualTo(DotSet.of(readDot));
    }

    @Test
    void a_stored_retirement_number_stands_for_the_seen_dots_of_its_actors() {
        replica.recordRetirement(RETIREMENT, DotSet.of(retiredDot));
        DotSet clientContext = DotSet.of(retiredDot).join(invented);

        assertThat(AcceptedContext.of(
                        clientContext,
                        replica,
                        KEY,
                        newDot,
                        DotSet.of(readDot),
                        batchWith(DotSet.ofRetired(retired.latestNumber(), retired))))
                .isEqualTo(DotSet.of(retiredDot));
    }
}
