package org.kingcobra.court;

import com.google.common.math.LongMath;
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
import org.kingcobra.request.MarketStatus;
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
    /** A request that has ended, with the position of its observation. */
    record Trade(RequestId request, Matter matter, long price, Scores.Position position) {}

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

    DisputeWindows(
            Definition service, Availabilities availabilities, Scores scores, IntSupplier openCases, int tradesMax) {
        this.tradesMax = tradesMax;
        this.availabilities = availabilities;
        this.scores = scores;
        this.openCases = openCases;
        windows = service.map("windows", RequestId.class, Window.class);
        watches = service.map("watches", Pair.class, Watch.class);
        unpassed = service.map("unpassed-watches", QueuePlace.class, ClientId.class);
        typeNames = service.map("type-names", RequestId.class, String.class);
        service.on(RequestOpened.class, (opened, call) -> opened(opened.request(), call));
        service.on(RequestEnded.class, (end, call) -> {
            ended(end, call);
            typeNames.remove(end.request().id());
        });
        service.action(AcceptGoods.class, (accept, call) -> undisputed(takeAsBuyer(accept.request(), call), call));
        service.timer(WindowEnd.class, (end, call) -> undisputed(take(end.request, call), call));
        service.event(CourtCommands.TradeSettled.class);
    }

    private void opened(ServiceRequest request, Invocation call) {
        RequestTerms terms = request.terms();
        availabilities.requested(terms);
        if (!terms.typeTerms().isDisputable()) {
            return;
        }
        call.require(
                hasCapacity(request.provider(), call),
                MarketStatus.PROVIDER_BUSY,
                "too many trades are within their dispute windows: accept goods, or order again later");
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
    private boolean hasCapacity(ClientId seller, Invocation call) {
        int trades =
                scores.unobserved(seller) + call.service(RequestService.class).openRequests(seller);
        return trades <= CourtLimits.TRADES_OF_EACH_SELLER
                || (scores.hasCapacity(seller) && windows.size() + openCases.getAsInt() < tradesMax);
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
            if (watch.isPresent()) {
                scores.observe(denialScore(request), /* isBad= */ false, call);
            }
            if (request.terms().typeTerms().isDisputable()) {
                open(
                        end,
                        new ScoreKey(request.provider(), offence(Matter.POOR_GOODS, request), Optional.empty()),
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
        if (isOverdue && watch.filter(Watch::isOvertaken).isPresent()) {
            open(end, denialScore(request), call);
        }
    }

    private ScoreKey denialScore(ServiceRequest request) {
        return new ScoreKey(request.provider(), offence(Matter.DENIAL, request), Optional.of(request.buyer()));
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
        Trade trade = new Trade(request.id(), matter, request.terms().price(), scores.reserve(score));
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

    private void undisputed(Trade trade, Invocation call) {
        settle(
                trade,
                /* toSeller= */ true,
                trade.matter.reply().isPresent() ? Observation.GOOD : Observation.NONE,
                call);
    }

    /** Gives the price of a reply to the winner, and the observation to the test. An expired request is refunded already. */
    void settle(Trade trade, boolean toSeller, Observation observation, Invocation call) {
        if (trade.matter.reply().isPresent()) {
            boolean isPaid = trade.price == 0 ? toSeller : RequestService.settle(trade.request, toSeller, call);
            call.publish(
                    CourtCommands.subject(trade.matter.accused()),
                    new CourtCommands.TradeSettled(trade.request, trade.price, isPaid));
            if (!toSeller) {
                availabilities.failed(trade.matter.accused());
            }
        }
        scores.settle(trade.position, observation, call);
    }
}
