package org.kingcobra.court;

import com.google.common.math.LongMath;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Cusum;
import org.kingcobra.bft.model.Rational;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.Scores.Observation;
import org.kingcobra.court.Scores.ScoreKey;
import org.kingcobra.request.MarketEvents.RequestOpened;
import org.kingcobra.request.RequestId;
import org.kingcobra.request.RequestService;
import org.kingcobra.request.RequestService.RequestEnded;
import org.kingcobra.request.ServiceRequest;
import org.kingcobra.request.ServiceRequest.RequestState;
import org.kingcobra.request.ServiceRequest.RequestTerms;
import org.kingcobra.request.TypeId;

/**
 * Follows the market's requests, and keeps those that their buyers can still dispute: each reply of a type with a dispute
 * window, and each expiry that may be a denial.
 *
 * <p>An outage is no denial. So an expiry counts only if the request was overtaken: the seller answered a later request of
 * the same type in the first half of its time frame. Other types do not count, because anybody can flood the queue of one.
 * Only one open request of a buyer is watched at a seller, so one crash counts once.
 */
final class DisputeWindows {
    /** A request that has ended, with the position of its observation if a test observes it. */
    record Trade(RequestId request, Matter matter, long price, Optional<Scores.Position> position) {
        /** An expired request is refunded already. */
        long escrowed() {
            return matter.reply().isPresent() ? price : 0;
        }

        long claimCharge() {
            return LongMath.divide(escrowed(), CourtRules.CLAIM_CHARGE_DIVISOR, RoundingMode.CEILING);
        }
    }

    /** The parts of the court that a trade touches. */
    record Parts(
            Availabilities availabilities, Scores scores, Stakes stakes, Penalties penalties, TradeSamples samples) {}

    private record Window(Trade trade, TimerId end) {}

    private record WindowEnd(RequestId request) {}

    private record Pair(ClientId seller, ClientId buyer) {}

    /** @param halfTimeMicros the middle of the request's time frame */
    private record Watch(long requestNumber, long halfTimeMicros, boolean isOvertaken) {}

    /** The position of a request in a seller's queue for one type. */
    private record QueuePlace(ClientId seller, TypeId type, long requestNumber) {
        static QueuePlace of(RequestTerms terms) {
            return new QueuePlace(terms.provider(), terms.type(), terms.number());
        }
    }

    private final Availabilities availabilities;
    private final Scores scores;
    private final Stakes stakes;
    private final Penalties penalties;
    private final TradeSamples samples;
    private final IntSupplier openCases;
    private final int tradesMax;
    private final ServiceMap<RequestId, Window> windows;
    private final ServiceMap<Pair, Watch> watches;

    /** The buyers of the watched requests that no reply has passed yet. */
    private final ServiceMap<QueuePlace, ClientId> unpassed;

    /** The name that the type of each open request had when it was ordered. Its definer may delete or redefine a type. */
    private final ServiceMap<RequestId, String> typeNames;

    /**
     * The tests by an honest seller's share of defects. This cache is not replicated, because it follows from its keys.
     */
    private final Map<Integer, Cusum> tests = new TreeMap<>();

    DisputeWindows(Definition service, Parts court, IntSupplier openCases, int tradesMax) {
        this.tradesMax = tradesMax;
        availabilities = court.availabilities;
        scores = court.scores;
        stakes = court.stakes;
        penalties = court.penalties;
        samples = court.samples;
        this.openCases = openCases;
        windows = service.map("windows", RequestId.class, Window.class);
        watches = service.map("watches", Pair.class, Watch.class);
        unpassed = service.map("unpassed-watches", QueuePlace.class, ClientId.class);
        typeNames = service.map("type-names", RequestId.class, String.class);
        service.on(RequestOpened.class, (opened, call) -> opened(opened.request(), call));
        service.on(RequestEnded.class, (end, call) -> {
            ended(end, call);
            typeNames
                    .remove(end.request().id())
                    .ifPresent(ofDisputable -> stakes.remove(
                            end.request().provider(), end.request().terms().price(), /* earned= */ 0, call));
        });
        service.action(
                AcceptGoods.class,
                (accept, call) -> settle(takeAsBuyer(accept.request(), call), Optional.empty(), call));
        service.timer(WindowEnd.class, (end, call) -> settle(take(end.request, call), Optional.empty(), call));
        service.event(CourtCommands.TradeSettled.class);
    }

