package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.primitives.Longs;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.flow.PaymentColumns.Role;
import org.kingcobra.cli.flow.PaymentOptions.Negative;
import org.kingcobra.cli.flow.PaymentOptions.Sign;
import org.kingcobra.cli.table.DecimalMarks;
import org.kingcobra.cli.table.MoneyText;
import org.kingcobra.cli.table.NumberText;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableRow;

/**
 * The payments in a table. A first pass settles the currency, the decimal mark, the signs and the unit, or refuses the
 * table. A second pass streams the payments. Memory grows with the parties, not with the rows.
 */
final class PaymentTable {
    /** The party whose statement it is, where the file does not name it. */
    static final String OWN_ACCOUNT = "this account";

    /** Rows without a counterparty, such as interest and fees, get a name for each direction. One name would form a cycle. */
    private static final String UNNAMED_PAYER = "unnamed payer";

    private static final String UNNAMED_PAYEE = "unnamed payee";

    private static final int CURRENCIES_KEPT = 8;
    private static final Set<String> NO_PARTY =
            Set.of("", "NULL", "null", "\\N", "NaN", "nan", "<NA>", "N/A", "NA", "None");
    private static final Pattern ADDRESS = Pattern.compile("0x\\p{XDigit}{40}");
    private static final Pattern FLOAT_ID = Pattern.compile("\\d+\\.0");
    private static final Pattern ROUNDED_ID = Pattern.compile("\\d([.,]\\d+)?[eE]\\+\\d+");
    private static final CharMatcher NOT_ZERO = CharMatcher.inRange('1', '9');
    private static final Pattern BALANCE =
            Pattern.compile("(?i)(opening|closing|beginning|ending|starting|previous) balance.*"
                    + "|balance (brought |carried )?forward|(anfangs|end)saldo|(alter|neuer) kontostand");
    private static final Pattern TOTAL =
            Pattern.compile("(?i)\\b((sub)?totaa?ls?|sum|(gesamt|zwischen)?summe|gesamt|balance|saldo)\\b");
    private static final Pattern OUT = Pattern.compile(PaymentColumns.OUT);
    private static final Pattern IN = Pattern.compile(PaymentColumns.IN);

    /** The direction that a row states apart from the amount's sign. */
    private enum Side {
        UNSTATED,
        DEBIT,
        CREDIT
    }

    private record Amount(BigDecimal value, Side side) {}

    /** The totals of all amounts, if they have one decimal mark. */
    private static final class Tally {
        private final Map<Side, Long> signs = new HashMap<>();
        private BigDecimal sum = BigDecimal.ZERO;
        private int decimals;
        private long zeros;
        private long negatives;
        private boolean hasNoise;

        void add(Amount amount) {
            BigDecimal meant = AmountScale.withoutFloatNoise(amount.value());
            hasNoise |= meant.compareTo(amount.value()) != 0;
            sum = sum.add(meant.abs());
            if (meant.scale() > decimals) {
                decimals = Math.max(decimals, meant.stripTrailingZeros().scale());
            }
            zeros += meant.signum() == 0 ? 1 : 0;
            negatives += meant.signum() < 0 ? 1 : 0;
            signs.merge(amount.side(), (long) meant.signum(), Long::sum);
        }

        /** How many more amounts of this side are positive than negative. */
        long surplus(Side side) {
            return signs.getOrDefault(side, 0L);
        }
    }

    private final Table table;
    private final PaymentOptions options;
    private final PaymentColumns columns;
    private final PaymentStatuses statuses;
    private final Optional<PaymentTimes> times;
    private final List<Integer> amountColumns;
    private final Map<Role, Integer> bankColumns = new HashMap<>();
    private final Map<String, Integer> exported = new HashMap<>();
    private final Optional<Negative> negative;

