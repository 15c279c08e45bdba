package org.kingcobra.cli.table;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Ints;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;

/**
 * The names of a table's columns.
 *
 * @param names printable and unique: a name that is used twice gets its column's number, as in {@code Account#3}
 * @param units by column, from a row of units; empty if there is none
 */
record TableHeader(List<String> names, Origin origin, List<String> units) {
    /** The origin of the names. */
    enum Origin {
        /** The file names its columns. */
        NAMED,
        /** The first line was taken for the names, but it may be a row. */
        ASSUMED,
        /** The file has no names, so the columns are numbered from 1. */
        NUMBERED
    }

    static TableHeader of(List<String> cells, Origin origin) {
        List<String> plain = cells.stream()
                .map(name -> SafeText.isHarmless(name) ? name : SafeText.line(name))
                .toList();
        Multiset<String> uses = ImmutableMultiset.copyOf(plain);
        List<String> names = IntStream.range(0, plain.size())
                .mapToObj(i -> plain.get(i) + (uses.count(plain.get(i)) > 1 ? "#" + (i + 1) : ""))
                .toList();
        return new TableHeader(names, origin, List.of());
    }

    static TableHeader numbered(int width) {
        return of(IntStream.rangeClosed(1, width).mapToObj(Integer::toString).toList(), Origin.NUMBERED);
    }

    /** The column that the user means: by its name, else ignoring case, else by its number from 1. */
    int column(String name) throws UsageException {
        if (names.contains(name)) {
            return names.indexOf(name);
        }
        List<String> alike = IntStream.range(0, names.size())
                .filter(i -> names.get(i).equalsIgnoreCase(name) || names.get(i).equalsIgnoreCase(name + "#" + (i + 1)))
                .mapToObj(names::get)
                .toList();
        if (alike.size() == 1) {
            return names.indexOf(alike.get(0));
        }
        if (alike.size() > 1) {
            throw new UsageException("the column is ambiguous: expected one column " + SafeText.of(name) + ", got "
                    + alike.size() + ": write one of " + Table.quoted(alike));
        }
        Integer number = Ints.tryParse(name);
        if (number == null || number < 1 || number > names.size()) {
            throw new UsageException(
                    "unknown column: expected a column " + SafeText.of(name) + ", got " + Table.listed(names));
        }
        if (origin == Origin.ASSUMED) {
            throw new UsageException("the header is unclear: give --header-line 0 if " + Table.quoted(names)
                    + " is a row, or the number of its line if it names the columns");
        }
        return number - 1;
    }
}
