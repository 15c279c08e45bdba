package org.kingcobra.cli.client;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Enums;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.fusion.service.FusionClient;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.ExactCoins;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.MacCoin;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.Trail;
import org.kingcobra.request.MarketClient;
import org.kingcobra.request.MarketCommands.DefineType;
import org.kingcobra.request.MarketCommands.RegisterOffer;
import org.kingcobra.request.MarketCommands.ReplyToRequest;
import org.kingcobra.request.MarketLimits;
import org.kingcobra.request.MessageId;
import org.kingcobra.request.PurchaseOrder;
import org.kingcobra.request.RequestId;
import org.kingcobra.request.ServiceOffer;
import org.kingcobra.request.ServiceRequest;
import org.kingcobra.request.ServiceRequest.RequestState;
import org.kingcobra.request.TypeId;
import org.kingcobra.request.TypeTerms;

/** Turns a {@link Verb} and its arguments into one command of a service, or answers it by queries. */
final class Interpreter {

    private final Client client;
    private final AddressBook names;
    private final LongSupplier clockMillis;
    private final MacClient ledger;
    private final MarketClient market;
    private final FusionVerbs fusion;
    private final CourtVerbs court;
    private final TypedVerbs typed;
    private final AtomicLong requests = new AtomicLong();

    Interpreter(Client client, Identity identity, AddressBook names, LongSupplier clockMillis) {
        this.client = client;
        this.names = names;
        this.clockMillis = clockMillis;
        typed = new TypedVerbs(client, names);
        court = new CourtVerbs(client, new Litigant(client, identity), names);
        ledger = new MacClient(client);
        market = new MarketClient(client);
        fusion = new FusionVerbs(new FusionClient(client), names);
    }

    /**
     * The command that remains to be sent.
     *
     * @param payload empty if the verb needs no command
     * @param text the answer on success, before the {@link #result}
     */
    record Plan(int service, ByteString payload, String text) {
        Plan(Command<?> command, String text) {
            this(NamedRequest.TAG, NamedRequest.payloadOf(command), text);
        }

        static Plan answered(String text) {
            return new Plan(0, ByteString.EMPTY, text);
        }
    }

    /** The group's state does not allow the command. The message begins with the name of a status. */
    static final class RefusedException extends RuntimeException {
        RefusedException(String reason) {
            super(reason);
        }

        /** Whether the library has refused a query, such as that of a service which is not in force yet. */
        boolean isOfTheLibrary() {
            String name = String.valueOf(getMessage()).split("[ :]", 2)[0];
            return Enums.getIfPresent(CoreStatus.class, name).isPresent();
        }
    }

    /** Throws {@link IllegalArgumentException} for malformed arguments. */
    Plan plan(Verb verb, List<String> words) {
        return switch (verb) {
            case MINT -> mint(words);
            case SEND -> send(number("an amount", words.get(0), 1), names.key(words.get(1)));
            case BALANCE ->
                Plan.answered(
                        Long.toString(value(ledger.balance(words.isEmpty() ? client.id() : names.key(words.get(0))))));
            case TRAIL -> trail(words);
            case DEFINE -> define(words);
            case OFFER -> offer(words);
            case OFFERS ->
                Plan.answered(offers(type(words))
                        .limit(MarketLimits.LISTED_OFFERS)
                        .map(this::row)
                        .collect(Collectors.joining("\n")));
            case REQUEST -> request(words);
            case REPLY -> reply(lookUp(words), words.get(1));
            case SHOW -> show(lookUp(words));
            case JOIN, LEAVE, ACCEPT, DISPUTE, CONTEST, CONCEDE, APPEAL, CITE, ENROL, DISMISS, LIFT ->
                court.command(verb, words);
            case MEMBERS, CANDIDATES, TREE, CASES, VERDICTS -> Plan.answered(court.query(verb, words));
            case CHANNEL -> fusion.channel(words);
            case READING -> fusion.reading(words);
            case CLOSE -> fusion.close(words);
            case FUSE -> fusion.fuse(words);
            case CALL, QUERY -> typed.call(words, verb == Verb.CALL);
            case DESCRIBE -> Plan.answered(typed.describe(words));
            case EXECUTE -> new Plan(Mount.STATE_MACHINE_TAG, ByteString.copyFromUtf8(words.get(0)), "");
            case READ -> Plan.answered(result(verb, done(client.read(words.get(0)))));
        };
    }

    CourtVerbs court() {
        return court;
    }

    TypedVerbs typed() {
        return typed;
    }

