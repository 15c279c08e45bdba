package org.kingcobra.cli.flow;

import com.google.common.base.Enums;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.CellKind;
import org.kingcobra.cli.table.MoneyText;
import org.kingcobra.cli.table.NumberText;
import org.kingcobra.cli.table.Table;

/**
 * The role of each column in a table of payments: as the user says, else by common names.
 * A table either names payer and payee, or is the statement of an account and names the counterparty.
 */
final class PaymentColumns {
    enum Role {
        PAYER,
        PAYEE,
        ACCOUNT,
        COUNTERPARTY,
        AMOUNT,
        DEBIT,
        CREDIT,
        DIRECTION,
        TIME,
        CURRENCY,
        STATUS;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The values of a column that gives the direction of each row. */
    static final String OUT = "(?i)debit|dbit|dr|d|s|soll|af|out|outgoing|withdrawal|sent|ausgang";

    static final String IN = "(?i)credit|crdt|cr|c|h|haben|bij|in|incoming|deposit|received|eingang";

    private static final List<Role> POSITIONS = List.of(Role.PAYER, Role.PAYEE, Role.AMOUNT, Role.TIME);

    // Names are regular expressions over a column's words. In a list, the first that matches any column decides.
    private static final String PAYERS =
            "(payer|from|source|src|sender|buyer|debtor|orig|origin|originator|zahlungspflichtige r|absender|von)";
    private static final String PAYEES = "(payee|to|target|dst|dest|destination|receiver|recipient|seller|creditor"
            + "|beneficiary|zahlungsempf(ä|ae)nger( in)?|empf(ä|ae)nger|an)";
    private static final String DESCRIPTIONS = "(transaction )?description|libell[eé]|concepto|omschrijving";
    private static final List<String> PARTY_FORMS = List.of(
            "@",
            "@ (address|addr|wallet)|(address|addr) @",
            "@ (account|acct|iban)( id| number| no)?|account @",
            "@ (node |user |customer )?id|id @",
            "@ (email( address)?|user|node)",
            "@ name|name @");
    private static final List<String> COUNTERPARTIES = List.of(
            "counter ?party( name)?|partner name|name zahlungsbeteiligter|beg(ü|ue)nstigter zahlungspflichtiger"
                    + "|auftraggeber (empf(ä|ae)nger|beg(ü|ue)nstigter)|empf(ä|ae)nger zahlungspflichtiger|naam omschrijving",
            "payee( name)?|empf(ä|ae)nger",
            "merchant( name)?",
            "name",
            DESCRIPTIONS);
    private static final String ACCOUNTS = "account( number| no| id)?|(iban )?auftragskonto|rekening";
    private static final String AMOUNT_WORDS = "amount|amt|value|betrag|montant|importe|importo|bedrag";
    private static final String NOT_PAID =
            "fees?|tax|vat|balance|date|current|historical|discount|refund(ed)?|original|interest|shipping";
    private static final List<String> AMOUNTS = List.of(
            AMOUNT_WORDS + "|weight",
            "amount (paid|sent)|gross|brutto|umsatz|(transaction|token|source) (amount|value)( after fees)?",
            "(?!.*\\b(" + NOT_PAID + ")\\b).*\\b(" + AMOUNT_WORDS + ")\\b.*",
            "total|sum");
    private static final String DEBITS =
            "(debits?|débit|withdrawals?)( amount| amt)?|(paid|money|value|amount) out|outflow|soll";
    private static final String CREDITS =
            "(credits?|crédit|deposits?)( amount| amt)?|(paid|money|value|amount) in|inflow|haben";
    private static final String DIRECTIONS = "transaction type|direction|.*\\b(debit|dr|soll|af)\\b.*";
    private static final List<String> TIMES = List.of(
            "(unix |block )?time ?stamp|block time|unixts|ts",
            "date ?time",
            "time",
            "date|datum|fecha",
            "(booking|posting|posted|post|completed) date|buchungs(tag|datum)|buchung",
            "(transaction|trans|payment) (date|time)|created( at)?",
            "step");
    private static final String CURRENCY_WORDS = "currency|ccy|curr?|w(ä|ae)hrung|devise|moneda";
    private static final String CURRENCIES = "(.* )?(" + CURRENCY_WORDS + ")( code)?";
    private static final String TOKENS = "(token|asset)( symbol| name| id| code)?|symbol|coin|denom|unit|commodity";
    private static final String CONTRACTS = "(token|contract|token contract) address|token contract|mint";
    private static final String CHAINS = "(block)?chain( id)?";

