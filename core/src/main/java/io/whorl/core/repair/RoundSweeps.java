package io.whorl.core.repair;

/** The removal of expired values, which shares the rounds of {@link AntiEntropy} because it depends on their findings. */
public interface RoundSweeps {
    /** Starts the periodic sweeps, unless they are already scheduled. Called whenever the lane gains a replica. */
    void start();

    /** Returns true if no round may be skipped. */
    boolean isShortOfSpace();

    /** Called when a round begins. Returns true if the next round has to follow soon. */
    boolean onRound();

    /** Called in each round for each active replica. Returns true if the next round has to follow soon. */
    boolean visit(LocalReplica local);

    /** Returns true if the replica has nothing to sweep, so that it may {@linkplain ActiveReplicas rest}. */
    boolean isSettled(LocalReplica local);
}
