package io.whorl.spring.session;

import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Holder;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Fixtures for the tests of this package. */
final class TestSessions {
    static final Duration TIMEOUT = Duration.ofMinutes(30);
    static final Codec<Object> STRING_CODEC =
            Codec.of(value -> Codec.utf8().encode(value.toString()), Codec.utf8()::decode);

    private TestSessions() {}

    static WhorlSessionRepository on(Whorl node) {
        return new WhorlSessionRepository(
                node, "sessions", TIMEOUT, STRING_CODEC, () -> UUID.randomUUID().toString());
    }

    /** Logs a user in, and returns the session's id. */
    static String login(WhorlSessionRepository sessions, String user, Duration timeout) {
        WhorlSession session = sessions.createSession();
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, user);
        session.setMaxInactiveInterval(timeout);
        sessions.save(session);
        return session.getId();
    }

    static Bucket<String, byte[]> raw(Whorl node) {
        return node.bucket("sessions", Codec.utf8(), Codec.bytes());
    }

    /** Returns the remaining time to live of the value under an id. */
    static Duration lifetime(Whorl node, String id) {
        return Duration.between(Instant.now(), raw(node).fetch(id).expiry().orElseThrow());
    }

    /** Returns a repository whose new ids have a replica on one side of a later network partition, which can then read them. */
    static WhorlSessionRepository withReplicaOn(Set<Integer> side, TestCluster cluster, int node) {
        List<String> nodeIds =
                side.stream().map(index -> cluster.node(index).nodeId()).toList();
        var bucket = raw(cluster.node(node));
        return new WhorlSessionRepository(
                cluster.node(node),
                "sessions",
                TIMEOUT,
                STRING_CODEC,
                () -> Stream.generate(() -> UUID.randomUUID().toString())
                        .filter(id ->
                                bucket.holders(id).stream().map(Holder::nodeId).anyMatch(nodeIds::contains))
                        .findFirst()
                        .orElseThrow());
    }
}
