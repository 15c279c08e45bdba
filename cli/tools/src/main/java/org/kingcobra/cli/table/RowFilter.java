package org.kingcobra.cli.table;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;

/** The conditions of {@code --where}. A row must meet all of them. */
record RowFilter(List<Condition> conditions) {
    record Condition(String text, int column, Pattern value, boolean isNegated) {
        /** A row that is too short for the condition meets it. */
        boolean excludes(TableRow row) {
            return column < row.cells().size()
                    && value.matcher(row.cell(column)).matches() == isNegated;
        }
    }

    static RowFilter of(List<String> where, Table table) {
        List<Condition> conditions = new ArrayList<>();
        for (String text : where) {
            int equals = text.indexOf('=');
            UsageException.check(equals >= 0, "expected --where NAME=VALUE, got " + SafeText.of(text));
            boolean isNegated = text.startsWith("!=", equals - 1);
            String name = text.substring(0, isNegated ? equals - 1 : equals);
            int column = table.column("--where", name);
            if (!isNegated && conditions.stream().anyMatch(other -> other.column() == column && !other.isNegated())) {
                throw new UsageException("--where names the column " + SafeText.of(name)
                        + " twice, and a cell has only one value: give --where once for each column");
            }
            String pattern = Splitter.on('*')
                    .splitToStream(text.substring(equals + 1))
                    .map(Pattern::quote)
                    .collect(Collectors.joining(".*"));
            conditions.add(new Condition(text, column, Pattern.compile(pattern, Pattern.DOTALL), isNegated));
        }
        return new RowFilter(conditions);
    }

    List<Integer> columns() {
        return conditions.stream().map(Condition::column).toList();
    }

    /** Whether a condition selects values of the column. One that only excludes values does not count. */
    boolean selects(int column) {
        return conditions.stream().anyMatch(condition -> condition.column() == column && !condition.isNegated());
    }

    boolean accepts(TableRow row) {
        return conditions.stream().noneMatch(condition -> condition.excludes(row));
    }
}
