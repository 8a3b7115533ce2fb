package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.version.ChecksumEnvelope;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksBatchesTest {
    private static final byte FORMAT = 1;

    @TempDir
    Path directory;

    @Test
    void stores_a_value_in_parts_whether_or_not_it_fits_in_the_buffers() {
        int maxKey = RocksBatches.MAX_BUFFERED_KEY_BYTES;
        int maxBody = RocksBatches.MAX_BUFFERED_VALUE_BYTES - ChecksumEnvelope.OVERHEAD;
        SplittableRandom random = new SplittableRandom(1);
        try (RocksStorageEngine engine = RocksStorageEngine.open(directory, RocksOptions.defaults())) {
            for (int keyLength : new int[] {0, 1, maxKey, maxKey + 1}) {
                for (int bodyLength : new int[] {0, maxBody, 1, maxBody + 1}) {
                    byte[] key = bytes(random, keyLength);
                    byte[] body = bytes(random, bodyLength);

                    engine.apply(new WriteBatch().putSealed(Space.RECORDS, key, new byte[] {FORMAT}, body));

                    assertThat(engine.get(Space.RECORDS, key)).isEqualTo(ChecksumEnvelope.seal(FORMAT, body));
                }
            }
        }
    }

    @Test
    void concurrent_batches_do_not_mix_their_values() {
        try (RocksStorageEngine engine = RocksStorageEngine.open(directory, RocksOptions.defaults())) {
            IntStream.range(0, 32).parallel().forEach(seed -> {
                SplittableRandom random = new SplittableRandom(seed);
                List<byte[]> bodies = new ArrayList<>();
                WriteBatch batch = new WriteBatch();
                for (int i = 0; i < 100; i++) {
                    bodies.add(bytes(random, 1_000));
                    batch.putSealed(Space.RECORDS, bodies.get(i), new byte[] {FORMAT}, bodies.get(i));
                }

                engine.apply(batch);

                bodies.forEach(body ->
                        assertThat(engine.get(Space.RECORDS, body)).isEqualTo(ChecksumEnvelope.seal(FORMAT, body)));
            });
        }
    }

    private static byte[] bytes(SplittableRandom random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
