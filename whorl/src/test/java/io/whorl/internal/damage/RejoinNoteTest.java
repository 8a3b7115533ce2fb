package io.whorl.internal.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.version.ByteWriter;
import io.whorl.storage.directory.SealedFile;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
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

    @Test
    void a_note_that_was_not_written_is_reported() {
        assertThat(note().write(database.resolve("missing"))).isFalse();
    }

    @Test
    void a_former_member_remembers_where_its_cluster_is() {
        List<Member> members = note().peers().stream()
                .map(address -> Member.of(new NodeId(address.port()), address))
                .toList();
        ClusterState state = ClusterState.bootstrap(new ClusterId(5), "shop", members, 1, List.of());

        assertThat(RejoinNote.ofFormerMember(state, new NodeId(1), note().address()))
                .isEqualTo(note());
    }

    @Test
    void a_member_that_leaves_or_is_removed_does_not_replace_itself() {
        List<Member> members = IntStream.rangeClosed(1, 5)
                .mapToObj(id -> Member.of(new NodeId(id), new Address("n", id)))
                .toList();
        ClusterState state = ClusterState.bootstrap(
                new ClusterId(5), "shop", members, 4, List.of(new BucketDefinition(1, "b", BucketOptions.defaults())));
        NodeId self = new NodeId(1);
        assertThat(RejoinNote.of(state, self)).isPresent();

        assertThat(RejoinNote.of(state.after(new ClusterChange.Leave(self)).state(), self))
                .isEmpty();
        assertThat(RejoinNote.of(state.after(new ClusterChange.Remove(self)).state(), self))
                .isEmpty();
    }

    private static RejoinNote note() {
        return new RejoinNote(
                new ClusterId(5), "shop", Address.parse("a:1"), List.of(Address.parse("b:2"), Address.parse("c:3")));
    }
}
