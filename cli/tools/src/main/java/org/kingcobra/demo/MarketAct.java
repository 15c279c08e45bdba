package org.kingcobra.demo;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.court.CourtCommands.LookUpMember;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.CourtCommands.Suspend;
import org.kingcobra.court.CourtStatus;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.court.Verdict;
import org.kingcobra.market.MarketClient;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.MessageId;
import org.kingcobra.market.PurchaseOrder;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/** The trade of each round: buyers order, sellers deliver or do not, and buyers dispute. */
final class MarketAct {
    static final long PRICE = 10;

    /** Twice as many as the lost claims in a row that name a complainant. */
    static final int RIVAL_TRADES = 24;

    private static final int RIVAL_TRADES_PER_ROUND = 2;
    private static final TypeId TYPE = new TypeId(1);
    private static final String NAME = "squares";
    private static final Duration TIME_FRAME = Duration.ofMinutes(10);
    private static final Duration DISPUTE_WINDOW = Duration.ofMinutes(30);
    private static final int OUTAGE_FIRST_ROUND = 2;
    private static final int OUTAGE_LAST_ROUND = 7;

    /** @param number the number to square. No two orders have the same */
    private record Order(String buyer, String seller, long number) {}

    private record Trade(Order order, RequestId request) {}

    private final Population population;
    private final ParticipantKeys participants;
    private final ServiceHost host;
    private final CourtPrograms courtPrograms;
    private final List<String> honestBuyers;
    private final List<String> selling;

    private final List<Verdict> decisions = new ArrayList<>();
    private final Multiset<String> refusedDisputes = HashMultiset.create();
    private long orders;
    private long honestObservations;

    MarketAct(Population population, ParticipantKeys participants, ServiceHost host) {
        this.population = population;
        this.participants = participants;
        this.host = host;
        courtPrograms = new CourtPrograms(population, participants);
        honestBuyers = population.with(MemberBehavior.HONEST, population.buyers());
        selling = new ArrayList<>(population.sellers());
    }

    void open() {
        long ordersEach = (long) population.rounds() * (selling.size() / honestBuyers.size() + 3);
        ParticipantKeys.allDone(
                honestBuyers,
                buyer -> participants.mint(MoneyAct.BOND * (1 + ordersEach * PRICE / MoneyAct.BOND), 1, buyer));
        TypeTerms terms = TypeTerms.NONE.withDisputeWindowMicros(TimeUnit.MICROSECONDS.convert(DISPUTE_WINDOW));
        participants.client(ParticipantKeys.AUTHORITY).call(new DefineType(TYPE, NAME, Optional.empty(), terms));
        ParticipantKeys.allDone(
                selling,
                seller -> participants
                        .client(seller)
                        .submit(new RegisterOffer(
                                        TYPE, NAME, PRICE, TimeUnit.MICROSECONDS.convert(TIME_FRAME), Optional.empty())
                                .withLossMax(Long.MAX_VALUE)));
    }

    /** @param start of the round, since the start of the demo */
    void play(int round, Duration start) {
        // A denial shows only if the seller serves a later request, so these orders go first.
        List<Trade> unserved = place(selling.stream()
                .filter(seller -> population.conduct(seller) == MemberBehavior.DENIER)
                .map(seller -> order(population.victim(seller), seller))
                .toList());
        List<Trade> served = new ArrayList<>();
        for (Trade trade : place(orders(round))) {
            (isDown(trade.order.seller, round) ? unserved : served).add(trade);
            honestObservations += population.conduct(trade.order.seller) == MemberBehavior.CHEAT ? 1 : 2;
        }
        ParticipantKeys.allDone(
                served,
                trade -> participants
                        .client(trade.order.seller)
                        .submit(new ReplyToRequest(
                                trade.request,
                                PRICE,
                                SquareNumberGoods.goods(trade.order.number, isPoor(trade.order)))));

        host.advanceTo(start.plus(TIME_FRAME).plusMinutes(1));
        List<Trade> disputed = new ArrayList<>(unserved);
        served.stream()
                .filter(trade -> isPoor(trade.order) || population.conduct(trade.order.buyer) == MemberBehavior.RIVAL)
                .forEach(disputed::add);
        List<Long> cases = dispute(disputed);
        courtPrograms.sit();
        decisions.addAll(ParticipantKeys.allDone(
                cases, number -> participants.client(ParticipantKeys.AUTHORITY).submit(new LookUpVerdict(number))));
        disputed.stream().map(trade -> trade.order.seller).distinct().forEach(this::suspendIfNamed);
        host.advanceTo(start.plus(TIME_FRAME).plus(DISPUTE_WINDOW).plusMinutes(2));
    }

    /** No buyer of the demo knows a defect, so its authority follows each alarm. */
    private void suspendIfNamed(String seller) {
        Client authority = participants.client(ParticipantKeys.AUTHORITY);
        if (!authority
                .call(new LookUpMember(participants.id(seller)))
                .track()
                .namedFor()
                .isEmpty()) {
            authority.call(new Suspend(participants.id(seller)));
        }
    }

