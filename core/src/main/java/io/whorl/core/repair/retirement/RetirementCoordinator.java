package io.whorl.core.repair.retirement;

import io.whorl.core.message.RetirementMessage;
import io.whorl.core.message.RetirementMessage.FreezeReport;
import io.whorl.core.message.RetirementMessage.FreezeReportRequest;
import io.whorl.core.message.RetirementMessage.IncarnationsRequest;
import io.whorl.core.message.RetirementMessage.IncarnationsResponse;
import io.whorl.core.repair.retirement.RetirementSurvey.SurveyVerdict;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.RandomSource;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates the retirement of the actors of ended incarnations, so that seen-sets and contexts need not list them.
 * Every node has a coordinator, and whichever starts first performs the retirement.
 *
 * <pre>
 * IDLE         until the next check, about once per interval
 *     no slot is moving, and all members are reachable  → COLLECTING
 *     the freeze that this node proposed is agreed      → REPORTING
 *     a freeze has lasted a whole interval (abandoned)  → REPORTING
 * COLLECTING   this node, and then all members, list the incarnations that their replicas refer to
 *     this node lists too few                           → IDLE
 *     all members have responded                        → COMPARING
 * COMPARING    all members report what they have seen of those incarnations; these reports are not binding
 *     all replicas of each partition agree              → IDLE; proposes to freeze the incarnations that have ended
 * REPORTING    the actors are frozen; all members report again, and respond once their report is durable
 *     all replicas of each partition agree              → IDLE; proposes the retirement
 * in any phase
 *     reports differ, or a member does not respond      → IDLE; from REPORTING, proposes to lift the freeze
 *     another freeze is agreed, or this one ends        → IDLE
 * </pre>
 *
 * <p>Why this is safe: a listed incarnation that is still alive responds during COMPARING, so only ended incarnations
 * are frozen. A node that has reported accepts no unseen dot of a frozen actor from a node that had not reported
 * ({@link FrozenDotCheck}), so replicas that were equal stay equal. The freeze and the retirement are each an epoch, so
 * nothing is lost if two nodes try at once or one stops halfway.
 *
 * <p>See the section on actor retirement in docs/internals/cluster.md.
 */
public final class RetirementCoordinator {
    private static final Logger LOG = LoggerFactory.getLogger(RetirementCoordinator.class);
    private static final int RETRIES_PER_TIMEOUT = 5;

    /**
     * The average number of attempts that all members together make per interval. In a smaller cluster, every member
     * makes one.
     */
    private static final int ATTEMPTS_PER_INTERVAL = 8;

    private enum RetirementPhase {
        IDLE,
        COLLECTING,
        COMPARING,
        REPORTING
    }

    private final RetirementContext context;
    private final RandomSource random;
    private final RetirementSettings settings;
    private RetirementPhase phase = RetirementPhase.IDLE;

    // The current attempt: its request id, its freeze (0 before REPORTING), and the responses so far.
    private long requestId;
    private long freeze;
    private final Set<Long> incarnations = new TreeSet<>();
    private final Set<NodeId> responded = new TreeSet<>();
    private RetirementSurvey survey;

    private long frozenAtLastTick;

    /** The epoch in which this node proposed a freeze that is not agreed yet; 0 if there is none. */
    private long proposedIn;

    private boolean ended;

    /**
     * The settings of actor retirement.
     *
     * @param interval the approximate time between two attempts, in nanoseconds
     * @param threshold how many ended incarnations one replica must refer to before their actors are retired
     * @param timeoutNanos the timeout of one phase, in nanoseconds
     */
    public record RetirementSettings(long interval, int threshold, long timeoutNanos) {}

    public RetirementCoordinator(RetirementContext context, RandomSource random, RetirementSettings settings) {
        this.context = context;
        this.random = random;
        this.settings = settings;
    }

    /** Starts the periodic checks. */
    public void start() {
        long jitter = Long.remainderUnsigned(random.nextLong(), 1 + settings.interval() / 2);
        context.lane().schedule(settings.interval() + jitter, () -> {
            if (!ended) {
                check(shouldAttempt());
                start();
            }
        });
    }

    /** Stops the coordinator. It sends no requests or proposals afterwards. */
    public void stop() {
        ended = true;
        phase = RetirementPhase.IDLE;
    }

    /**
     * Decides whether this node starts an attempt in this interval. An attempt queries every member, so in a large
     * cluster only a few random nodes do.
     */
    private boolean shouldAttempt() {
        int members = context.state().map(state -> state.members().size()).orElse(1);
        return members <= ATTEMPTS_PER_INTERVAL || random.nextInt(members) < ATTEMPTS_PER_INTERVAL;
    }