    private final DecimalMarks marks = new DecimalMarks();
    private final Tally withPoint = new Tally();
    private final Tally withComma = new Tally();
    private final Map<Integer, Set<String>> currencies = new LinkedHashMap<>();
    private final Set<String> symbols = new LinkedHashSet<>();
    private final Map<String, String> banks = new HashMap<>();
    private final Set<String> sharedNumbers = new HashSet<>();
    private final Set<String> accounts = new HashSet<>();
    private final Set<String> counterparties = new HashSet<>();
    private long rows;
    private long failed;
    private long balances;
    private long unnamed;

    private final char mark;
    private final Tally tally;
    private final AmountScale scale;

    /**
     * Reads the table once.
     *
     * @param needsTimes whether times change the answer
     * @throws UsageException if an ambiguity could change the answer
     */
    PaymentTable(Table table, PaymentOptions options, boolean needsTimes) throws UsageException {
        this.table = table;
        this.options = options;
        columns = new PaymentColumns(table, options.columns);
        amountColumns = columns.amounts();
        times = columns.has(Role.TIME)
                ? PaymentTimes.of(table, columns.all(Role.TIME), options.timeUnit, needsTimes)
                : Optional.empty();
        for (Role party : columns.isStatement() ? List.<Role>of() : List.of(Role.PAYER, Role.PAYEE)) {
            columns.bank(party).ifPresent(column -> bankColumns.put(party, column));
        }
        Stream.of("payments", "batch", "coin", "position", "kind", "earliest", "latest")
                .filter(name -> columns.isExport() && table.header().contains(name))
                .forEach(name -> exported.put(name, table.header().indexOf(name)));
        // PayPal and DKB name payer and payee, and also sign each amount as the account's owner sees it
        boolean isSignedTwice = !columns.isStatement()
                && columns.name(columns.get(Role.PAYER)).matches("from email address|zahlungspflichtige r");
        negative = options.negative.or(() -> isSignedTwice ? Optional.of(Negative.ABSOLUTE) : Optional.empty());
        statuses = new PaymentStatuses(table, columns, columns.isStatement() || negative.isPresent());
        table.forEach(needed(), this::survey);
        checkCurrency();
        mark = table.decimalMark(marks, symbols.stream().anyMatch(symbol -> !symbol.isEmpty()));
        tally = mark == '.' ? withPoint : withComma;
        scale = options.decimals
                .map(decimals -> new AmountScale(decimals, options.isRounding))
                .orElseGet(() -> AmountScale.fitting(tally.decimals, tally.sum));
        checkRows();
    }

    private List<Integer> needed() {
        List<Integer> needed = new ArrayList<>(columns.used());
        needed.addAll(statuses.columns());
        needed.addAll(bankColumns.values());
        needed.addAll(exported.values());
        return needed;
    }

    private void survey(TableRow row) throws UsageException {
        rows++;
        if (row.defect().isPresent()) {
            return;
        }
        if (statuses.hasFailed(row)) {
            failed++;
            return;
        }
        if (isBalance(row)) {
            balances++;
            return;
        }
        boolean hasMoney = false;
        for (int column : amountColumns) {
            Optional<MoneyText> money = MoneyText.of(row.cell(column));
            if (money.isPresent()) {
                hasMoney = true;
                marks.add(money.get().digits());
                if (!money.get().currency().isEmpty()
                        || (!columns.isConverted()
                                && NOT_ZERO.matchesAnyOf(money.get().digits()))) {
                    keep(symbols, money.get().currency());
                }
            }
        }
        if (hasMoney) {
            unnamed += isUnnamed(row) ? 1 : 0;
            for (int column : columns.all(Role.CURRENCY)) {
                keep(currencies.computeIfAbsent(column, unused -> new LinkedHashSet<>()), row.cell(column));
            }
            amount(row, '.').ifPresent(withPoint::add);
            amount(row, ',').ifPresent(withComma::add);
        }
        bankColumns.forEach((party, column) -> {
            String number = row.cell(columns.get(party));
            // one file may write the same bank as 010 and as 10
            String bank = row.cell(column).replaceFirst("^0+(?=.)", "");
            if (!banks.computeIfAbsent(number, unused -> bank).equals(bank)) {
                sharedNumbers.add(number);
            }
        });
        if (columns.isStatement() && columns.has(Role.ACCOUNT)) {
            accounts.add(row.cell(columns.get(Role.ACCOUNT)));
            counterparties.add(row.cell(columns.get(Role.COUNTERPARTY)));
        }
    }

