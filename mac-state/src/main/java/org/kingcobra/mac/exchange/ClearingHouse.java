package org.kingcobra.mac.exchange;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.common.collect.Lists;
import com.google.common.math.LongMath;
import com.google.common.primitives.ImmutableLongArray;
import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.Leases;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.exchange.LimitOrder.TimeInForce;
import org.kingcobra.mac.exchange.OrderBook.Placement;
import org.kingcobra.mac.exchange.wire.OpenOrderState;
import org.kingcobra.mac.exchange.wire.OrderRemoval;

/**
 * Backs each resting order with shares or escrowed coins, and settles delivery versus payment. Coins go straight from
 * buyer to seller, so their trails show each trade.
 */
final class ClearingHouse {
    /** The payee of a resting bid's escrow. No signature verifies under this key. */
    private static final ClientId NOBODY = new ClientId(ByteString.copyFrom(new byte[ClientId.BYTES]));

    private static final int ESCROW_STEPS = 512;
    private static final int COIN_STEPS = 8;
    private static final int EXPIRIES_PER_ADVANCE = 16;

    /** An order as it was placed, and the coins that a bid has left. */
    private record OpenOrder(LimitOrder placed, long deadlineMicros, ImmutableLongArray coins) {
        static final Codec<OpenOrder> CODEC = Codec.message(
                OpenOrderState.parser(),
                open -> OpenOrderState.newBuilder()
                        .setPlaced(open.placed.toWire())
                        .setDeadlineMicros(open.deadlineMicros)
                        .addAllCoins(open.coins.asList())
                        .build(),
                wire -> new OpenOrder(
                        LimitOrder.of(wire.getPlaced()),
                        wire.getDeadlineMicros(),
                        ImmutableLongArray.copyOf(wire.getCoinsList())));

        OpenOrder withCoins(int from, int to) {
            return new OpenOrder(placed, deadlineMicros, coins.subArray(from, to));
        }

        OpenOrder trimmed() {
            return new OpenOrder(placed, deadlineMicros, coins.trimmed());
        }

        List<CoinId> coinIds() {
            return Lists.transform(coins.asList(), CoinId::new);
        }

        EscrowId escrow() {
            return new EscrowId(StockExchange.TAG, Codec.LONG.encode(placed.id()));
        }
    }

    private final OrderBook book;
    private final ReplicatedMap<Long, OpenOrder> open;
    private final ReplicatedMap<String, Long> freeShares;
    private final Leases<Long> places;
    private final long lifetimeMicros;
    private final WorkMeter work;

    ClearingHouse(StateSpace space, OrderBook book, Leases.Terms terms) {
        this.book = book;
        open = space.map("open", Codec.LONG, OpenOrder.CODEC);
        freeShares = space.map("shares", Codec.STRING, Codec.LONG);
        places = new Leases<>(space, "places", Codec.LONG, terms);
        lifetimeMicros = terms.idleMicros();
        work = space.work();
    }

    long shares(String symbol, ClientId owner) {
        return freeShares.getOrDefault(account(symbol, owner), 0L);
    }

    void addShares(String symbol, ClientId owner, long change) {
        String account = account(symbol, owner);
        long shares = Math.addExact(freeShares.getOrDefault(account, 0L), change);
        check(shares >= 0, "%s has %s shares", account, shares);
        if (shares == 0) {
            freeShares.remove(account);
        } else {
            freeShares.put(account, shares);
        }
    }

    private static String account(String symbol, ClientId owner) {
        return symbol + " " + HexFormat.of().formatHex(owner.key().toByteArray());
    }

    boolean isOwner(long id, ClientId client) {
        return places.owner(id).equals(Optional.of(client));
    }

    void cancel(long id, String reason, Context context) {
        close(book.cancel(open.get(id).orElseThrow().placed()).orElseThrow(), reason, context);
    }

    /** All orders live equally long, so the lowest id expires first. */
    void expire(long nowMicros, Context context) {
        for (int i = 0;
                i < EXPIRIES_PER_ADVANCE
                        && !open.isEmpty()
                        && open.view().firstEntry().getValue().deadlineMicros() <= nowMicros;
                i++) {
            cancel(open.view().firstKey(), "expired", context);
        }
    }

    /** Returns the backing of an order that has left the book, and tells its owner why. */
    private void close(LimitOrder remainder, String reason, Context context) {
        if (remainder.buys()) {
            unlock(open.get(remainder.id()).orElseThrow(), context);
        } else {
            addShares(remainder.symbol(), remainder.owner(), remainder.quantity());
        }
        forget(remainder.id());
        context.publish(
                StockExchange.CANCELLATIONS_TOPIC,
                OrderRemoval.newBuilder()
                        .setOrder(remainder.toWire())
                        .setReason(reason)
                        .build()
                        .toByteString());
    }

    private void forget(long id) {
        open.remove(id);
        places.owner(id).ifPresent(owner -> places.close(id)); // a displaced order has lost its place already
    }

