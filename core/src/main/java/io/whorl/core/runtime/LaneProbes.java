package io.whorl.core.runtime;

import io.whorl.core.coordinate.PeerNetwork;
import io.whorl.core.feature.order.Vacancies.VacancyNotice;
import io.whorl.core.liveness.PeerMonitor;
import io.whorl.core.message.Message;
import io.whorl.core.message.RegisterMessage;
import io.whorl.core.message.RejectionReason;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.Urgency;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Lane;
import io.whorl.core.spi.Transport.SendResult;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Connects a node's {@link PeerMonitor} to its messages. A probe is a read of a bucket that cannot exist. Every release
 * rejects that on the lane of its partition, without reading the disk. The key of such a read can carry a notice for
 * {@link Demotions}, or a {@link VacancyNotice}. Thread-safe.
 */
public final class LaneProbes implements PeerMonitor.PeerProber {

    private static final long NO_BUCKET = Long.MAX_VALUE;
    private static final byte[] PLAIN = {0};
    private static final byte[] RECEIVER_IS_SLOW = {1};
    private static final byte[] SENDER_IS_DEMOTED = {2};

    /** Followed by one bit for each partition. */
    private static final byte SENDER_HAS_VACANCIES = 3;

    /** A lane drops a request that has waited for longer than its timeout. */
    private static final long TIMEOUT_NANOS = 10_000_000_000L;

    /** Tells a peer that its probe is queued for a lane that makes progress. It is not the probe's answer. */
    public static final ReplicaMessage LANE_IS_BUSY =
            new ReplicaMessage.RequestRejected(0, new ReplicaId(NO_BUCKET, 0), RejectionReason.OVERLOADED, "");

    private final NodeContext context;
    private final PeerNetwork network;
    private final LivenessTable liveness;
    private final PeerMonitor monitor;
    private final Demotions demotions;

    LaneProbes(NodeContext context, PeerNetwork network, LivenessTable liveness) {
        this.context = context;
        this.network = network;
        this.liveness = liveness;
        Lane lane = new GuardedLane(context.ports().cluster(), context::runGuarded);
        this.monitor = new PeerMonitor(lane, this);
        this.demotions =
                new Demotions(context, network, lane, peer -> send(peer, nextRequestNumber(), 0, SENDER_IS_DEMOTED));
    }

    /** Returns true for a probe and for its response. */
    public static boolean isProbe(Message message) {
        return (message instanceof ReplicaMessage.Read read && read.replica().bucket() == NO_BUCKET)
                || (message instanceof ReplicaMessage.RequestRejected rejection
                        && rejection.replica().bucket() == NO_BUCKET);
    }

    /** Returns the notice that a message of the given epoch carries, or null. */
    public static VacancyNotice vacanciesIn(Message message, long epoch) {
        if (message instanceof ReplicaMessage.Read read
                && isProbe(read)
                && read.key().length > 1
                && read.key()[0] == SENDER_HAS_VACANCIES) {
            return new VacancyNotice(
                    read.request(), epoch, BitSet.valueOf(Arrays.copyOfRange(read.key(), 1, read.key().length)));
        }
        return null;
    }

    /** Returns a probe that carries a {@link VacancyNotice}. */
    public Message withVacancies(BitSet partitions) {
        byte[] bits = partitions.toByteArray();
        byte[] notice = new byte[1 + bits.length];
        notice[0] = SENDER_HAS_VACANCIES;
        System.arraycopy(bits, 0, notice, 1, bits.length);
        return probe(nextRequestNumber(), 0, notice);
    }

    /** Sets the task that runs on the cluster lane whenever this node has announced its demotion. */
    public void onOwnDemotion(Runnable listener) {
        demotions.onOwnDemotion(listener);
    }

    PeerMonitor monitor() {
        return monitor;
    }

    Demotions demotions() {
        return demotions;
    }

    /** Has the monitor watch a message that is about to be sent, if a caller waits for its response. */
    void onSending(NodeId to, Message message) {
        long number = message.request();
        if (number == 0 || message.urgency() != Urgency.CALLER || isProbe(message)) {
            return;
        }
        // The frequent messages are tested by class, because instanceof with an interface is slow before JDK 23.
        if (message instanceof ReplicaMessage.Replicate write) {
            monitor.onRequest(to, number, write.replica().partition(), true);
        } else if (message instanceof ReplicaMessage.Read read) {
            monitor.onRequest(to, number, read.replica().partition(), true);
        } else if (message instanceof RegisterMessage.RegisterReplicaRequest request) {
            // A request that is meant to wait says nothing about the peer's health.
            if (!request.deferrable()) {
                monitor.onRequest(to, number, request.replica().partition(), true);
            }
        } else if (message instanceof RegisterMessage.RegisterWriterRequest request) {
            if (request.priority() != RegisterMessage.RegisterWriterRequest.CLEAN_UP) {
                monitor.onRequest(to, number, request.replica().partition(), false);
            }
        } else if (message instanceof ReplicaMessage request) {
            monitor.onRequest(to, number, request.replica().partition(), false);
        }
    }

    /** Reports a message from a peer's lane to the monitor. Returns false if the message concerns only the monitor. */
    public boolean onReceived(NodeId from, Message message, long now) {
        boolean isResponse = message.urgency() == Urgency.RESPONSE;
        if (isResponse) {
            monitor.onResponse(from, message.request(), now);
        }
        if (isProbe(message)) {
            if (message instanceof ReplicaMessage.Read probe) {
                onNotice(from, probe.key());
            } else if (message.equals(LANE_IS_BUSY)) {
                monitor.onActivity(from);
            }
            // A probe comes from the peer's monitor, which also runs while the peer's lanes hang.
            return !isResponse;
        }
        monitor.onActivity(from);
        return true;
    }

    private void onNotice(NodeId from, byte[] notice) {
        if (Arrays.equals(notice, RECEIVER_IS_SLOW)) {
            demotions.onFoundSlowBy(from);
        } else if (Arrays.equals(notice, SENDER_IS_DEMOTED)) {
            demotions.onAnnounced(from);
        }
    }

    @Override
    public long nextRequestNumber() {
        return network.nextRequestNumber();
    }

    @Override
    public boolean sendProbe(NodeId peer, long number, int partition) {
        return send(peer, number, partition, monitor.isSlow(peer) ? RECEIVER_IS_SLOW : PLAIN);
    }

    private boolean send(NodeId peer, long number, int partition, byte[] notice) {
        return network.send(peer, context.epoch(), probe(number, partition, notice)) != SendResult.UNREACHABLE;
    }

    private static Message probe(long number, int partition, byte[] notice) {
        return new ReplicaMessage.Read(
                number, new ReplicaId(NO_BUCKET, partition), 0, notice, false, false, TIMEOUT_NANOS);
    }

    @Override
    public long distanceNanos(NodeId peer) {
        return network.distanceNanos(peer);
    }

    @Override
    public boolean isSuspected(NodeId peer) {
        return liveness.isSuspect(peer);
    }
}
