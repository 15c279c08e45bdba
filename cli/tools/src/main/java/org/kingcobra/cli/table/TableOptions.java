package org.kingcobra.cli.table;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.TimeText.DateOrder;
import picocli.CommandLine.Option;

/** The options that resolve the ambiguities of a table. They are the same for every subcommand. */
public final class TableOptions {
    private enum Mark {
        POINT,
        COMMA
    }

    @Option(
            names = "--where",
            paramLabel = "NAME=VALUE",
            description = "keep only rows whose column NAME holds VALUE, in which * stands for any text; NAME!=VALUE "
                    + "leaves rows out; repeatable")
    List<String> where = List.of();

    @Option(
            names = "--separator",
            paramLabel = "CHARACTER",
            description = "the column separator: one character, tab or blank (default: detected)")
    private Optional<String> separator = Optional.empty();

    @Option(
            names = "--header-line",
            paramLabel = "N",
            description = "the number of the line that contains the column names; 0 if there is none (default:"
                    + " detected)")
    Optional<Integer> headerLine = Optional.empty();

    @Option(
            names = "--decimal-mark",
            paramLabel = "MARK",
            description = "the decimal mark: point or comma (default: detected)")
    private Optional<Mark> mark = Optional.empty();

    @Option(
            names = "--date-order",
            paramLabel = "ORDER",
            description = "the order of a date such as 01/02/03: dmy, mdy or ymd (default: detected)")
    Optional<DateOrder> dateOrder = Optional.empty();

    /** Whether none of them is given. */
    public boolean areDefault() {
        return where.isEmpty() && separator.isEmpty() && headerLine.isEmpty() && mark.isEmpty() && dateOrder.isEmpty();
    }

    Optional<Character> decimalMark() {
        return mark.map(given -> given == Mark.POINT ? '.' : ',');
    }

    Optional<Character> separator() throws UsageException {
        Optional<String> text = separator.map(given -> switch (given) {
            case "tab", "\\t" -> "\t";
            case "blank" -> " ";
            default -> given;
        });
        if (text.isPresent() && !text.get().matches("[^\"\\\\\r\n]")) {
            throw new UsageException(
                    "invalid --separator: expected one character, tab or blank, got " + SafeText.of(text.get()));
        }
        return text.map(given -> given.charAt(0));
    }
}
