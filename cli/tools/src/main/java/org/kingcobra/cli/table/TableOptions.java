package org.kingcobra.cli.table;

import java.util.List;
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
            description = "the column separator of a CSV file: one character, or tab (default: a comma)")
    private String separator = ",";

    /** Whether all have their default values. */
    public boolean areDefault() {
        return where.isEmpty() && separator.equals(",");
    }

    char separator() throws UsageException {
        if (!separator.matches("tab|[^\"\r\n]")) {
            throw new UsageException(
                    "invalid --separator: expected one character or tab, got " + SafeText.of(separator));
        }
        return separator.equals("tab") ? '\t' : separator.charAt(0);
    }
}