    /** The answer for a successful reply. */
    String answer(Verb verb, String planned, Reply reply) {
        return verb == Verb.CALL ? typed.answer(planned, reply.result()) : planned + result(verb, reply);
    }

    /** The text that a successful reply adds to the text of its plan. */
    private static String result(Verb verb, Reply reply) {
        return switch (verb) {
            case MINT -> " coins=" + minted(reply);
            case DISPUTE ->
                "case=" + Answer.of(reply, RecordCodec.of(Long.class)).orThrow();
            case LEAVE ->
                "bond-returns="
                        + Answer.of(reply, RecordCodec.of(Instant.class)).orThrow();
            case EXECUTE, READ -> SafeText.json(reply.result());
            default -> "";
        };
    }

    /** The name of a reply's status, and its explanation if that is text. */
    static String reason(Reply reply) {
        String name = reply.statusName();
        String text = reply.result().isValidUtf8() ? reply.text() : "";
        boolean isNamed = reply.status() == CoreStatus.REFUSED.code(); // Its text is "NAME" or "NAME: explanation".
        return reason(name, isNamed ? text.substring(Math.min(text.length(), name.length() + 2)) : text);
    }

    private static String reason(String status, String explanation) {
        return explanation.isEmpty() || !SafeText.isHarmless(explanation)
                ? status
                : status + " " + SafeText.line(explanation);
    }

    private Plan mint(List<String> words) {
        long amount = number("an amount", words.get(0), 1);
        ClientId receiver = names.key(words.get(1));
        long value = words.size() > 2 ? number("a coin value", words.get(2), 1) : 1;
        checkArgument(amount % value == 0, "expected an amount that is a multiple of %s, got %s", value, amount);
        return new Plan(
                new Mint(value, Ints.saturatedCast(amount / value), receiver),
                "minted=" + amount + " to=" + names.name(receiver));
    }

    private static String minted(Reply reply) {
        Minted minted = Answer.of(reply, RecordCodec.of(Minted.class)).orThrow();
        return range(minted.first().serial(), minted.first().serial() + minted.count() - 1);
    }

    private static String range(long first, long last) {
        return first == last ? Long.toString(first) : first + "-" + last;
    }

    private Plan send(long amount, ClientId receiver) {
        List<Spend> spends = coinsWorth(amount).stream()
                .map(coin -> new Spend(coin.id(), coin.hop(), receiver))
                .toList();
        RangeSet<Long> serials = TreeRangeSet.create();
        spends.forEach(spend ->
                serials.add(Range.closedOpen(spend.coin().serial(), spend.coin().serial() + 1)));
        String shown = serials.asRanges().stream()
                .limit(4)
                .map(run -> range(run.lowerEndpoint(), run.upperEndpoint() - 1))
                .collect(Collectors.joining(",", "", serials.asRanges().size() > 4 ? ",..." : ""));
        return new Plan(
                Ledger.TAG,
                LedgerCommands.transfer(spends),
                "sent=" + amount + " to=" + names.name(receiver) + " coins=" + shown);
    }

    private List<MacCoin> coinsWorth(long amount) {
        List<MacCoin> first = amount == 0 ? List.of() : value(ledger.coinsWorth(amount));
        return ExactCoins.exactly(amount, first, MacCoin::denomination)
                .orElseGet(() -> select(amount, value(ledger.coins())));
    }

    private static List<MacCoin> select(long amount, List<MacCoin> coins) {
        long balance = coins.stream().mapToLong(MacCoin::denomination).sum();
        if (balance < amount) {
            throw new RefusedException("BALANCE_TOO_LOW needs " + amount + ", has " + balance);
        }
        return ExactCoins.exactly(amount, coins, MacCoin::denomination)
                .orElseThrow(() -> new RefusedException(
                        "NO_EXACT_COINS no coins add up to " + amount + ", and the ledger gives no change"));
    }

    private Plan trail(List<String> words) {
        CoinId coin = new CoinId(number("a coin", words.get(0), 1));
        Trail trail = value(ledger.trail(coin, words.size() > 1 ? number("a hop", words.get(1), 1) : 0));
        String flaw = trail.reasonAgainst(coin, trail.roots());
        if (!flaw.isEmpty()) {
            throw new RefusedException("TRAIL_NOT_PROVED " + flaw);
        }
        return Plan.answered(trail.steps().stream()
                .map(step -> "move=" + step.facts().position() + " holder=" + names.name(step.holder()) + " how="
                        + step.facts().kind() + " batch=" + step.facts().sequence())
                .collect(Collectors.joining("\n", "", trail.isComplete() ? "" : "\nmore-from-hop=" + trail.nextHop())));
    }

