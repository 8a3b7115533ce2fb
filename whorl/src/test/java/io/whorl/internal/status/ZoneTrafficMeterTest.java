package io.whorl.internal.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.whorl.core.ring.Address;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ZoneTrafficMeterTest {
    private static Member member(int id, String zone) {
        return new Member(new NodeId(id), new Address("shop-" + id, 7701), zone, 1, Member.MembershipStatus.ACTIVE);
    }

    @Test
    void a_total_does_not_decrease_when_a_member_is_removed_or_its_count_starts_again() {
        ZoneTrafficMeter meter = new ZoneTrafficMeter();
        List<Member> members = List.of(member(1, "paris"), member(2, "paris"), member(3, "milan"));

        assertThat(meter.update(members, id -> 100)).containsExactly(entry("milan", 100L), entry("paris", 200L));
        assertThat(meter.update(members.subList(0, 1), id -> 130))
                .containsExactly(entry("milan", 100L), entry("paris", 230L));
        assertThat(meter.update(members.subList(0, 1), id -> 5)).containsEntry("paris", 235L);
    }
}
