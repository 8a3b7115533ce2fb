package io.whorl.benchmarks.sidebyside.work;

import java.util.SplittableRandom;

/** Chooses the operation, key and value of one caller's next request. This class is not thread-safe. */
final class WorkloadGenerator {
    private static final int PERCENT = 100;

    private final Cell cell;
    private final WorkloadData data;
    private final ZipfianGenerator zipfian;
    private final SplittableRandom random;
    private final int caller;
    private final int callers;
    private int position;

    WorkloadGenerator(Cell cell, WorkloadData data, ZipfianGenerator zipfian, int caller, int callers) {
        this.cell = cell;
        this.data = data;
        this.zipfian = zipfian;
        this.random = new SplittableRandom(System.nanoTime() + caller);
        this.caller = caller;
        this.callers = callers;
        this.position = random.nextInt();
    }

    boolean updates() {
        return cell.mix() == Cell.OperationMix.UPDATE;
    }

    boolean nextIsRead() {
        int percent = cell.mix().readPercent();
        return percent == PERCENT || percent > 0 && random.nextInt(PERCENT) < percent;
    }

    /** Returns the next key to read. */
    byte[] keyToRead() {
        return data.key(cell.mix().zipfian() ? zipfian.sampleAt(position++) : random.nextInt(data.count()));
    }

    /** Returns the next key to overwrite. With a uniform distribution, each key belongs to only one caller. */
    byte[] keyToWrite() {
        if (cell.mix().zipfian()) {
            return data.key(zipfian.sampleAt(position++));
        }
        int share = data.count() / callers;
        return data.key(random.nextInt(share) * callers + caller);
    }

    byte[] value() {
        return data.value(random.nextInt());
    }
}
