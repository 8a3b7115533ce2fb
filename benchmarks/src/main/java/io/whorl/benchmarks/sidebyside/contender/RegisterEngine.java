package io.whorl.benchmarks.sidebyside.contender;

import io.whorl.Whorl;
import io.whorl.api.Change;
import io.whorl.api.Codec;
import io.whorl.api.Held;
import io.whorl.api.Registers;
import io.whorl.benchmarks.sidebyside.engine.ConditionalPutEngine;
import io.whorl.benchmarks.sidebyside.engine.Engine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Three Whorl nodes whose registers are updated with compare-and-set on their version. */
final class RegisterEngine implements Engine {
    private final List<Whorl> nodes;
    private final List<Registers<byte[], byte[]>> registers = new ArrayList<>();

    private RegisterEngine(Path directory) {
        nodes = WhorlEngine.startThree(directory, UnaryOperator.identity());
        for (Whorl node : nodes) {
            registers.add(node.registers("benchmark-registers", Codec.bytes(), Codec.bytes()));
        }
    }

    /** Opens an engine whose puts are conditional register updates. */
    static Engine open(Path directory) {
        RegisterEngine engine = new RegisterEngine(directory);
        return new ConditionalPutEngine<>(engine, engine::compareAndSet);
    }

    private Long compareAndSet(int caller, byte[] key, Long version, byte[] value) {
        Change<byte[]> change = version == null
                ? registersFor(caller).putIfAbsent(key, value)
                : registersFor(caller).replace(key, version, value);
        return change.applied() ? change.current().map(Held::version).orElse(null) : null;
    }

    private Registers<byte[], byte[]> registersFor(int caller) {
        return registers.get(caller % registers.size());
    }

    @Override
    public void put(int caller, byte[] key, byte[] value) {
        registersFor(caller).update(key, before -> value);
    }

    @Override
    public byte[] get(int caller, byte[] key) {
        return registersFor(caller).get(key).map(Held::value).orElse(null);
    }

    @Override
    public void close() {
        nodes.forEach(Whorl::close);
    }
}
