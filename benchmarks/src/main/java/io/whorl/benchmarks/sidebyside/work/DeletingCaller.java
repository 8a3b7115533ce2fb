package io.whorl.benchmarks.sidebyside.work;

import io.whorl.benchmarks.sidebyside.engine.Engine;
import java.util.SplittableRandom;
import org.HdrHistogram.Histogram;

/**
 * A closed loop that deletes the caller's own keys, one after the other. It writes them again when the measurement is
 * over, so that each turn begins with all keys. A caller that runs out of keys deletes absent ones.
 */
final class DeletingCaller implements WorkloadWorker {
    private final Engine engine;
    private final WorkloadData data;
    private final int caller;
    private final int callers;
    private final int ownKeys;
    private final int firstKey;
    private final Histogram latencies = CellMeasurements.newHistogram();

    DeletingCaller(Engine engine, WorkloadData data, int caller, int callers) {
        this.engine = engine;
        this.data = data;
        this.caller = caller;
        this.callers = callers;
        this.ownKeys = data.count() / callers;
        this.firstKey = new SplittableRandom().nextInt(ownKeys);
    }

    @Override
    public void run(MeasurementPhase phase) throws Exception {
        long deletes = 0;
        int currentPhase;
        while ((currentPhase = phase.current()) != MeasurementPhase.OVER) {
            long startNanos = System.nanoTime();
            engine.delete(caller, key(deletes++));
            if (currentPhase == MeasurementPhase.MEASURED) {
                latencies.recordValue(System.nanoTime() - startNanos);
            }
        }
        for (int i = 0; i < Math.min(deletes, ownKeys); i++) {
            engine.put(caller, key(i), data.value(i));
        }
    }

    private byte[] key(long number) {
        return data.key((int) ((firstKey + number) % ownKeys) * callers + caller);
    }

    @Override
    public Histogram latencies() {
        return latencies;
    }
}
