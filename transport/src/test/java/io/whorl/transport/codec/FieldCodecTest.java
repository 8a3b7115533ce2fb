package io.whorl.transport.codec;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.whorl.core.message.value.Mutation;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.MalformedBytesException;
import io.whorl.transport.wire.Wire;
import org.junit.jupiter.api.Test;

class FieldCodecTest {
    @Test
    void rejects_a_conditional_write_without_a_context() {
        Wire.Write write = FieldCodec.write(Mutation.deleteIfUnchanged(DotSet.empty(), DotSet.empty())).toBuilder()
                .clearContext()
                .build();

        assertThatExceptionOfType(MalformedBytesException.class)
                .isThrownBy(() -> FieldCodec.write(true, write))
                .withMessageContaining("without its context");
    }

    @Test
    void rejects_a_conditional_addition() {
        Wire.Write write = FieldCodec.write(Mutation.addition(1, 0)).toBuilder()
                .setRead(FieldCodec.dots(DotSet.empty()))
                .build();

        assertThatExceptionOfType(MalformedBytesException.class)
                .isThrownBy(() -> FieldCodec.write(true, write))
                .withMessageContaining("an addition");
    }
}