    private final Table table;
    private final List<ColumnWords> names;
    private final Map<Role, List<Integer>> roles = new EnumMap<>(Role.class);
    private final boolean isConverted;

    /** Finds the columns, given the value of {@code --columns}. */
    PaymentColumns(Table table, List<String> given) throws UsageException {
        this.table = table;
        names = table.header().stream().map(ColumnWords::of).toList();
        takeGiven(given);
        findParties();
        findTime();
        findAmount();
        if (isStatement()) {
            guess(Role.DIRECTION, has(Role.AMOUNT) ? free(this::holdsDirections) : List.of());
        }
        isConverted = isGiven(Role.CURRENCY) && !has(Role.CURRENCY);
        roles.computeIfAbsent(Role.CURRENCY, unused -> currencies());
    }

    /** The columns of a role. A time may take two, and several may name currencies. */
    List<Integer> all(Role role) {
        return roles.getOrDefault(role, List.of());
    }

    int get(Role role) {
        return all(role).get(0);
    }

    boolean has(Role role) {
        return !all(role).isEmpty();
    }

    /** Whether the user has said which column has the role, or that none has. */
    boolean isGiven(Role role) {
        return roles.containsKey(role);
    }

    /** Whether the user has said that no column names a currency. */
    boolean isConverted() {
        return isConverted;
    }

    boolean isStatement() {
        return has(Role.COUNTERPARTY);
    }

    List<Integer> used() {
        return roles.values().stream().flatMap(List::stream).toList();
    }

    List<Integer> amounts() {
        return Stream.of(Role.AMOUNT, Role.DEBIT, Role.CREDIT)
                .flatMap(role -> all(role).stream())
                .toList();
    }

    ColumnWords name(int column) {
        return names.get(column);
    }

    /** The columns without a role whose words match. */
    List<Integer> named(String pattern) {
        return free(column -> names.get(column).matches(pattern));
    }

    /** Whether a column of the role {@code CURRENCY} holds names, and not the addresses of contracts or chains. */
    boolean namesCurrency(int column) {
        return !names.get(column).matches(CONTRACTS + "|" + CHAINS);
    }

    /** The column with the bank of the payer or the payee. An account's number is unique only within its bank. */
    Optional<Integer> bank(Role party) {
        return named((party == Role.PAYER ? PAYERS : PAYEES) + " bank( id| code)?").stream()
                .findFirst();
    }

    /** Whether this is an export of {@code kingcobra analyse export}, whose columns have fixed meanings. */
    boolean isExport() {
        return table.header().containsAll(List.of("payer", "payee", "amount"));
    }

    private List<Integer> free(IntPredicate test) {
        List<Integer> used = used();
        return IntStream.range(0, names.size())
                .filter(column -> !used.contains(column) && test.test(column))
                .boxed()
                .toList();
    }

    private void takeGiven(List<String> given) throws UsageException {
        int position = 0;
        for (String entry : given) {
            int equals = entry.indexOf('=');
            Optional<Role> role = equals < 0
                    ? POSITIONS.stream().skip(position++).findFirst()
                    : Enums.getIfPresent(Role.class, entry.substring(0, equals).toUpperCase(Locale.ROOT))
                            .toJavaUtil();
            String name = entry.substring(equals + 1);
            if (role.isEmpty() || roles.containsKey(role.get())) {
                throw new UsageException(
                        "invalid --columns: expected PAYER,PAYEE[,AMOUNT[,TIME]], or ROLE=NAME once for any of "
                                + Stream.of(Role.values()).map(Role::word).toList() + ", got " + SafeText.of(entry));
            }
            roles.put(role.get(), name.isEmpty() ? List.of() : List.of(table.column(name)));
        }
        if (position > 0) {
            POSITIONS.forEach(role -> roles.putIfAbsent(role, List.of()));
        }
        if (Set.copyOf(used()).size() < used().size()) {
            throw new UsageException("one column has two roles: give a different column for each role in --columns");
        }
    }

