package io.whorl.internal.node;

import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.register.RegisterPage;
import io.whorl.core.register.RegisterRange;
import io.whorl.core.request.Gateway;
import io.whorl.core.request.KeyRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.spi.Lane;
import io.whorl.core.state.ClusterState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Checks that a majority of the replicas can read every register, by scanning all of them. The members' reports cannot show
 * that, because a member notices damage only when it reads the data. An instance runs once, on the cluster lane.
 */
final class RegisterReadCheck implements Callback<RegisterPage> {
    private static final CoordinatorOptions OPTIONS = CoordinatorOptions.of(0, 10_000_000_000L);
    private static final int KEYS_PER_PAGE = 256;
    private static final byte[] NO_KEY = {};

    private final Gateway gateway;
    private final Lane lane;
    private final int partitions;
    private final Deque<BucketDefinition> buckets;
    private final Consumer<Boolean> onChecked;
    private int partition;

    /** @param onChecked receives true if every register was read */
    RegisterReadCheck(Gateway gateway, Lane lane, ClusterState state, Consumer<Boolean> onChecked) {
        this.gateway = gateway;
        this.lane = lane;
        this.partitions = state.ring().partitions();
        this.buckets = new ArrayDeque<>(state.buckets());
        this.buckets.removeIf(bucket -> !bucket.options().linearizable());
        this.onChecked = onChecked;
    }

    void start() {
        readAfter(NO_KEY);
    }

    private void readAfter(byte[] key) {
        if (buckets.isEmpty()) {
            onChecked.accept(true);
        } else {
            RegisterRange range = new RegisterRange(NO_KEY, key, KEYS_PER_PAGE, true);
            gateway.submit(buckets.element(), new KeyRequest.RegisterScanRequest(partition, range), OPTIONS, this);
        }
    }

    @Override
    public void onSuccess(RegisterPage page) {
        lane.schedule(0, page.upTo() == null ? this::readNextPartition : () -> readAfter(page.upTo()));
    }

    private void readNextPartition() {
        if (++partition == partitions) {
            partition = 0;
            buckets.remove();
        }
        readAfter(NO_KEY);
    }

    @Override
    public void onFailure(Failure failure) {
        lane.schedule(0, () -> onChecked.accept(false));
    }
}