    /** The honest buyers take turns at the sellers, and each rival buys from its victim. */
    private List<Order> orders(int round) {
        List<Order> all = new ArrayList<>();
        for (String seller : selling) {
            int turn = population.sellers().indexOf(seller) + round;
            String buyer = honestBuyers.get(turn % honestBuyers.size());
            boolean isDenied =
                    population.conduct(seller) == MemberBehavior.DENIER && buyer.equals(population.victim(seller));
            all.add(order(isDenied ? honestBuyers.get((turn + 1) % honestBuyers.size()) : buyer, seller));
        }
        for (int i = 0; i < RIVAL_TRADES_PER_ROUND && round * RIVAL_TRADES_PER_ROUND <= RIVAL_TRADES; i++) {
            population.with(MemberBehavior.RIVAL).forEach(rival -> all.add(order(rival, population.victim(rival))));
        }
        return all;
    }

    private Order order(String buyer, String seller) {
        return new Order(buyer, seller, ++orders);
    }

    private boolean isDown(String seller, int round) {
        return population.conduct(seller) == MemberBehavior.OUTAGE
                && round >= OUTAGE_FIRST_ROUND
                && round <= OUTAGE_LAST_ROUND;
    }

    private boolean isPoor(Order order) {
        Population.Rates rates = population.rates();
        return population.happens(
                population.conduct(order.seller) == MemberBehavior.CHEAT ? rates.cheating() : rates.defects(),
                "poor goods " + order.number);
    }

    /** The market refuses orders to a seller that is suspended or has lost part of its bond. It then gets no more. */
    private List<Trade> place(List<Order> wanted) {

        List<Answer<ServiceRequest>> answers = ParticipantKeys.together(wanted, this::send);
        List<Trade> placed = new ArrayList<>();
        for (int i = 0; i < wanted.size(); i++) {
            Order order = wanted.get(i);
            Answer<ServiceRequest> answer = answers.get(i);
            if (answer.isDone() || !answer.is(MarketStatus.PROVIDER_OUT_OF_SERVICE)) {
                placed.add(new Trade(order, answer.orThrow().id()));
            } else {
                selling.remove(order.seller);
            }
        }
        return placed;
    }

    private CompletableFuture<Answer<ServiceRequest>> send(Order order) {
        return new MarketClient(participants.client(order.buyer))
                .request(new PurchaseOrder(
                        new MessageId(0, ServiceHost.epochMicros(Duration.ZERO) / 1_000, order.number),
                        TYPE,
                        Optional.of(participants.id(order.seller)),
                        PRICE,
                        List.of(),
                        0,
                        SquareNumberGoods.order(order.number),
                        Optional.empty()));
    }

    /** Disputes go one after the other, because the number of a case seeds the draw of its panel. */
    private List<Long> dispute(List<Trade> trades) {
        List<Long> cases = new ArrayList<>();
        for (Trade trade : trades) {
            Answer<Long> opened = courtPrograms
                    .litigant(trade.order.buyer)
                    .dispute(trade.request)
                    .join();
            if (opened.is(CourtStatus.NOT_DISPUTABLE)) {
                refusedDisputes.add(trade.order.seller);
            } else {
                cases.add(opened.orThrow());
            }
        }
        return cases;
    }

    /** The verdicts of all cases so far, oldest first. */
    List<Verdict> decisions() {
        return List.copyOf(decisions);
    }

    /** How many claims against a seller the court has not admitted. */
    int refusedDisputes(String seller) {
        return refusedDisputes.count(seller);
    }

    /** How often, at most, a test has observed a seller, an arbiter or a complainant that does not commit the test's offense. */
    long honestObservations() {
        long ofRecords = 0;
        for (String name : Iterables.concat(population.arbiters(), honestBuyers)) {
            MemberRecord.TrackRecord track = participants
                    .client(name)
                    .call(new LookUpMember(participants.id(name)))
                    .track();
            int testsOfAVote = population.conduct(name) == MemberBehavior.HONEST ? 4 : 1;
            ofRecords +=
                    testsOfAVote * (track.votesWith() + track.votesAgainst()) + track.claimsWon() + track.claimsLost();
        }
        return honestObservations + ofRecords;
    }

    /** Each rival's loss, apart from its bond and from the price of the goods that it got. */
    SortedMap<String, Long> rivalLosses(long bond) {
        SortedMap<String, Long> losses = new TreeMap<>();
        for (String rival : population.with(MemberBehavior.RIVAL)) {
            long prices = decisions.stream()
                            .filter(verdict -> verdict.victim().equals(Optional.of(participants.id(rival))))
                            .filter(verdict -> !isTrueClaim(verdict))
                            .count()
                    * PRICE;
            losses.put(rival, participants.minted(rival) - bond - prices - participants.balance(rival));
        }
        return losses;
    }

    static boolean isTrueClaim(Verdict decision) {
        return SquareNumberGoods.isClaimTrue(((Verdict.Decision) decision.ground()).matter());
    }

    static boolean isWrong(Verdict decision) {
        return decision.outcome().orElseThrow().isForClaimant() != isTrueClaim(decision);
    }
}
