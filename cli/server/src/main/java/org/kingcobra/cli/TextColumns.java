package org.kingcobra.cli;

import com.google.common.base.Strings;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Aligns the cells of a table for a terminal. */
public final class TextColumns {
    /** Wider cells do not widen their column. */
    private static final int WIDTH_MAX = 64;

    private TextColumns() {}

    /**
     * One line for each row, with two spaces between the columns.
     *
     * @param rows at least one, all of the same length
     * @param isRightAligned takes the index of a column
     */
    public static List<String> align(List<List<String>> rows, IntPredicate isRightAligned) {
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows) {
            Arrays.setAll(
                    widths,
                    i -> Math.max(widths[i], Math.min(WIDTH_MAX, row.get(i).length())));
        }
        return rows.stream()
                .map(row -> IntStream.range(0, widths.length)
                        .mapToObj(i -> isRightAligned.test(i)
                                ? Strings.padStart(row.get(i), widths[i], ' ')
                                : Strings.padEnd(row.get(i), widths[i], ' '))
                        .collect(Collectors.joining("  "))
                        .stripTrailing())
                .toList();
    }
}
