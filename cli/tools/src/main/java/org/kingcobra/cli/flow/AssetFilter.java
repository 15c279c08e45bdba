package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.cli.table.Table;
import org.kingcobra.mac.Asset;
import picocli.CommandLine.Option;

/** Chooses the one asset of an analysis, because amounts of different assets have no sum. */
final class AssetFilter {
    /** A column of a foreign table may differ in every row. */
    private static final int NAMES_MAX = 8;

    @Option(
            names = "--asset",
            paramLabel = "NAME",
            description =
                    "the asset to analyse; the payments of all others are left out (default: " + Asset.FIRST + ")")
    private Optional<String> given = Optional.empty();

    private final Set<String> others = new TreeSet<>();
    private boolean hasChosenRows;
    private long otherRows;

    private String name() {
        return given.orElse(Asset.FIRST);
    }

    /** Counts a row, and returns whether it is of the chosen asset. */
    boolean admit(PaymentRow row) {
        if (row.asset().equals(name())) {
            hasChosenRows = true;
            return true;
        }
        otherRows++;
        if (others.size() < NAMES_MAX) {
            others.add(row.asset());
        }
        return false;
    }

    /**
     * Says which rows were left out, if any.
     *
     * @throws IllegalArgumentException if all rows were
     */
    Optional<String> omission() {
        if (others.isEmpty()) {
            return Optional.empty();
        }
        String rest = otherRows + " rows of other assets, such as " + Table.listed(others);
        checkArgument(hasChosenRows, "the input has no payment of `%s`, but %s: choose one with --asset", name(), rest);
        return Optional.of("analysed only `" + name() + "`, and left out " + rest + ": choose another with --asset");
    }

    /** The end of a report's title. It is empty if no asset was named or left out. */
    String label() {
        return given.isEmpty() && others.isEmpty() ? "" : ", asset " + name();
    }
}
