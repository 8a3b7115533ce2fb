package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.coordinate.RequestMap.NumberedRequest;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RequestMapTest {
    private static final long FORWARD = 1L << 62;

    /** A request that ignores all events. */
    private static final class IdleRequest implements InFlightRequest {
        @Override
        public void onResponse(NodeId from, ReplicaMessage response) {}

        @Override
        public boolean awaits(NodeId node) {
            return false;
        }

        @Override
        public void onDisconnected(NodeId node) {}

        @Override
        public void onStateChanged(ClusterState state) {}

        @Override
        public void abort(FailureType kind, String detail) {}
    }

    @Test
    void behaves_like_a_sorted_map_under_random_puts_and_removes() {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            RequestMap requests = new RequestMap();
            TreeMap<Long, InFlightRequest> model = new TreeMap<>();
            long next = 1;
            int maxSize = random.nextInt(1, 400);
            for (int step = 0; step < 1_500; step++) {
                long issued = 1 + random.nextLong(next);
                long number = random.nextBoolean() ? issued : FORWARD | issued;
                if (random.nextBoolean() && model.size() < maxSize) {
                    long fresh = random.nextInt(4) == 0 ? FORWARD | next : next;
                    next++;
                    InFlightRequest request = new IdleRequest();
                    requests.put(fresh, request, Runnable::run);
                    model.put(fresh, request);
                } else {
                    assertThat(requests.remove(number)).isEqualTo(model.remove(number) != null);
                }
                assertThat(requests.get(number)).isSameAs(model.get(number));
                assertThat(requests.size()).isEqualTo(model.size());
            }
            assertThat(requests.sortedByNumber().stream()
                            .map(NumberedRequest::number)
                            .toList())
                    .containsExactlyElementsOf(model.keySet());
            for (Long number : model.keySet()) {
                assertThat(requests.get(number)).isSameAs(model.get(number));
            }
            requests.clear();
            assertThat(requests.sortedByNumber()).isEmpty();
            List<InFlightRequest> remaining = new ArrayList<>();
            model.keySet().forEach(number -> remaining.add(requests.get(number)));
            assertThat(remaining).allMatch(request -> request == null);
        }
    }

    @Test
    void number_zero_matches_no_request() {
        RequestMap requests = new RequestMap();
        assertThat(requests.get(0)).isNull();
        assertThat(requests.remove(0)).isFalse();
    }
}
