package io.whorl.transport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.Envelope;
import io.whorl.core.message.Message;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSet.DotSetBuilder;
import io.whorl.core.version.Record;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Compares what each kind of message declares about its dots with what reflection finds in it. The test is in this
 * module because {@link MessageGenerator} is, and {@code MessageCodecTest} ensures that the generator makes every kind.
 */
class MessageDotsTest {
    private static final int SEEDS = 20;

    @Test
    void map_dots_replaces_every_dot_set() throws ReflectiveOperationException {
        DotSet marker = DotSet.empty();
        for (Message message : messages()) {
            List<DotSet> visited = new ArrayList<>();
            Message mapped = message.mapDots(dots -> {
                visited.add(dots);
                return marker;
            });

            List<DotSet> present = find(DotSet.class, message);
            // An acknowledgement without a record has empty bases, which are not sent and need no visit.
            present.removeIf(marker::equals);
            visited.removeIf(marker::equals);
            assertThat(visited).as("%s", message.getClass()).containsExactlyInAnyOrderElementsOf(present);
            assertThat(find(DotSet.class, mapped)).as("%s", message.getClass()).allMatch(marker::equals);
        }
    }

    @Test
    void map_dots_changes_nothing_else() {
        for (Message message : messages()) {
            assertThat(encode(message.mapDots(dots -> dots)))
                    .as("%s", message.getClass())
                    .isEqualTo(encode(message));
        }
    }

    @Test
    void named_dots_include_every_sibling_and_entry() throws ReflectiveOperationException {
        for (Message message : messages()) {
            DotSetBuilder expected = DotSet.builder();
            for (Record record : find(Record.class, message)) {
                record.siblings().forEach(sibling -> expected.add(sibling.dot()));
            }
            for (ReplicaMessage.KeyedRecord entry : find(ReplicaMessage.KeyedRecord.class, message)) {
                expected.join(entry.dots().only(actor -> true));
            }

            assertThat(message.namedDots().dots().containsAll(expected.build()))
                    .as("%s", message.getClass())
                    .isTrue();
        }
    }

    @Test
    void named_dots_of_a_pull_response_include_the_bases_that_fill_its_records() {
        DotSet seen = DotSet.range(new Actor(1, 0, ActorRole.REPLICA), 1, 5);
        List<ReplicaMessage.KeyedRecord> entries =
                List.of(new ReplicaMessage.KeyedRecord(new byte[1], Record.empty(), DotSet.empty()));
        Message response = new TransferMessage.PullResponse(
                1, new ReplicaId(1, 0), seen, seen, entries, false, false, false, List.of());

        assertThat(response.namedDots().dots()).isEqualTo(seen);
    }

    private static List<Message> messages() {
        List<Message> messages = new ArrayList<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            MessageGenerator generator = new MessageGenerator(seed);
            for (int kind = 0; kind < generator.kinds(); kind++) {
                messages.add(generator.envelope(kind).message());
            }
        }
        return messages;
    }

    private static byte[] encode(Message message) {
        return MessageCodec.encode(new Envelope(0, 0, message));
    }

    /** Returns all instances of a type that are reachable through record components, collections and optionals. */
    private static <T> List<T> find(Class<T> type, Object value) throws ReflectiveOperationException {
        List<T> instances = new ArrayList<>();
        if (type.isInstance(value)) {
            instances.add(type.cast(value));
        } else if (value instanceof Iterable<?> elements) {
            for (Object element : elements) {
                instances.addAll(find(type, element));
            }
        } else if (value instanceof Optional<?> optional) {
            instances.addAll(find(type, optional.orElse(null)));
        } else if (value instanceof Record record) {
            instances.addAll(find(type, record.context()));
        } else if (value != null && value.getClass().isRecord()) {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                instances.addAll(find(type, component.getAccessor().invoke(value)));
            }
        }
        return instances;
    }
}
