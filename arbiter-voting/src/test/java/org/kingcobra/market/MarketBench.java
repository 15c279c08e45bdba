package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Standing;
import org.kingcobra.bft.service.StakeRegistry;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.RegisterOffer;

/**
 * A market with its ledger and a few people. Bella buys and has coins 1 to 10 of value 10, Boris buys too and has 11 to
 * 20; Sally and Simon sell.
 */
final class MarketBench {
    static final Identity MINT = ServiceHarness.identity("mint");
    static final Identity AUTHORITY = ServiceHarness.identity("authority");
    static final Identity BELLA = ServiceHarness.identity("bella");
    static final Identity BORIS = ServiceHarness.identity("boris");
    static final Identity SALLY = ServiceHarness.identity("sally");
    static final Identity SIMON = ServiceHarness.identity("simon");

    static final long START = 1_800_000_000_000_000L;
    static final long HOUR = MarketLimits.HOUR_MICROS;
    static final TypeId HAIRCUT = new TypeId(7);
    static final int COIN_VALUE = 10;
    static final int COINS_EACH = 10;

    final ServiceHarness harness;
    /** The stake of each client, which a test may change. */
    final Map<ClientId, Long> stakes;

    private final Map<ClientId, Long> idsMade = new TreeMap<>();

    private MarketBench(ServiceHarness harness, Map<ClientId, Long> stakes) {
        this.harness = harness;
        this.stakes = stakes;
    }

    /** A registry below the ledger, whose answers the test sets. */
    private record Stakes(Map<ClientId, Long> stakes, Set<ClientId> suspended)
            implements Service, StakeRegistry, Standing.Registry {
        @Override
        public Standing standing(ClientId key) {
            return suspended.contains(key) ? Standing.SUSPENDED : Standing.GOOD;
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            throw new UnsupportedOperationException("nobody asks here");
        }

        @Override
        public long stake(ClientId client) {
            return stakes.getOrDefault(client, 0L);
        }
    }

    /** Nobody offers anything yet, and agreed time is not known. */
    static MarketBench beforeTime() {
        return withoutMoney(LedgerConfiguration.defaults(MINT.id(), 1_000_000));
    }

    static MarketBench withoutMoney(LedgerConfiguration money) {
        Map<ClientId, Long> stakes = new TreeMap<>();
        return new MarketBench(
                ServiceHarness.with(
                        Mounts.of(1, "stakes", state -> new Stakes(stakes, new TreeSet<>())),
                        Ledger.mount(money.withGrant(MarketService.TAG)),
                        MarketService.mount(AUTHORITY.id()),
                        IdempotencyService.mount(),
                        Witness.MOUNT),
                stakes);
    }

    static MarketBench empty() {
        MarketBench bench = beforeTime();
        bench.harness.execute(MINT, new Mint(COIN_VALUE, COINS_EACH, BELLA.id()));
        bench.harness.execute(MINT, new Mint(COIN_VALUE, COINS_EACH, BORIS.id()));
        bench.harness.advanceTo(START);
        return bench;
    }

    /** Sally cuts hair for 30 within an hour. */
    static MarketBench withSally() {
        MarketBench bench = empty();
        done(bench.client(AUTHORITY).submit(new DefineType(HAIRCUT, "haircut", Optional.empty())));
        done(bench.client(SALLY).submit(new RegisterOffer(HAIRCUT, "sallys-salon", 30, HOUR, Optional.empty())));
        return bench;
    }

    /** A second market that starts from this one's snapshot. */
    MarketBench restored() {
        MarketBench copy = new MarketBench(harness.restoredCopy(), stakes);
        copy.idsMade.putAll(idsMade);
        copy.harness.service(Stakes.class).suspended.addAll(harness.service(Stakes.class).suspended);
        return copy;
    }

    Client client(Identity sender) {
        return harness.client(sender);
    }

    MarketClient trader(Identity sender) {
        return new MarketClient(harness.client(sender));
    }

    MarketService market() {
        return harness.service(MarketService.class);
    }

    Witness witness() {
        return harness.service(Witness.class);
    }

    LedgerService ledger() {
        return harness.service(LedgerService.class);
    }

    long balance(Identity sender) {
        return ledger().balance(sender.id());
    }

    MessageId nextId(Identity sender) {
        return new MessageId(0, START / 1_000, idsMade.merge(sender.id(), 1L, Long::sum));
    }

    /** An order of Sally's haircut by Bella, paid with three coins from this one on. */
    PurchaseOrder haircut(long firstCoin) {
        return haircut(BELLA, SALLY, coins(firstCoin, 3));
    }

    PurchaseOrder haircut(Identity buyer, Identity seller, List<CoinId> coins) {
        ServiceOffer offer = market().offer(HAIRCUT, seller.id()).orElseThrow();
        return new PurchaseOrder(
                nextId(buyer),
                offer.type(),
                Optional.of(offer.provider()),
                offer.price(),
                coins,
                0,
                bytes("short, please"),
                Optional.empty());
    }

    /** Bella's request to Sally, published. */
    ServiceRequest published(long firstCoin) {
        return done(trader(BELLA).request(haircut(firstCoin)));
    }

    ServiceRequest request(RequestId id) {
        return market().request(id).orElseThrow();
    }

    void suspend(Identity sender) {
        harness.service(Stakes.class).suspended.add(sender.id());
    }

    void readmit(Identity sender) {
        harness.service(Stakes.class).suspended.remove(sender.id());
    }

    SortedMap<String, Digest> roots() {
        SortedMap<String, Digest> roots = new TreeMap<>(harness.stateRoots());
        roots.keySet().retainAll(List.of(Ledger.NAME, MarketService.NAME));
        return roots;
    }

    /** Executes a command, and asserts that it is refused with this status and changes neither ledger nor market. */
    void refused(Enum<?> reason, Supplier<? extends CompletableFuture<? extends Answer<?>>> command) {
        SortedMap<String, Digest> before = roots();
        int eventsBefore = harness.events().size();
        CompletableFuture<? extends Answer<?>> sent = command.get();
        assertTrue(sent.isDone(), "expected a refusal at once");
        Answer<?> answer = sent.join();
        assertEquals(Statuses.of(reason), answer.status(), answer.explanation());
        assertEquals(before, roots());
        assertEquals(eventsBefore, harness.events().size());
    }

    static <T> T done(CompletableFuture<Answer<T>> answer) {
        return answer.join().orThrow();
    }

    static Reply done(Reply reply) {
        assertTrue(reply.isDone(), () -> reply.status() + " " + reply.text());
        return reply;
    }

    /** Executes a command several times in one envelope. */
    void repeat(Identity sender, int times, Command<?> command) {
        harness.executeTogether(sender, NamedRequest.TAG, Collections.nCopies(times, NamedRequest.payloadOf(command)))
                .forEach(MarketBench::done);
    }

    /** Runs an action for many fresh keys in turn. */
    void crowd(int people, BiConsumer<Client, Integer> action) {
        for (int i = 0; i < people; i++) {
            action.accept(client(ServiceHarness.identity("somebody " + i)), i);
        }
    }

    static List<CoinId> coins(long first, int count) {
        return LongStream.range(first, first + count).mapToObj(CoinId::new).toList();
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
