package org.kingcobra.court;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;

/**
 * The penalties of a refund. The seller pays twice the price, and the buyer a tenth. Both are burnt, so a claim brings
 * no bounty.
 *
 * <p>A buyer who has found a defect can order it again and again. So equal trades bring at most one penalty more than the
 * seller was paid for them. Trades are equal only if their goods are, so a mended defect costs nothing more.
 */
final class Penalties {
    /**
     * The trades with one seller, type, price, order and reply.
     *
     * @param uses the unsettled ones, and one more for {@link CourtRules#MEMORY} from the first loss. At 0 all are forgotten
     */
    private record EqualTrades(int uses, long paid, long lost) {
        static final EqualTrades NONE = new EqualTrades(0, 0, 0);

        long penalties() {
            return Math.min(lost, paid + 1);
        }

        EqualTrades used(int more) {
            return new EqualTrades(uses + more, paid, lost);
        }
    }

    private record TradesForgotten(Digest trade) {}

    private record OrderForgotten(Digest order) {}

    private final Stakes stakes;
    private final Treasury treasury;
    private final ServiceMap<Digest, EqualTrades> trades;

    /** For each order that had a case, with any reply, whether the seller has lost one. */
    private final ServiceMap<Digest, Boolean> disputedOrders;

    Penalties(Definition service, Stakes stakes, Treasury treasury) {
        this.stakes = stakes;
        this.treasury = treasury;
        trades = service.map("equal-trades", Digest.class, EqualTrades.class);
        disputedOrders = service.map("disputed-orders", Digest.class, Boolean.class);
        service.timer(
                TradesForgotten.class,
                (end, call) -> store(end.trade, get(end.trade).used(-1)));
        service.timer(OrderForgotten.class, (end, call) -> disputedOrders.remove(end.order));
    }

    private static Digest.Hasher order(DisputeWindows.Trade trade) {
        Matter matter = trade.matter();
        return Digest.hasher()
                .add(matter.accused().key())
                .add(matter.type().orElseThrow().number())
                .add(trade.price())
                .addSized(ByteString.copyFromUtf8(matter.offence()))
                .addSized(matter.request());
    }

    private static Digest key(DisputeWindows.Trade trade) {
        return order(trade)
                .addSized(trade.matter().reply().orElse(ByteString.EMPTY))
                .digest();
    }

    /** Each such trade must be {@linkplain #settle settled} once. */
    void open(DisputeWindows.Trade trade) {
        trades.update(key(trade), EqualTrades.NONE, old -> old.used(1));
    }

    /** Whether the trade has a price, and the seller has lost no equal order. */
    boolean isNewLoss(DisputeWindows.Trade trade) {
        return trade.price() > 0 && !disputedOrders.getOrDefault(order(trade).digest(), false);
    }

    /** Whether the trade has a price, and no equal order had a case. */
    boolean isNewCase(DisputeWindows.Trade trade) {
        return trade.price() > 0 && !disputedOrders.contains(order(trade).digest());
    }

    /** Call it once the price has left its escrow. Returns the penalty that the seller has paid. */
    long settle(DisputeWindows.Trade trade, Optional<Verdict.Outcome> outcome, Invocation call) {
        boolean isLost = outcome.filter(Verdict.Outcome::isForClaimant).isPresent();
        if (outcome.isPresent() && trade.price() > 0) {
            rememberCase(order(trade).digest(), isLost, call);
        }
        Digest key = key(trade);
        EqualTrades before = get(key);
        boolean isRemembered =
                isLost && before.lost == 0 && trade.escrowed() > 0 && trades.size() < CourtLimits.DISPUTED_ORDERS;
        if (isRemembered) {
            call.after(CourtRules.MEMORY, new TradesForgotten(key));
        }
        EqualTrades after = new EqualTrades(
                before.uses - (isRemembered ? 0 : 1), before.paid + (isLost ? 0 : 1), before.lost + (isLost ? 1 : 0));
        store(key, after);
        if (isLost) {
            treasury.burn(
                    treasury.collectUpTo(trade.matter().claimant(), trade.claimCharge(), "charge for a refund", call),
                    call);
        }
        long due = (after.penalties() - before.penalties()) * CourtRules.PENALTY_FACTOR * trade.escrowed();
        return stakes.fine(trade.matter().accused(), due, call);
    }

    private void rememberCase(Digest order, boolean isLost, Invocation call) {
        if (disputedOrders.contains(order)) {
            disputedOrders.update(order, false, wasLost -> wasLost || isLost);
        } else if (disputedOrders.size() < CourtLimits.DISPUTED_ORDERS) {
            disputedOrders.put(order, isLost);
            call.after(CourtRules.MEMORY, new OrderForgotten(order));
        }
    }

    private EqualTrades get(Digest key) {
        return trades.get(key).orElseThrow();
    }

    private void store(Digest key, EqualTrades state) {
        if (state.uses == 0) {
            trades.remove(key);
        } else {
            trades.put(key, state);
        }
    }
}
