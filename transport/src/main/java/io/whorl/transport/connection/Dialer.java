package io.whorl.transport.connection;

import io.whorl.core.ring.Address;
import io.whorl.core.ring.NodeId;
import io.whorl.transport.TransportOptions;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to one address, and retries with backoff for as long as its owner needs a connection. Modified only on
 * the registry thread. The connection of an attempt may run on another thread, and reads the volatile fields there.
 */
public final class Dialer {
    private static final Logger LOG = LoggerFactory.getLogger(Dialer.class);
    /** A connection that closes sooner than this does not reset the backoff. */
    private static final Duration MIN_STABLE_CONNECTION = Duration.ofSeconds(1);

    /**
     * After this many consecutive rejections, which take about ten seconds, the problem needs an operator's attention.
     */
    private static final int STUCK_AFTER_REJECTIONS = 12;

    /** The object on whose behalf a dialer connects. */
    interface DialerOwner {
        /** Returns the node that must be at the address, or empty if any node is acceptable. */
        Optional<NodeId> expectedNode();

        /** Returns true if a connection is still needed. */
        boolean needsConnection();

        /** Called when an attempt has failed. */
        void onDialFailure(DialFailure failure);
    }

    /** The reason why a connection attempt has failed. */
    public enum DialFailure {
        /** Nothing responded at the address, or the response did not follow the protocol. */
        UNREACHABLE,
        /** One side has rejected the other temporarily. */
        NOT_YET,
        /** One side has rejected the other. */
        REJECTED,
        /** The peer rejects connections without TLS. */
        NEEDS_TLS,
        /** The address is this node's own. */
        SELF_CONNECTION
    }

    private final Carrier carrier;
    private final TransportOptions options;
    private final DialerOwner owner;
    private final ReconnectDelays backoff;
    private volatile Address address;
    /** The number of IP addresses that the host name resolves to. */
    private volatile int addressCount = 1;

    /** The number of failed attempts, which selects the address that the next attempt tries first. */
    private int failures;

    private volatile int rejections;
    private volatile boolean dialing;
    private boolean stopped;
    private int backoffSequence; // incremented for each backoff delay, so that a superseded timer does nothing
    private boolean backingOff;
    private boolean unresolved;
    private long connectedNanos;
    private volatile boolean tlsRequired;
    private long dialedNanos;
    private volatile boolean tlsTimedOut;

    Dialer(Carrier carrier, TransportOptions options, Address address, DialerOwner owner) {
        this.carrier = carrier;
        this.options = options;
        this.address = address;
        this.owner = owner;
        this.backoff = new ReconnectDelays(options.backoffMin(), options.backoffMax());
    }

    Address address() {
        return address;
    }

    Optional<NodeId> expected() {
        return owner.expectedNode();
    }

    /**
     * Starts an attempt for a host name that resolves to the given number of IP addresses.
     *
     * @return the index of the address to try first. It changes after each failure, because an address may belong to a
     *     node other than the expected one
     */
    public int beginAttempt(int addresses) {
        unresolved = false;
        addressCount = addresses;
        return failures % addresses;
    }

    /** Returns true if the host name resolves to a single address, so that every attempt reaches the same node. */
    boolean hasSingleAddress() {
        return addressCount == 1;
    }

    /** Returns true if the peer rejected the last attempt because it did not use TLS. May be called on any thread. */
    public boolean isTlsRequired() {
        return tlsRequired;
    }

    /** Returns true if an attempt is in progress. May be called on any thread. */
    boolean isDialing() {
        return dialing;
    }

    /** Returns true if the last attempt with TLS has failed for lack of time. May be called on any thread. */
    boolean hasTlsTimedOut() {
        return tlsTimedOut;
    }

    /** Returns true if attempts have been rejected for so long that the cause is unlikely to be temporary. */
    boolean isStuck() {
        return rejections >= STUCK_AFTER_REJECTIONS;
    }

    /** Switches to another address, and dials it without delay. */
    void redirect(Address other) {
        if (!address.equals(other)) {
            address = other;
            backoff.reset();
            backingOff = false;
            dial();
        }
    }

    /** Stops dialing permanently. */
    void stop() {
        stopped = true;
    }

    /** Starts an attempt, unless one is in progress, the dialer is backing off, or the owner needs no connection. */
    void dial() {
        if (!dialing && !backingOff && !stopped && owner.needsConnection()) {
            dialing = true;
            dialedNanos = System.nanoTime();
            carrier.dial(address, this);
        }
    }

    /** Called when the attempt has completed its handshake. */
    void onConnected() {
        dialing = false;
        tlsTimedOut = false;
        rejections = 0;
        connectedNanos = System.nanoTime();
    }

    /**
     * Called when the attempt has failed because the host name does not resolve. That is no warning, because the name of a
     * container usually disappears while the container restarts.
     */
    public void onUnresolved(String reason) {
        if (!unresolved) {
            unresolved = true;
            LOG.info("the host name of {} does not resolve: {}", address, reason);
        }
        onFailure("its host name does not resolve", DialFailure.UNREACHABLE);
    }

    /** Called when the attempt has failed. Schedules the next one. */
    public void onFailure(String reason, DialFailure failure) {
        // A peer whose timeout fires first just closes the connection, so only the duration tells this from a
        // rejection.
        tlsTimedOut = carrier.hasTls()
                && System.nanoTime() - dialedNanos >= options.handshakeTimeout().toNanos();
        dialing = false;
        LOG.debug("{} could not be reached: {}", address, reason);
        failures++;
        rejections = failure == DialFailure.UNREACHABLE ? 0 : rejections + 1;
        boolean retryWithTls = failure == DialFailure.NEEDS_TLS && carrier.hasTls();
        tlsRequired = retryWithTls;
        boolean permanent = (failure == DialFailure.REJECTED
                        || failure == DialFailure.SELF_CONNECTION
                        || failure == DialFailure.NEEDS_TLS && !retryWithTls)
                && !tlsTimedOut
                && failures % addressCount == 0;
        owner.onDialFailure(permanent ? failure : DialFailure.NOT_YET);
        backOff(permanent ? options.rejectedBackoff() : backoff.next());
    }

    /** Called when the connection has closed, regardless of which side had opened it. Schedules the next attempt. */
    void onDisconnected() {
        if (System.nanoTime() - connectedNanos > MIN_STABLE_CONNECTION.toNanos()) {
            backoff.reset();
        }
        if (!dialing && !backingOff) {
            backOff(backoff.next());
        }
    }

    private void backOff(Duration delay) {
        backingOff = true;
        int sequence = ++backoffSequence;
        carrier.schedule(delay, () -> {
            if (sequence == backoffSequence && backingOff) {
                backingOff = false;
                dial();
            }
        });
    }
}
