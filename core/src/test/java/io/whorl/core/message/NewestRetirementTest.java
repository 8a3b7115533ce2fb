package io.whorl.core.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.HintMessage.StoreHint;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Generators;
import io.whorl.core.version.Record;
import io.whorl.core.version.RetiredIncarnations;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests {@link Message#newestRetirement} for the messages of puts and gets. */
class NewestRetirementTest {
    private static final ReplicaId REPLICA = new ReplicaId(1, 2);
    private static final byte[] KEY = {1};
    private static final int RETIREMENTS = 5;

    @Test
    void returns_the_newest_retirement_of_all_dot_sets_in_a_message() {
        for (int seed = 0; seed < 2_000; seed++) {
            Generators generators = new Generators(seed);
            for (Message message : messages(generators)) {
                assertThat(message.newestRetirement())
                        .as("seed %d: %s", seed, message.getClass())
                        .isEqualTo(DotMapping.newestRetirement(message));
            }
        }
    }

    @Test
    void finds_a_retirement_in_any_field() {
        DotSet retired = DotSet.ofRetired(3, table());
        DotSet none = DotSet.empty();
        Record withRetired = new Record(List.of(), retired);
        assertThat(replicate(withRetired, none, none).newestRetirement()).isEqualTo(3);
        assertThat(replicate(Record.empty(), retired, none).newestRetirement()).isEqualTo(3);
        assertThat(replicate(Record.empty(), none, retired).newestRetirement()).isEqualTo(3);
        assertThat(replicate(Record.empty(), none, none).newestRetirement()).isZero();
    }

    private static List<Message> messages(Generators generators) {
        Record record = new Record(generators.record().siblings(), set(generators));
        return List.of(
                replicate(record, set(generators), set(generators)),
                new ReplicaMessage.ReadResponse(1, REPLICA, record, set(generators)),
                new StoreHint(1, REPLICA, 2, new NodeId(3), KEY, record, set(generators), set(generators), 4, false),
                new ReplicaMessage.Read(1, REPLICA, 2, KEY, true, false, 3),
                new ReplicaMessage.Acknowledge(1, REPLICA),
                new ReplicaMessage.Acknowledge(1, REPLICA, record, set(generators)),
                forward(Mutation.put(KEY, 0)),
                forward(Mutation.deleteIfUnchanged(set(generators), set(generators))),
                forward(Mutation.deleteIfUnchanged(DotSet.empty(), set(generators))));
    }

    private static ReplicaMessage.Replicate replicate(Record record, DotSet bases, DotSet announced) {
        return new ReplicaMessage.Replicate(1, REPLICA, 2, KEY, record, bases, announced, 3);
    }

    private static ReplicaMessage.Forward forward(Mutation write) {
        return new ReplicaMessage.Forward(1, REPLICA, 2, KEY, write, 2, true, 3, 4, 1, false);
    }

    private static DotSet set(Generators generators) {
        DotSet live = DotSet.of(new Dot(
                new Actor(99, 0, ActorRole.REPLICA), 1 + generators.random().nextInt(9)));
        return generators.chance(0.5)
                ? live
                : live.join(DotSet.ofRetired(1 + generators.random().nextInt(RETIREMENTS), table()));
    }

    private static RetiredIncarnations table() {
        RetiredIncarnations table = RetiredIncarnations.none();
        for (long number = 1; number <= RETIREMENTS; number++) {
            table = table.with(number, List.of(number));
        }
        return table;
    }
}
