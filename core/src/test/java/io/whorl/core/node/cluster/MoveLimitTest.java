package io.whorl.core.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.ring.Layout;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests how many slots move at a time while a node joins. */
class MoveLimitTest {

    private static final int DEFAULT = Config.DEFAULTS.get(NodeOptions.MOVES_AT_ONCE);

    private final TestWorld world = new TestWorld(1);
    private final WorldNode joiner = world.node(3).contacts(world.node(0));
    private int members = 3;

    @Test
    void slots_that_move_quickly_raise_the_default() {
        assertThat(mostMovesAtOnce(config -> config)).isEqualTo(96 - DEFAULT);
    }

    @Test
    void an_explicit_limit_is_never_raised() {
        assertThat(mostMovesAtOnce(config -> config.with(NodeOptions.MOVES_AT_ONCE, DEFAULT)))
                .isEqualTo(DEFAULT);
    }

    @Test
    void slots_that_take_seconds_keep_the_default() {
        world.delays = message -> message.is(MoveMessage.class) ? 600 * TestWorld.MILLISECOND : 0;

        assertThat(mostMovesAtOnce(config -> config)).isEqualTo(DEFAULT);
    }

    @Test
    void slots_that_are_added_keep_the_default() {
        members = 2;

        assertThat(mostMovesAtOnce(config -> config)).isEqualTo(DEFAULT);
    }

    @Test
    void aborted_moves_keep_the_default() {
        WorldNode member = world.cluster(4).get(0);
        member.bucket("b", BucketOptions.defaults());
        ClusterState leaving = member.node
                .state()
                .orElseThrow()
                .after(new ClusterChange.Leave(joiner.id()))
                .state();
        Layout moving = leaving.after(new ClusterChange.BeginMoves(member.id(), 1))
                .state()
                .layout();
        assertThat(moving.moves()).isNotEmpty();
        MoveLimit limit = new MoveLimit(Config.DEFAULTS);

        List.of(leaving.layout(), moving, leaving.layout()).forEach(layout -> limit.onLayout(layout, 0));

        assertThat(limit.get()).isEqualTo(DEFAULT);
    }

    private int mostMovesAtOnce(UnaryOperator<Config> options) {
        for (int i = 0; i < 4; i++) {
            world.node(i).options = config -> options.apply(config).with(NodeOptions.PARTITIONS, 128);
        }
        WorldNode member = world.cluster(members).get(0);
        member.bucket("b", BucketOptions.defaults());
        joiner.start();
        int[] most = new int[1];
        world.until(() -> {
            Layout layout = member.node.state().orElseThrow().layout();
            most[0] = Math.max(most[0], layout.moves().size());
            return most[0] > 0 && !layout.hasMovesLeft();
        });
        return most[0];
    }
}
