package io.whorl.internal.update;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.internal.bucket.BucketView;
import io.whorl.internal.handle.HandleViews;
import io.whorl.internal.update.UpdateStep.SendStep;
import io.whorl.testkit.simulation.product.VirtualTime;

/** Lets a test take the steps of updates of one key, in the place of {@link UpdateLoop}. */
abstract class UpdateStepFixture {
    static final String KEY = "k";

    Bucket<String, String> bucket;
    BucketView<String, String> view;

    void withBucket(Runnable test) {
        VirtualTime.run(world -> {
            bucket = world.startCluster().node(0).bucket("texts", Codec.utf8(), Codec.utf8());
            view = HandleViews.of(bucket);
            test.run();
        });
    }

    /** Sends the request of a step, and returns the next step. */
    <R> UpdateStep<R> take(UpdateStep<R> step) {
        return send((SendStep<?, R>) step);
    }

    private <T, R> UpdateStep<R> send(SendStep<T, R> step) {
        return step.onResult(resultOf(step));
    }

    <T> T resultOf(SendStep<T, ?> step) {
        return view.requests().await(step.name(), step.timeoutNanos(), step);
    }
}
