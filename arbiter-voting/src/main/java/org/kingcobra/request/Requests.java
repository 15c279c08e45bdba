package org.kingcobra.request;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Standing;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Rational;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.request.MarketCommands.DeclineRequest;
import org.kingcobra.request.MarketCommands.ListOpenRequests;
import org.kingcobra.request.MarketCommands.LookUpRequest;
import org.kingcobra.request.MarketCommands.ReplyToRequest;
import org.kingcobra.request.MarketEvents.RequestClosed;
import org.kingcobra.request.MarketEvents.RequestOpened;
import org.kingcobra.request.RequestService.MarketCourt;
import org.kingcobra.request.RequestService.RequestEnded;
import org.kingcobra.request.ServiceRequest.RequestState;
import org.kingcobra.request.ServiceRequest.RequestTerms;
import org.kingcobra.request.ServiceRequest.Settlement;

/**
 * Handles service requests from their publication to their end. Money moves in the same command: the price of an open
 * request is held, that of a replied one is paid or left to the court, and any other is refunded.
 */
final class Requests {
    private static final long MICROS_PER_MILLI = 1_000;

    /** The cost of looking up one provider's sanction and load. A type with all offers still fits one command. */
    private static final int CANDIDATE_STEPS = 64;

    private record RequestDeadline(RequestId request) {}

    /** An offer, with its provider's quality of service and load. */
    private record Candidate(int qosMillionths, int openRequests, ServiceOffer offer) {
        Rational preference() {
            return Rational.of(qosMillionths, 1L + openRequests);
        }
    }

    private final Definition service;
    private final RequestBook book;
    private final Registry registry;

    Requests(Definition service, RequestBook book, Registry registry) {
        this.service = service;
        this.book = book;
        this.registry = registry;

        service.command(PurchaseOrder.class, this::publish);
        service.command(ReplyToRequest.class, this::reply);
        service.command(DeclineRequest.class, this::decline);
        service.query(LookUpRequest.class, query -> book.require(query.request()));
        service.query(ListOpenRequests.class, query -> book.openAt(query.provider(), query.type()));
        service.timer(RequestDeadline.class, (deadline, call) -> expire(deadline.request(), call));
        service.event(RequestOpened.class);
        service.event(RequestClosed.class);
    }

    private ServiceRequest publish(PurchaseOrder order, Invocation call) {
        call.require(call.nowMicros() > 0, MarketStatus.AGREED_TIME_UNKNOWN);
        RequestId id = new RequestId(call.client(), order.message());
        Digest content = Digest.of(call.ordered().payload());
        Optional<ServiceRequest> known = book.get(id);
        if (known.isPresent()) {
            call.require(known.get().terms().content().equals(content), MarketStatus.REQUEST_ID_ALREADY_USED);
            return known.get();
        }
        requireNew(id, call);
        ServiceOffer offer = acceptedOffer(order, call);
        long frameMicros = order.timeFrameMicros() == 0 ? offer.leastTimeFrameMicros() : order.timeFrameMicros();
        RequestTerms terms = new RequestTerms(
                order.type(),
                offer.provider(),
                offer.price(),
                call.nowMicros(),
                Math.addExact(call.nowMicros(), frameMicros),
                content,
                call.nextId(),
                registry.requireType(order.type(), order.schema()).terms());
        ServiceRequest request = new ServiceRequest(id, terms, order.body(), Settlement.OPEN);
        Optional<RequestId> displaced = book.open(request, call.afterMicros(frameMicros, new RequestDeadline(id)));
        Payments.hold(call, id, terms, order.coins());
        displaced.ifPresent(cheapest -> expire(cheapest, call));
        registry.use(offer, call);
        call.publish(MarketEvents.subject(order.type()), new RequestOpened(request));
        return request;
    }

    /**
     * The refusal of an old id names the boot epoch before the latest acceptable one, not that of the floor. Strangers share
     * the floor, and could raise it above each new boot before its first request arrives. Nobody has an id of a later boot
     * than the latest, and the floor reaches that only after thousands of requests have ended.
     */
    private void requireNew(RequestId id, Invocation call) {
        long latestMillis = (call.nowMicros() + MarketLimits.BOOT_AHEAD_MICROS_MAX) / MICROS_PER_MILLI;
        call.require(!book.isBelowFloor(id), MarketStatus.REQUEST_ID_TOO_OLD, Long.toString(latestMillis - 1));
        call.require(
                id.message().bootEpochMillis() <= latestMillis,
                MarketStatus.REQUEST_ID_AHEAD_OF_TIME,
                Long.toString(latestMillis));
    }