    /** A row without a time may be a total, and so may one that names a total or a balance. Both stay malformed. */
    private boolean isUnnamed(TableRow row) {
        return columns.isStatement()
                && NO_PARTY.contains(row.cell(columns.get(Role.COUNTERPARTY)))
                && times.isPresent()
                && row.joined(columns.all(Role.TIME)).matches(".*\\d.*")
                && row.cells().stream()
                        .noneMatch(cell -> BALANCE.matcher(cell).matches()
                                || TOTAL.matcher(cell).find());
    }

    /** Some statements list their first and last balance among the payments. */
    private boolean isBalance(TableRow row) {
        return columns.isStatement()
                && BALANCE.matcher(row.cell(columns.get(Role.COUNTERPARTY))).matches();
    }

    private static void keep(Set<String> values, String value) {
        if (values.size() < CURRENCIES_KEPT && values.stream().noneMatch(value::equalsIgnoreCase)) {
            values.add(value);
        }
    }

    private void checkCurrency() throws UsageException {
        for (Map.Entry<Integer, Set<String>> column : currencies.entrySet()) {
            if (column.getValue().size() > 1) {
                throw new UsageException("there are several currencies: " + Table.quoted(column.getValue()) + " in "
                        + table.names(List.of(column.getKey())) + ": choose one, as with "
                        + table.whereOption(
                                column.getKey(),
                                "=",
                                column.getValue().iterator().next())
                        + ". If the amounts are already converted, give --columns currency=");
            }
        }
        if (symbols.size() > 1) {
            String symbol =
                    symbols.stream().filter(some -> !some.isEmpty()).findFirst().orElseThrow();
            throw new UsageException("there are several currencies: " + Table.quoted(symbols) + " in "
                    + table.names(amountColumns) + ": choose one, as with "
                    + table.whereOption(amountColumns.get(0), "=", "*" + symbol + "*")
                    + (symbols.contains("")
                            ? ". If plain amounts are in the same currency, give --columns currency="
                            : ""));
        }
        if (amountColumns.stream()
                        .map(column -> columns.name(column).currency())
                        .distinct()
                        .count()
                > 1) {
            throw new UsageException("there are several currencies in " + table.names(amountColumns)
                    + ": choose a column with --columns amount=NAME");
        }
    }

    private void checkRows() throws UsageException {
        if (rows == 0 && table.isFiltered()) {
            throw new UsageException("no row matches --where in " + table.name());
        }
        if (!columns.isStatement()) {
            return;
        }
        // most rows of a current account are spending, and so are most rows of a credit card, where they are positive
        boolean isCurrentAccount = tally.negatives > 0
                && !columns.named(".*\\b(balance|saldo|iban|bic)\\b.*").isEmpty();
        if (options.outgoing.isEmpty() && tally.surplus(Side.UNSTATED) > 0 && !isCurrentAccount) {
            throw new UsageException("the sign of outgoing money is unclear: " + table.name()
                    + " reads as the statement of one account, and most of its amounts are positive. They are "
                    + "income on a bank account, and spending on some credit cards. Give --outgoing negative or "
                    + "positive, or --columns if it names payer and payee");
        }
        Optional<String> both =
                accounts.stream().filter(counterparties::contains).sorted().findFirst();
        if (both.isPresent() && accounts.size() > 1 && !table.isFiltered()) {
            throw new UsageException("payments may appear twice, because " + SafeText.of(both.get())
                    + " is an account and a counterparty: choose one side of each payment, or one account, as with "
                    + table.whereOption(columns.get(Role.ACCOUNT), "=", both.get()));
        }
    }

