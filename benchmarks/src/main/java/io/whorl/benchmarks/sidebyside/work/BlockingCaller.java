package io.whorl.benchmarks.sidebyside.work;

import io.whorl.benchmarks.sidebyside.engine.Engine;
import org.HdrHistogram.Histogram;

/** A closed loop that waits for each response before it sends the next request. */
final class BlockingCaller implements WorkloadWorker {
    private final Engine engine;
    private final WorkloadGenerator generator;
    private final int caller;
    private final Histogram latencies = CellMeasurements.newHistogram();

    BlockingCaller(Engine engine, WorkloadGenerator generator, int caller) {
        this.engine = engine;
        this.generator = generator;
        this.caller = caller;
    }

    @Override
    public void run(MeasurementPhase phase) throws Exception {
        int currentPhase;
        while ((currentPhase = phase.current()) != MeasurementPhase.OVER) {
            long startNanos = System.nanoTime();
            request();
            if (currentPhase == MeasurementPhase.MEASURED) {
                latencies.recordValue(System.nanoTime() - startNanos);
            }
        }
    }

    private void request() throws Exception {
        if (generator.updates()) {
            engine.update(caller, generator.keyToWrite(), generator.value());
        } else if (!generator.nextIsRead()) {
            engine.put(caller, generator.keyToWrite(), generator.value());
        } else if (engine.get(caller, generator.keyToRead()) == null) {
            throw new IllegalStateException("a get found nothing, but all keys were loaded");
        }
    }

    @Override
    public Histogram latencies() {
        return latencies;
    }
}
