package io.whorl.internal.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.version.ByteWriter;
import io.whorl.storage.directory.SealedFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RejoinNoteTest {
    @TempDir
    Path database;

    @Test
    void a_note_is_read_as_written() {
        note().write(database);

        assertThat(RejoinNote.read(database)).contains(note());
    }

    @Test
    void the_number_that_an_older_version_appends_is_ignored() {
        SealedFile.write(
                database.resolve("REJOIN"),
                new ByteWriter()
                        .i64(5)
                        .text("shop")
                        .text("a:1")
                        .text("b:2")
                        .text("c:3")
                        .text("")
                        .i64(7));

        assertThat(RejoinNote.read(database)).contains(note());
    }

    private static RejoinNote note() {
        return new RejoinNote(
                new ClusterId(5), "shop", Address.parse("a:1"), List.of(Address.parse("b:2"), Address.parse("c:3")));
    }
}
