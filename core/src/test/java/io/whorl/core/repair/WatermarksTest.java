package io.whorl.core.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import org.junit.jupiter.api.Test;

class WatermarksTest {
    /** The dot log is pruned by these marks, and a peer that is in sync reports nothing further. */
    @Test
    void a_late_duplicate_does_not_lower_what_the_peer_is_known_to_have() {
        Actor actor = new Actor(1, 0, ActorRole.REPLICA);
        DotSet earlier = DotSet.of(new Dot(actor, 1));
        DotSet later = earlier.join(DotSet.of(new Dot(actor, 2)));
        Watermarks marks = new Watermarks();

        marks.addPeerDots(later, later);
        marks.addPeerDots(earlier, earlier);

        assertThat(marks.peerSeen()).isEqualTo(later);
        assertThat(marks.peerDurable()).isEqualTo(later);
    }

    @Test
    void a_write_that_the_peer_has_lost_does_not_count_as_durable_there() {
        DotSet write = DotSet.range(new Actor(1, 0, ActorRole.REPLICA), 1, 1);
        Watermarks marks = new Watermarks();
        marks.addPeerDots(write, write);

        marks.setPeerSeen(DotSet.empty());

        assertThat(marks.peerDurable()).isEqualTo(DotSet.empty());
    }
}