    boolean hasDates() {
        return times.filter(PaymentTimes::areDates).isPresent();
    }

    /** The unit of all results, such as "0.01 EUR". It is empty for whole amounts without a currency. */
    String unit() {
        Optional<String> subunit = amountColumns.stream()
                .flatMap(column -> columns.name(column).words().stream())
                .filter(word -> word.matches("cents?|pence|minor|micros|raw|g?wei|sats?|satoshis?|lamports"))
                .findFirst();
        Optional<String> currency = Stream.of(
                        amountColumns.stream().flatMap(column -> columns.name(column).currency().stream()),
                        currencies.entrySet().stream()
                                .filter(column -> columns.namesCurrency(column.getKey()))
                                .flatMap(column -> column.getValue().stream()),
                        symbols.stream())
                .flatMap(names -> names)
                .filter(name -> !name.isEmpty())
                .min((one, other) -> Integer.compare(one.length(), other.length()))
                .map(name -> subunit.map(word -> word + " of " + name).orElse(name));
        if (scale.decimals() == 0 && !scale.isRounding()) {
            return currency.map(name -> "1 " + name).orElse("");
        }
        return scale + currency.map(name -> " " + name).orElse("") + (scale.isRounding() ? ", rounded" : "");
    }

    /** Whether the user did not choose the unit, and it is not 1. */
    boolean isUnitChosenHere() {
        return options.decimals.isEmpty() && scale.decimals() != 0;
    }

    /** How the table is read, in one line. */
    String description() {
        List<String> parts = new ArrayList<>();
        if (columns.isStatement()) {
            parts.add(
                    columns.has(Role.ACCOUNT)
                            ? "statements of " + names(Role.ACCOUNT)
                            : "a statement of `" + OWN_ACCOUNT + "`");
            parts.add("counterparties in " + names(Role.COUNTERPARTY));
        } else {
            parts.add("payers in " + names(Role.PAYER) + ", payees in " + names(Role.PAYEE));
        }
        parts.add(amountColumns.isEmpty() ? "each row counts 1" : "amounts in " + table.names(amountColumns));
        if (columns.has(Role.DIRECTION)) {
            parts.add("directions in " + names(Role.DIRECTION));
        } else if (columns.isStatement() && columns.has(Role.AMOUNT)) {
            parts.add(lower(options.outgoing.orElse(Sign.NEGATIVE)) + " is outgoing");
        } else if (negative.isPresent() && tally.negatives > 0) {
            parts.add("negative amounts: " + lower(negative.get()));
        }
        parts.add(times.map(some -> "times in " + names(Role.TIME) + some.description())
                .orElse("no times"));
        return String.join(", ", parts)
                + table.description()
                + (mark == ',' ? ", decimal comma" : "")
                + (tally.hasNoise ? ", float noise removed" : "")
                + (unit().isEmpty() ? "" : "; results in units of " + unit())
                + (failed > 0
                        ? "; failed payments left out by " + table.names(statuses.failureColumns()) + ": " + failed
                        : "")
                + (unnamed > 0
                        ? "; rows without a counterparty, counted as `" + UNNAMED_PAYER + "` or `" + UNNAMED_PAYEE
                                + "`: " + unnamed + " (--columns counterparty=NAME takes another column)"
                        : "")
                + (balances > 0 ? "; balances left out: " + balances : "")
                + (tally.zeros > 0 ? "; rows of amount 0 left out: " + tally.zeros : "");
    }