    /** Gives the role to the only candidate, unless the role is decided. */
    private void guess(Role role, List<Integer> candidates) throws UsageException {
        if (roles.containsKey(role) || candidates.isEmpty()) {
            return;
        }
        if (candidates.size() > 1) {
            throw new UsageException("a column is ambiguous: give --columns " + role.word() + "=NAME, one of "
                    + table.names(candidates));
        }
        roles.put(role, candidates);
    }

    private void findParties() throws UsageException {
        boolean isGuessing = !isGiven(Role.COUNTERPARTY);
        if (!isStatement()) {
            findPayerAndPayee();
        }
        if (has(Role.PAYER) && has(Role.PAYEE) && !isStatement()) {
            return;
        }
        // a name that never changes may be that of the card's holder
        List<Integer> holder = named("name").stream()
                .filter(column ->
                        cells(column).size() > 1 && Set.copyOf(cells(column)).size() == 1)
                .toList();
        for (String name : COUNTERPARTIES) {
            if (!holder.isEmpty() && named(name).equals(holder)) {
                guess(Role.COUNTERPARTY, named("name|(transaction )?description"));
            }
            guess(Role.COUNTERPARTY, named(name));
        }
        if (!isStatement() || has(Role.PAYER) || has(Role.PAYEE)) {
            throw new UsageException("no columns for payer and payee were found among " + Table.listed(table.header())
                    + ": specify them with --columns PAYER,PAYEE[,AMOUNT[,TIME]], or with --columns"
                    + " counterparty=NAME for the statement of one account. If these are not the names, give"
                    + " --header-line");
        }
        if (isGuessing) {
            checkCounterparty();
            checkDescription();
        }
        guess(Role.ACCOUNT, named(ACCOUNTS));
    }

    /** A column that is empty, or the same in all rows, is more likely the name of the account or of the kind of payment. */
    private void checkCounterparty() throws UsageException {
        int column = get(Role.COUNTERPARTY);
        List<String> cells = cells(column);
        if (table.sample(column).size() > 1
                && (cells.isEmpty() || (cells.size() > 1 && Set.copyOf(cells).size() == 1))) {
            List<Integer> candidates = new ArrayList<>(free(other -> table.kind(other) == CellKind.TEXT));
            candidates.add(column);
            throw new UsageException("the counterparty is unclear, because " + table.names(List.of(column))
                    + (cells.isEmpty() ? " is empty" : " always holds " + SafeText.of(cells.get(0)))
                    + ": give --columns counterparty=NAME, one of " + table.names(candidates));
        }
    }

    /** A description may hold only the kind of payment, if another column of text has more different values. */
    private void checkDescription() throws UsageException {
        int column = get(Role.COUNTERPARTY);
        if (!names.get(column).matches(DESCRIPTIONS)) {
            return;
        }
        int values = Set.copyOf(cells(column)).size();
        List<Integer> candidates = new ArrayList<>(free(other -> table.kind(other) == CellKind.TEXT
                && !holdsNumbers(other)
                && Set.copyOf(cells(other)).size() > values));
        if (!candidates.isEmpty()) {
            candidates.add(column);
            throw new UsageException("the counterparty is unclear, because " + table.names(List.of(column))
                    + " has fewer different values than another column: give --columns counterparty=NAME, one of "
                    + table.names(candidates));
        }
    }

