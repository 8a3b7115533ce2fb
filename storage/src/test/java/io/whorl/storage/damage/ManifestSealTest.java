package io.whorl.storage.damage;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.version.ByteWriter;
import io.whorl.storage.directory.SealedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManifestSealTest {

    @Test
    void a_crash_before_the_next_manifest_is_sealed_is_no_damage(@TempDir Path database) throws IOException {
        String sealed = "MANIFEST-999999";
        SealedFile.write(
                database.resolve("SEAL"), new ByteWriter().text(sealed).i32(1).i64(1));
        Files.createFile(database.resolve(sealed));
        Files.writeString(database.resolve("CURRENT"), sealed + "\n");
        assertThatThrownBy(() -> ManifestSeal.check(database)).hasMessageContaining("has lost records");

        Files.writeString(database.resolve("CURRENT"), "MANIFEST-1000003\n");
        assertThatNoException().isThrownBy(() -> ManifestSeal.check(database));
    }
}
