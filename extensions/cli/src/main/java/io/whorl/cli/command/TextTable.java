package io.whorl.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** A table with left-aligned columns, separated by two spaces. */
public final class TextTable {
    private final List<List<String>> rows = new ArrayList<>();
    private final int[] widths;

    public TextTable(List<String> headings) {
        widths = new int[headings.size()];
        add(headings);
    }

    /** Adds a row, which must have one cell per heading. */
    public void add(List<?> cells) {
        List<String> row = cells.stream().map(String::valueOf).toList();
        for (int column = 0; column < widths.length; column++) {
            widths[column] = Math.max(widths[column], row.get(column).length());
        }
        rows.add(row);
    }

    @Override
    public String toString() {
        StringJoiner table = new StringJoiner(System.lineSeparator());
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < widths.length; column++) {
                String cell = row.get(column);
                line.append(cell).append(" ".repeat(widths[column] - cell.length() + 2));
            }
            table.add(line.toString().stripTrailing());
        }
        return table.toString();
    }
}
