package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import org.kingcobra.cli.table.NumberText;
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
            description =
                    "the number of decimal places of a table's amounts; with 2, results are in cents (default: 0)")
    int decimals;

    @Mixin
    TableOptions table = new TableOptions();

    boolean areDefault() {
        return List.of(payer, payee, amount).equals(List.of("payer", "payee", "amount"))
                && time.isEmpty()
                && decimals == 0
                && table.areDefault();
    }

    /** The unit of all results, such as 0.01. It is empty for whole amounts. */
    String unit() {
        return decimals == 0 ? "" : BigDecimal.valueOf(1, decimals).toPlainString();
    }

    /** @throws IllegalArgumentException unless the amount is a whole number of units from 0 to 2^63 - 1 */
    long units(BigDecimal value) {
        checkArgument(
                value.signum() >= 0,
                "the amount %s is negative: swap payer and payee, or leave the row out with --where",
                value);
        checkArgument(
                decimals >= 3 || table.hasDecimalPoints || !NumberText.mayBeGrouped(value.toString()),
                "the point in the amount %s may separate thousands: remove such points if it does, or give --decimals 3"
                        + " to read it as a fraction",
                value);
        BigDecimal units = value.movePointRight(decimals);
        checkArgument(
                units.stripTrailingZeros().scale() <= 0,
                "the amount %s has more than %s decimals: raise --decimals, or round the amounts",
                value,
                decimals);
        checkArgument(
                units.toBigInteger().bitLength() < Long.SIZE,
                "the amount %s exceeds 2^63 - 1 units: use a larger unit",
                value);
        return units.longValueExact();
    }
}
