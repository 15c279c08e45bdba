package org.kingcobra.cli.flow;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.cli.table.TableOptions;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say how the rows of a table become payments. */
final class PaymentOptions {
    /** The meaning of a negative amount from a payer to a payee. */
    enum Negative {
        REVERSE,
        ABSOLUTE,
        SKIP
    }

    enum Sign {
        NEGATIVE,
        POSITIVE
    }

    /** The unit of a time since 1970. */
    enum EpochUnit {
        S(0),
        MS(3),
        US(6),
        NS(9);

        /** The unit is 10^-decimals seconds. */
        final int decimals;

        EpochUnit(int decimals) {
            this.decimals = decimals;
        }
    }

    @Option(
            names = "--columns",
            split = ",",
            paramLabel = "NAME",
            description = "the columns to read: PAYER,PAYEE[,AMOUNT[,TIME]] by name or number, or ROLE=NAME for"
                    + " the roles payer, payee, amount, time, account, counterparty, debit, credit,"
                    + " direction, currency and status; an empty name means none (default: detected from"
                    + " the header)")
    List<String> columns = new ArrayList<>();

    @Option(
            names = "--decimals",
            paramLabel = "N",
            description = "the number of decimal places of the unit in which results are reported; 2 means cents"
                    + " (default: as many as the amounts have)")
    Optional<Integer> decimals = Optional.empty();

    @Option(names = "--round", description = "round amounts that have more decimals than --decimals")
    boolean isRounding;

    @Option(
            names = "--negative",
            paramLabel = "RULE",
            description = "how to treat a negative amount: swap payer and payee (reverse), ignore the sign (absolute),"
                    + " or ignore the row (skip)")
    Optional<Negative> negative = Optional.empty();

    @Option(
            names = "--outgoing",
            paramLabel = "SIGN",
            description = "the sign of outgoing payments in an account statement: negative or positive")
    Optional<Sign> outgoing = Optional.empty();

    @Option(
            names = "--time-unit",
            paramLabel = "UNIT",
            description = "the unit of Unix timestamps in the time column: s, ms, us or ns (default: detected from"
                    + " their magnitude)")
    Optional<EpochUnit> timeUnit = Optional.empty();

    @Mixin
    TableOptions table = new TableOptions();

    boolean areDefault() {
        return columns.isEmpty()
                && decimals.orElse(0) == 0
                && !isRounding
                && negative.isEmpty()
                && outgoing.isEmpty()
                && timeUnit.isEmpty()
                && table.areDefault();
    }
}
