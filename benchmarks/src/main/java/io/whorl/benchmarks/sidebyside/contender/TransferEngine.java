package io.whorl.benchmarks.sidebyside.contender;

import io.whorl.Whorl;
import io.whorl.api.Codec;
import io.whorl.api.Held;
import io.whorl.api.Registers;
import io.whorl.benchmarks.sidebyside.engine.Engine;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/** Three Whorl nodes on which a put is a transaction that reads and writes two registers, as a transfer does. */
final class TransferEngine implements Engine {
    private final List<Whorl> nodes;
    private final List<Registers<byte[], byte[]>> accounts;

    TransferEngine(Path directory) {
        nodes = WhorlEngine.startThree(directory, UnaryOperator.identity());
        accounts = nodes.stream()
                .map(node -> node.registers("accounts", Codec.bytes(), Codec.bytes()))
                .toList();
    }

    /** Each key has a second register of its own, so puts of different keys do not conflict. */
    @Override
    public void put(int caller, byte[] key, byte[] value) {
        Registers<byte[], byte[]> own = accounts.get(caller % nodes.size());
        nodes.get(caller % nodes.size()).transact(tx -> {
            for (byte[] account : List.of(key, Arrays.copyOf(key, key.length + 1))) {
                tx.get(own, account);
                tx.put(own, account, value);
            }
            return null;
        });
    }

    @Override
    public byte[] get(int caller, byte[] key) {
        return accounts.get(caller % nodes.size()).get(key).map(Held::value).orElse(null);
    }

    @Override
    public void close() {
        nodes.forEach(Whorl::close);
    }
}