    private void opened(ServiceRequest request, Invocation call) {
        RequestTerms terms = request.terms();

        if (!terms.typeTerms().isDisputable()) {
            return;
        }
        stakes.add(request.provider(), terms.price());
        typeNames.put(
                request.id(),
                call.service(RequestService.class)
                        .type(terms.type())
                        .orElseThrow()
                        .name());
        Pair pair = new Pair(request.provider(), request.buyer());
        if (!watches.contains(pair)) {
            long halfTimeMicros = LongMath.mean(terms.publishedAtMicros(), terms.deadlineMicros());
            watches.put(pair, new Watch(terms.number(), halfTimeMicros, /* isOvertaken= */ false));
            unpassed.put(QueuePlace.of(terms), request.buyer());
        }
    }

    /**
     * A full court refuses the order. It must not end a window early, because a seller could then fill the court with its
     * own trades, and be paid for anything. Such a flood still leaves each other seller its share.
     */
    boolean hasCapacity(ClientId seller) {
        int trades = Math.max(stakes.trades(seller), scores.unobserved(seller));
        return trades < CourtLimits.TRADES_OF_EACH_SELLER
                || (trades < CourtLimits.UNOBSERVED_PER_SELLER
                        && scores.hasCapacity()
                        && windows.size() + openCases.getAsInt() < tradesMax);
    }

    /** A reply passes each earlier request once, and a seller has at most 1,024 open ones. */
    private void passEarlierRequests(RequestTerms replied, Invocation call) {
        List<QueuePlace> earlier = unpassed.withPrefix(replied.provider(), replied.type())
                .before(QueuePlace.of(replied))
                .keys()
                .toList();
        for (QueuePlace queued : earlier) {
            Pair pair = new Pair(queued.seller, unpassed.remove(queued).orElseThrow());
            Watch watch = watches.get(pair).orElseThrow();
            if (call.nowMicros() < watch.halfTimeMicros) {
                watches.put(pair, new Watch(watch.requestNumber, watch.halfTimeMicros, /* isOvertaken= */ true));
            }
        }
    }

    private void ended(RequestEnded end, Invocation call) {
        ServiceRequest request = end.request();
        Pair pair = new Pair(request.provider(), request.buyer());
        Optional<Watch> watch = watches.get(pair)
                .filter(open -> open.requestNumber == request.terms().number());
        if (watch.isPresent()) {
            watches.remove(pair);
            unpassed.remove(QueuePlace.of(request.terms()));
        }
        if (request.state() == RequestState.REPLIED) {
            availabilities.replied(request.terms(), call);
            passEarlierRequests(request.terms(), call);
            if (watch.isPresent() && request.terms().price() > 0) {
                scores.observe(denialScore(request), /* isBad= */ false, call);
            }
            if (request.terms().typeTerms().isDisputable()) {
                open(
                        end,
                        new ScoreKey(
                                request.provider(),
                                offence(Matter.POOR_GOODS, request),
                                Optional.of(request.terms().type()),
                                Optional.empty()),
                        call);
            }
            return;
        }
        // A full market ends a cheap request before its deadline. That is no fault of the seller's.
        boolean isOverdue = request.state() == RequestState.EXPIRED
                && call.nowMicros() >= request.terms().deadlineMicros();
        if (isOverdue) {
            availabilities.failed(request.provider());
        } else if (request.state() == RequestState.DECLINED) {
            availabilities.declined(request.provider());
        }
        if (isOverdue && !end.isPassedOn() && watch.filter(Watch::isOvertaken).isPresent()) {
            open(end, denialScore(request), call);
        }
    }

