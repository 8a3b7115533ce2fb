package io.whorl.core.register;

import io.whorl.core.feature.register.RegisterSlots;
import io.whorl.core.feature.register.RegisterSlots.RegisterSlot;
import io.whorl.core.feature.register.RegisterSlots.SlotStatus;
import io.whorl.core.ring.NodeId;
import io.whorl.core.testing.TestWorld;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Four nodes with the registers of one partition. They have no slots until the test assigns some. */
abstract class ScriptedRegisterFixture {
    final TestWorld world = new TestWorld(3);
    final Map<NodeId, ScriptedRegisterHost> network = new TreeMap<>();
    final ScriptedRegisterHost first = new ScriptedRegisterHost(world, network);
    final ScriptedRegisterHost second = new ScriptedRegisterHost(world, network);
    final ScriptedRegisterHost third = new ScriptedRegisterHost(world, network);
    final ScriptedRegisterHost incoming = new ScriptedRegisterHost(world, network);
    long epoch;

    static RegisterSlot slot(ScriptedRegisterHost... owners) {
        return new RegisterSlot(
                SlotStatus.COMPLETE,
                Stream.of(owners).map(ScriptedRegisterHost::self).toList());
    }

    void beginMove() {
        changeSlots(slot(first), slot(second), slot(third, incoming));
    }

    /** Leaves one complete replica, one that has never received the registers, and the given slot. */
    void loseMajority(RegisterSlot lost) {
        beginMove();
        changeSlots(slot(first), slot(incoming), lost);
    }

    void changeSlots(RegisterSlot... slots) {
        RegisterSlots newer = new RegisterSlots(++epoch, List.of(slots));
        network.values().forEach(host -> host.adopt(newer));
    }
}
