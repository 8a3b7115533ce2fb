package io.whorl.testkit.simulation.faults;

import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.SimulationOptions;
import io.whorl.testkit.simulation.world.HostRegistry;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.NetworkConditions;
import io.whorl.testkit.simulation.world.SimulatedHost;
import io.whorl.testkit.simulation.world.SimulatedNetwork;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Injects faults during the fault phase, at rates drawn from the seed, and heals them when the phase ends. Disk faults
 * are in {@link DiskFaults}, and membership changes in {@link MemberFaults}.
 */
public final class FaultInjector {
    private static final long MINUTE = 60 * Kernel.SECOND;
    /** The pause after an attempt to inject a fault that was impossible at that moment. */
    private static final long RETRY_NANOS = Kernel.SECOND;
    /** That pause while the fault has not occurred yet. Some faults are possible only for moments. */
    private static final long FIRST_RETRY_NANOS = 150 * Kernel.MILLI;
    /** A fault that has never taken effect is injected again after this time. */
    private static final long MAX_EFFECT_DELAY_NANOS = 20 * Kernel.SECOND;
    /** After this part of the fault phase, no fault {@linkplain #mustWait waits} for another. */
    private static final long MAX_WAIT_FOR_LOSS_NANOS = 75 * Kernel.SECOND;
    /** The faults that take effect some time after they were scheduled, and are counted only then. */
    private static final Set<FaultClass> COUNTED_LATER =
            EnumSet.of(FaultClass.HALF_OPEN, FaultClass.IO_ERROR, FaultClass.ROLLED_BACK_DISK);

    private final Kernel kernel;
    private final SimulatedNetwork network;
    private final HostRegistry hostRegistry;
    private final Set<FaultClass> enabled;
    private final SplitMixRandom random;
    /** The hosts whose wall clocks are correct throughout the run. */
    private final List<SimulatedHost> hostsWithCorrectClocks = new ArrayList<>();

    private final Map<FaultClass, Long> faultCounts = new EnumMap<>(FaultClass.class);
    private final Map<FaultClass, String> rates = new TreeMap<>();
    private final DiskFaults diskFaults;
    private final MemberFaults memberFaults;
    private boolean active;
    private long begunAt;

    /**
     * @param enabled the fault classes to inject
     * @param options determines how many hosts may be lost, and how long outages last
     */
    public FaultInjector(
            Kernel kernel,
            SimulatedNetwork network,
            HostRegistry hostRegistry,
            LossPolicy losses,
            Set<FaultClass> enabled,
            SimulationOptions options,
            MemberFaults memberFaults,
            SplitMixRandom random) {
        this.kernel = kernel;
        this.network = network;
        this.hostRegistry = hostRegistry;
        this.memberFaults = memberFaults;
        this.enabled = enabled;
        this.random = random;
        this.diskFaults = new DiskFaults(kernel, hostRegistry, losses, options, this::count);
    }

    private void count(FaultClass fault) {
        faultCounts.merge(fault, 1L, Long::sum);
    }

    /** Returns the enabled fault classes. */
    public Set<FaultClass> enabled() {
        return enabled;
    }

    /** Returns how often each enabled fault class has occurred. */
    public Map<FaultClass, Long> faultCounts() {
        Map<FaultClass, Long> counts = new EnumMap<>(FaultClass.class);
        enabled.forEach(faultClass -> counts.put(faultClass, occurrences(faultClass)));
        return counts;
    }

    private long occurrences(FaultClass fault) {
        return faultCounts.getOrDefault(fault, 0L) + network.faultCounts().getOrDefault(fault, 0L);
    }

    /** Returns the fault rates as text, for the report of a violation. */
    public String rates() {
        return rates.toString();
    }

    /**
     * Skews the clocks at the start of a run: either all wall clocks, or fewer than half. Only skewed clocks jump
     * later.
     */
    public void setClocks() {
        if (!enabled.contains(FaultClass.CLOCK)) {
            return;
        }
        SplitMixRandom faultRandom = random.fork("clocks");
        int memberCount = hostRegistry.inService().size();
        boolean minorityOnly = memberCount > 2 && random.fork("few clocks").chance(0.5);
        for (SimulatedHost host : hostRegistry.all()) {
            host.clock().setDrift(faultRandom.between(-500, 500));
            long offsetMillis = faultRandom.between(-10 * 60_000, 10 * 60_000);
            if (minorityOnly && 2 * (host.index() + 1) >= memberCount) {
                hostsWithCorrectClocks.add(host);
                continue;
            }
            host.clock().jump(offsetMillis);
            faultCounts.merge(FaultClass.CLOCK, 1L, Long::sum);
        }
    }

