package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.mac.MacCoin;
import org.kingcobra.market.MarketClient;
import org.kingcobra.market.MarketCommands.DeclineRequest;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.LookUpRequest;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MessageIds;
import org.kingcobra.market.OrderTerms;
import org.kingcobra.market.PurchaseOrder;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.ServiceRequest.RequestState;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;

/**
 * Offers and requests. Most are answered, and the others are declined or expire. If the goods have a dispute window, buyers
 * dispute poor goods and expiries. They accept good ones, or let the window end.
 */
final class TradeActivity extends Activity {
    static final ByteString GOOD = ByteString.copyFromUtf8("good");

    /** With so few honest defects, three bad trades in a row raise an alarm. A short run then reaches one. */
    static final int DEFECT_PERMILLE = 1;

    private static final TypeId TYPE = new TypeId(1);
    private static final ByteString POOR = ByteString.copyFromUtf8("poor");
    private static final int READINGS_MAX = 8;
    private static final int HIGH_WARRANTY_PERCENT = 300;

    /** A buyer remembers a purchase until it has looked it up. */
    private static final int PURCHASES_AT_ONCE = 2;

    private final Optional<CourtActivity> court;
    private final PaymentActivity paying;
    private final MessageIds ids;
    private final ArrayDeque<ServiceRequest> orders = new ArrayDeque<>();
    private final ArrayDeque<RequestId> bought = new ArrayDeque<>();

    /** @param court present if the goods have a dispute window */
    TradeActivity(
            Role role, Client client, RandomStream random, PaymentActivity paying, Optional<CourtActivity> court) {
        super(role, client, random);
        this.court = court;
        MarketClient market = new MarketClient(client);
        this.paying = paying;
        this.ids = MessageIds.of(role.id(), -1, () -> role.calendar().nowMicros() / 1_000);
        market.onRequests(TYPE, orders::add);
        market.onReplies(this::inspect);
        role.outbox().retry(client, PurchaseOrder.class).forEach(this::remember);
    }

    @Override
    void go() {
        if (role.isFounder()) {
            TypeTerms terms = TypeTerms.NONE
                    .withDefectPermille(DEFECT_PERMILLE)
                    .withDisputeWindowMicros(court.isPresent() ? micros(READINGS_MAX) : 0);
            once("type", () -> new DefineType(TYPE, "translation", Optional.empty(), terms));
        }
        long timeFrame = micros(1 + random.below(READINGS_MAX));
        once(
                "offer",
                () -> new RegisterOffer(
                        TYPE,
                        "seller-" + role.me(),
                        PaymentActivity.VALUE,
                        timeFrame,
                        Optional.empty(),
                        role.isRival() ? Optional.of(HIGH_WARRANTY_PERCENT) : Optional.empty(),
                        Optional.of(Long.MAX_VALUE)));
        if (!orders.isEmpty()) {
            deliver();
        } else if (random.below(READINGS_MAX) == 0) {
            Optional.ofNullable(bought.poll()).ifPresent(this::lookUp);
        } else if (bought.size() < PURCHASES_AT_ONCE && random.below(2) == 0) {
            paying.take().ifPresent(this::buy);
        }
    }

    private long micros(int readings) {
        return Math.min(
                MarketLimits.TIME_FRAME_MICROS_MAX, readings * role.calendar().readingMicros());
    }

    private void buy(MacCoin coin) {
        PurchaseOrder order = new PurchaseOrder(
                ids.next(),
                TYPE,
                random.below(4) > 0 ? Optional.of(seller()) : Optional.empty(),
                PaymentActivity.VALUE,
                random.below(2) == 0 && coin.denomination() == PaymentActivity.VALUE ? List.of(coin.id()) : List.of(),
                0,
                ByteString.copyFromUtf8(
                        random.below(3) == 0 ? "the usual" : "text " + coin.id().serial()),
                terms());
        remember(role.outbox().send(client, order));
    }

    private void remember(CompletableFuture<Answer<ServiceRequest>> order) {
        role.expect(order.thenAccept(answer -> answer.value().ifPresent(request -> bought.add(request.id()))));
    }

    /** Some orders sign a warranty that not every seller gives, or terms that the type does not have. */
    private Optional<OrderTerms> terms() {
        return switch (random.below(16)) {
            case 0 -> Optional.of(OrderTerms.DEFAULT.withWarrantyPercent(HIGH_WARRANTY_PERCENT));
            case 1 -> Optional.of(OrderTerms.of(TypeTerms.NONE));
            default -> Optional.empty();
        };
    }

    /** Half of the orders go to one cheating seller, so that its score rises. */
    private ClientId seller() {
        return role.me() != 1 && random.below(2) == 0 ? role.all().get(1) : role.other(random);
    }

    /** Answers the oldest or the newest order, if there is one. */
    void deliver() {
        ServiceRequest order = random.below(2) == 0 ? orders.pollFirst() : orders.pollLast();
        if (order == null) {
            return;
        }
        boolean isPoor = role.isCheatingSeller() && random.below(4) > 0;
        role.expect(
                random.below(8) == 0
                        ? client.submit(new DeclineRequest(order.id(), "sold out"))
                        : client.submit(new ReplyToRequest(order.id(), PaymentActivity.VALUE, isPoor ? POOR : GOOD)));
    }

    private void lookUp(RequestId request) {
        role.expect(client.submit(new LookUpRequest(request))
                .thenAccept(answer -> answer.value().ifPresent(this::inspect)));
    }

    private void inspect(ServiceRequest request) {
        if (court.isEmpty() || request.state() == RequestState.OPEN || request.state() == RequestState.DECLINED) {
            return;
        }
        if (role.isRival() || !request.settlement().reply().equals(GOOD)) {
            court.get().dispute(request.id());
        } else if (random.below(2) == 0) {
            send(new AcceptGoods(request.id()));
        }
    }
}
