package io.whorl.cli.data;

import io.whorl.WhorlClient;
import io.whorl.api.Index;
import io.whorl.api.IndexField;
import io.whorl.api.RequestTimedOutException;
import io.whorl.cli.command.ClusterCommand;
import io.whorl.cli.command.DestructiveCommand;
import io.whorl.cli.command.ExitCodeHandler;
import io.whorl.cli.command.ExitCodeHandler.CommandRejectedException;
import io.whorl.internal.raw.RawBucket;
import io.whorl.internal.raw.RawKey;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the commands that create, list and drop indexes. */
@Command(
        name = "index",
        description = "Creates, lists and drops indexes on fields of JSON values.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        subcommands = {
            IndexCommand.CreateIndexCommand.class,
            IndexCommand.ListIndexesCommand.class,
            IndexCommand.DropIndexCommand.class,
            CommandLine.HelpCommand.class
        })
public final class IndexCommand {
    private static final String POINTER = "The field as a JSON Pointer, such as /address/city.";

    /** An index in the output of {@code --json}. */
    public record IndexSummary(String bucket, String pointer, IndexField.TermType type, int percentBuilt) {
        static IndexSummary of(String bucket, Index<?, ?, ?> index) {
            return new IndexSummary(
                    bucket, index.field().pointer(), index.field().type(), (int) (100 * index.progress()));
        }

        @Override
        public String toString() {
            return bucket + " " + IndexField.of(type, pointer) + ": "
                    + (percentBuilt == 100 ? "built" : percentBuilt + "% built");
        }
    }

    /** An index that was dropped, in the output of {@code --json}. */
    public record DroppedIndex(String bucket, String pointer, IndexField.TermType type) {}

    /** Creates an index, and shows the progress of its build. */
    @Command(
            name = "create",
            description = "Creates an index, and waits until it is built. 'whorl scan --index' queries it.",
            footer = {
                "",
                "Examples:",
                "  whorl index create orders /customer",
                "  whorl index create orders /total --type number"
            })
    static final class CreateIndexCommand extends ClusterCommand {
        private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);

        @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket name.")
        private String bucketName;

        @Parameters(index = "1", paramLabel = "POINTER", description = POINTER)
        private String pointer;

        @Mixin
        private TermTypeFlag type;

        @Option(names = "--no-wait", description = "Do not wait for the build.")
        private boolean noWait;

        @Override
        protected int run(WhorlClient client) {
            IndexField<?> field = IndexField.of(type.given().orElse(IndexField.TermType.TEXT), pointer);
            RawBucket<RawKey> bucket = RawBucket.withKeyParts(client, bucketName, requireBucket(client, bucketName));
            if (!bucket.holdsValues()) {
                throw new CommandRejectedException(
                        "bucket '" + bucketName + "' holds counters or registers, which cannot be indexed");
            }
            Index<?, RawKey, byte[]> index = bucket.values().index(field);
            while (!noWait && !awaitBuilt(index)) {
                remark(IndexSummary.of(bucketName, index).toString());
            }
            IndexSummary summary = IndexSummary.of(bucketName, index);
            print(summary, summary);
            if (!noWait
                    && index.scan().pageSize(1).keys().findAny().isEmpty()
                    && bucket.values().scan().pageSize(1).keys().findAny().isPresent()) {
                remark("warning: no value of the bucket has the field " + field + ". " + advice(field));
            }
            return 0;
        }

        private static String advice(IndexField<?> field) {
            return "Check the pointer, whose names are case-sensitive, and --type"
                    + switch (field.type()) {
                        case TEXT -> "; numbers without quotes need --type number";
                        case NUMBER -> "; numbers in quotes, as in an imported table, need --type numeric-text";
                        case NUMERIC_TEXT -> "; a number must not have a comma or a unit";
                        case INSTANT -> "; a date without a time and an offset needs --type text";
                    };
        }

        private static boolean awaitBuilt(Index<?, ?, ?> index) {
            try {
                index.awaitBuilt(REPORT_INTERVAL);
                return true;
            } catch (RequestTimedOutException e) {
                return false;
            }
        }
    }

    /** Lists the indexes of one bucket, or of all. */
    @Command(
            name = "list",
            description = "Lists the indexes, with the progress of their builds.",
            footer = {"", "Example:", "  whorl index list orders"})
    static final class ListIndexesCommand extends ClusterCommand {
        @Parameters(index = "0", arity = "0..1", paramLabel = "BUCKET", description = "Only this bucket.")
        private String bucketName;

        @Override
        protected boolean isMutating() {
            return false;
        }

        @Override
        protected int run(WhorlClient client) {
            Collection<String> names = bucketName == null ? client.buckets().keySet() : List.of(bucketName);
            List<IndexSummary> indexes = names.stream()
                    .flatMap(name ->
                            RawBucket.withKeyParts(client, name, requireBucket(client, name)).knownIndexes().stream()
                                    .map(index -> IndexSummary.of(name, index)))
                    .toList();
            indexes.forEach(index -> print(index, index));
            if (indexes.isEmpty()) {
                remark("there are no indexes");
            }
            return 0;
        }
    }

    /** Drops an index. */
    @Command(
            name = "drop",
            description = "Drops an index. The values stay.",
            footer = {"", "Example:", "  whorl index drop orders /customer"})
    static final class DropIndexCommand extends DestructiveCommand {
        @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket name.")
        private String bucketName;

        @Parameters(index = "1", paramLabel = "POINTER", description = POINTER)
        private String pointer;

        @Mixin
        private TermTypeFlag type;

        @Override
        protected int run(WhorlClient client) {
            RawBucket<RawKey> bucket = RawBucket.withKeyParts(client, bucketName, requireBucket(client, bucketName));
            IndexField<?> field = type.requireIndex(bucket, pointer).field();
            String name = "the index on " + field + " of bucket '" + bucketName + "'";
            if (!confirm("Queries of " + name + " will fail.")) {
                return ExitCodeHandler.REJECTED;
            }
            bucket.values().dropIndex(field);
            print("dropped " + name, new DroppedIndex(bucketName, field.pointer(), field.type()));
            return 0;
        }
    }
}