    private ScoreKey denialScore(ServiceRequest request) {
        return new ScoreKey(
                request.provider(),
                offence(Matter.DENIAL, request),
                Optional.of(request.terms().type()),
                Optional.of(request.buyer()));
    }

    private Offence offence(String name, ServiceRequest request) {
        return Offence.named(name)
                .withTest(tests.computeIfAbsent(
                        request.terms().typeTerms().defectPermille(),
                        permille -> Cusum.of(Rational.perMille(permille), Offence.CHEATING, Offence.THRESHOLD_BITS)));
    }

    private void open(RequestEnded end, ScoreKey score, Invocation call) {
        ServiceRequest request = end.request();
        TypeId type = request.terms().type();
        boolean isReplied = request.state() == RequestState.REPLIED;
        Matter matter = new Matter(
                score.offence().name(),
                request.buyer(),
                request.provider(),
                typeNames.get(request.id()).orElseThrow(),
                Optional.of(type),
                end.body(),
                isReplied ? Optional.of(request.settlement().reply()) : Optional.empty());
        boolean isObserved = isReplied ? samples.take(request) : request.terms().price() > 0;
        Trade trade = new Trade(
                request.id(),
                matter,
                request.terms().price(),
                isObserved ? Optional.of(scores.reserve(score)) : Optional.empty());
        stakes.add(request.provider(), trade.escrowed());
        penalties.open(trade);
        TimerId windowEnd =
                call.afterMicros(request.terms().typeTerms().disputeWindowMicros(), new WindowEnd(request.id()));
        windows.put(request.id(), new Window(trade, windowEnd));
    }

    /** Ends the window of a request for its buyer, who must then {@link #settle} it. */
    Trade takeAsBuyer(RequestId request, Invocation call) {
        call.require(request.buyer().equals(call.client()), CourtStatus.NOT_YOUR_TURN, "only the buyer can do this");
        return take(request, call);
    }

    private Trade take(RequestId request, Invocation call) {
        call.require(
                windows.contains(request),
                CourtStatus.NOT_DISPUTABLE,
                "the request has no open dispute window: it is unanswered, disputed or settled, or its type has none");
        Window window = windows.remove(request).orElseThrow();
        call.cancel(window.end);
        return window.trade;
    }

    /**
     * Gives the price of a reply to the winner, takes the penalty, and gives the observation to the test.
     *
     * @param outcome empty if the trade was not disputed
     */
    void settle(Trade trade, Optional<Verdict.Outcome> outcome, Invocation call) {
        Matter matter = trade.matter;
        boolean isReplied = matter.reply().isPresent();
        boolean toSeller = outcome.filter(Verdict.Outcome::isForClaimant).isEmpty();
        Observation observation = toSeller || penalties.isNewLoss(trade)
                ? outcome.map(Observation::of).orElse(isReplied ? Observation.GOOD : Observation.NONE)
                : Observation.NONE;
        boolean isPaid = trade.escrowed() == 0 ? toSeller : RequestService.settle(trade.request, toSeller, call);
        long penalty = penalties.settle(trade, outcome, call);
        long withheld = stakes.remove(matter.accused(), trade.escrowed(), isPaid ? trade.escrowed() : 0, call);
        if (!toSeller) {
            call.service(RequestService.class)
                    .passOver(matter.type().orElseThrow(), matter.claimant(), matter.accused(), call);
        }
        if (isReplied) {
            call.publish(
                    CourtCommands.subject(matter.accused()),
                    new CourtCommands.TradeSettled(trade.request, trade.price, isPaid, penalty, withheld));
            if (observation == Observation.BAD) {
                availabilities.failed(matter.accused());
            }
            if (trade.position.isPresent()) {
                samples.settled(matter, observation == Observation.BAD, call);
            }
        }
        trade.position.ifPresent(position -> scores.settle(position, observation, call));
    }
}