    private void findPayerAndPayee() throws UsageException {
        boolean isGuessing = !isGiven(Role.PAYER) && !isGiven(Role.PAYEE);
        boolean isUndirected = Stream.concat(
                        table.comments().stream(), named("type").stream().flatMap(column -> cells(column).stream()))
                .anyMatch(text -> text.matches("(?i).*\\b(undirected|sym|symmetric|bip)\\b.*"));
        if (isGuessing && isUndirected) {
            throw new UsageException(
                    "the graph is not directed: " + table.name()
                            + " says that it is undirected or bipartite: --columns 1,2[,AMOUNT] takes each edge from left to right");
        }
        for (String form : PARTY_FORMS) {
            List<Integer> payers = parties(form.replace("@", PAYERS));
            List<Integer> payees = parties(form.replace("@", PAYEES));
            if ((has(Role.PAYER) || !payers.isEmpty()) && (has(Role.PAYEE) || !payees.isEmpty())) {
                guess(Role.PAYER, payers);
                guess(Role.PAYEE, payees);
            }
        }
        // IBM's data on money laundering: From Bank, Account, To Bank, Account
        List<Integer> accounts = named("account");
        if (accounts.size() == 2
                && bank(Role.PAYER).equals(Optional.of(accounts.get(0) - 1))
                && bank(Role.PAYEE).equals(Optional.of(accounts.get(1) - 1))) {
            guess(Role.PAYER, accounts.subList(0, 1));
            guess(Role.PAYEE, accounts.subList(1, 2));
        }
        if (isGuessing && !table.hasNames() && names.size() == 2) {
            guess(Role.PAYER, List.of(0));
            guess(Role.PAYEE, List.of(1));
        }
    }

    private List<Integer> parties(String name) {
        return named(name).stream()
                .filter(column -> table.kind(column) != CellKind.DATES)
                .toList();
    }

    private void findTime() {
        if (isGiven(Role.TIME)) {
            return;
        }
        if (isExport() && table.header().containsAll(List.of("time", "position", "earliest"))) {
            roles.put(Role.TIME, List.of(table.header().indexOf("time")));
            return;
        }
        List<Integer> dates = free(column -> table.kind(column) == CellKind.DATES);
        List<Integer> clocks = free(column -> table.kind(column) == CellKind.TIMES_OF_DAY);
        List<Integer> byContent = free(
                column -> dates.contains(column) || (table.kind(column) == CellKind.TIMES && !holdsNumbers(column)));
        // a column of dates goes before one that only has the name, such as a duration
        List<Integer> moments = free(column -> dates.contains(column) || table.kind(column) == CellKind.TIMES);
        List<Integer> time = Stream.of(
                        TIMES.stream()
                                .map(name -> named(name).stream()
                                        .filter(moments::contains)
                                        .toList()),
                        Stream.of(byContent),
                        TIMES.stream()
                                .map(this::named)
                                .filter(found -> found.stream().noneMatch(clocks::contains)))
                .flatMap(candidates -> candidates)
                .filter(found -> found.size() == 1)
                .findFirst()
                .orElse(List.of());
        boolean isApart = !time.isEmpty() && dates.contains(time.get(0)) && clocks.size() == 1;
        roles.put(Role.TIME, isApart ? List.of(time.get(0), clocks.get(0)) : time);
    }

    private void findAmount() throws UsageException {
        if (!has(Role.DEBIT) && !has(Role.CREDIT)) {
            guess(Role.AMOUNT, amounts(AMOUNTS.get(0)));
        }
        boolean hasPair = (has(Role.DEBIT) || !named(DEBITS).isEmpty())
                && (has(Role.CREDIT) || !named(CREDITS).isEmpty());
        if (!isGiven(Role.AMOUNT) && hasPair) {
            guess(Role.DEBIT, amounts(DEBITS));
            guess(Role.CREDIT, amounts(CREDITS));
        }
        if (has(Role.DEBIT) != has(Role.CREDIT) || (has(Role.DEBIT) && has(Role.AMOUNT))) {
            throw new UsageException(
                    "the amount columns conflict: give --columns amount=NAME, or else debit=NAME,credit=NAME");
        }
        for (String name : has(Role.DEBIT) ? List.<String>of() : AMOUNTS) {
            guess(
                    Role.AMOUNT,
                    amounts(name).stream().filter(this::mayHoldNumbers).toList());
        }
        if (!has(Role.DEBIT) && named(".*price.*").isEmpty()) {
            guess(Role.AMOUNT, named("quantity"));
        }
        List<Integer> numbers = free(this::mayBeAmount);
        if (amounts().isEmpty() && (isStatement() || (!isGiven(Role.AMOUNT) && !numbers.isEmpty()))) {
            throw new UsageException("the amount column is unclear: give --columns amount=NAME"
                    + (numbers.isEmpty() ? "" : ", one of " + table.names(numbers))
                    + (isStatement() ? "" : "; --columns amount= counts each row as 1"));
        }
    }

