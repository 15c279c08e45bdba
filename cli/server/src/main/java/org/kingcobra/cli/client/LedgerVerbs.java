package org.kingcobra.cli.client;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.cli.client.Interpreter.ask;
import static org.kingcobra.cli.client.Interpreter.number;
import static org.kingcobra.cli.client.Interpreter.value;

import com.google.common.collect.Streams;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.cli.client.Interpreter.Plan;
import org.kingcobra.cli.client.Interpreter.RefusedException;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.LedgerCommands.ChangeAsset;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.AssetBalance;
import org.kingcobra.mac.LedgerQueries.AssetsOf;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.EscrowState;
import org.kingcobra.mac.LedgerQueries.EscrowsOfAccount;
import org.kingcobra.mac.LedgerQueries.ListAssets;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Supply;
import org.kingcobra.mac.Trail;

/**
 * The verbs of the ledger. Amounts are whole numbers of an asset's smallest unit, so only a field named {@code display} has decimals.
 *
 * @param asset the asset that the line names; empty for the first
 */
record LedgerVerbs(Client client, AddressBook names, AssetLookup assets, Optional<String> asset) {
    private static final String AMOUNT = "an amount, in the asset's smallest unit such as cents";
    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
    private static final Pattern START = Pattern.compile("\\d{1,19}$|" + DATE);

    Plan plan(Verb verb, List<String> words) {
        return switch (verb) {
            case MINT -> mint(words);
            case SEND -> send(words);
            case STATEMENT -> statement(words);
            case HOLDS -> holds(words);
            case BALANCE -> Plan.answered(balance(words));
            case TRAIL -> trail(words);
            case BALANCES -> balances(words);
            case SUPPLY -> supply();
            case BURN -> burn(number(AMOUNT, words.get(0), 1));
            case FREEZE, UNFREEZE -> freeze(names.key(words.get(0)), verb == Verb.FREEZE);
            case GRANT, REVOKE_GRANT -> grant(words.get(0), verb == Verb.GRANT);
            case ASSETS -> assets(words.stream().findFirst());
            case DEFINE_ASSET -> define(words);
            case REPLACE_ISSUER -> replaceIssuer(words.get(0), names.key(words.get(1)));
            default -> throw new AssertionError(verb);
        };
    }

    /** A line without an asset sends the same bytes as Java and HTTP do without one, so each can repeat the other's request id. */
    private <T extends Asset.Named<T>> T named(T request) {
        return asset.map(request::in).orElse(request);
    }

    private Plan command(Command<?> command, String text) {
        return new Plan(command, text + field(asset.orElse(Asset.FIRST)));
    }

    /** Ends the answer with the amount in the asset's decimals. The plan has named any asset but the first. */
    private Plan moving(long amount, Command<?> command, String text) {
        String name = asset.orElse(Asset.FIRST);
        String display = assets.find(name)
                .map(known -> AssetLookup.display(known, amount))
                .orElse("");
        return command(command, text).endingWith(_ -> (name.equals(Asset.FIRST) ? " asset=" + name : "") + display);
    }

    private static String field(String asset) {
        return asset.equals(Asset.FIRST) ? "" : " asset=" + SafeText.line(asset);
    }

    private Plan mint(List<String> words) {
        long amount = number(AMOUNT, words.get(0), 1);
        ClientId receiver = names.key(words.get(1));
        long value = words.size() > 2 ? number("a coin value", words.get(2), 1) : 1;
        checkArgument(amount % value == 0, "expected an amount that is a multiple of %s, got %s", value, amount);
        return moving(
                amount,
                words.size() > 2
                        ? named(new Mint(value, Ints.saturatedCast(amount / value), receiver))
                        : named(new MintAmount(amount, receiver)),
                "minted=" + amount + " to=" + names.name(receiver));
    }

    static String minted(Reply reply) {
        Minted minted = Answer.of(reply, RecordCodec.of(Minted.class)).orThrow();
        return range(minted.first().serial(), minted.first().serial() + minted.count() - 1);
    }

    private static String range(long first, long last) {
        return first == last ? Long.toString(first) : first + "-" + last;
    }

    private Plan send(List<String> words) {
        Money.Pay pay = new Money.Pay(
                names.key(words.get(1)),
                number(AMOUNT, words.get(0), 1),
                words.stream().skip(2).filter(text -> !text.isEmpty()).findFirst());
        pay.reference().filter(_ -> asset.isEmpty()).ifPresent(assets::checkNamesNone);
        return moving(pay.amount(), named(pay), "sent=" + pay.amount() + " to=" + names.name(pay.to()));
    }

    private String balance(List<String> words) {
        if (words.size() == 2) {
            return balanceAt(names.key(words.get(0)), words.get(1));
        } else if (words.size() == 1 && isNoAccount(words.get(0), DATE)) {
            return balanceAt(client.id(), words.get(0));
        }
        ClientId account = words.isEmpty() ? client.id() : names.key(words.get(0));
        Balance balance =
                value(client.submit(named(new BalancesOf(List.of(account))))).get(0);
        return balance.value() + (balance.isFrozen() ? " frozen" : "");
    }