    private LedgerStatus lock(OpenOrder bid, Context context) {
        charge(bid);
        return context.service(Ledger.class)
                .hold(bid.escrow(), bid.placed().owner(), NOBODY, bid.coinIds(), bid.deadlineMicros());
    }

    private void charge(OpenOrder bid) {
        work.spend(ESCROW_STEPS + (long) COIN_STEPS * bid.coins().length());
    }

    /** Does nothing if the escrow has ended, as it does at the deadline. */
    private void unlock(OpenOrder bid, Context context) {
        charge(bid);
        context.service(Ledger.class).refund(bid.escrow());
    }

    private static int cost(LimitOrder order) {
        return Math.toIntExact(Math.multiplyExact(order.price(), order.quantity()));
    }

    /** Clears one incoming order. After a refusal, the host undoes the whole command. */
    final class Taker implements OrderBook.Clearing {
        private final LimitOrder order;
        private final Ordered command;
        private final Context context;
        private OpenOrder incoming;
        private LedgerStatus payment = LedgerStatus.DONE;
        private int ordersMet;
        private int coinsMet;

        Taker(LimitOrder order, ImmutableLongArray coins, Ordered command, Context context) {
            this.order = order;
            this.command = command;
            this.context = context;
            long lifetime = Math.min(
                    lifetimeMicros,
                    context.service(Ledger.class).configuration().budget().escrowMicros());
            incoming = new OpenOrder(order, LongMath.saturatedAdd(command.agreedTimeMicros(), lifetime), coins);
        }

        Answer<Placement> place(TimeInForce timeInForce) {
            Placement placement = book.place(order, timeInForce, this);
            if (hasFailedToPay()) {
                return Answer.refused(payment, "");
            }
            placement.fills().stream()
                    .filter(fill -> book.remainder(fill).isEmpty())
                    .forEach(fill -> forget(fill.id()));
            if (!order.buys()) {
                addShares(
                        order.symbol(),
                        order.owner(),
                        (placement.rests() ? 0 : placement.remainder()) - order.quantity());
            }
            return placement.rests() ? rest(placement) : Answer.done(placement);
        }

        private boolean hasFailedToPay() {
            return order.buys() && !payment.isDone();
        }

        @Override
        public boolean mayContinue() {
            return !hasFailedToPay()
                    && ordersMet < StockExchange.MATCHES_MAX
                    && coinsMet < StockExchange.ORDER_TICKS_MAX;
        }

        @Override
        public boolean settle(LimitOrder fill) {
            OpenOrder maker = open.get(fill.id()).orElseThrow();
            if (hasExpired(maker)) {
                return false;
            }
            OpenOrder bid = order.buys() ? incoming : maker;
            OpenOrder paid = bid.withCoins(0, cost(fill));
            Ledger ledger = context.service(Ledger.class);
            charge(order.buys() ? paid : maker);
            payment = order.buys()
                    ? ledger.pay(order.owner(), fill.owner(), paid.coinIds(), command)
                    : ledger.releasePart(maker.escrow(), order.owner(), cost(fill), command);
            if (!payment.isDone()) {
                return false;
            }
            count(maker);
            addShares(order.symbol(), bid.placed().owner(), fill.quantity());
            OpenOrder rest = bid.withCoins(cost(fill), bid.coins().length());
            if (order.buys()) {
                incoming = rest;
            } else {
                open.put(fill.id(), rest.trimmed());
            }
            return true;
        }

        @Override
        public void cancelled(LimitOrder resting) {
            OpenOrder maker = open.get(resting.id()).orElseThrow();
            count(maker);
            String reason = resting.owner().equals(order.owner()) ? "self-trade" : payment.name();
            close(resting, hasExpired(maker) ? "expired" : reason, context);
        }

        private boolean hasExpired(OpenOrder maker) {
            return maker.deadlineMicros() <= command.agreedTimeMicros();
        }

        private void count(OpenOrder maker) {
            ordersMet++;
            coinsMet += maker.coins().length();
        }

        private Answer<Placement> rest(Placement placement) {
            Leases.Outcome<Long> place =
                    places.open(order.id(), order.owner(), command.agreedTimeMicros(), context::stake);
            if (place.admission() != Leases.Admission.ADMITTED) {
                return Answer.refused(
                        place.admission() == Leases.Admission.FULL
                                ? ExchangeStatus.BOOK_IS_FULL
                                : ExchangeStatus.TOO_MANY_OPEN_ORDERS,
                        "");
            }
            place.displaced().ifPresent(id -> cancel(id, "displaced", context));
            OpenOrder resting =
                    incoming.withCoins(0, order.buys() ? cost(order.withQuantity(placement.remainder())) : 0);
            open.put(order.id(), resting.trimmed());
            check(open.size() == places.size(), "%s open orders have %s places", open.size(), places.size());
            LedgerStatus locked = order.buys() ? lock(resting, context) : LedgerStatus.DONE;
            return locked.isDone() ? Answer.done(placement) : Answer.refused(locked, "");
        }
    }
}