    /** Beside value, value_usd is only a conversion. */
    private List<Integer> amounts(String name) {
        List<Integer> all = named(name);
        List<Integer> plain = all.stream()
                .filter(column -> names.get(column).currency().isEmpty())
                .toList();
        return plain.isEmpty() ? all : plain;
    }

    /** Rows count 1 only if no other column could hold their amounts, in any form. */
    private boolean mayBeAmount(int column) {
        if (!table.isReadable(column)) {
            return true;
        }
        boolean isTime =
                Set.of(CellKind.DATES, CellKind.TIMES, CellKind.TIMES_OF_DAY).contains(table.kind(column));
        return !names.get(column).matches("|id|index|key|unnamed 0|index level 0")
                && (holdsNumbers(column)
                        || (!isTime && cells(column).stream().anyMatch(cell -> cell.matches("(?s).*\\d.*"))));
    }

    private boolean mayHoldNumbers(int column) {
        return holdsNumbers(column) || table.kind(column) == CellKind.NOTHING;
    }

    private boolean holdsNumbers(int column) {
        List<String> cells = cells(column);
        long numbers =
                cells.stream().filter(cell -> MoneyText.of(cell).isPresent()).count();
        return table.kind(column) == CellKind.NUMBERS || 2 * numbers > cells.size();
    }

    /** IN may be India, and credit a kind of card. So the words must agree with the signs, if the amounts have any. */
    private boolean holdsDirections(int column) {
        List<String> words = table.sample(column);
        List<String> amounts = table.sample(get(Role.AMOUNT));
        Set<Boolean> directions = new HashSet<>();
        Set<Boolean> agreements = new HashSet<>();
        boolean isSigned = false;
        for (int row = 0; row < Math.min(words.size(), amounts.size()); row++) {
            Optional<MoneyText> amount = MoneyText.of(amounts.get(row));
            boolean isOut = words.get(row).matches(OUT);
            if (amount.isPresent()) {
                if (!isOut && !words.get(row).matches(IN)) {
                    return false;
                }
                directions.add(isOut);
                agreements.add(isOut == amount.get().isNegative());
                isSigned |= amount.get().isNegative();
            }
        }
        boolean showsDirection = directions.size() == 2
                || (directions.size() == 1 && names.get(column).matches(DIRECTIONS));
        return showsDirection && (!isSigned || agreements.size() == 1);
    }

    private List<String> cells(int column) {
        return table.sample(column).stream()
                .filter(cell -> !NumberText.isMissing(cell))
                .toList();
    }

    /** The columns that must have one value, so that the amounts can be added. */
    private List<Integer> currencies() {
        if (amounts().isEmpty() || names.get(amounts().get(0)).currency().isPresent()) {
            return List.of();
        }
        Set<Integer> candidates = new HashSet<>(named(CURRENCIES));
        candidates.addAll(free(
                column -> !cells(column).isEmpty() && cells(column).stream().allMatch(ColumnWords::isCurrency)));
        Set<String> stems = names.get(amounts().get(0)).stemsBeside(AMOUNT_WORDS + "|gross|after|fees");
        List<Integer> paired = candidates.stream()
                .filter(column ->
                        names.get(column).stemsBeside(CURRENCY_WORDS + "|code").equals(stems))
                .toList();
        List<Integer> found = new ArrayList<>(paired.isEmpty() ? candidates : paired);
        found.addAll(named(TOKENS));
        found.addAll(named(CONTRACTS));
        if (found.isEmpty()) {
            found.addAll(named(CHAINS)); // each has its own coin
        }
        if (isExport() && table.header().contains("position")) {
            found.remove((Integer) table.header().indexOf("coin")); // a ledger's serial number
        }
        return found.stream().distinct().sorted().toList();
    }
}