    public void begin() {
        active = true;
        begunAt = kernel.now();
        NetworkConditions conditions = network.conditions();
        SplitMixRandom faultRandom = random.fork("weather");
        double loss = StrictMath.pow(10, -3 + 2.3 * faultRandom.nextDouble());
        double duplicate = StrictMath.pow(10, -3 + 2 * faultRandom.nextDouble());
        double reorder = StrictMath.pow(10, -2 + 2 * faultRandom.nextDouble());
        double delay = StrictMath.pow(10, -3 + 2 * faultRandom.nextDouble());
        long delayMean = faultRandom.between(50 * Kernel.MILLI, 3 * Kernel.SECOND);
        long bytes = faultRandom.between(8 << 10, 512 << 10);
        if (enabled.contains(FaultClass.LOSS)) {
            conditions.loss = loss;
            rates.put(FaultClass.LOSS, String.format(Locale.ROOT, "%.4f", loss));
        }
        if (enabled.contains(FaultClass.REPEAT)) {
            conditions.duplicate = duplicate;
            conditions.lateDuplicate = duplicate / 4;
            rates.put(FaultClass.REPEAT, String.format(Locale.ROOT, "%.4f", duplicate));
        }
        if (enabled.contains(FaultClass.REORDER)) {
            conditions.reorder = reorder;
            rates.put(FaultClass.REORDER, String.format(Locale.ROOT, "%.4f", reorder));
        }
        if (enabled.contains(FaultClass.DELAY)) {
            conditions.delay = delay;
            conditions.delayMean = delayMean;
            rates.put(
                    FaultClass.DELAY,
                    String.format(Locale.ROOT, "%.4f with a mean of %d ms", delay, delayMean / Kernel.MILLI));
        }
        if (enabled.contains(FaultClass.CLOG)) {
            conditions.maxBytesInFlight = bytes;
        }
        double breaks = StrictMath.pow(10, -4 + 2 * faultRandom.nextDouble());
        if (enabled.contains(FaultClass.EXECUTED_BUT_FAILED)) {
            conditions.breakAfterDelivery = breaks;
            rates.put(FaultClass.EXECUTED_BUT_FAILED, String.format(Locale.ROOT, "%.5f", breaks));
            kernel.after(MAX_EFFECT_DELAY_NANOS, this::raiseBreakRateIfNoneOccurred);
        }
        scheduleRepeating(FaultClass.CLOG, 2 * Kernel.SECOND, 30 * Kernel.SECOND, this::clog);
        scheduleRepeating(FaultClass.SPLIT, 10 * Kernel.SECOND, MINUTE, this::partitionNetwork);
        scheduleRepeating(FaultClass.CRASH, 6 * Kernel.SECOND, MINUTE, this::crash);
        scheduleRepeating(FaultClass.PAUSE, 20 * Kernel.SECOND, 2 * MINUTE, this::pause);
        scheduleRepeating(FaultClass.CLOCK, 10 * Kernel.SECOND, 2 * MINUTE, this::jumpClock);
        scheduleRepeating(FaultClass.HALF_OPEN, 8 * Kernel.SECOND, MINUTE, this::halfOpen);
        scheduleRepeating(FaultClass.SLOW_DISK, 10 * Kernel.SECOND, MINUTE, diskFaults::slowDown);
        scheduleRepeating(FaultClass.FULL_DISK, 15 * Kernel.SECOND, MINUTE, diskFaults::fill);
        scheduleRepeating(FaultClass.IO_ERROR, 15 * Kernel.SECOND, MINUTE + MINUTE / 2, diskFaults::injectError);
        scheduleRepeating(FaultClass.TORN_BATCH, 15 * Kernel.SECOND, MINUTE, diskFaults::tearBatch);
        scheduleRepeating(FaultClass.FLIPPED_BYTE, 20 * Kernel.SECOND, MINUTE, diskFaults::flipBit);
        scheduleRepeating(FaultClass.ROLLED_BACK_DISK, 20 * Kernel.SECOND, MINUTE, diskFaults::rollBack);
        scheduleRepeating(FaultClass.LOST_DISK, 20 * Kernel.SECOND, 2 * MINUTE, diskFaults::loseDisk);
        diskFaults.begin(random.fork("disks"));
        memberFaults.begin(diskFaults, random.fork("members"));
        scheduleRepeating(FaultClass.JOIN, 10 * Kernel.SECOND, MINUTE, memberFaults::join);
        scheduleRepeating(FaultClass.LEAVE, 10 * Kernel.SECOND, 40 * Kernel.SECOND, memberFaults::leave);
        scheduleRepeating(FaultClass.REMOVE, 20 * Kernel.SECOND, 2 * MINUTE, memberFaults::remove);
        scheduleRepeating(FaultClass.REPLACE, 20 * Kernel.SECOND, 2 * MINUTE, memberFaults::replace);
        scheduleRepeating(FaultClass.REJOIN_EMPTY, 20 * Kernel.SECOND, 2 * MINUTE, memberFaults::rejoinEmpty);
        scheduleRepeating(FaultClass.ZONE_LOSS, 15 * Kernel.SECOND, MINUTE, memberFaults::loseZone);
        scheduleRepeating(FaultClass.VOTERS_DOWN, 15 * Kernel.SECOND, MINUTE, memberFaults::stopVoters);
        scheduleRepeating(FaultClass.WEIGHTS, 15 * Kernel.SECOND, MINUTE, memberFaults::changeWeight);
        scheduleRepeating(FaultClass.BUCKETS, 8 * Kernel.SECOND, MINUTE, memberFaults::changeBucket);
    }