    private void check(boolean mayStart) {
        ClusterState state = context.state().orElse(null);
        if (state == null) {
            return;
        }
        long frozen = freezeNumber(state);
        boolean abandoned = frozen != 0 && frozen == frozenAtLastTick;
        frozenAtLastTick = frozen;
        if (phase == RetirementPhase.IDLE && abandoned) {
            startReporting(state);
        } else if (phase == RetirementPhase.IDLE && frozen == 0 && mayStart && isStable(state)) {
            incarnations.clear();
            responded.clear();
            enter(RetirementPhase.COLLECTING, state);
            // The other members are queried only if this node itself lists enough incarnations.
            context.send(context.self(), new IncarnationsRequest(requestId));
        }
    }

    /** Returns the number of the state's freeze, or 0 if it has none. */
    private static long freezeNumber(ClusterState state) {
        return state.retirement().freeze().map(RetirementState.Freeze::number).orElse(0L);
    }

    private boolean isStable(ClusterState state) {
        return state.layout().moves().isEmpty()
                && state.layout().formerReplicas().isEmpty()
                && state.memberIds().stream().allMatch(context::isReachable);
    }

    private void enter(RetirementPhase next, ClusterState state) {
        long id = context.nextRequestId();
        phase = next;
        requestId = id;
        freeze = freezeNumber(state);
        survey = RetirementSurvey.of(state);
        context.lane().schedule(settings.timeoutNanos(), () -> {
            if (isOpen(id)) {
                abort("a member did not respond");
            }
        });
    }

    private boolean isOpen(long id) {
        return phase != RetirementPhase.IDLE && id == requestId;
    }

    private List<NodeId> members() {
        return survey.state().memberIds();
    }

    /** Handles a response to a request of this coordinator. */
    public void onResponse(NodeId from, RetirementMessage response) {
        if (!isOpen(response.request())) {
            return;
        }
        if (response instanceof IncarnationsResponse listed) {
            onIncarnations(from, listed);
        } else if (response instanceof FreezeReport report && report.freeze() == freeze) {
            onReport(from, report);
        }
    }

    private void onIncarnations(NodeId from, IncarnationsResponse response) {
        incarnations.addAll(response.incarnations());
        responded.add(from);
        if (from.equals(context.self())) {
            if (response.maxPerReplica() < settings.threshold()) {
                phase = RetirementPhase.IDLE;
                return;
            }
            members().stream()
                    .filter(member -> !member.equals(from))
                    .forEach(member -> context.send(member, new IncarnationsRequest(requestId)));
        }
        if (responded.size() >= survey.state().members().size() && responded.containsAll(members())) {
            enter(RetirementPhase.COMPARING, survey.state());
            FreezeReportRequest request = new FreezeReportRequest(requestId, 0, List.copyOf(incarnations));
            members().forEach(member -> context.send(member, request));
        }
    }

    private void onReport(NodeId from, FreezeReport report) {
        survey = survey.with(from, report);
        SurveyVerdict verdict = survey.verdict();
        if (verdict == SurveyVerdict.UNEQUAL) {
            abort("node " + from + " has seen different dots of these actors, or cannot report");
        } else if (verdict == SurveyVerdict.EQUAL && phase == RetirementPhase.REPORTING) {
            phase = RetirementPhase.IDLE;
            context.propose(new ClusterChange.RetireIncarnations(freeze));
        } else if (verdict == SurveyVerdict.EQUAL) {
            phase = RetirementPhase.IDLE;
            incarnations.removeIf(survey::isAlive);
            if (!incarnations.isEmpty()) {
                // No node has this id. It tells this retirement from one with the same number after a rollback.
                incarnations.add(survey.digest());
                proposedIn = survey.state().epoch();
                context.propose(new ClusterChange.FreezeIncarnations(List.copyOf(incarnations), members()));
            }
        }
    }

    /** Handles a new cluster state. */
    public void onStateChanged(ClusterState state) {
        if (freezeNumber(state) != freeze) {
            phase = RetirementPhase.IDLE;
        }
        if (!ended && phase == RetirementPhase.IDLE && proposedIn != 0 && freezeNumber(state) > proposedIn) {
            proposedIn = 0;
            startReporting(state);
        }
    }

    private void startReporting(ClusterState state) {
        enter(RetirementPhase.REPORTING, state);
        requestReports(members(), requestId);
    }

    /** Requests the missing reports repeatedly, because a member that does not know the freeze yet does not respond. */
    private void requestReports(Collection<NodeId> missing, long id) {
        missing.forEach(member -> context.send(member, new FreezeReportRequest(id, freeze, List.of())));
        context.lane().schedule(settings.timeoutNanos() / RETRIES_PER_TIMEOUT, () -> {
            if (isOpen(id)) {
                requestReports(survey.missing(), id);
            }
        });
    }

    private void abort(String reason) {
        phase = RetirementPhase.IDLE;
        LOG.debug("Actor retirement is postponed: {}", reason);
        if (freeze != 0) {
            context.propose(new ClusterChange.LiftFreeze(freeze));
        }
    }
}
