package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.BORIS;
import static org.kingcobra.market.MarketBench.HAIRCUT;
import static org.kingcobra.market.MarketBench.HOUR;
import static org.kingcobra.market.MarketBench.SALLY;
import static org.kingcobra.market.MarketBench.SIMON;
import static org.kingcobra.market.MarketBench.bytes;
import static org.kingcobra.market.MarketBench.coins;
import static org.kingcobra.market.MarketBench.done;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.statistics.Statistics;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.ServiceRequest.RequestState;
import org.kingcobra.market.ServiceRequest.RequestTerms;

/** Random histories of requests: money and goods change hands together or not at all. */
class RequestProperties {
    private static final List<Identity> BUYERS = List.of(BELLA, BORIS);
    private static final List<Identity> SELLERS = List.of(SALLY, SIMON);
    private static final long MONEY = 2L * MarketBench.COINS_EACH * MarketBench.COIN_VALUE;

    private enum Kind {
        REQUEST,
        REPLY,
        ADVANCE,
        LEDGER_RELEASE,
        LEDGER_REFUND,
        REFUSE,
        READMIT
    }

    record Action(Kind kind, int buyer, int seller, int number) {}

    /** The history so far, as a client sees it. */
    private static final class History {
        private final MarketBench bench;
        private final List<RequestId> requests = new ArrayList<>();
        private final List<Answer<?>> answers = new ArrayList<>();
        private final Map<ClientId, Integer> nextCoin = new TreeMap<>();
        private long now = MarketBench.START;

        History() {
            this(MarketBench.withSally());
            done(bench.client(SIMON).submit(new RegisterOffer(HAIRCUT, "simons", 10, HOUR / 2, Optional.empty())));
        }

        private History(MarketBench bench) {
            this.bench = bench;
        }

        History restored() {
            History copy = new History(bench.restored());
            copy.requests.addAll(requests);
            copy.answers.addAll(answers);
            copy.nextCoin.putAll(nextCoin);
            copy.now = now;
            return copy;
        }

        void happens(Action action) {
            Identity buyer = BUYERS.get(action.buyer);
            Identity seller = SELLERS.get(action.seller);
            switch (action.kind) {
                case REQUEST -> request(buyer, seller, action.number);
                case REPLY -> pick(action).ifPresent(id -> reply(id, seller, action.number));
                case ADVANCE -> {
                    now += HOUR / 20 * action.number;
                    bench.harness.runTo(now);
                }
                case LEDGER_RELEASE ->
                    pick(action)
                            .flatMap(bench.market()::escrow)
                            .ifPresent(id -> bench.harness.execute(buyer, new Money.Release(id)));
                case LEDGER_REFUND ->
                    pick(action)
                            .flatMap(bench.market()::escrow)
                            .ifPresent(id -> bench.harness.execute(seller, new Money.Refund(id)));
                case REFUSE -> bench.suspend(seller);
                case READMIT -> bench.readmit(seller);
            }
        }

        /** The buyer mostly pays with free coins, and after a while starts again with its first coin. */
        private void request(Identity buyer, Identity seller, int number) {
            int first = number == 19 ? 1 : nextCoin.merge(buyer.id(), 3, Integer::sum) - 3;
            int ofBuyer = 1 + first % (MarketBench.COINS_EACH - 2) + (buyer.equals(BORIS) ? MarketBench.COINS_EACH : 0);
            List<CoinId> named = coins(ofBuyer, seller.equals(SALLY) ? 3 : 1);
            boolean isMerged = bench.ledger().owner(named.get(0)).isEmpty();
            PurchaseOrder order = bench.haircut(buyer, seller, isMerged ? List.of() : named);
            Answer<ServiceRequest> answer = bench.trader(buyer).request(order).join();
            note(answer);
            answer.value().map(ServiceRequest::id).ifPresent(requests::add);
        }

        /** The provider usually replies, at the agreed price. */
        private void reply(RequestId id, Identity seller, int number) {
            RequestTerms terms = bench.request(id).terms();
            Identity provider = terms.provider().equals(SALLY.id()) ? SALLY : SIMON;
            long charge = terms.price() + (number == 18 ? 1 : number == 17 ? -1 : 0);
            note(bench.client(number == 19 ? seller : provider)
                    .submit(new ReplyToRequest(id, charge, bytes("cut")))
                    .join());
        }