    /** A fault that occurs at a single point in time. */
    interface FaultAction {
        /** Injects the fault. Returns false if that is currently impossible. */
        boolean inject(SplitMixRandom random);
    }

    private void scheduleRepeating(FaultClass fault, long minInterval, long maxInterval, FaultAction body) {
        SplitMixRandom faultRandom = random.fork(fault.name());
        long mean = faultRandom.between(minInterval, maxInterval);
        if (enabled.contains(fault)) {
            rates.put(fault, "every " + mean / Kernel.SECOND + " s");
            // The first fault comes early, so that even a short run has one.
            // A host can be lost only while no slots move, so the first loss comes before most other changes.
            long latestFirst = MemberFaults.HOST_LOSSES.contains(fault) ? minInterval / 4 : minInterval;
            scheduleNext(fault, faultRandom, faultRandom.between(0, latestFirst), mean, body);
        }
    }

    private void scheduleNext(FaultClass fault, SplitMixRandom faultRandom, long delay, long mean, FaultAction body) {
        kernel.after(delay, () -> {
            if (active) {
                boolean injected = !mustWait(fault) && body.inject(faultRandom);
                if (injected && !COUNTED_LATER.contains(fault)) {
                    count(fault);
                }
                long pause = injected ? faultRandom.exponential(mean) : RETRY_NANOS;
                if (occurrences(fault) == 0) {
                    pause = Math.min(pause, injected ? MAX_EFFECT_DELAY_NANOS : FIRST_RETRY_NANOS);
                }
                scheduleNext(fault, faultRandom, pause, mean, body);
            }
        });
    }

    /**
     * Returns true if the fault would take away what the loss of a host needs, and that loss has not occurred yet. A loss
     * needs enough other members, and a replacement also needs an unused host.
     */
    private boolean mustWait(FaultClass fault) {
        List<FaultClass> earlier = switch (fault) {
            case LEAVE -> List.of(FaultClass.REJOIN_EMPTY, FaultClass.REPLACE, FaultClass.REMOVE);
            case REMOVE -> List.of(FaultClass.REJOIN_EMPTY, FaultClass.REPLACE);
            case JOIN -> hostRegistry.unused().size() == 1 ? List.of(FaultClass.REPLACE) : List.of();
            default -> List.of();
        };
        return kernel.now() < begunAt + MAX_WAIT_FOR_LOSS_NANOS
                && earlier.stream().anyMatch(loss -> enabled.contains(loss) && occurrences(loss) == 0);
    }

