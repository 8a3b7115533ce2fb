package io.whorl.internal.handle;

import io.whorl.api.Bucket;
import io.whorl.internal.bucket.BucketView;

/** Gives the tests of other packages the state of a handle. */
public final class HandleViews {
    private HandleViews() {}

    public static <K, V> BucketView<K, V> of(Bucket<K, V> bucket) {
        return ((BucketHandle<K, V>) bucket).bucketView();
    }
}