    private String names(Role role) {
        return table.names(columns.all(role));
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** Streams the payments. A malformed row is left out, and reported as {@code FILE:LINE: expected ...}. */
    void read(Consumer<PaymentRow> consumer, Consumer<String> malformed) throws UsageException {
        long[] count = {0};
        table.forEach(needed(), row -> {
            if (row.defect().isEmpty() && (statuses.hasFailed(row) || isBalance(row))) {
                return;
            }
            Optional<PaymentRow> payment;
            try {
                payment = payment(row, count[0]);
            } catch (IllegalArgumentException e) {
                malformed.accept(table.name() + ":" + row.line() + ": " + e.getMessage());
                return;
            }
            if (payment.isPresent()) {
                count[0]++;
                consumer.accept(payment.get());
            }
        });
    }

    private Optional<PaymentRow> payment(TableRow row, long number) {
        checkArgument(row.defect().isEmpty(), "%s", row.defect().orElse(""));
        Amount amount = amount(row, mark)
                .orElseThrow(() -> new IllegalArgumentException("expected one amount such as 1234" + mark + "50"
                        + (columns.has(Role.DIRECTION) ? " and its direction" : "") + ", got "
                        + SafeText.of(row.joined(amountColumns).strip())));
        int direction = direction(amount);
        if (direction == 0) {
            return Optional.empty();
        }
        boolean isStatement = columns.isStatement();
        String from = isStatement && !columns.has(Role.ACCOUNT)
                ? OWN_ACCOUNT
                : party(row, isStatement ? Role.ACCOUNT : Role.PAYER);
        String unnamedParty = direction > 0 ? UNNAMED_PAYEE : UNNAMED_PAYER;
        String to = isUnnamed(row) ? unnamedParty : party(row, isStatement ? Role.COUNTERPARTY : Role.PAYEE);
        long payments = exported(row, "payments").isEmpty() ? 1 : whole(row, "payments");

        Optional<PaymentRow.Trace> trace =
                exported(row, "coin").isEmpty() || exported(row, "position").isEmpty()
                        ? Optional.empty()
                        : Optional.of(new PaymentRow.Trace(
                                whole(row, "batch"),
                                whole(row, "coin"),
                                whole(row, "position"),
                                exported(row, "kind"),
                                dates(row),
                                Optional.empty()));
        checkArgument(payments >= (trace.isPresent() ? 0 : 1), "expected at least 1 payment");
        return Optional.of(new PaymentRow(
                times.isPresent() ? times.get().time(row) : number,
                direction > 0 ? from : to,
                direction > 0 ? to : from,
                scale.units(amount.value().abs()),
                payments,
                trace));
    }

    /** It is 1 from the payer or the account, -1 towards it, and 0 for a row that moves nothing. */
    private int direction(Amount amount) {
        int sign = amount.value().signum();
        if (columns.isStatement()) {
            // some banks write all debits, or all credits, with a minus; a reversal then has the rarer sign
            int commonSign = tally.surplus(amount.side()) < 0 ? -1 : 1;
            return switch (amount.side()) {
                case DEBIT -> sign * commonSign;
                case CREDIT -> -sign * commonSign;
                case UNSTATED -> options.outgoing.orElse(Sign.NEGATIVE) == Sign.NEGATIVE ? -sign : sign;
            };
        }
        if (sign >= 0) {
            return sign;
        }
        checkArgument(
                negative.isPresent(),
                "expected a positive amount, got %s: choose its meaning with --negative reverse, absolute or skip",
                amount.value());
        return switch (negative.get()) {
            case REVERSE -> -1;
            case ABSOLUTE -> 1;
            case SKIP -> 0;
        };
    }

    /** The row's amount; empty if it has none, or two. */
    private Optional<Amount> amount(TableRow row, char decimalMark) {
        if (amountColumns.isEmpty()) {
            return Optional.of(new Amount(BigDecimal.ONE, Side.UNSTATED));
        }
        if (columns.has(Role.AMOUNT)) {
            return MoneyText.of(row.cell(amountColumns.get(0)))
                    .flatMap(money -> money.value(decimalMark)
                            .flatMap(value -> side(row, money).map(side -> new Amount(value, side))));
        }
        String debitCell = row.cell(columns.get(Role.DEBIT));
        String creditCell = row.cell(columns.get(Role.CREDIT));
        Optional<BigDecimal> debit = valueOrZero(debitCell, decimalMark);
        Optional<BigDecimal> credit = valueOrZero(creditCell, decimalMark);
        if (debit.isEmpty()
                || credit.isEmpty()
                || (NumberText.isMissing(debitCell) && NumberText.isMissing(creditCell))) {
            return Optional.empty();
        }
        if (debit.get().signum() == 0) {
            return Optional.of(new Amount(credit.get(), Side.CREDIT));
        }
        // a block explorer shows a payment to oneself in both columns
        boolean isOne = credit.get().signum() == 0 || (!columns.isStatement() && credit.equals(debit));
        return isOne ? Optional.of(new Amount(debit.get(), Side.DEBIT)) : Optional.empty();
    }

    private static Optional<BigDecimal> valueOrZero(String cell, char decimalMark) {
        return NumberText.isMissing(cell)
                ? Optional.of(BigDecimal.ZERO)
                : MoneyText.of(cell).flatMap(money -> money.value(decimalMark));
    }

    private Optional<Side> side(TableRow row, MoneyText money) {
        if (!columns.has(Role.DIRECTION) && money.side().isEmpty()) {
            return Optional.of(Side.UNSTATED);
        }
        String word = columns.has(Role.DIRECTION) ? row.cell(columns.get(Role.DIRECTION)) : money.side();
        if (OUT.matcher(word).matches()) {
            return Optional.of(Side.DEBIT);
        }
        return IN.matcher(word).matches() ? Optional.of(Side.CREDIT) : Optional.empty();
    }

    private String party(TableRow row, Role role) {
        String cell = row.cell(columns.get(role));
        checkArgument(
                !NO_PARTY.contains(cell),
                "expected a value in the column %s",
                table.header().get(columns.get(role)));
        checkArgument(
                cell.indexOf('+') < 0 || !ROUNDED_ID.matcher(cell).matches(),
                "expected an id, got %s, which has lost digits as a float: export the column as text",
                cell);
        Integer bank = bankColumns.get(role);
        return bank != null && sharedNumbers.contains(cell)
                ? cell + "@" + row.cell(bank).replaceFirst("^0+(?=.)", "")
                : canonical(cell);
    }

    /** One spelling for each party. Ethereum's checksum changes the case, and pandas writes 7.0 in a column with gaps. */
    static String canonical(String party) {
        if (party.startsWith("0x") && ADDRESS.matcher(party).matches()) {
            return party.toLowerCase(Locale.ROOT);
        }
        return party.endsWith(".0") && FLOAT_ID.matcher(party).matches()
                ? party.substring(0, party.length() - 2)
                : party;
    }

    private String exported(TableRow row, String name) {
        Integer column = exported.get(name);
        return column == null ? "" : row.cell(column);
    }

    private Optional<PaymentRow.Dates> dates(TableRow row) {
        try {
            return exported(row, "earliest").isEmpty()
                    ? Optional.empty()
                    : Optional.of(new PaymentRow.Dates(
                            Instant.parse(exported(row, "earliest")).getEpochSecond(),
                            Instant.parse(exported(row, "latest")).getEpochSecond()));
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "expected a time such as 2026-01-31T14:00:00Z, got " + SafeText.of(e.getParsedString()), e);
        }
    }

    private long whole(TableRow row, String name) {
        return Optional.ofNullable(Longs.tryParse(canonical(exported(row, name))))
                .orElseThrow(() -> new IllegalArgumentException(
                        "expected a whole number as " + name + ", got " + SafeText.of(exported(row, name))));
    }
}
