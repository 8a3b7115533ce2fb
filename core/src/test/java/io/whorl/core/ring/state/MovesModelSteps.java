package io.whorl.core.ring.state;

import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.FormerReplica;
import io.whorl.core.ring.Layout;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.ring.Ring;
import io.whorl.core.ring.RingFixtures;
import io.whorl.core.ring.state.ClusterChange.ChangeApplication;
import io.whorl.core.ring.state.ClusterChange.ChangeBucket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** The steps of a {@link MovesModel} in which nodes run moves and operators change the membership. */
final class MovesModelSteps {
    private static final int MAX_NODES = 14;
    private static final int MAX_MEMBERS = 5;

    private final MovesModel model;
    /** The maximum number of slots that may lack an acknowledged write, not counting excluded slots. */
    private int maxLacking;
    /** The smallest R that was in force before any change of the quorums. */
    private int minReadQuorum = Integer.MAX_VALUE;
    /**
     * The start epoch of the move that the two sets below belong to: the nodes that have been copied from or to, and
     * the nodes that have stopped serving reads.
     */
    private long startEpoch;

    private final TreeSet<NodeId> copied = new TreeSet<>();
    private final TreeSet<NodeId> stopped = new TreeSet<>();

    MovesModelSteps(MovesModel model) {
        this.model = model;
        updateMaxLacking();
    }

    private void updateMaxLacking() {
        ReplicaSlots slots = model.latestSlots();
        maxLacking = Math.max(maxLacking, slots.count() - slots.writeQuorum());
    }

    /** Performs a random step of the current move, or starts a move if there is none. */
    void step() {
        Optional<Move> current = model.move();
        if (current.isEmpty()) {
            begin();
            return;
        }
        Move move = current.get();
        if (move.startEpoch() != startEpoch) {
            startEpoch = move.startEpoch();
            copied.clear();
            stopped.clear();
        }
        int choice = model.random.nextInt(100);
        if (choice < 45) {
            copyData(move);
        } else if (choice < 70) {
            stop(move);
        } else if (choice < 97) {
            finish(move);
        } else {
            apply(new ClusterChange.AbortMove(id(move)));
        }
    }

    private static ClusterChange.MoveId id(Move move) {
        return new ClusterChange.MoveId(move.partition(), move.startEpoch());
    }

    private boolean apply(ClusterChange change) {
        ChangeApplication result = model.latest().after(change);
        if (result.verdict() == ClusterChange.APPLIED) {
            model.add(result.state());
            updateMaxLacking();
            return true;
        }
        return false;
    }

    private MovesModel.MovesNode driver(Move move) {
        ClusterState state = model.latest();
        return model.node(MoveChanges.driver(move, state.ring().preferenceList(0), state.members())
                .orElseThrow());
    }

    private boolean reachable(MovesModel.MovesNode node, MovesModel.MovesNode other) {
        return !model.cutOff.contains(node.id) && !model.cutOff.contains(other.id);
    }

    // ---- the moves

    private void begin() {
        for (Member member : model.latest().members()) {
            if (model.cutOff.contains(member.id()) || !apply(new ClusterChange.BeginMoves(member.id(), 1))) {
                continue;
            }
            MovesModel.MovesNode driver = model.node(member.id());
            Optional<Move> move = model.move();
            boolean receives =
                    move.flatMap(Move::incoming).filter(member.id()::equals).isPresent();
            if (receives) {
                driver.data.clear();
            }
            if (receives && model.broken == BrokenRule.COPIED_BEFORE_START) {
                copyEarly(move.get(), driver);
            }
            model.learn(driver, model.states.size() - 1);
            return;
        }
        dropAndLeave();
    }

    private void copyEarly(Move move, MovesModel.MovesNode driver) {
        startEpoch = move.startEpoch();
        stopped.clear();
        copied.clear();
        if (move.phase() == MovePhase.COPYING) {
            driver.data.or(model.node(move.outgoing().orElseThrow()).data);
            copied.add(move.outgoing().get());
        }
    }