    /** Whether a word in the place of WHO has the form of the next argument. A word that can be both is refused. */
    private boolean isNoAccount(String word, Pattern next) {
        boolean hasForm = next.matcher(word).lookingAt();
        checkArgument(
                !hasForm || !names.keys().containsKey(word),
                "%s is a name, and could also be a time or a payment: give both WHO and that argument, such as 0 for a whole statement",
                word);
        return hasForm;
    }

    private String balanceAt(ClientId account, String time) {
        return Long.toString(value(client.submit(named(new BalanceAt(account, time(time))))));
    }

    private static Instant time(String text) {
        try {
            return Instant.parse(DATE.matcher(text).matches() ? text + "T00:00:00Z" : text);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "expected a day in UTC such as 2030-12-31, or a time such as 2030-12-31T12:00:00Z, got "
                            + SafeText.of(text),
                    e);
        }
    }

    private Plan statement(List<String> words) {
        boolean namesAccount = words.size() == 3
                || (words.size() == 2 && Longs.tryParse(words.get(1)) != null)
                || (!words.isEmpty() && !isNoAccount(words.get(0), START));
        ClientId account = namesAccount ? names.key(words.get(0)) : client.id();
        List<String> period = words.subList(namesAccount ? 1 : 0, words.size());
        String start = period.isEmpty() ? "0" : period.get(0);
        Optional<Instant> end = period.stream().skip(1).findFirst().map(LedgerVerbs::time);
        StatementOf query = Longs.tryParse(start) == null
                ? new StatementOf(account, 0, Optional.of(time(start)), end)
                : new StatementOf(account, number("a payment", start, 0), Optional.empty(), end);
        LedgerQueries.Statement page = value(client.submit(named(query)));
        checkArgument(
                query.after() == 0 || !page.lines().isEmpty() || mayBeAPayment(query, page.lineCount(), namesAccount),
                "%s is no payment of the account: expected a payment's number, a day such as 2030-12-31, or a name in the key folder",
                start);
        StringBuilder text = new StringBuilder();
        String more = "";
        for (LedgerQueries.StatementLine line : page.lines()) {
            Payment payment = line.payment();
            text.append("line=" + line.line() + " payment=" + payment.number() + " time="
                    + payment.time().truncatedTo(ChronoUnit.SECONDS) + " from="
                    + (payment.kind() == Payment.Kind.MINTED ? "(mint)" : names.name(payment.from()))
                    + " to=" + (payment.kind() == Payment.Kind.RETIRED ? "(retired)" : names.name(payment.to()))
                    + " amount=" + payment.amount() + " balance=" + line.balance()
                    + " reference="
                    + SafeText.json(payment.reference().orElse("")) + "\n");
            more = line.line() < page.lineCount() ? " more-after=" + payment.number() : "";
        }
        return Plan.answered(text + "lines=" + page.lineCount() + " balance=" + page.balance() + more
                + (page.hasGap()
                        ? " gap=\"some payments of this period have left the ledger's state, or a recovery may have lost them\""
                        : ""));
    }

    /** A mistyped name or day would give an empty statement. A payment is also unknown once it has left the ledger's state. */
    private boolean mayBeAPayment(StatementOf query, long lines, boolean namesAccount) {
        if (!ask(client.submit(new LedgerQueries.PaymentOf(query.after()).in(Asset.ANY)))
                .is(LedgerStatus.PAYMENT_UNKNOWN)) {
            return namesAccount || lines > 0;
        }
        return lines > 0
                && value(client.submit(named(new StatementOf(query.account(), 0, Optional.empty(), Optional.empty()))))
                        .lines()
                        .isEmpty();
    }

    private Plan holds(List<String> words) {
        boolean namesAccount =
                words.size() == 2 || (words.size() == 1 && !words.getFirst().contains("/"));
        ClientId account = namesAccount ? names.key(words.getFirst()) : client.id();
        Optional<EscrowId> after =
                words.stream().skip(namesAccount ? 1 : 0).findFirst().map(LedgerVerbs::escrow);
        List<EscrowState> page =
                value(client.submit(named(new EscrowsOfAccount(account, LedgerQueries.Side.PAYER, after))));
        Stream<String> rows = page.stream()
                .map(hold -> "escrow=" + name(hold.id()) + " to=" + names.name(hold.payee()) + " amount=" + hold.value()
                        + " deadline="
                        + hold.deadline()
                                .map(time ->
                                        time.truncatedTo(ChronoUnit.SECONDS).toString())
                                .orElse("none")
                        + " reference=" + SafeText.json(hold.reference().orElse("")));
        String end = "holds=" + page.size()
                + (page.size() < LedgerQueries.PAGE_PAYMENTS
                        ? ""
                        : " more-after=" + name(page.getLast().id()));
        return Plan.answered(Stream.concat(rows, Stream.of(end)).collect(Collectors.joining("\n")));
    }

    private static String name(EscrowId escrow) {
        return escrow.issuer() + "/" + escrow.number();
    }

    private static EscrowId escrow(String text) {
        String[] parts = text.split("/", 2);
        Optional<Integer> issuer = Optional.ofNullable(Ints.tryParse(parts[0]));
        checkArgument(
                issuer.isPresent() && parts.length == 2,
                "expected an escrow as holds printed it, such as 2/17, got %s",
                SafeText.of(text));
        return new EscrowId(issuer.orElseThrow(), number("an escrow's number", parts[1], 0));
    }

    private Plan trail(List<String> words) {
        CoinId coin = new CoinId(number("a coin", words.get(0), 1));
        Trail trail = value(client.submit(
                new TrailOf(coin, words.size() > 1 ? number("a payment", words.get(1), 1) : 0).in(Asset.ANY)));
        String flaw = trail.reasonAgainst(trail.head());
        if (!flaw.isEmpty()) {
            throw new RefusedException("TRAIL_NOT_PROVED " + flaw);
        }
        Stream<String> rows = Streams.zip(
                trail.hops().stream(),
                trail.holders().stream(),
                (hop, holder) -> "payment=" + hop.payment().number() + " holder=" + names.name(holder) + " how="
                        + (holder.equals(hop.payment().to()) ? hop.payment().kind() : Payment.Kind.CHANGED) + " time="
                        + hop.payment().time().truncatedTo(ChronoUnit.SECONDS) + " batch=" + hop.sequence()
                        + field(hop.payment().asset()));
        Optional<String> end = trail.isTruncated()
                ? Optional.of("truncated=\"older payments have left the ledger's state\"")
                : trail.next()
                        .map(next -> "more-coin=" + next.coin().serial() + " more-from-payment=" + next.payment())
                        .or(() -> Optional.of("private=\"older payments belong to another client's account\"")
                                .filter(_ -> !trail.isComplete()));
        return Plan.answered(Stream.concat(rows, end.stream()).collect(Collectors.joining("\n")));
    }

    private Plan balances(List<String> words) {
        ClientId holder = words.isEmpty() ? client.id() : names.key(words.getFirst());
        List<AssetBalance> page =
                value(client.submit(new AssetsOf(holder, words.stream().skip(1).findFirst())));
        return listed(
                page,
                AssetBalance::asset,
                each -> "value=" + each.balance().value() + " escrowed="
                        + each.balance().escrowed() + " frozen="
                        + each.balance().isFrozen()
                        + AssetLookup.display(each.asset(), each.balance().value()));
    }

    private Plan assets(Optional<String> after) {
        return listed(
                value(client.submit(new ListAssets(after))),
                each -> each,
                each -> "issuer="
                        + (each.issuer().equals(ClientId.AUTHORITY) ? "(vote)" : names.name(each.issuer()))
                        + " decimals=" + each.decimals() + " cap="
                        + (each.cap() == Long.MAX_VALUE ? "none" : each.cap()));
    }

    private static <T> Plan listed(List<T> page, Function<T, Asset> assetOf, Function<T, String> fields) {
        StringBuilder text = new StringBuilder();
        page.forEach(each -> text.append("asset=" + assetOf.apply(each).name() + " " + fields.apply(each) + "\n"));
        return Plan.answered(text + "assets=" + page.size()
                + (page.size() < LedgerQueries.PAGE_PAYMENTS
                        ? ""
                        : " more-after=" + assetOf.apply(page.getLast()).name()));
    }

    private Plan supply() {
        Supply supply = value(client.submit(named(new TotalSupply())));
        return Plan.answered("minted=" + supply.minted() + " held=" + supply.held() + " escrowed=" + supply.escrowed()
                + " retired=" + supply.retired());
    }

    private Plan burn(long amount) {
        return moving(amount, named(new Money.Burn(amount)), "burnt=" + amount);
    }

    private Plan freeze(ClientId account, boolean isFrozen) {
        return command(
                named(new Money.Freeze(account, isFrozen)), (isFrozen ? "frozen=" : "unfrozen=") + names.name(account));
    }

    private Plan grant(String text, boolean isGranted) {
        int tag = Interpreter.smallNumber("a service's tag", text, 1);
        return command(named(new Money.Grant(tag, isGranted)), (isGranted ? "granted=" : "revoked=") + tag);
    }

    private Plan define(List<String> words) {
        DefineAsset define = new DefineAsset(
                words.get(0),
                names.key(words.get(1)),
                words.stream().skip(2).findFirst().map(text -> Interpreter.smallNumber("decimals", text, 0)),
                words.stream().skip(3).findFirst().map(text -> number("a cap", text, 1)));
        return new Plan(define, "defined=" + define.name() + " issuer=" + names.name(define.issuer()));
    }

    private Plan replaceIssuer(String name, ClientId issuer) {
        return new Plan(
                new ChangeAsset(name, Optional.of(issuer), Optional.empty()),
                "asset=" + SafeText.line(name) + " issuer=" + names.name(issuer));
    }
}
