package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.Optional;
import org.kingcobra.cli.table.AmountColumn;
import org.kingcobra.cli.table.AmountColumn.Mark;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableOptions;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say how the rows of a table become payments. */
final class PaymentOptions {
    static final int DECIMALS_MAX = 18;

    @Option(
            names = "--payer-column",
            paramLabel = "NAME",
            description = "a table's column of the payer (default: payer)")
    String payer = "payer";

    @Option(
            names = "--payee-column",
            paramLabel = "NAME",
            description = "a table's column of the payee (default: payee)")
    String payee = "payee";

    @Option(
            names = "--amount-column",
            paramLabel = "NAME",
            description = "a table's column of the amount (default: amount)")
    String amount = "amount";

    @Option(
            names = "--time-column",
            paramLabel = "NAME",
            description = "a table's column of the time (default: time or date)")
    Optional<String> time = Optional.empty();

    @Option(
            names = "--decimals",
            paramLabel = "N",
            description = "the number of decimal places of all results; with 2, they are in cents (default: 0 for whole"
                    + " amounts, or else at least 2)")
    Optional<Integer> decimals = Optional.empty();

    @Option(
            names = "--decimal-comma",
            description = "confirm that the comma in an amount such as 2,000 is the decimal mark")
    private boolean hasDecimalCommas;

    @Mixin
    TableOptions table = new TableOptions();

    boolean areDefault() {
        return List.of(payer, payee, amount).equals(List.of("payer", "payee", "amount"))
                && time.isEmpty()
                && decimals.isEmpty()
                && !hasDecimalCommas
                && table.areDefault();
    }

    AmountColumn amountsIn(Table rows, int column) {
        checkArgument(!hasDecimalCommas || !table.hasDecimalPoints, "give either --decimal-point or --decimal-comma");
        Optional<Mark> declared = Optional.of(hasDecimalCommas ? Mark.COMMA : Mark.POINT)
                .filter(_ -> hasDecimalCommas || table.hasDecimalPoints);
        return new AmountColumn(rows, column, declared, /* assumesFraction= */ decimals.orElse(0) >= 3);
    }
}
