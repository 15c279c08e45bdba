package org.kingcobra.request;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.request.RequestService.RequestExpired;
import org.kingcobra.request.RequestService.RequestReplied;

/**
 * Service requests from publication to their one end (M-REQ-07). Money follows goods within the same command: open is held,
 * replied is paid, expired is refunded, and there is no fourth.
 */
final class Requests {
    private static final long MICROS_PER_MILLI = 1_000;

    private final RequestBook book;
    private final Registry registry;
    private final Standing standing;

    Requests(RequestBook book, Registry registry, Standing standing) {
        this.book = book;
        this.registry = registry;
        this.standing = standing;
    }

    /** The same command again is answered with what became of the request, and does nothing. */
    Reply publish(Call call, PurchaseOrder order) {
        if (!call.timeIsKnown()) {
            return Reply.refused(MarketStatus.AGREED_TIME_UNKNOWN);
        }
        RequestId id = new RequestId(call.client(), order.message());
        Digest content = Digest.of(call.command().payload());
        Optional<ServiceRequest> known = book.get(id);
        if (known.isPresent()) {
            return known.get().terms().content().equals(content)
                    ? show(known.get())
                    : Reply.refused(MarketStatus.REQUEST_ID_ALREADY_USED);
        }
        Optional<Reply> notNew = refusalOfId(call, id);
        if (notNew.isPresent()) {
            return notNew.get();
        }
        if (!registry.knows(order.type())) {
            return Reply.refused(MarketStatus.TYPE_UNKNOWN);
        }
        Optional<ServiceOffer> offer = order.provider().isPresent()
                ? registry.offer(order.type(), order.provider().get())
                : route(call.client(), order);
        if (offer.isEmpty()) {
            return Reply.refused(MarketStatus.NOT_OFFERED);
        }
        Optional<MarketStatus> refusal = refusal(call, order, offer.get());
        return refusal.isPresent() ? Reply.refused(refusal.get()) : open(call, order, offer.get());
    }

    /**
     * An id below the floor is refused with the boot epoch before the latest that is accepted now, and not with that of the floor. Strangers
     * share the floor and could raise it above each new boot before its first request arrives. Nobody can have an id of a later boot than the
     * latest, and the floor reaches it only when thousands of requests have ended since.
     */
    private Optional<Reply> refusalOfId(Call call, RequestId id) {
        long latestMillis = (call.nowMicros() + MarketLimits.BOOT_AHEAD_MICROS_MAX) / MICROS_PER_MILLI;
        if (book.floor(id).covers(id.message())) {
            return Optional.of(Reply.refused(MarketStatus.REQUEST_ID_TOO_OLD, Long.toString(latestMillis - 1)));
        }
        return id.message().bootEpochMillis() > latestMillis
                ? Optional.of(Reply.refused(MarketStatus.REQUEST_ID_AHEAD_OF_TIME, Long.toString(latestMillis)))
                : Optional.empty();
    }

    /** Of those who may serve this buyer at the price paid, the one with the fewest requests open, then the senior. */
    private Optional<ServiceOffer> route(ClientId buyer, PurchaseOrder order) {
        return registry.offersOf(order.type())
                .filter(offer -> offer.price() == order.price())
                .filter(offer -> !offer.provider().equals(buyer))
                .filter(offer -> !standing.isRefused(offer.provider()))
                .map(offer -> new Competent(book.openOf(offer.provider()), offer))
                .min(Comparator.comparingLong(Competent::open)
                        .thenComparingLong(competent -> competent.offer.sinceSequence())
                        .thenComparing(competent -> competent.offer.provider()))
                .map(Competent::offer);
    }

    /** Somebody who offers what is asked for, with how many requests are open there. */
    private record Competent(long open, ServiceOffer offer) {}

    private Optional<MarketStatus> refusal(Call call, PurchaseOrder order, ServiceOffer offer) {
        if (standing.isRefused(offer.provider())) {
            return Optional.of(MarketStatus.PROVIDER_OUT_OF_SERVICE);
        }
        if (offer.provider().equals(call.client())) {
            return Optional.of(MarketStatus.BUYER_IS_THE_PROVIDER);
        }
        if (order.price() != offer.price()) {
            return Optional.of(MarketStatus.PRICE_IS_NOT_THE_QUOTE);
        }
        if (order.timeFrameMicros() != 0 && order.timeFrameMicros() < offer.timeFrameMicros()) {
            return Optional.of(MarketStatus.TIME_FRAME_TOO_SHORT);
        }
        if (!book.providerHasRoom(offer.provider())) {
            return Optional.of(MarketStatus.PROVIDER_BUSY);
        }
        if (!book.buyerHasRoom(call.client())) {
            return Optional.of(MarketStatus.QUOTA_EXHAUSTED);
        }
        return book.isFull() && book.yieldingTo(order.price(), call.nowMicros()).isEmpty()
                ? Optional.of(MarketStatus.MARKET_FULL)
                : Optional.empty();
    }

