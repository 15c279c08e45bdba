package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.regex.Pattern;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableRow;

/**
 * A column of dates, or of steps such as payment numbers. All rows must be of the same kind as the first.
 *
 * @param areDates whether the cells are in ISO 8601 or Unix seconds
 */
record PaymentTimes(int column, boolean areDates) {
    /** Too short for Unix seconds, and not a date such as 20260131, in which days are not evenly spaced. */
    private static final Pattern FIRST_STEP = Pattern.compile("(?!(19|20)\\d\\d(0\\d|1[0-2])[0-3]\\d)\\d{1,8}");

    static PaymentTimes of(Table table, int column) {
        return new PaymentTimes(
                column,
                table.header().get(column).matches("(?i).*date.*") // A spreadsheet's day numbers are no steps.
                        || table.firstValue(column)
                                .filter(FIRST_STEP.asMatchPredicate())
                                .isEmpty());
    }

    /**
     * The row's step, or its date in seconds since 1970.
     *
     * @throws IllegalArgumentException if the row has no such time
     */
    long time(TableRow row) {
        long time = areDates ? row.time(column).getEpochSecond() : row.whole(column);
        checkArgument(time >= 0, "expected a time from %s on, got %s", areDates ? 1970 : 0, row.cell(column));
        return time;
    }
}
