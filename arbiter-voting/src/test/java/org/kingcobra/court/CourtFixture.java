package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.LookUpMember;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.client.Arbiter;
import org.kingcobra.court.client.CourtReader;
import org.kingcobra.court.client.Judge;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.MessageId;
import org.kingcobra.market.PurchaseOrder;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/** A ledger, a market and a court in one thread, with the shipped programs of arbiters and litigants. */
final class CourtFixture {
    static final TypeId GOODS = new TypeId(1);
    static final long PRICE = 10;
    static final Duration FRAME = Duration.ofMinutes(10);
    static final Duration WINDOW = Duration.ofHours(2);
    static final Duration RESPONSE = Duration.ofHours(1);
    static final ByteString GOOD = ByteString.copyFromUtf8("good");
    static final ByteString POOR = ByteString.copyFromUtf8("poor");
    static final Judge HONEST = matter -> matter.reply().equals(Optional.of(GOOD)) ? Vote.REJECT : Vote.UPHOLD;
    static final Judge CORRUPT = matter -> HONEST.judge(matter) == Vote.UPHOLD ? Vote.REJECT : Vote.UPHOLD;

    private static final long START_MICROS = 1_800_000_000_000_000L;

    /** Deriving a key takes longer than executing a command. */
    private static final Map<String, Identity> IDENTITIES = new ConcurrentHashMap<>();

    private static final Mount LEDGER = Ledger.mount(
            LedgerConfiguration.defaults(key("authority"), 1_000_000_000).withGrant(MarketService.TAG));
    private static final Mount MARKET = MarketService.mount(key("authority"));

    final ServiceHarness harness;
    final Client authority;
    private final List<Verdict> convictions = new ArrayList<>();

    /** The programs that run, by key. A test removes one to take it down. */
    final Map<ClientId, Supplier<CompletableFuture<Integer>>> programs = new TreeMap<>();

    private long messages;

    CourtFixture(List<Judge> judges, Mount... more) {
        this(judges, Court::mount, more);
    }

    /** @param court mounts the court, given the default rules */
    CourtFixture(List<Judge> judges, Function<CourtRules, Mount> court, Mount... more) {
        ClientId authorityKey = key("authority");
        List<ClientId> roll = IntStream.range(0, judges.size())
                .mapToObj(i -> key("arbiter " + i))
                .toList();
        harness = ServiceHarness.with(Stream.concat(
                        Stream.of(
                                LEDGER,
                                FusionService.MOUNT,
                                MARKET,
                                court.apply(CourtRules.defaults(authorityKey, roll))),
                        Stream.of(more))
                .toArray(Mount[]::new));
        authority = harness.client("authority");
        harness.advanceTo(START_MICROS);
        authority.on(Verdict.class, heard -> convictions.add(verdict(heard.number())));
        for (int i = 0; i < judges.size(); i++) {
            startArbiter(i, judges.get(i));
        }
        authority.call(new DefineType(
                GOODS, "goods", Optional.empty(), TypeTerms.NONE.withDisputeWindowMicros(micros(WINDOW))));
    }

    private void startArbiter(int number, Judge judge) {
        Identity identity = identity("arbiter " + number);
        programs.put(identity.id(), new Arbiter(harness.client(identity), identity, judge)::step);
    }

    void enrollHonest(int number) {
        authority.call(new CourtCommands.Enroll(key("arbiter " + number)));
        startArbiter(number, HONEST);
    }

    /** A roll of honest arbiters, of which the first few are corrupt. */
    static CourtFixture withRoll(int size, int corrupt, Mount... more) {
        return new CourtFixture(
                IntStream.range(0, size)
                        .mapToObj(i -> i < corrupt ? CORRUPT : HONEST)
                        .toList(),
                more);
    }

    static Identity identity(String name) {
        return IDENTITIES.computeIfAbsent(name, ServiceHarness::identity);
    }

    static ClientId key(String name) {
        return identity(name).id();
    }

    static long micros(Duration duration) {
        return TimeUnit.MICROSECONDS.convert(duration);
    }

    /** A participant with a running litigant. */
    final class Trader {
        final Identity identity;
        final Client client;
        final ClientId key;
        Litigant litigant;

        Trader(String name) {
            identity = identity(name);
            client = harness.client(identity);
            key = identity.id();
            litigant = new Litigant(client, identity);
            start();
        }

        void start() {
            programs.put(key, litigant::step);
        }

        void stop() {
            programs.remove(key);
        }

        void follow(Litigant.Policy policy) {
            litigant = new Litigant(client, identity, policy);
            start();
        }

