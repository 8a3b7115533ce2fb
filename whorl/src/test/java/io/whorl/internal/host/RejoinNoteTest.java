package io.whorl.internal.host;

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
        note(7).write(database);

        assertThat(RejoinNote.read(database)).contains(note(7));
    }

    @Test
    void a_note_that_ends_with_the_peers_knows_of_no_retirement() {
        SealedFile.write(
                database.resolve("REJOIN"),
                new ByteWriter().i64(5).text("shop").text("a:1").text("b:2").text("c:3"));

        assertThat(RejoinNote.read(database)).contains(note(0));
    }

    private static RejoinNote note(long lastRetirement) {
        return new RejoinNote(
                new ClusterId(5),
                "shop",
                Address.parse("a:1"),
                lastRetirement,
                List.of(Address.parse("b:2"), Address.parse("c:3")));
    }
}
