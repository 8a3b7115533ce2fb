package io.whorl.transport.codec;

import io.whorl.core.message.Message;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Every kind of message, by class and by field number. The rows are declared in the codec of each family, next to the
 * conversions that they call. {@code MessageKindTableTest} fails if a message class or a field of the schema has no
 * row.
 */
final class MessageKindTable {
    private static final List<MessageKind> ALL = Stream.of(
                    ReplicaMessageCodec.KINDS,
                    BatchMessageCodec.KINDS,
                    CrossZoneMessageCodec.KINDS,
                    OrderMessageCodec.KINDS,
                    ProbeMessageCodec.KINDS,
                    IndexMessageCodec.KINDS,
                    FollowMessageCodec.KINDS,
                    HintMessageCodec.KINDS,
                    RepairMessageCodec.KINDS,
                    MoveMessageCodec.KINDS,
                    RegisterMessageCodec.KINDS,
                    ClusterMessageCodec.KINDS,
                    AgreementMessageCodec.KINDS,
                    RecoveryMessageCodec.KINDS,
                    LivenessMessageCodec.KINDS,
                    RetirementMessageCodec.KINDS,
                    DataMessageCodec.KINDS,
                    ClientMessageCodec.KINDS)
            .flatMap(List::stream)
            .toList();

    private static final Map<Class<?>, MessageKind> BY_TYPE =
            ALL.stream().collect(Collectors.toUnmodifiableMap(MessageKind::type, kind -> kind));
    private static final Map<Integer, MessageKind> BY_FIELD =
            ALL.stream().collect(Collectors.toUnmodifiableMap(MessageKind::field, kind -> kind));

    private MessageKindTable() {}

    static List<MessageKind> all() {
        return ALL;
    }

    /** Returns true if the envelope's field with this number carries a message that this version knows. */
    static boolean hasField(int field) {
        return BY_FIELD.containsKey(field);
    }

    static MessageKind of(Message message) {
        return require(BY_TYPE.get(message.getClass()), message.getClass());
    }

    static MessageKind ofField(int field) {
        return require(BY_FIELD.get(field), field);
    }

    private static MessageKind require(MessageKind kind, Object key) {
        if (kind == null) {
            throw new IllegalStateException("the table of message kinds has no row for " + key);
        }
        return kind;
    }
}