        long balance() {
            return ledger().balance(key);
        }

        MemberRecord record() {
            return client.call(new LookUpMember(key));
        }

        int points(String offense) {
            return record().integrity().scores().stream()
                    .filter(score -> score.offense().equals(offense))
                    .mapToInt(MemberRecord.Score::points)
                    .sum();
        }

        /** Orders with a coin that is minted for it. */
        RequestId order(Trader seller) {
            return order(GOODS, Optional.of(seller.key), PRICE).id();
        }

        ServiceRequest order(TypeId type, Optional<ClientId> seller, long price) {
            return order(type, seller, price, "order " + messages);
        }

        ServiceRequest order(TypeId type, Optional<ClientId> seller, long price, String body) {
            CoinId coin = authority.call(new MintAmount(price, key)).first();
            MessageId id = new MessageId(0, START_MICROS / 1_000, ++messages);
            return client.call(new PurchaseOrder(
                    id, type, seller, price, List.of(coin), 0, ByteString.copyFromUtf8(body), Optional.empty()));
        }

        RequestId buy(Trader seller, ByteString goods) {
            RequestId request = order(seller);
            seller.reply(request, goods);
            return request;
        }

        void reply(RequestId request, ByteString goods) {
            client.call(new ReplyToRequest(request, PRICE, goods));
        }

        long dispute(RequestId request) {
            return litigant.dispute(request).join().orThrow();
        }
    }

    /** A key with this much money. */
    Trader trader(String name, int money) {
        if (money > 0) {
            authority.call(new MintAmount(money, key(name)));
        }
        return new Trader(name);
    }

    /** A member, whose trades the test can observe. It has this much money left. */
    Trader member(String name, int money) {
        Trader member = trader(name, money + 100);
        member.client.call(new Join(name));
        return member;
    }

    /** A member that offers the goods, and has this much money left. */
    Trader seller(String name, int money) {
        return seller(name, money, 100);
    }

    Trader seller(String name, int money, int bond) {
        Trader seller = trader(name, money + bond);
        seller.client.call(new Join(name, Optional.of((long) bond)));
        seller.client.call(
                new RegisterOffer(GOODS, "goods", PRICE, micros(FRAME), Optional.empty()).withLossMax(Long.MAX_VALUE));
        return seller;
    }

    /** Lets the running programs take all their turns, and lets the court pay its debts. */
    void run() {
        int taken;
        do {
            taken = 0;
            List<ClientId> awaited = new CourtReader(authority)
                    .openCases(Integer.MAX_VALUE).stream()
                            .flatMap(open -> open.awaited().stream())
                            .distinct()
                            .toList();
            for (ClientId key : awaited) {
                taken += programs.containsKey(key) ? programs.get(key).get().join() : 0;
            }
        } while (taken > 0);
        pass(Duration.ZERO);
    }

    /** Lets time pass, and then a moment for the payments that this causes. */
    void pass(Duration duration) {
        harness.advance(duration.plusMillis(1));
        harness.advance(Duration.ofMillis(1));
    }

    LedgerService ledger() {
        return harness.service(LedgerService.class);
    }

    Verdict verdict(long number) {
        return authority.call(new LookUpVerdict(number));
    }

    Verdict.Outcome outcome(long number) {
        return verdict(number).outcome().orElseThrow();
    }

    CourtCase openCase(long number) {
        return authority.call(new LookUpCase(number));
    }

    List<Verdict> convictions() {
        return List.copyOf(convictions);
    }

    /** The published verdicts of all subjects. */
    List<Verdict> verdicts() {
        return harness.events().stream()
                .filter(event -> event.topic().startsWith(NamedRequest.topic(Verdict.class, "")))
                .map(event ->
                        RecordCodec.of(Verdict.class).tryDecode(event.payload()).orElseThrow())
                .toList();
    }

    Verdict onlyConviction() {
        assertEquals(1, convictions().size(), convictions()::toString);
        return convictions().get(0);
    }

    /** The court's account holds exactly its liabilities, the ledger's books are right, and the state restores. */
    void assertSound() {
        assertEquals(harness.service(CourtService.class).liabilities(), ledger().balance(Money.account(Court.TAG)));
        assertEquals(List.of(), ledger().audit());
        var _ = harness.restoredCopy();
    }

    static void assertRefused(Enum<?> reason, Client client, Request<?> request) {
        Answer<?> answer = client.submit(request).join();
        assertTrue(answer.is(reason), () -> "expected " + reason + ", got " + answer);
    }
}
