package org.kingcobra.cli.table;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Option;

/** The options that split and filter the rows of a table. They are the same for every subcommand. */
public final class TableOptions {
    @Option(
            names = "--where",
            paramLabel = "NAME=VALUE",
            description = "keep only rows whose column NAME holds VALUE, in which * stands for any text; NAME!=VALUE "
                    + "leaves rows out; repeatable")
    List<String> where = List.of();

    @Option(
            names = "--separator",
            paramLabel = "CHARACTER",
            description = "the column separator of a CSV file: one character, or tab (default: that of the header)")
    private Optional<String> separator = Optional.empty();

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "the character set of every CSV file, such as windows-1252 or UTF-16 (default: UTF-8)")
    public Charset encoding = StandardCharsets.UTF_8;

    @Option(
            names = "--similar-ids",
            paramLabel = "WHAT",
            description =
                    "what to do with ids that differ only in letter case, spaces or a final period: refuse, merge or keep (default: refuse; flow merges names, and refuses only codes such as aB3)")
    Optional<Spellings.Rule> similarIds = Optional.empty();

    @Option(
            names = "--decimal-point",
            description = "confirm that the point in a number such as 2.000 is a decimal point")
    public boolean hasDecimalPoints;

    /** Whether all that choose rows and cells have their default values. */
    public boolean areDefault() {
        return where.isEmpty() && separator.isEmpty() && similarIds.isEmpty();
    }

    /** The options for a further table of the same command. */
    public TableOptions ofSideTable() {
        TableOptions side = new TableOptions();
        side.encoding = encoding;
        side.hasDecimalPoints = hasDecimalPoints;
        return side;
    }

    String separators() {
        if (!separator.orElse(",").matches("tab|[^\"\r\n]")) {
            throw new UsageException(
                    "invalid --separator: expected one character or tab, got " + SafeText.of(separator.orElseThrow()));
        }
        return separator.map(given -> given.replace("tab", "\t")).orElse(",;\t|");
    }
}
