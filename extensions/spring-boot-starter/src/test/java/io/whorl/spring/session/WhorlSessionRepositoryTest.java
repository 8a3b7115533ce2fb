package io.whorl.spring.session;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Conflicts;
import io.whorl.testkit.TestCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class WhorlSessionRepositoryTest {
    @RegisterExtension
    static final TestCluster cluster = TestCluster.of(3);

    /** Fails to decode values that begin with "new", like classes of a newer application version. */
    private static final Codec<Object> STRING_CODEC =
            Codec.of(value -> value.toString().getBytes(StandardCharsets.UTF_8), bytes -> {
                String text = new String(bytes, StandardCharsets.UTF_8);
                if (text.startsWith("new")) {
                    throw new IllegalArgumentException("unknown class");
                }
                return text;
            });

    private WhorlSessionRepository local;
    private WhorlSessionRepository remote;

    @BeforeEach
    void open_sessions_on_two_nodes() {
        local = sessions(0, Duration.ofMinutes(30));
        remote = sessions(1, Duration.ofMinutes(30));
    }

    private static WhorlSessionRepository sessions(int node, Duration timeout) {
        return new WhorlSessionRepository(
                cluster.node(node),
                "sessions",
                timeout,
                STRING_CODEC,
                () -> UUID.randomUUID().toString());
    }

    private String session(String... attributes) {
        WhorlSession session = local.createSession();
        for (String name : attributes) {
            session.setAttribute(name, "old");
        }
        local.save(session);
        return session.getId();
    }

    @Test
    void a_session_is_the_same_on_every_node() {
        WhorlSession session = local.createSession();
        session.setAttribute("user", "alice");
        session.setAttribute("cart", "book");
        session.removeAttribute("cart");
        local.save(session);

        WhorlSession loaded = remote.findById(session.getId());
        assertThat(loaded.<String>getAttribute("user")).isEqualTo("alice");
        assertThat(loaded.<String>getAttribute("cart")).isNull();
        assertThat(loaded.getAttributeNames()).containsExactly("user");
        assertThat(loaded.getMaxInactiveInterval()).isEqualTo(Duration.ofMinutes(30));
        assertThat(loaded.getCreationTime().toEpochMilli())
                .isEqualTo(session.getCreationTime().toEpochMilli());
        assertThat(loaded.isExpired()).isFalse();
    }

    @Test
    void concurrent_requests_keep_the_writes_of_both() {
        String id = session("changed", "removed", "kept");
        WhorlSession first = local.findById(id);
        WhorlSession second = remote.findById(id);

        first.setAttribute("changed", "by one");
        first.setAttribute("of one", "1");
        second.removeAttribute("removed");
        second.setAttribute("of other", "2");
        local.save(first);
        remote.save(second);
        first.setAttribute("later", "3");
        local.save(first);

        for (WhorlSessionRepository node : List.of(local, remote)) {
            WhorlSession merged = node.findById(id);
            assertThat(merged.getAttributeNames()).containsExactly("changed", "kept", "later", "of one", "of other");
            assertThat(merged.<String>getAttribute("changed")).isEqualTo("by one");
        }
    }

    @Test
    void a_request_in_flight_does_not_revive_a_deleted_session() {
        String id = session("user");
        WhorlSession slow = remote.findById(id);

        local.deleteById(id);
        slow.setAttribute("user", "mallory");
        remote.save(slow);

        assertThat(local.findById(id)).isNull();
        assertThat(remote.findById(id)).isNull();
    }

    @Test
    void after_an_id_change_only_the_new_id_is_valid() {
        String id = session("cart");
        WhorlSession session = remote.findById(id);

        String changed = session.changeSessionId();
        session.setAttribute("user", "alice");
        remote.save(session);
        session.setAttribute("more", "1");
        remote.save(session);

        assertThat(local.findById(id)).isNull();
        assertThat(local.findById(changed).getAttributeNames()).containsExactly("cart", "more", "user");
    }

    @Test
    void the_sessions_of_a_user_are_found() {
        WhorlSession laptop = login("alice");
        WhorlSession phone = login("alice");
        login("bob");
        phone.changeSessionId();
        local.save(phone);

        assertThat(remote.findByPrincipalName("alice")).containsOnlyKeys(laptop.getId(), phone.getId());

        local.deleteById(laptop.getId());
        phone.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "carol");
        local.save(phone);
        assertThat(remote.findByPrincipalName("alice")).isEmpty();
        assertThat(remote.findByPrincipalName("carol")).containsOnlyKeys(phone.getId());
        assertThat(remote.findByIndexNameAndIndexValue("other", "carol")).isEmpty();
    }

    private WhorlSession login(String user) {
        WhorlSession session = local.createSession();
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, user);
        local.save(session);
        return session;
    }

    @Test
    void an_idle_session_expires() {
        WhorlSession session = local.createSession();
        session.setMaxInactiveInterval(Duration.ofMillis(200));
        local.save(session);

        await().untilAsserted(() -> assertThat(remote.findById(session.getId())).isNull());
        assertThat(session.isExpired()).isTrue();
    }

    @Test
    void an_attribute_of_a_newer_version_is_absent_here_and_stays_stored() {
        WhorlSession session = local.createSession();
        session.setAttribute("user", "alice");
        session.setAttribute("preferences", "new kind");
        local.save(session);

        WhorlSession loaded = remote.findById(session.getId());
        assertThat(loaded.<Object>getAttribute("preferences")).isNull();
        loaded.setAttribute("user", "bob");
        remote.save(loaded);

        assertThat(local.findById(session.getId()).getAttributeNames()).containsExactly("preferences", "user");
    }

    @Test
    void an_invalid_or_unknown_id_finds_no_session() {
        assertThat(local.findById("")).isNull();
        assertThat(local.findById("x".repeat(100_000))).isNull();
        assertThat(local.findById("\ud800")).isNull();
        assertThat(local.findById("unknown")).isNull();
    }

    @Test
    void rejects_a_last_write_wins_bucket() {
        cluster.node(0)
                .createBucket(
                        "flags",
                        BucketOptions.builder()
                                .conflicts(Conflicts.LAST_WRITE_WINS)
                                .build());
        assertThatThrownBy(() -> new WhorlSessionRepository(
                        cluster.node(0), "flags", Duration.ofMinutes(30), STRING_CODEC, () -> "1"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'flags'");
    }
}
