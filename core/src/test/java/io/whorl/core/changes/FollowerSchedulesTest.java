package io.whorl.core.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.changes.FollowScope.ListingContent;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.Mutation;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.DotSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Scripts the faults that each rule of a follower exists for. The promise must hold, and break with the rule's bug. */
class FollowerSchedulesTest extends FollowerFixture {
    static Stream<PlantedBug> rules() {
        return Stream.of(
                PlantedBug.POSITION_WITHOUT_RECORDS,
                PlantedBug.SOURCE_BEHIND_FLOOR,
                PlantedBug.LOST_WRITE_KEPT,
                PlantedBug.LISTED_WITHOUT_MISSED,
                PlantedBug.LISTING_ENDS_AT_LAST_SEEN,
                PlantedBug.CLOSING_ADOPTED_UNCHECKED,
                PlantedBug.REPAIRED_DELETE_NOT_DELIVERED,
                PlantedBug.DELIVERED_BEFORE_STORED,
                PlantedBug.CACHED_BEHIND_POSITION);
    }

    @ParameterizedTest
    @MethodSource("rules")
    void the_promise_holds(PlantedBug rule) {
        assertThat(isBroken(rule)).isFalse();
    }

    @ParameterizedTest
    @MethodSource("rules")
    void the_planted_bug_breaks_the_promise(PlantedBug rule) {
        plant(rule);

        assertThat(isBroken(rule)).isTrue();
    }

    private boolean isBroken(PlantedBug rule) {
        return switch (rule) {
            case POSITION_WITHOUT_RECORDS -> aBacklogNeedsSeveralResponses();
            case SOURCE_BEHIND_FLOOR -> theNextMemberLacksADeliveredWrite();
            case LOST_WRITE_KEPT -> aDeliveredWriteIsLost();
            case LISTED_WITHOUT_MISSED -> aKeyIsDeletedDuringALongAbsence();
            case LISTING_ENDS_AT_LAST_SEEN -> aKeyBehindTheCursorIsWritten();
            case CLOSING_ADOPTED_UNCHECKED -> actorsAreRetiredDuringAnAbsence();
            case REPAIRED_DELETE_NOT_DELIVERED -> aDeleteIsReadRepairedAndThenLost();
            case DELIVERED_BEFORE_STORED -> aFullDiskRejectsAWrite();
            case CACHED_BEHIND_POSITION -> aQuorumLagsBehindTheSource();
            default -> throw new AssertionError("there is no schedule for " + rule);
        };
    }

    private boolean aBacklogNeedsSeveralResponses() {
        start();
        follow();
        follower.stop();
        for (int i = 0; i < 20; i++) {
            a.put(bucket, "k" + i, "v".repeat(2_000));
        }
        resume();
        heal();
        return map.values.size() != 20;
    }

    private boolean theNextMemberLacksADeliveredWrite() {
        start();
        follow();
        a.put(bucket, "k", "old");
        world.run(100);
        world.loses = REPAIR.or(RECORDS);
        member = b;
        writeAlone(a, "k", "new");
        // A delete that has seen nothing gives B a new dot for the key, whose value there is still the old one.
        b.write(bucket, "k", new Mutation(null, DotSet.empty(), 0), 1);
        world.run(1_000);
        heal();
        return map.delivered.lastIndexOf("old") > map.delivered.indexOf("new");
    }

    private boolean aDeliveredWriteIsLost() {
        start();
        b.put(bucket, "k", "old");
        follow();
        world.run(5_000);
        a.storage.holdsSyncs = true;
        world.loses = REPAIR.or(RECORDS);
        writeAlone(a, "k", "lost");
        assertThat(map.values).containsEntry("k", "lost");
        member = b;
        losePower(a);
        heal();
        return !map.values.get("k").equals("old");
    }

    private boolean aKeyIsDeletedDuringALongAbsence() {
        start();
        a.put(bucket, "k", "v");
        follow();
        follower.stop();
        a.delete(bucket, "k");
        world.run(120_000);
        resume();
        heal();
        return map.values.containsKey("k");
    }

    private boolean aKeyBehindTheCursorIsWritten() {
        start();
        for (int i = 0; i < 3; i++) {
            a.put(bucket, "k" + i, "v".repeat(400_000));
        }
        onQuery = query -> {
            if (query.listFrom().length > 0) {
                a.write(bucket, "a", new Mutation(WorldNode.bytes("behind"), null, 0), 1);
            }
        };
        follow();
        heal();
        return !map.values.containsKey("a");
    }

    private boolean actorsAreRetiredDuringAnAbsence() {
        startWithRetirement();
        a.put(bucket, "k", "old");
        follow();
        follower.stop();
        a.put(bucket, "k", "new");
        a.kill();
        a.start();
        awaitRetirement();
        resume();
        heal();
        return !map.values.get("k").equals("new");
    }

    private boolean aDeleteIsReadRepairedAndThenLost() {
        start();
        member = b;
        b.put(bucket, "k", "v");
        follow();
        world.run(5_000);
        a.storage.holdsSyncs = true;
        world.loses = REPAIR.or(RECORDS);
        writeAlone(a, "k", null);
        world.loses = REPAIR.or(message -> message.to() == c);
        assertThat(a.values(bucket, "k", 2)).isEmpty();
        world.run(20);
        losePower(a);
        heal();
        assertThat(c.values(bucket, "k", 3)).isEmpty();
        return map.values.containsKey("k");
    }

    private boolean aFullDiskRejectsAWrite() {
        start();
        a.put(bucket, "earlier", "v");
        follow();
        a.storage.remainingBatches = 0;
        writeAlone(a, "rejected", "v");
        a.storage.remainingBatches = Integer.MAX_VALUE;
        world.run(10_000);
        assertThat(a.put(bucket, "stored", "v").failure).isNull();
        heal();
        return !map.values.containsKey("stored")
                || map.values.containsKey("rejected")
                        == b.values(bucket, "rejected", 3).isEmpty();
    }

    private boolean aQuorumLagsBehindTheSource() {
        start();
        a.put(bucket, "k", "old");
        world.run(100);
        create(ListingContent.NONE).startFromNow(WorldNode.TIMEOUT, new RecordingCallback<>());
        world.run(100);
        assertThat(follower.admits(0, readThrough(b))).isTrue();
        world.isolate(a);
        writeAlone(a, "k", "new");
        assertThat(map.delivered).containsExactly("new");
        return follower.admits(0, readThrough(b));
    }

    private ReadResult readThrough(WorldNode node) {
        RecordingCallback<ReadResult> read = node.read(bucket, "k", 2);
        world.until(read::isDone);
        return read.result;
    }
}
