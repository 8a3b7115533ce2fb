package io.whorl.internal.scan;

import io.whorl.api.AsyncScan;
import io.whorl.api.KeyPage;
import io.whorl.api.Page;
import io.whorl.api.Scan;
import io.whorl.internal.request.Op;
import java.util.Optional;

/** A scan of a bucket or of an index, as the operations from which its blocking and its asynchronous form are made. */
public interface PagedScan<K, V> extends Scan<K, V> {

    /**
     * The result of one step of a count. Each step has the timeout of a page.
     *
     * @param keys the number of keys counted so far
     * @param next empty at the end
     */
    record CountStep(long keys, Optional<Op<CountStep>> next) {}

    Op<Page<K, V>> pageOp();

    Op<KeyPage<K>> keyPageOp();

    /** Returns the first step of a count. */
    Op<CountStep> countOp();

    /** Returns this scan for a caller that reads each page once, and in order. It may keep state between the pages. */
    default PagedScan<K, V> forOnePass() {
        return this;
    }

    @Override
    default Page<K, V> page() {
        return pageOp().await();
    }

    @Override
    default KeyPage<K> keyPage() {
        return keyPageOp().await();
    }

    @Override
    default long count() {
        CountStep step = countOp().await();
        while (step.next().isPresent()) {
            step = step.next().get().await();
        }
        return step.keys();
    }

    @Override
    default AsyncScan<K, V> async() {
        return new AsyncScanHandle<>(this);
    }
}
