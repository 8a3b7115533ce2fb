package io.whorl.core.feature.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.IndexField;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.message.CandidatePage;
import io.whorl.core.message.value.CandidateRange;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.node.request.KeyRequest.CandidateRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.IndexDefinition;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.store.field.TermCodec;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what the candidates of a query cost the replicas, and the other requests of their lanes. */
class CandidateScanTest {
    private static final IndexField<Number> FIELD = IndexField.number("");
    private static final int KEYS = 100;
    private static final int BURST = 100;

    private final TestWorld world = new TestWorld(4);
    private final List<WorldNode> nodes = world.cluster(3);
    private final WorldNode coordinator = nodes.get(0);
    private BucketDefinition bucket;
    private IndexDefinition index;
    private List<Integer> partitions;

    @BeforeEach
    void storeAndIndex() {
        bucket = coordinator.bucket("b", BucketOptions.defaults());
        IntStream.range(0, KEYS).forEach(this::put);
        RecordingCallback<ClusterState> created =
                coordinator.change(new ClusterChange.CreateIndex(bucket.number(), FIELD));
        world.until(created::isDone);
        index = created.result.bucket(bucket.number()).orElseThrow().indexes().get(0);
        partitions =
                IntStream.range(0, created.result.ring().partitions()).boxed().toList();
        world.run(3_000);
    }

    private void put(int number) {
        assertThat(coordinator.put(bucket, "k" + number, String.valueOf(number)).failure)
                .isNull();
    }

    private RecordingCallback<List<CandidatePage>> start(int term, long timeoutNanos) {
        byte[] exact = TermCodec.exact(FIELD, term);
        CandidateRange range = new CandidateRange(
                TermCodec.lowerBound(exact), TermCodec.upperBound(Arrays.copyOf(exact, exact.length + 1)), false, 9);
        RecordingCallback<List<CandidatePage>> answer = new RecordingCallback<>();
        coordinator.node.submit(
                bucket,
                new CandidateRequest(index, partitions, range, false),
                CoordinatorOptions.of(0, timeoutNanos),
                answer);
        return answer;
    }

    /** Finds each of the terms, and returns the number of scans that a query costs the coordinator's storage. */
    private double findEach(int from, int to) {
        int before = coordinator.storage.scans;
        for (int term = from; term < to; term++) {
            RecordingCallback<List<CandidatePage>> answer = start(term, WorldNode.TIMEOUT);
            world.until(answer::isDone);
            assertThat(answer.result.stream()
                            .flatMap(page -> page.entries().stream())
                            .map(TermCodec::keyOf))
                    .containsExactly(WorldNode.bytes("k" + term));
        }
        return (double) (coordinator.storage.scans - before) / (to - from);
    }

    @Test
    void after_a_few_queries_for_single_terms_only_the_replicas_that_have_the_term_are_read() {
        assertThat(findEach(0, 4)).isGreaterThanOrEqualTo(partitions.size());
        world.run(3_000);
        IntStream.range(KEYS, KEYS + 20).forEach(this::put);
        assertThat(findEach(0, KEYS + 20)).isLessThan(1.5);
    }

    @Test
    void a_lane_without_memory_for_filters_reads_all_replicas() {
        coordinator.kill();
        coordinator.options = config -> config.with(NodeOptions.TERM_FILTER_BYTES, 1L);
        coordinator.start();
        world.until(() -> coordinator.ready);
        world.run(3_000);
        findEach(0, 4);
        world.run(3_000);
        assertThat(findEach(0, 4)).isGreaterThanOrEqualTo(partitions.size());
    }

    @Test
    void a_put_is_stored_before_most_of_an_earlier_burst_of_queries_has_read_anything() {
        int before = coordinator.storage.scans;
        int[] scansBeforePut = {-1};
        coordinator.storage.onApply = () -> {
            scansBeforePut[0] = scansBeforePut[0] < 0 ? coordinator.storage.scans - before : scansBeforePut[0];
        };
        List<RecordingCallback<List<CandidatePage>>> burst = IntStream.range(0, BURST)
                .mapToObj(term -> start(term, WorldNode.TIMEOUT))
                .toList();
        put(KEYS);
        assertThat(scansBeforePut[0]).isBetween(0, BURST / 10 * partitions.size());
        world.until(() -> burst.stream().allMatch(RecordingCallback::isDone));
        assertThat(burst).allSatisfy(answer -> assertThat(answer.result).hasSize(1));
    }

    @Test
    void a_query_that_waits_for_its_turn_fails_at_its_deadline_and_never_with_a_partial_result() {
        coordinator.taskNanos = TestWorld.MILLISECOND / 10;
        List<RecordingCallback<List<CandidatePage>>> burst = IntStream.range(0, BURST)
                .mapToObj(term -> start(term, 30 * TestWorld.MILLISECOND))
                .toList();
        world.run(12);
        nodes.get(2).kill();
        world.until(() -> burst.stream().allMatch(RecordingCallback::isDone));
        assertThat(burst)
                .filteredOn(answer -> answer.failure == null)
                .isNotEmpty()
                .allSatisfy(answer -> assertThat(answer.result).hasSize(1));
        assertThat(burst)
                .filteredOn(answer -> answer.failure != null)
                .isNotEmpty()
                .allSatisfy(answer -> assertThat(answer.failure.kind()).isEqualTo(FailureType.TIMED_OUT));
    }
}