    /** At the lowest rates, a run with few messages would otherwise end without a broken connection. */
    private void raiseBreakRateIfNoneOccurred() {
        if (active && occurrences(FaultClass.EXECUTED_BUT_FAILED) == 0) {
            network.conditions().breakAfterDelivery *= 2;
            kernel.after(MAX_EFFECT_DELAY_NANOS, this::raiseBreakRateIfNoneOccurred);
        }
    }

    private boolean clog(SplitMixRandom faultRandom) {
        SimulatedHost from = faultRandom.pick(hostRegistry.inService());
        SimulatedHost to = faultRandom.pick(hostRegistry.inService());
        network.clog(from, to, kernel.now() + faultRandom.between(100 * Kernel.MILLI, 15 * Kernel.SECOND));
        return true;
    }

    private boolean halfOpen(SplitMixRandom faultRandom) {
        long until = kernel.now() + faultRandom.between(Kernel.SECOND, 40 * Kernel.SECOND);
        List<SimulatedHost> hosts = new ArrayList<>(hostRegistry.surviving());
        if (hosts.size() < 2) {
            return false;
        }
        SimulatedHost from = hosts.remove(faultRandom.below(hosts.size()));
        network.halfOpen(from, faultRandom.pick(hosts), until);
        return true;
    }

    private boolean partitionNetwork(SplitMixRandom faultRandom) {
        List<SimulatedHost> firstSide = new ArrayList<>();
        List<SimulatedHost> secondSide = new ArrayList<>(hostRegistry.inService());
        if (faultRandom.chance(0.4)) {
            firstSide.add(secondSide.remove(faultRandom.below(secondSide.size())));
        } else {
            secondSide.removeIf(host -> faultRandom.chance(0.5) && firstSide.add(host));
        }
        if (firstSide.size() > 1 && !secondSide.isEmpty() && faultRandom.chance(0.3)) {
            // One host becomes a bridge that reaches both sides.
            firstSide.remove(faultRandom.below(firstSide.size()));
        }
        boolean bothWays = faultRandom.chance(0.7);
        network.cut(firstSide, secondSide);
        if (bothWays) {
            network.cut(secondSide, firstSide);
        }
        kernel.after(faultRandom.between(100 * Kernel.MILLI, 40 * Kernel.SECOND), () -> {
            if (active) {
                network.restore(firstSide, secondSide);
                if (bothWays) {
                    network.restore(secondSide, firstSide);
                }
            }
        });
        return true;
    }

    private boolean crash(SplitMixRandom faultRandom) {
        boolean allHosts = faultRandom.chance(0.05);
        boolean losesPower = faultRandom.chance(0.7);
        for (SimulatedHost host :
                allHosts ? hostRegistry.inService() : List.of(faultRandom.pick(hostRegistry.inService()))) {
            if (host.isRunning()) {
                host.crash(losesPower, faultRandom);
                diskFaults.startLater(host, faultRandom);
            }
        }
        return true;
    }

    private boolean pause(SplitMixRandom faultRandom) {
        SimulatedHost host = faultRandom.pick(hostRegistry.inService());
        long length = faultRandom.chance(0.2)
                ? faultRandom.between(0, 2 * MINUTE)
                : faultRandom.between(0, 10 * Kernel.SECOND);
        host.pauseUntil(kernel.now() + length);
        network.onPaused(host, hostRegistry.inService());
        return true;
    }

    private boolean jumpClock(SplitMixRandom faultRandom) {
        SimulatedHost host = faultRandom.pick(hostRegistry.inService());
        long millis = faultRandom.between(-60 * 60_000, 60 * 60_000);
        if (hostsWithCorrectClocks.contains(host)) {
            return false;
        }
        host.clock().jump(millis);
        return true;
    }

    /** Heals everything that is not permanently lost: the network, pauses, disks, and nodes that are down. */
    public void heal() {
        active = false;
        memberFaults.heal();
        diskFaults.heal(enabled.contains(FaultClass.LOST_DISK), random.fork("the dead"));
        if (enabled.contains(FaultClass.CRASH) && random.fork("last crash").chance(0.5)) {
            // A final power loss, after which no client read or write can repair its effects.
            SplitMixRandom faultRandom = random.fork("last victim");
            SimulatedHost host = faultRandom.pick(hostRegistry.inService());
            if (host.isRunning()) {
                host.crash(true, faultRandom);
            }
        }
        network.heal();
        for (SimulatedHost host : hostRegistry.all()) {
            host.resume();
            host.startIfDown();
        }
    }
}
