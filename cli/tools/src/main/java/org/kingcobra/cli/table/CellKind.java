package org.kingcobra.cli.table;

import java.util.List;
import java.util.Optional;

/** The kind of value that most cells of a column hold. */
public enum CellKind {
    NOTHING,
    NUMBERS,
    /** Numbers in a form that only money has. */
    MONEY,
    DATES,
    TIMES_OF_DAY,
    TIMES,
    TEXT;

    static CellKind of(List<String> cells) {
        List<String> given =
                cells.stream().filter(cell -> !NumberText.isMissing(cell)).toList();
        if (given.isEmpty()) {
            return NOTHING;
        }
        Optional<TimeText> times = TimeText.of(given);
        if (times.isPresent()) {
            return !times.get().hasDate() ? TIMES_OF_DAY : times.get().hasClock() ? TIMES : DATES;
        }
        if (NumberText.of(given).isPresent()) {
            return NUMBERS;
        }
        long amounts =
                given.stream().filter(cell -> MoneyText.of(cell).isPresent()).count();
        return 2 * amounts > given.size() ? MONEY : TEXT;
    }

    /** Whether it is a number or a time, which a column's name rarely is. */
    boolean isValue() {
        return this != NOTHING && this != TEXT;
    }
}
