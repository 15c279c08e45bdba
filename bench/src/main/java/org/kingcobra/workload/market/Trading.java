package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.kingcobra.arbiter.Claim;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.mac.MacCoin;
import org.kingcobra.request.Complaint;
import org.kingcobra.request.MarketClient;
import org.kingcobra.request.MarketLimits;
import org.kingcobra.request.MessageIds;
import org.kingcobra.request.PurchaseOrder;
import org.kingcobra.request.RequestId;
import org.kingcobra.request.RequestState;
import org.kingcobra.request.ServiceRequest;
import org.kingcobra.request.TypeId;
import org.kingcobra.sim.kernel.RandomStream;
import org.kingcobra.workload.market.Participant.Activity;
import org.kingcobra.workload.market.Participant.Place;

/** Offers and requests: some are answered or declined. Others run out, and their buyers complain. */
final class Trading implements Activity {
    private static final TypeId TYPE = new TypeId(1);
    private static final ByteString GOODS = ByteString.copyFromUtf8("goods");

    private final Place place;
    private final RandomStream random;
    private final MarketClient market;
    private final Paying paying;
    private final MessageIds ids;
    private final ArrayDeque<ServiceRequest> orders = new ArrayDeque<>();
    private final ArrayDeque<RequestId> bought = new ArrayDeque<>();

    Trading(Place place, Client client, RandomStream random, Paying paying) {
        this.place = place;
        this.random = random;
        this.market = new MarketClient(client);
        this.paying = paying;
        this.ids = MessageIds.of(place.id(), -1, () -> place.calendar().nowMicros() / 1_000);
        market.onRequests(TYPE, request -> {
            if (request.provider().equals(place.id())) {
                orders.add(request);
            }
        });
        market.onReplies(this::complainIfExpired);
        place.expect(market.settle()
                .thenAccept(settled ->
                        settled.forEach(one -> one.answer().value().ifPresent(request -> bought.add(request.id())))));
    }

    @Override
    public void go() {
        if (place.isFounder()) {
            place.once("type", () -> market.defineType(TYPE, "translation").thenApply(Answer::isDone));
        }
        long timeFrame =
                Math.min(MarketLimits.TIME_FRAME_MICROS_MAX, place.calendar().readingMicros() * (1 + random.below(4)));
        place.once(
                "offer",
                () -> market.offer(TYPE, "seller-" + place.me(), Paying.VALUE, timeFrame)
                        .thenApply(Answer::isDone));
        switch (random.below(6)) {
            case 0, 1 -> paying.take().ifPresent(this::buy);
            case 2, 3 -> Optional.ofNullable(orders.poll()).ifPresent(this::deliver);
            default -> Optional.ofNullable(bought.poll()).ifPresent(this::lookUp);
        }
    }

    private void buy(MacCoin coin) {
        PurchaseOrder order = new PurchaseOrder(
                ids.next(),
                TYPE,
                random.below(2) == 0 ? Optional.of(place.other(random)) : Optional.empty(),
                Paying.VALUE,
                List.of(coin.id()),
                0,
                ByteString.EMPTY,
                Optional.empty());
        place.expect(market.request(order)
                .thenAccept(answer -> answer.value().ifPresent(request -> bought.add(request.id()))));
    }

    private void deliver(ServiceRequest order) {
        place.expect(
                random.below(8) == 0
                        ? market.decline(order.id(), "sold out")
                        : market.reply(order.id(), Paying.VALUE, GOODS));
    }

    private void lookUp(RequestId request) {
        place.expect(market.lookUp(request).thenAccept(answer -> answer.value().ifPresent(this::complainIfExpired)));
    }

    private void complainIfExpired(ServiceRequest request) {
        if (request.state() == RequestState.EXPIRED) {
            place.expect(market.report(new Complaint(
                    request.provider(), Optional.of(request.id()), List.of(Claim.NOT_ANSWERED.attachment()))));
        }
    }
}