        private Optional<RequestId> pick(Action action) {
            return requests.isEmpty() ? Optional.empty() : Optional.of(requests.get(action.number % requests.size()));
        }

        private void note(Answer<?> answer) {
            Statistics.collect(answer.status().name());
            answers.add(answer);
        }

        /**
         * Each request ends in goods for money, a refund, or money in escrow. Each coin's value is counted exactly
         * once.
         */
        void moneyFollowsGoods() {
            long paid = 0;
            long open = 0;
            for (RequestId id : requests) {
                ServiceRequest request = bench.request(id);
                boolean delivered = !request.settlement().reply().isEmpty();
                assertEquals(request.state() == RequestState.REPLIED, delivered);
                assertEquals(
                        delivered ? request.terms().price() : 0,
                        request.settlement().priceCharged());
                paid += request.settlement().priceCharged();
                open += request.state() == RequestState.OPEN ? request.terms().price() : 0;
                if (request.state() == RequestState.OPEN) {
                    assertTrue(now < request.terms().deadlineMicros());
                }
            }
            assertEquals(open, bench.ledger().supply().escrowed());
            assertEquals(paid, bench.balance(SALLY) + bench.balance(SIMON));
            assertEquals(MONEY, paid + open + bench.balance(BELLA) + bench.balance(BORIS));
        }

        void eachRequestEndedAtMostOnce() {
            List<RequestId> ends = new ArrayList<>();
            ends.addAll(bench.witness().ended(RequestState.REPLIED));
            ends.addAll(bench.witness().ended(RequestState.EXPIRED));
            assertEquals(ends.stream().distinct().toList(), ends);
            for (RequestId id : requests) {
                assertEquals(bench.request(id).state() == RequestState.OPEN, !ends.contains(id));
            }
        }
    }

    @Property(tries = 150, edgeCases = EdgeCasesMode.NONE)
    void moneyAndGoodsMoveTogetherOrNotAtAll(@ForAll("actions") List<Action> actions) {
        History history = new History();
        for (Action action : actions) {
            history.happens(action);
            history.moneyFollowsGoods();
        }
        history.eachRequestEndedAtMostOnce();
        Statistics.label("somebody delivered")
                .collect(!history.bench.witness().ended(RequestState.REPLIED).isEmpty());
        Statistics.label("somebody fell silent")
                .collect(!history.bench.witness().ended(RequestState.EXPIRED).isEmpty());
    }

    @Property(tries = 50, edgeCases = EdgeCasesMode.NONE)
    void equalCommandsGiveEqualStatesAnswersAndExpiries(@ForAll("actions") List<Action> actions) {
        History one = new History();
        History two = new History();
        actions.forEach(one::happens);
        actions.forEach(two::happens);
        assertEquals(one.answers, two.answers);
        assertEquals(one.bench.harness.events(), two.bench.harness.events());
        assertEquals(one.bench.harness.chainHead(), two.bench.harness.chainHead());
        assertEquals(one.bench.roots(), two.bench.roots());
    }

    @Property(tries = 50, edgeCases = EdgeCasesMode.NONE)
    void aRestoredReplicaContinuesLikeItsOriginal(
            @ForAll("actions") List<Action> before, @ForAll("actions") List<Action> after) {
        History original = new History();
        before.forEach(original::happens);
        History copy = original.restored();
        after.forEach(original::happens);
        after.forEach(copy::happens);
        assertEquals(original.answers, copy.answers);
        assertEquals(original.bench.harness.chainHead(), copy.bench.harness.chainHead());
        assertEquals(original.bench.roots(), copy.bench.roots());
    }

    @Provide
    Arbitrary<List<Action>> actions() {
        Arbitrary<Kind> kinds = Arbitraries.frequency(
                Tuple.of(6, Kind.REQUEST),
                Tuple.of(6, Kind.REPLY),
                Tuple.of(3, Kind.ADVANCE),
                Tuple.of(1, Kind.LEDGER_RELEASE),
                Tuple.of(1, Kind.LEDGER_REFUND),
                Tuple.of(1, Kind.REFUSE),
                Tuple.of(3, Kind.READMIT));
        return Combinators.combine(
                        kinds,
                        Arbitraries.integers().between(0, 1),
                        Arbitraries.integers().between(0, 1),
                        Arbitraries.integers().between(0, 19))
                .as(Action::new)
                .list()
                .ofMinSize(10)
                .ofMaxSize(40);
    }
}
