package io.whorl.races;

import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;

/** Two actions that run on two threads. Lincheck creates a new instance for each interleaving, so the class must be public. */
public interface Race {
    void first();

    void second();

    /** Runs when both actions have ended. */
    void verify();

    /** Tries the same interleavings in every run, and reports the steps of one in which a method throws. */
    static void explore(Class<? extends Race> type) throws ReflectiveOperationException {
        // Lincheck accepts every result that a sequential run has too, even an exception.
        Race forward = type.getConstructor().newInstance();
        forward.first();
        forward.second();
        forward.verify();
        Race backward = type.getConstructor().newInstance();
        backward.second();
        backward.first();
        backward.verify();

        new ModelCheckingOptions()
                .iterations(0)
                .addCustomScenario(new ExecutionScenario(
                        List.of(), List.of(call(type, "first"), call(type, "second")), call(type, "verify"), null))
                .minimizeFailedScenario(false)
                .invocationsPerIteration(Integer.getInteger("whorl.test.interleavings", 200))
                // Lincheck has no published option for this limit, and would report a stalled machine as a deadlock.
                .invocationTimeout$lincheck(TimeUnit.MINUTES.toMillis(3))
                // These access byte arrays through a kind of VarHandle that Lincheck does not support.
                .addGuarantee(forClasses("io.whorl.storage.cache.CacheSegment")
                        .methods("getField", "setField")
                        .ignore())
                .addGuarantee(
                        forClasses(Race::isConfinedOrImmutable).allMethods().ignore())
                .check(type);
    }

    private static boolean isConfinedOrImmutable(String className) {
        return className.startsWith("io.whorl.core.version.")
                || className.endsWith(".ReplicaKeys")
                || className.endsWith(".DotJournal")
                || className.endsWith(".JournalIndex")
                || className.endsWith(".Xxh3");
    }

    private static List<Actor> call(Class<?> type, String method) throws NoSuchMethodException {
        return List.of(new Actor(type.getMethod(method), List.of()));
    }

    /** Takes the place of an assertion library, whose code Lincheck would instrument and explore. */
    static void require(boolean condition, String expectation) {
        if (!condition) {
            throw new IllegalStateException("expected: " + expectation);
        }
    }
}
