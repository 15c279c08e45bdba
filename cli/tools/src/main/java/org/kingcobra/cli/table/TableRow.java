package org.kingcobra.cli.table;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One row of a table.
 *
 * @param line the number of its first line, or of the row in Parquet, from 1
 * @param cells by column, without blanks around them; a column that was not asked for may be empty
 * @param defect the error message, if the row does not have the table's columns
 */
public record TableRow(long line, List<String> cells, Optional<String> defect) {
    /** The cell, which is empty if the row is too short. */
    public String cell(int column) {
        return column < cells.size() ? cells.get(column) : "";
    }

    /** Several cells with blanks between them, such as a date and a time of day. */
    public String joined(List<Integer> columns) {
        return columns.size() == 1
                ? cell(columns.get(0))
                : columns.stream().map(this::cell).collect(Collectors.joining(" "));
    }
}
