package io.whorl.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.CodecException;
import io.whorl.api.Sets;
import io.whorl.testkit.TestCluster;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class JsonKeyCodecTest {
    private static TestCluster cluster;
    private static Whorl node;

    record Room(String house, int number) {}

    record RoomInWing(String house, int number, String wing) {}

    record RoomInOptionalWing(
            String house,
            int number,
            @JsonInclude(JsonInclude.Include.NON_NULL) String wing) {}

    record House(String house) {}

    interface Tag {}

    record Colour(String name) implements Tag {}

    record Tagged(List<Tag> tags) {}

    static class Id {
        public int id = 1;
    }

    static final class LabelledId extends Id {
        public String label = "first";
    }

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(1);
        node = cluster.node(0);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void a_scan_does_not_list_a_key_that_cannot_be_found_and_its_advice_works(MapperKind mapper) {
        String name = "rooms-" + mapper;
        node.bucket(name, mapper.codec(Room.class), Codec.utf8()).put(new Room("A", 1), "alice");

        assertThatThrownBy(() -> node.bucket(name, mapper.codec(RoomInWing.class), Codec.utf8())
                        .scan()
                        .keys()
                        .toList())
                .isInstanceOf(CodecException.class)
                .cause()
                .hasMessageContainingAll(
                        "would not find its entry", "@JsonInclude(NON_NULL)", "@JsonInclude(NON_DEFAULT)");

        Bucket<RoomInOptionalWing, String> rooms =
                node.bucket(name, mapper.codec(RoomInOptionalWing.class), Codec.utf8());
        RoomInOptionalWing room = new RoomInOptionalWing("A", 1, null);
        assertThat(rooms.scan().keys()).containsExactly(room);
        assertThat(rooms.get(room)).contains("alice");
    }

    @ParameterizedTest
    @EnumSource
    void the_advice_also_works_for_a_new_number(MapperKind mapper) {
        record HouseWithFloor(
                String house,

                @JsonInclude(JsonInclude.Include.NON_DEFAULT)
                int floor) {}

        assertThat(mapper.codec(HouseWithFloor.class).forKeys().encode(new HouseWithFloor("A", 0)))
                .isEqualTo(mapper.codec(House.class).forKeys().encode(new House("A")));
    }

    @Test
    void a_set_does_not_list_an_element_that_cannot_be_removed() {
        node.sets("booked", Codec.utf8(), JsonCodec.of(Room.class)).add("alice", new Room("A", 1));
        Sets<String, House> houses = node.sets("booked", Codec.utf8(), JsonCodec.of(House.class));

        assertThatThrownBy(() -> houses.stream("alice").toList())
                .cause()
                .hasMessageContaining("would not find its entry");
    }

    @Test
    void a_set_rejects_an_element_that_cannot_be_read() {
        Sets<String, Tagged> sets = node.sets("tagged", Codec.utf8(), JsonCodec.of(Tagged.class));
        sets.add("alice", new Tagged(List.of()));

        assertThatThrownBy(() -> sets.add("alice", new Tagged(List.of(new Colour("red")))))
                .cause()
                .hasMessageContaining("cannot read it back");
        assertThat(sets.stream("alice")).containsExactly(new Tagged(List.of()));
    }

    @Test
    void keys_keep_their_released_bytes() {
        assertThat(JsonCodec.of(RoomInWing.class).forKeys().encode(new RoomInWing("A", 0, null)))
                .asString(UTF_8)
                .isEqualTo("{\"house\":\"A\",\"number\":0,\"wing\":null}");
        assertThat(JsonCodec.of(Id.class).forKeys().encode(new LabelledId()))
                .asString(UTF_8)
                .isEqualTo("{\"id\":1}");
    }
}
