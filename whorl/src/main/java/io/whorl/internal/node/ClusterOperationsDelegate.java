package io.whorl.internal.node;

import io.whorl.Whorl;
import io.whorl.api.BucketOptions;
import io.whorl.api.ClusterPlan;
import io.whorl.internal.admin.ChangePlanner;
import io.whorl.internal.admin.ClusterAdmin;
import io.whorl.internal.call.NodeCall;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Implements the methods of {@code Whorl} that change the cluster or plan such changes, by delegation. */
abstract class ClusterOperationsDelegate implements Whorl, NodeCall.DecommissionStarter {

    /** Returns the component that makes cluster changes. */
    abstract ClusterAdmin admin();

    /** Returns the component that takes the node out of its cluster. */
    abstract Decommission decommission();

    /** Returns the component that plans cluster changes. */
    abstract ChangePlanner planner();

    @Override
    public void leave() {
        decommission().await(Optional.empty());
    }

    @Override
    public void leave(Duration timeout) {
        decommission().await(Optional.of(timeout));
    }

    @Override
    public void startLeaving() {
        decommission().request();
    }

    @Override
    public CompletableFuture<Void> leaveAsync() {
        return decommission().start();
    }

    @Override
    public void remove(String nodeId) {
        admin().remove(nodeId);
    }

    @Override
    public void replace(String nodeId) {
        admin().replace(nodeId);
    }

    @Override
    public void reweigh(int weight) {
        admin().reweigh(weight);
    }

    @Override
    public void removeZone(String zone) {
        admin().removeZone(zone);
    }

    @Override
    public void rebalance() {
        admin().rebalance();
    }

    @Override
    public ClusterPlan planRemoveZone(String zone) {
        return planner().removeZone(zone);
    }

    @Override
    public ClusterPlan planRebalance() {
        return planner().rebalance();
    }

    @Override
    public void limitMoveBandwidth(OptionalLong bytesPerSecond) {
        admin().limitMoveBandwidth(bytesPerSecond);
    }

    @Override
    public void changeBucket(String name, BucketOptions options) {
        admin().changeBucket(name, options);
    }

    @Override
    public void dropBucket(String name) {
        admin().dropBucket(name);
    }

    @Override
    public void recoverFrom(Set<String> survivors) {
        admin().recoverFrom(survivors);
    }

    @Override
    public ClusterPlan planJoin(String zone, int weight) {
        return planner().join(zone, weight);
    }

    @Override
    public ClusterPlan planLeave() {
        return planner().leave();
    }

    @Override
    public ClusterPlan planRemove(String nodeId) {
        return planner().remove(nodeId);
    }

    @Override
    public ClusterPlan planReplace(String nodeId) {
        return planner().replace(nodeId);
    }

    @Override
    public ClusterPlan planReweigh(int weight) {
        return planner().reweigh(weight);
    }

    @Override
    public ClusterPlan planBucket(String name, BucketOptions options) {
        return planner().bucket(name, options);
    }
}
