package io.whorl.spring.session;

import static io.whorl.spring.session.TestSessions.TIMEOUT;
import static io.whorl.spring.session.TestSessions.login;
import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import io.whorl.testkit.TestCluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests logouts on one side of a network partition while the other side changes the session's id. */
class PartitionedLogoutTest {
    private static final Set<Integer> SMALL_SIDE = Set.of(3, 4);

    private enum LogoutStyle {
        INVALIDATE,
        REMOVE_USER,
        REMOVE_USER_AND_CHANGE_ID
    }

    /**
     * One combination of events.
     *
     * @param changesBefore the number of id changes before the partition
     * @param changesDuring the number of id changes on the side that does not see the logout
     */
    private record LogoutScenario(LogoutStyle style, boolean logoutOnLargeSide, int changesBefore, int changesDuring) {}

    private static List<LogoutScenario> scenarios() {
        List<LogoutScenario> scenarios = new ArrayList<>();
        for (LogoutStyle style : LogoutStyle.values()) {
            for (boolean onLargeSide : List.of(true, false)) {
                scenarios.add(new LogoutScenario(style, onLargeSide, 0, 1));
                scenarios.add(new LogoutScenario(style, onLargeSide, 1, 2));
                scenarios.add(new LogoutScenario(style, onLargeSide, 10, 10));
            }
        }
        return scenarios;
    }

    @Test
    @Tag("slow")
    void the_logout_holds_under_the_new_id_after_the_partition_heals() {
        try (TestCluster cluster = TestCluster.start(5)) {
            WhorlSessionRepository large = TestSessions.withReplicaOn(SMALL_SIDE, cluster, 0);
            WhorlSessionRepository small = TestSessions.withReplicaOn(SMALL_SIDE, cluster, 4);
            Map<LogoutScenario, String> ids = new LinkedHashMap<>();
            scenarios()
                    .forEach(scenario ->
                            ids.put(scenario, changeId(large, login(large, "ann", TIMEOUT), scenario.changesBefore())));
            String bystander = login(large, "bob", TIMEOUT);
            cluster.awaitConvergence();

            cluster.split(Set.of(0, 1, 2), SMALL_SIDE);
            await().ignoreExceptions().until(() -> small.findById(bystander) != null);
            ids.replaceAll((scenario, id) -> {
                logout(scenario.logoutOnLargeSide() ? large : small, id, scenario.style());
                return changeId(scenario.logoutOnLargeSide() ? small : large, id, scenario.changesDuring());
            });
            String bystanderNewId = changeId(small, bystander, 2);
            cluster.heal();
            cluster.awaitConvergence();

            ids.forEach((scenario, id) -> {
                WhorlSession session = large.findById(id);
                Object shouldBeGone = scenario.style() == LogoutStyle.INVALIDATE
                        ? session
                        : session.getAttribute(PRINCIPAL_NAME_INDEX_NAME);
                assertThat(shouldBeGone).as("%s", scenario).isNull();
            });
            assertThat(small.findByPrincipalName("ann")).isEmpty();
            assertThat(large.findByPrincipalName("bob")).containsOnlyKeys(bystanderNewId);
        }
    }

    private static void logout(WhorlSessionRepository sessions, String id, LogoutStyle style) {
        if (style == LogoutStyle.INVALIDATE) {
            sessions.deleteById(id);
            return;
        }
        WhorlSession session = sessions.findById(id);
        session.removeAttribute(PRINCIPAL_NAME_INDEX_NAME);
        if (style == LogoutStyle.REMOVE_USER_AND_CHANGE_ID) {
            session.changeSessionId();
        }
        sessions.save(session);
    }

    private static String changeId(WhorlSessionRepository sessions, String id, int times) {
        String current = id;
        for (int i = 0; i < times; i++) {
            WhorlSession session = sessions.findById(current);
            current = session.changeSessionId();
            sessions.save(session);
        }
        return current;
    }
}
