package io.whorl.backup.text;

import com.fasterxml.jackson.core.JsonToken;
import io.whorl.api.BucketOptions;
import io.whorl.backup.bucket.BackupEntry;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads JSON objects with any fields, one entry per object. The value is one field, or the whole object. */
final class JsonTableReader extends JsonReader {
    private final ValueBuffer object = new ValueBuffer(TextLayout.MAX_VALUE_BYTES);
    private final TextLayout layout;
    private final ColumnChoice columns;
    private final Optional<String> valueName;
    private final Set<String> normalizedChosenNames = new HashSet<>();
    private final boolean storesRow;
    private boolean storesOnlyKeys = true;

    /** A field that may be one of the chosen ones, with the result of {@link #readValue}. */
    private record ChosenField(JsonToken token, byte[] text) {}

    JsonTableReader(TextFile file, BucketOptions options, ColumnChoice columns) throws IOException {
        super(file);
        this.layout = TextLayout.of(options, false);
        this.columns = columns;
        this.valueName = columns.valueName(layout.counters());
        this.storesRow = columns.storesRow(layout.counters());
        for (String name : List.of(
                columns.keyName(), columns.partName(), valueName.orElse(columns.keyName()), TextLayout.EXPIRES)) {
            normalizedChosenNames.add(ColumnChoice.normalize(name));
        }
    }

    @Override
    BackupEntry readObject() throws IOException {
        Map<String, ChosenField> fields = readFields();
        byte[] key = keyText(fields, columns.keyName());
        byte[] part = layout.composite() ? keyText(fields, columns.partName()) : null;
        if (part != null && part.length == 0) {
            throw TextLayout.emptyKey();
        }
        byte[] value = storesRow
                ? object.take()
                : valueName.map(name -> valueText(fields, name)).orElse(TextLayout.NO_VALUE);
        storesOnlyKeys = storesOnlyKeys && columns.storesOnlyKeys(names, layout);
        int expires = columns.ignoresExpires() ? -1 : ColumnChoice.indexOf(names, TextLayout.EXPIRES);
        return new BackupEntry(
                layout.parseKey(part, key),
                expires < 0
                        ? BackupEntry.BUCKET_DEFAULT_EXPIRY
                        : columns.parseExpiry(fields.get(names.get(expires)).text()),
                List.of(layout.parseValue(value)));
    }

    @Override
    public boolean storesOnlyKeys() {
        return storesOnlyKeys;
    }

    /** Reads the object, and copies it if it is the value. Fields that are not chosen map to null. */
    private Map<String, ChosenField> readFields() throws IOException {
        Map<String, ChosenField> fields = new HashMap<>();
        long chosenBytes = 0;
        for (String name = nextField(); name != null; name = nextField()) {
            if (fields.containsKey(name)) {
                throw new InvalidTextException(
                        tokenLine(),
                        "the object has two fields named " + Excerpt.quoted(name) + "; delete one of them");
            }
            ChosenField field = normalizedChosenNames.contains(ColumnChoice.normalize(name))
                    ? new ChosenField(parser.currentToken(), readValue())
                    : null;
            chosenBytes += field == null ? 0 : field.text().length;
            if (chosenBytes > TextLayout.MAX_BASE64_BYTES) {
                throw new IllegalArgumentException("the object exceeds the maximum value size");
            }
            if (storesRow) {
                object.write(fields.isEmpty() ? '{' : ',');
                copyField(name, field);
            } else if (field == null) {
                parser.skipChildren();
            }
            fields.put(name, field);
        }
        if (storesRow) {
            object.write('}');
        }
        return fields;
    }

    private void copyField(String name, ChosenField alreadyRead) throws IOException {
        object.writeJsonString(encode(name));
        object.write(':');
        if (alreadyRead == null) {
            copyValue(object);
        } else if (alreadyRead.token() == JsonToken.VALUE_STRING) {
            object.writeJsonString(alreadyRead.text());
        } else {
            object.write(alreadyRead.text());
        }
    }

    private byte[] keyText(Map<String, ChosenField> fields, String name) {
        ChosenField field = require(fields, name);
        requireKeyToken(field.token(), name);
        return field.text();
    }

    private byte[] valueText(Map<String, ChosenField> fields, String name) {
        ChosenField field = require(fields, name);
        if (field.token() == JsonToken.VALUE_NULL) {
            throw new IllegalArgumentException(
                    Excerpt.quoted(name) + " is null, which a bucket cannot store. Add a value, or delete the object");
        }
        return field.text();
    }

    private ChosenField require(Map<String, ChosenField> fields, String name) {
        int index = ColumnChoice.indexOf(names, name);
        if (index < 0) {
            throw new IllegalArgumentException("the object has no field " + Excerpt.quoted(name)
                    + (names.isEmpty()
                            ? ", because it is empty"
                            : "; its fields are " + Excerpt.list(names) + ". " + columns.adviceFor(name)));
        }
        return fields.get(names.get(index));
    }
}
