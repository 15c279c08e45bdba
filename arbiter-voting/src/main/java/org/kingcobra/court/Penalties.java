package org.kingcobra.court;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;

/**
 * What a refund costs. The seller pays twice the price, and the buyer a tenth. Both are burnt, so a claim brings no bounty.
 *
 * <p>A buyer who has found a defect can order it again and again. So equal orders bring at most one penalty more than the
 * seller was paid for them. Each further penalty then costs some buyer the whole price.
 */
final class Penalties {
    /**
     * The trades with one seller, type, price and order.
     *
     * @param uses the unsettled ones, and one more for {@link CourtRules#MEMORY} from the first case. At 0 all are forgotten
     */
    private record EqualOrders(int uses, long paid, long lost, boolean hadCase) {
        static final EqualOrders NONE = new EqualOrders(0, 0, 0, /* hadCase= */ false);

        long penalties() {
            return Math.min(lost, paid + 1);
        }

        EqualOrders used(int more) {
            return new EqualOrders(uses + more, paid, lost, hadCase);
        }
    }

    private record MemoryEnd(Digest order) {}

    private final Members members;
    private final Treasury treasury;
    private final ServiceMap<Digest, EqualOrders> orders;

    Penalties(Definition service, Members members, Treasury treasury) {
        this.members = members;
        this.treasury = treasury;
        orders = service.map("equal-orders", Digest.class, EqualOrders.class);
        service.timer(
                MemoryEnd.class, (end, call) -> store(end.order, get(end.order).used(-1)));
    }

    private static Digest key(DisputeWindows.Trade trade) {
        Matter matter = trade.matter();
        return Digest.hasher()
                .add(matter.accused().key())
                .add(matter.type().orElseThrow().number())
                .add(trade.price())
                .addSized(ByteString.copyFromUtf8(matter.offence()))
                .addSized(matter.request())
                .digest();
    }

    /** Each such trade must be {@linkplain #settle settled} once. */
    void open(DisputeWindows.Trade trade) {
        orders.update(key(trade), EqualOrders.NONE, old -> old.used(1));
    }

    /** Whether the trade has a price, and the seller has lost no equal order. */
    boolean isNewLoss(DisputeWindows.Trade trade) {
        return trade.price() > 0 && get(key(trade)).lost == 0;
    }

    /** Whether the trade has a price, and no equal order had a case. */
    boolean isNewCase(DisputeWindows.Trade trade) {
        return trade.price() > 0 && !get(key(trade)).hadCase;
    }

    /** Call it once the price has left its escrow. Returns the penalty that the seller has paid. */
    long settle(DisputeWindows.Trade trade, Optional<Verdict.Outcome> outcome, Invocation call) {
        Digest key = key(trade);
        boolean isLost = outcome.filter(Verdict.Outcome::isForClaimant).isPresent();
        boolean isRemembered = outcome.isPresent() && isNewCase(trade) && orders.size() < CourtLimits.DISPUTED_ORDERS;
        if (isRemembered) {
            call.after(CourtRules.MEMORY, new MemoryEnd(key));
        }
        EqualOrders before = get(key);
        EqualOrders after = new EqualOrders(
                before.uses - (isRemembered ? 0 : 1),
                before.paid + (isLost ? 0 : 1),
                before.lost + (isLost ? 1 : 0),
                before.hadCase || outcome.isPresent());
        store(key, after);
        if (isLost) {
            treasury.burn(
                    treasury.collectUpTo(trade.matter().claimant(), trade.claimCharge(), "charge for a refund", call),
                    call);
        }
        long due = (after.penalties() - before.penalties()) * CourtRules.PENALTY_FACTOR * trade.escrowed();
        long penalty = members.charge(trade.matter().accused(), due, "penalty for poor goods", call);
        treasury.burn(penalty, call);
        return penalty;
    }

    private EqualOrders get(Digest key) {
        return orders.get(key).orElseThrow();
    }

    private void store(Digest key, EqualOrders state) {
        if (state.uses == 0) {
            orders.remove(key);
        } else {
            orders.put(key, state);
        }
    }
}