    private void dropAndLeave() {
        List<FormerReplica> retiring = model.latest().layout().formerReplicas();
        if (!retiring.isEmpty()) {
            MovesModel.MovesNode node = model.node(model.any(retiring).node());
            if (!model.cutOff.contains(node.id)) {
                model.learn(node, model.states.size() - 1);
                node.data.clear();
                apply(RingFixtures.dropped(model.latest(), node.id, 0));
            }
            return;
        }
        for (Member member : model.latest().members()) {
            if (member.status() == Member.MembershipStatus.LEAVING) {
                apply(new ClusterChange.CompleteLeave(member.id()));
            }
        }
    }

    private void copyData(Move move) {
        MovesModel.MovesNode driver = driver(move);
        switch (move.phase()) {
            case COPYING -> copyFrom(model.node(move.outgoing().orElseThrow()), driver, move);
            case ADDING, EXCLUDED -> {
                for (NodeId replicaNode : model.latestSlots().readers()) {
                    if (copied.size() < requiredCopies(move) && model.random.nextBoolean()) {
                        copyFrom(model.node(replicaNode), driver, move);
                    }
                }
            }
            case REMOVING -> {
                for (NodeId replicaNode : model.latestSlots().readers()) {
                    MovesModel.MovesNode receiver = model.node(replicaNode);
                    if (receiver != driver && copied.size() < requiredCopies(move) && model.random.nextBoolean()) {
                        copyTo(receiver, driver, move);
                    }
                }
            }
            case REMOVING_LOST -> {}
        }
    }

    private void copyFrom(MovesModel.MovesNode source, MovesModel.MovesNode driver, Move move) {
        if (reachable(source, driver)) {
            model.learnAtLeast(source, move.startEpoch());
            model.learnAtLeast(driver, move.startEpoch());
            driver.data.or(source.data);
            copied.add(source.id);
        }
    }

    private void copyTo(MovesModel.MovesNode receiver, MovesModel.MovesNode outgoing, Move move) {
        if (reachable(receiver, outgoing)) {
            model.learnAtLeast(outgoing, move.startEpoch());
            model.learnAtLeast(receiver, move.startEpoch());
            receiver.data.or(outgoing.data);
            copied.add(receiver.id);
        }
    }

    private int requiredCopies(Move move) {
        ReplicaSlots slots = model.latestSlots();
        int others = slots.readers().size();
        return switch (move.phase()) {
            case COPYING -> 1;
            case EXCLUDED -> model.broken == BrokenRule.TOO_FEW_SOURCES ? 1 : slots.sourcesForRebuild(others);
            case ADDING -> model.broken == BrokenRule.ADDED_FROM_ONE_SOURCE ? 1 : slots.sourcesForAddition();
            case REMOVING -> model.broken == BrokenRule.REMOVED_WITHOUT_RECEIVERS ? 0 : slots.receiversForRemoval();
            case REMOVING_LOST -> 0;
        };
    }

    private void stop(Move move) {
        if (move.phase() == MovePhase.COPYING || move.phase() == MovePhase.REMOVING) {
            MovesModel.MovesNode outgoing = model.node(move.outgoing().orElseThrow());
            if (reachable(outgoing, driver(move))) {
                stop(outgoing, move);
            } else if (move.phase() == MovePhase.COPYING
                    && model.broken != BrokenRule.FINISHED_WITHOUT_STOP
                    && !model.cutOff.contains(driver(move).id)
                    && canBeLost(outgoing.id)) {
                apply(new ClusterChange.ExcludeSource(id(move)));
            }
        } else if (move.phase() == MovePhase.ADDING && stopped.size() < witnesses()) {
            MovesModel.MovesNode replicaNode =
                    model.node(model.any(model.latestSlots().readers()));
            if (reachable(replicaNode, driver(move))) {
                stop(replicaNode, move);
            }
        }
    }

    private void stop(MovesModel.MovesNode replicaNode, Move move) {
        model.learnAtLeast(replicaNode, move.startEpoch());
        if (model.broken != BrokenRule.FINISHED_WITHOUT_STOP) {
            replicaNode.stopped = move.startEpoch();
        }
        stopped.add(replicaNode.id);
    }

    private int witnesses() {
        return model.broken == BrokenRule.ADDED_WITHOUT_WITNESS
                ? 0
                : model.latestSlots()
                        .witnessesForAddition(
                                model.latest().bucket(1).orElseThrow().options().writeQuorum());
    }

