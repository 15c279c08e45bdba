package org.kingcobra.cli.table;

import java.util.List;
import java.util.Optional;
import org.kingcobra.cli.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.TimeText.DateOrder;
import picocli.CommandLine.Option;

/** The options that settle what a table leaves open. They are the same for every subcommand. */
public final class TableOptions {
    private enum Mark {
        POINT,
        COMMA
    }

    @Option(
            names = "--where",
            paramLabel = "NAME=VALUE",
            description = "only rows whose column NAME holds VALUE, in which * stands for any text;"
                    + " NAME!=VALUE leaves rows out; repeatable")
    List<String> where = List.of();

    @Option(
            names = "--separator",
            paramLabel = "CHARACTER",
            description = "what separates cells: one character, tab or blank (default: as the file shows)")
    private Optional<String> separator = Optional.empty();

    @Option(
            names = "--header-line",
            paramLabel = "N",
            description = "the line with the names of the columns; 0 if there is none (default: as the file shows)")
    Optional<Integer> headerLine = Optional.empty();

    @Option(names = "--decimal-mark", paramLabel = "MARK", description = "point or comma (default: as the file shows)")
    private Optional<Mark> mark = Optional.empty();

    @Option(
            names = "--date-order",
            paramLabel = "ORDER",
            description = "dmy, mdy or ymd: how 01/02/03 is read (default: as the file shows)")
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
                    "expected one character, tab or blank as --separator, got " + SafeText.of(text.get()));
        }
        return text.map(given -> given.charAt(0));
    }
}
