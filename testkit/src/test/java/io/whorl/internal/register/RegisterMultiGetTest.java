package io.whorl.internal.register;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Codec;
import io.whorl.api.PartialFailureException;
import io.whorl.api.Registers;
import io.whorl.core.message.ClientMessage;
import io.whorl.internal.handle.OneNodeFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegisterMultiGetTest extends OneNodeFixture {

    @Test
    void an_undecodable_register_is_not_reported_as_absent() {
        run(() -> {
            cluster.node(0).registers("names", Codec.utf8(), Codec.utf8()).putIfAbsent("k", "v");

            assertReadFails(cluster.node(0).registers("names", Codec.utf8(), Codec.int64()));
        });
    }

    @Test
    void an_unreachable_register_is_not_reported_as_absent() {
        run(() -> {
            Registers<String, String> names =
                    world.newMachine().connect(cluster).registers("names", Codec.utf8(), Codec.utf8());
            cluster.network().conditions().lostMessages = (to, message) -> message instanceof ClientMessage.Call;

            assertReadFails(names);
        });
    }

    private static void assertReadFails(Registers<String, ?> names) {
        assertThatThrownBy(() -> names.getAll(List.of("k")))
                .isInstanceOf(PartialFailureException.class)
                .hasMessageContaining("1 register of bucket 'names' could not be read");
    }
}
