package io.whorl.core.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.spi.WriteBatch.PutEntry;
import io.whorl.core.version.ChecksumEnvelope;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class WriteBatchTest {
    private static final byte[] SEALED = ChecksumEnvelope.seal((byte) 1, new byte[] {2, 3, 4, 5});

    private final PutEntry put = (PutEntry) new WriteBatch()
            .putSealed(Space.RECORDS, new byte[0], new byte[] {1, 2}, new byte[] {3, 4, 5})
            .changes()
            .get(0);

    @Test
    void a_value_in_parts_has_the_bytes_of_the_sealed_value_before_and_after_it_is_joined() {
        assertCopiesAreSealedValue();
        assertThat(put.value()).isEqualTo(SEALED);
        assertCopiesAreSealedValue();
    }

    private void assertCopiesAreSealedValue() {
        ByteBuffer buffer = ByteBuffer.allocate(put.valueLength());
        put.copyValue(buffer);
        assertThat(buffer.array()).isEqualTo(SEALED);
        for (int length = 0; length <= SEALED.length; length++) {
            byte[] prefix = new byte[1 + length];
            put.copyValue(prefix, 1, length);
            assertThat(Arrays.copyOfRange(prefix, 1, prefix.length)).isEqualTo(Arrays.copyOf(SEALED, length));
        }
    }
}
