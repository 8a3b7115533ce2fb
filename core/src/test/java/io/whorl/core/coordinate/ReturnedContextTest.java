package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.DotSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that the context returned by a write covers what the caller knew and nothing else. A later write with that
 * context must not erase values that the caller has not read.
 */
class ReturnedContextTest {
    private final TestWorld world = new TestWorld(11);
    private final List<WorldNode> nodes = world.cluster(3);
    private final BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());

    @Test
    void a_write_with_the_returned_context_keeps_siblings_that_the_caller_never_read() {
        write("a1", DotSet.empty());
        DotSet known = write("b1", DotSet.empty());
        write("b2", known);
        assertThat(nodes.get(2).values(bucket, "k", 2)).containsExactlyInAnyOrder("a1", "b2");
    }

    @Test
    void a_write_without_a_context_returns_a_context_that_covers_all_that_it_replaced() {
        write("a1", DotSet.empty());
        DotSet known = write("b1", null);
        write("b2", known);
        assertThat(nodes.get(2).values(bucket, "k", 2)).containsExactly("b2");
    }

    private DotSet write(String value, DotSet context) {
        RecordingCallback<WriteResult> put =
                nodes.get(0).write(bucket, "k", Mutation.put(WorldNode.bytes(value), context, 0), 3);
        world.until(put::isDone);
        return put.result.history();
    }
}