    private void finish(Move move) {
        MovesModel.MovesNode driver = driver(move);
        boolean stops = move.phase() == MovePhase.COPYING || move.phase() == MovePhase.REMOVING;
        int fewer = move.phase() == MovePhase.REMOVING ? 1 : 0;
        int witnesses = stops && model.broken != BrokenRule.FINISHED_WITHOUT_STOP
                ? 1
                : move.phase() == MovePhase.ADDING ? witnesses() : 0;
        if (!model.cutOff.contains(driver.id)
                && copied.size() >= requiredCopies(move)
                && stopped.size() >= witnesses
                && apply(new ClusterChange.FinishMoves(List.of(id(move))))) {
            model.learn(driver, model.states.size() - 1);
            maxLacking -= Math.min(fewer, maxLacking);
            updateMaxLacking();
        }
    }

    // ---- members and quorums

    /**
     * Returns true if reads still see every write without this replica node, which may keep serving reads from older
     * epochs. The remaining nodes must together have every write, and must be enough to reject any read that includes
     * the lost node.
     */
    private boolean canBeLost(NodeId node) {
        ReplicaSlots slots = model.latestSlots();
        if (!slots.isReader(node)) {
            return true;
        }
        int remaining = slots.readers().size() - 1;
        return remaining > maxLacking
                && remaining > slots.readSlotCount() - Math.min(minReadQuorum, slots.readQuorum());
    }

    /**
     * Returns true if the node can be removed safely. That is never so during a resize, which may drop a lost slot
     * without copying its data.
     */
    private boolean canBeRemoved(NodeId node) {
        return canBeLost(node) && model.latest().layout().resizes().isEmpty();
    }

    /** Applies a random change that an operator would request. */
    void changeMembers() {
        ClusterState state = model.latest();
        NodeId member = model.any(state.members()).id();
        int choice = model.random.nextInt(100);
        if (choice < 40) {
            setRandomTarget(state);
        } else if (choice < 60 && state.members().size() < MAX_MEMBERS && model.nodes.size() < MAX_NODES) {
            boolean replaces = model.random.nextInt(3) == 0 && canBeRemoved(member);
            Member joining = model.newMember(model.states.size() - 1);
            apply(new ClusterChange.Admit(joining, replaces ? Optional.of(member) : Optional.empty()));
        } else if (choice < 75) {
            apply(new ClusterChange.Leave(member));
        } else if (choice < 88) {
            if (canBeRemoved(member)) {
                apply(new ClusterChange.Remove(member));
            }
        } else {
            changeQuorums();
        }
    }

    /** Changes N, R and W, but only if the new read quorums overlap the earlier write quorums, and vice versa. */
    private void changeQuorums() {
        ClusterState state = model.latest();
        ReplicaSlots slots = model.latestSlots();
        ModelQuorums next = ModelQuorums.any(model.random);
        int after = Math.min(slots.count(), next.replicas());
        int lack = Math.max(maxLacking - (slots.count() - after), after - next.write());
        if (next.read() > lack
                && slots.readQuorum() + next.write() > slots.count()
                && state.layout().moves().isEmpty()
                && !hasLost(state)) {
            minReadQuorum = Math.min(minReadQuorum, slots.readQuorum());
            apply(new ChangeBucket("bucket", next.options()));
        }
    }

    private static boolean hasLost(ClusterState state) {
        return state.members().stream().anyMatch(member -> member.status() == Member.MembershipStatus.REMOVED);
    }

    /** Sets a random order of the members as the target, so that slots move between any two nodes. */
    private void setRandomTarget(ClusterState state) {
        if (state.layout().target().isPresent()) {
            return;
        }
        List<NodeId> order = new ArrayList<>();
        for (Member member : state.members()) {
            if (member.status() == Member.MembershipStatus.ACTIVE) {
                order.add(model.random.nextInt(order.size() + 1), member.id());
            }
        }
        Layout current = state.layout();
        Layout next = new Layout(
                current.ring(),
                Optional.of(new Ring(List.of(order))),
                current.moves(),
                current.formerReplicas(),
                current.resizes(),
                current.slotChangeEpochs());
        model.add(new ClusterState(
                state.id(),
                state.lineage(),
                state.name(),
                state.epoch() + 1,
                state.members(),
                state.removed(),
                state.buckets(),
                next,
                state.voters(),
                RetirementState.NONE,
                ClusterLevel.FIRST,
                0));
    }
}