    private static Plan define(List<String> words) {
        long windowSeconds = words.size() > 2 ? number("a dispute window in seconds", words.get(2), 0) : 0;
        TypeTerms terms = TypeTerms.NONE.withDisputeWindowMicros(TimeUnit.SECONDS.toMicros(windowSeconds));
        return new Plan(new DefineType(type(words), words.get(1), Optional.empty(), terms), "defined=" + words.get(1));
    }

    private static Plan offer(List<String> words) {
        long price = number("a price", words.get(2), 0);
        long micros = TimeUnit.SECONDS.toMicros(number("a time frame in seconds", words.get(3), 1));
        return new Plan(
                new RegisterOffer(type(words), words.get(1), price, micros, Optional.empty()),
                "offered=" + words.get(1) + " price=" + price);
    }

    private Stream<ServiceOffer> offers(TypeId type) {
        return value(market.offers(type)).stream().sorted(Comparator.comparingLong(ServiceOffer::price));
    }

    private String row(ServiceOffer offer) {
        return "provider=" + names.name(offer.provider()) + " name=" + offer.name() + " price=" + offer.price()
                + " seconds=" + offer.leastTimeFrameMicros() / MarketLimits.SECOND_MICROS;
    }

    private Plan request(List<String> words) {
        long priceMax = number("a price", words.get(1), 0);
        ServiceOffer offer = offers(type(words))
                .filter(one -> one.price() <= priceMax && !one.provider().equals(client.id()))
                .findFirst()
                .orElseThrow(() -> new RefusedException("NOT_OFFERED nobody else offers it for at most " + priceMax));
        // Each request is a boot of its own, so a gateway that runs for months stays above the market's floor of ids.
        MessageId message = new MessageId(
                client.id().key().asReadOnlyByteBuffer().getInt(), clockMillis.getAsLong(), requests.incrementAndGet());
        List<CoinId> coins = coinsWorth(offer.price()).stream().map(MacCoin::id).toList();
        return new Plan(
                PurchaseOrder.accepting(offer, message, coins, ByteString.copyFromUtf8(words.get(2))),
                "request=" + names.name(new RequestId(client.id(), message)) + " provider="
                        + names.name(offer.provider()) + " price=" + offer.price());
    }

    private ServiceRequest lookUp(List<String> words) {
        return value(market.lookUp(names.request(words.get(0))));
    }

    private static Plan reply(ServiceRequest request, String goods) {
        long price = request.terms().price();
        String outcome = request.terms().typeTerms().isDisputable() ? "in-escrow=" : "earned=";
        return new Plan(new ReplyToRequest(request.id(), price, ByteString.copyFromUtf8(goods)), outcome + price);
    }

    private Plan show(ServiceRequest request) {
        ByteString text = request.state() == RequestState.OPEN
                ? request.body()
                : request.settlement().reply();
        return Plan.answered("state=" + request.state() + " provider=" + names.name(request.provider()) + " price="
                + request.terms().price() + " text=" + SafeText.json(text));
    }

    static TypeId type(List<String> words) {
        long number = number("a type", words.get(0), 1);
        checkArgument(number <= Integer.MAX_VALUE, "expected a type of at most %s", Integer.MAX_VALUE);
        return new TypeId((int) number);
    }

    static long number(String what, String text, long least) {
        return Optional.ofNullable(Longs.tryParse(text))
                .filter(number -> number >= least)
                .orElseThrow(() -> new IllegalArgumentException(
                        "expected " + what + ", a whole number from " + least + ", got " + SafeText.of(text)));
    }

    static Reply done(Reply reply) {
        if (!reply.isDone()) {
            throw new RefusedException(reason(reply));
        }
        return reply;
    }

    static <T> T value(CompletableFuture<Answer<T>> query) {
        Answer<T> answer = ask(query);
        return answer.value()
                .orElseThrow(() -> new RefusedException(reason(answer.status().name(), answer.explanation())));
    }

    /** Queries that return a bare value fail with an {@link IllegalStateException} if the group refuses them. */
    static <T> T ask(CompletableFuture<T> query) {
        try {
            return query.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IllegalStateException refused) {
                throw new RefusedException(reason("QUERY_REFUSED", String.valueOf(refused.getMessage())));
            }
            throw e;
        }
    }
}