    private Reply open(Call call, PurchaseOrder order, ServiceOffer offer) {
        RequestId id = new RequestId(call.client(), order.message());
        long frame = order.timeFrameMicros() == 0 ? offer.leastTimeFrameMicros() : order.timeFrameMicros();
        RequestTerms terms = new RequestTerms(
                order.type(),
                offer.provider(),
                offer.price(),
                call.nowMicros(),
                Math.addExact(call.nowMicros(), frame),
                Digest.of(call.command().payload()));
        Optional<Reply> notHeld = Payments.hold(call, id, terms, order.coins());
        if (notHeld.isPresent()) {
            return notHeld.get();
        }
        if (book.isFull()) {
            end(call, book.yieldingTo(terms.price(), call.nowMicros()).orElseThrow());
        }
        ServiceRequest request = new ServiceRequest(id, terms, order.body(), Settlement.OPEN, Grievances.NONE);
        book.open(request);
        registry.use(call, new OfferKey(order.type(), offer.provider()));
        call.context().publish(Pushes.requests(order.type()), request.toWire().toByteString());
        return show(request);
    }

    Reply reply(Call call, RequestId id, long charge, ByteString goods) {
        Optional<ServiceRequest> found = book.get(id);
        if (found.isEmpty()) {
            return Reply.refused(MarketStatus.REQUEST_UNKNOWN);
        }
        ServiceRequest request = found.get();
        RequestTerms terms = request.terms();
        if (!request.provider().equals(call.client())) {
            return Reply.refused(MarketStatus.NOT_THE_PROVIDER);
        }
        if (request.state() == RequestState.REPLIED) {
            return Reply.refused(MarketStatus.ALREADY_REPLIED);
        }
        if (!request.isOpen() || call.nowMicros() >= terms.deadlineMicros()) {
            return Reply.refused(MarketStatus.DEADLINE_PASSED);
        }
        if (charge != terms.price()) { // nobody pays it: a program may still know an old price
            return Reply.refused(
                    charge > terms.price()
                            ? MarketStatus.CHARGE_ABOVE_THE_PRICE_AGREED
                            : MarketStatus.CHARGE_BELOW_THE_PRICE_AGREED);
        }
        Optional<Reply> notReleased = Payments.release(call, id, terms);
        if (notReleased.isPresent()) {
            return notReleased.get();
        }
        ServiceRequest replied = close(call, request, Settlement.replied(charge, call.nowMicros(), goods));
        call.context().emit(new RequestReplied(id, request.provider(), charge));
        return show(replied);
    }

    Reply lookUp(RequestId id) {
        return book.get(id).map(Requests::show).orElse(Reply.refused(MarketStatus.REQUEST_UNKNOWN));
    }

    /** The timeout reply of what is overdue, a bounded number at a time. */
    void expireOverdue(Call call) {
        for (int i = 0; i < MarketLimits.DUE_PER_ADVANCE; i++) {
            Optional<RequestId> overdue = book.overdue(call.nowMicros());
            if (overdue.isEmpty()) {
                return;
            }
            end(call, overdue.get());
        }
    }

    /** Ends an open request without a reply: the buyer has the price back. */
    private void end(Call call, RequestId id) {
        ServiceRequest request = book.get(id).orElseThrow();
        Payments.refund(call, id, request.terms());
        endUnpaid(call, request);
    }

    /** The ledger has given the price back at the deadline; nothing to do if the request ended before. */
    void refunded(Call call, RequestId id) {
        book.get(id).filter(ServiceRequest::isOpen).ifPresent(request -> {
            check(call.nowMicros() >= request.terms().deadlineMicros(), "%s is refunded before its deadline", id);
            endUnpaid(call, request);
        });
    }

    private void endUnpaid(Call call, ServiceRequest request) {
        close(call, request, Settlement.expired(call.nowMicros()));
        call.context()
                .emit(new RequestExpired(
                        request.id(), request.provider(), request.terms().price()));
    }

    private ServiceRequest close(Call call, ServiceRequest request, Settlement end) {
        ServiceRequest closed = book.close(request, end);
        call.context().publish(Pushes.replies(request.buyer()), closed.toWire().toByteString());
        return closed;
    }

    private static Reply show(ServiceRequest request) {
        return Reply.done(request.toWire().toByteString());
    }
}