    private ServiceOffer acceptedOffer(PurchaseOrder order, Invocation call) {
        registry.requireType(order.type(), order.schema());
        ServiceOffer offer = order.provider()
                .map(provider -> registry.offer(order.type(), provider))
                .orElseGet(() -> route(order, call))
                .orElseThrow(() -> new RefusedException(MarketStatus.NOT_OFFERED));
        call.require(maySell(offer.provider(), call), MarketStatus.PROVIDER_OUT_OF_SERVICE);
        call.require(!offer.provider().equals(call.client()), MarketStatus.BUYER_IS_THE_PROVIDER);
        call.require(order.price() == offer.price(), MarketStatus.PRICE_IS_NOT_THE_QUOTE);
        call.require(
                order.timeFrameMicros() == 0 || order.timeFrameMicros() >= offer.timeFrameMicros(),
                MarketStatus.TIME_FRAME_TOO_SHORT);
        return offer;
    }

    /**
     * Among the providers that may serve this buyer at this price: the best QoS per open request, then the oldest
     * offer.
     */
    private Optional<ServiceOffer> route(PurchaseOrder order, Invocation call) {
        MarketCourt court = call.context().findService(MarketCourt.class).orElse(seller -> 1);
        List<ServiceOffer> atThisPrice = registry.offersOf(order.type())
                .filter(offer -> offer.price() == order.price())
                .toList();
        service.spend((long) CANDIDATE_STEPS * atThisPrice.size());
        return atThisPrice.stream()
                .filter(offer -> !offer.provider().equals(call.client()) && maySell(offer.provider(), call))
                .map(offer ->
                        new Candidate(court.routingWeight(offer.provider()), book.countOpenAt(offer.provider()), offer))
                .min(Comparator.comparing(Candidate::preference, Comparator.reverseOrder())
                        .thenComparingLong(candidate -> candidate.offer.sinceSequence())
                        .thenComparing(candidate -> candidate.offer.provider()))
                .map(Candidate::offer);
    }

    private static boolean maySell(ClientId provider, Invocation call) {
        return call.standing(provider) == Standing.GOOD;
    }

    private ServiceRequest reply(ReplyToRequest reply, Invocation call) {
        call.require(call.standing(call.client()) != Standing.SUSPENDED, MarketStatus.SERVICE_REFUSED);
        ServiceRequest request = awaitingReply(reply.request(), call);
        call.require(reply.charge() <= request.terms().price(), MarketStatus.CHARGE_ABOVE_THE_PRICE_AGREED);
        call.require(reply.charge() >= request.terms().price(), MarketStatus.CHARGE_BELOW_THE_PRICE_AGREED);
        if (!request.terms().typeTerms().isDisputable()) {
            Payments.release(call, request);
        }

        return close(request, Settlement.replied(reply.charge(), call.nowMicros(), reply.goods()), call);
    }

    private ServiceRequest decline(DeclineRequest decline, Invocation call) {
        ServiceRequest request = awaitingReply(decline.request(), call);
        Payments.refund(call, request);
        return close(request, Settlement.declined(call.nowMicros(), decline.reason()), call);
    }

    /** Refuses unless the client may still reply. An overdue request stays open until its timer has had its turn. */
    private ServiceRequest awaitingReply(RequestId id, Invocation call) {
        ServiceRequest request = book.require(id);
        call.require(request.provider().equals(call.client()), MarketStatus.NOT_THE_PROVIDER);
        call.require(request.isOpen() || request.state() == RequestState.EXPIRED, MarketStatus.ALREADY_REPLIED);
        call.require(
                request.isOpen() && call.nowMicros() < request.terms().deadlineMicros(), MarketStatus.DEADLINE_PASSED);
        return request;
    }

    private void expire(RequestId id, Invocation call) {
        ServiceRequest request = book.get(id).orElseThrow();
        Payments.refund(call, request);
        close(request, Settlement.expired(call.nowMicros()), call);
    }

    /** The ledger has refunded the price at the deadline. Nothing happens if the request has ended before. */
    void refunded(RequestId id, Invocation call) {
        book.get(id).filter(ServiceRequest::isOpen).ifPresent(request -> {
            check(call.nowMicros() >= request.terms().deadlineMicros(), "%s is refunded before its deadline", id);
            close(request, Settlement.expired(call.nowMicros()), call);
        });
    }

    private ServiceRequest close(ServiceRequest request, Settlement end, Invocation call) {
        ServiceRequest closed = book.close(request.id(), end, call);
        call.emit(new RequestEnded(closed, request.body()));
        call.publish(MarketEvents.subject(request.buyer()), new RequestClosed(closed));
        return closed;
    }
}
