package io.whorl.backup.text;

import io.whorl.backup.csv.CsvRow;
import java.util.List;
import java.util.regex.Pattern;

/** The first column of a table if it has no name. In this column, pandas and R write the numbers or names of the rows. */
final class IndexColumn {
    /** The name that pandas gives the column when it reads the table. */
    static final String NAME = "Unnamed: 0";

    private static final Pattern ROW_NUMBER = Pattern.compile("0|[1-9][0-9]{0,17}");
    private static final int MAX_ROW_NUMBER_BYTES = 18;

    private IndexColumn() {}

    /** Returns true if a header with these names has the column, and the user's choice means it. */
    static boolean isSelected(List<String> names, String choice) {
        return names.size() > 1
                && names.get(0).isEmpty()
                && ColumnChoice.normalize(choice).equals(ColumnChoice.normalize(NAME));
    }

    /** Returns true if the row begins with what can be its number. Unlike a name, that is not data. */
    static boolean hasRowNumber(CsvRow row) {
        return row.cells().get(0).length <= MAX_ROW_NUMBER_BYTES
                && ROW_NUMBER.matcher(row.text(0)).matches();
    }
}
