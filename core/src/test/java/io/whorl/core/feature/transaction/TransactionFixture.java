package io.whorl.core.feature.transaction;

import io.whorl.api.BucketOptions;
import io.whorl.core.feature.register.RegisterResult;
import io.whorl.core.feature.transaction.TransactionContext.ReadMode;
import io.whorl.core.feature.transaction.TransactionRecord.ExpectedRegister;
import io.whorl.core.feature.transaction.TransactionRecord.TransactionStatus;
import io.whorl.core.message.consensus.RegisterAttributes;
import io.whorl.core.node.request.ShardTransactions;
import io.whorl.core.testing.OnePartitionFixture;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;

/** The registers of a single node, as the steps of a transaction see them. */
abstract class TransactionFixture extends OnePartitionFixture {
    static final SwapContent VALUE = new SwapContent(KEY, RegisterAttributes.NONE);
    static final ObservedVersion ABSENT = new ObservedVersion(0, true);

    TransactionContext context;
    RegisterAddress register;
    RegisterAddress transaction;
    SwapContent intent;

    @BeforeEach
    void begin() {
        start(1, BucketOptions.builder().linearizable().build());
        context = ShardTransactions.of(nodes.get(0));
        register = RegisterAddress.of(bucket.number(), KEY);
        transaction = RegisterAddress.of(bucket.number(), new byte[TransactionRecord.ID_BYTES]);
        intent = new Intent(transaction, SwapContent.ABSENT, VALUE).encode();
    }

    void storeRecord(TransactionStatus status, ObservedVersion expected) {
        swap(
                transaction,
                ABSENT,
                new TransactionRecord(status, List.of(new ExpectedRegister(register, expected))).encode());
    }

    boolean swap(RegisterAddress address, ObservedVersion expected, SwapContent content) {
        return await(reply -> context.swap(address, expected, content, world.now() + WorldNode.TIMEOUT, reply))
                .applied();
    }

    byte[] read(ReadMode mode) {
        return await(reply -> context.read(register, mode, world.now() + WorldNode.TIMEOUT, reply))
                .value();
    }

    RegisterResult await(Consumer<Consumer<StepReply>> step) {
        List<StepReply> replies = new ArrayList<>();
        step.accept(replies::add);
        world.until(() -> !replies.isEmpty());
        return replies.get(0).result();
    }
}
