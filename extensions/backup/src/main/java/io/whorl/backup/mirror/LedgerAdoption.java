package io.whorl.backup.mirror;

import static io.whorl.backup.mirror.MirrorSourceException.fromSource;

import io.whorl.backup.mirror.MirroredBucket.CopyPage;
import io.whorl.backup.mirror.SpareComparison.ComparingSession;
import io.whorl.backup.mirror.SpareWriter.InspectedKey;
import io.whorl.backup.mirror.WriteLedger.LedgerRead;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.internal.changes.TokenFloor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Builds the {@link WriteLedger} of a bucket that an older mirror, which keeps none, has filled. It changes no key of the
 * bucket, and draws on that mirror's position:
 *
 * <ol>
 *   <li>A key that the source has not changed since the position must be equal in the spare. If one is not, an
 *       application has used the spare, and the bucket is blocked.
 *   <li>Otherwise, a value that differs from the source's counts as the mirror's if it is older than the source's value,
 *       or than a value that the mirror is known to have written.
 * </ol>
 *
 * The remaining values get no entry, so they count as an application's.
 */
final class LedgerAdoption {
    private final MirroredBucket<?> source;
    private final MirroredBucket<?> spare;
    private final WriteLedger ledger;
    private final SpareWriter writer;
    private final ComparingSession session;

    /** The greatest timestamp in the spare of a value that the older mirror has written. */
    private long mirroredUntil;

    private Optional<ByteBuffer> changedKey = Optional.empty();

    LedgerAdoption(
            MirroredBucket<?> source,
            MirroredBucket<?> spare,
            WriteLedger ledger,
            SpareWriter writer,
            ComparingSession session) {
        this.source = source;
        this.spare = spare;
        this.ledger = ledger;
        this.writer = writer;
        this.session = session;
    }

    /** Fills an empty ledger, given the older mirror's checkpoint. */
    void run(MirrorCheckpoint older) {
        BiPredicate<byte[], Dot> delivered = session.retry(() -> fromSource(() -> deliveredBefore(older.token())));
        forEachGroup(after -> fromSource(() -> source.page(after)), group -> adoptUnchanged(group, delivered, older));
        changedKey.ifPresentOrElse(ledger::block, () -> forEachGroup(spare::page, this::adoptOutdated));
    }

    private BiPredicate<byte[], Dot> deliveredBefore(String token) {
        try {
            return new TokenFloor(source.changes()).deliveredBefore(token);
        } catch (IllegalArgumentException noPosition) {
            return (key, dot) -> false;
        }
    }

    private void forEachGroup(Function<Optional<String>, CopyPage> pages, Consumer<List<KeyCopy>> action) {
        Optional<String> next = Optional.empty();
        do {
            Optional<String> after = next;
            CopyPage page = session.retry(() -> pages.apply(after));
            for (List<KeyCopy> rest = page.copies(); !rest.isEmpty(); ) {
                List<KeyCopy> group = MirroredBucket.firstGroup(rest, MirroredBucket.MAX_IN_FLIGHT, KeyCopy::heapBytes);
                rest = rest.subList(group.size(), rest.size());
                session.retry(() -> {
                    action.accept(group);
                    return group;
                });
            }
            next = page.next();
        } while (next.isPresent());
    }

    private void adoptUnchanged(List<KeyCopy> ofSource, BiPredicate<byte[], Dot> delivered, MirrorCheckpoint older) {
        List<InspectedKey> adopted = new ArrayList<>();
        for (InspectedKey key : writer.inspect(ofSource)) {
            KeyCopy copy = key.wanted();
            boolean isUnchanged = copy.latest()
                    .dot()
                    .filter(dot -> delivered.test(copy.key().array(), dot))
                    .isPresent();
            LedgerEntry expected = writer.entryOf(copy, DotSet.empty());
            if (writer.losesNothing(key)) {
                adopted.add(key);
                // An application may have repeated a write that the mirror had not reached. Only a position shows that.
                if (isUnchanged || older.token().isEmpty()) {
                    mirroredUntil = Math.max(mirroredUntil, key.found().latest().timestamp());
                }
            } else if (isUnchanged
                    && !older.needsComparison()
                    && !key.found().marks().containsAll(expected.marks())
                    && !writer.isExplained(expected, key.found())) {
                // An additional sibling proves nothing, because the source may have deleted it.
                adopted.add(key);
                changedKey = Optional.of(copy.key());
            }
        }
        spare.forAll(
                adopted,
                key -> ledger.write(
                        key.wanted().key(), writer.entryOf(key.wanted(), DotSet.empty()), key.entryContext()));
    }

    private void adoptOutdated(List<KeyCopy> ofSpare) {
        List<LedgerRead> reads = spare.forAll(ofSpare, copy -> ledger.read(copy.key()));
        List<ByteBuffer> unrecorded = IntStream.range(0, ofSpare.size())
                .filter(i -> reads.get(i).entry().equals(LedgerEntry.ABSENT))
                .mapToObj(i -> ofSpare.get(i).key())
                .toList();
        List<InspectedKey> adopted = writer.inspect(fromSource(() -> source.readFromReachable(unrecorded))).stream()
                .filter(key -> key.found().latest().timestamp()
                        <= Math.max(mirroredUntil, key.wanted().latest().timestamp()))
                .toList();
        spare.forAll(
                adopted,
                key -> ledger.write(key.wanted().key(), LedgerEntry.ABSENT.or(key.found()), key.entryContext()));
    }
}
