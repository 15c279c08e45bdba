package org.kingcobra.court;

import com.google.common.math.LongMath;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;

/**
 * The unsettled trades of each seller, and the cover for their penalties. If the bond is too small for that, the court withholds
 * earnings. So a seller gets only money that it would keep if it lost all those trades.
 *
 * <p>The court must not refuse orders for lack of cover, because a rival could use it up with orders that are refunded.
 */
final class Stakes {
    /** @param arrears penalties that the seller could not pay. They lapse with its last unsettled trade */
    private record Unsettled(int trades, long prices, long withheld, long arrears) {
        static final Unsettled NONE = new Unsettled(0, 0, 0, 0);

        Unsettled plusTrades(int count, long price) {
            return new Unsettled(trades + count, prices + count * price, withheld, arrears);
        }

        Unsettled plusWithheld(long amount) {
            return new Unsettled(trades, prices, withheld + amount, arrears);
        }

        long stake() {
            return LongMath.saturatedMultiply(CourtRules.PENALTY_FACTOR, prices);
        }
    }

    private final Members members;
    private final Treasury treasury;
    private final ServiceMap<ClientId, Unsettled> unsettled;

    Stakes(Definition service, Members members, Treasury treasury) {
        this.members = members;
        this.treasury = treasury;
        unsettled = service.map("stakes", ClientId.class, Unsettled.class);
    }

    void add(ClientId seller, long price) {
        unsettled.put(seller, of(seller).plusTrades(1, price));
    }

    /**
     * Ends a trade, and pays out the earnings that the other trades do not need as cover.
     *
     * @param earned the amount that the trade has just brought the seller
     * @return the part of it that is withheld
     */
    long remove(ClientId seller, long price, long earned, Invocation call) {
        Unsettled rest = of(seller).plusTrades(-1, price);
        long lack = Math.max(0, rest.stake() - members.bond(seller)) - rest.withheld;
        long taken =
                lack > 0 ? treasury.collectUpTo(seller, Math.min(lack, earned), "cover for unsettled sales", call) : 0;
        long freed = Math.max(0, -lack);
        treasury.pay(seller, freed, call);
        if (rest.trades == 0) {
            unsettled.remove(seller);
        } else {
            unsettled.put(seller, rest.plusWithheld(taken - freed));
        }
        return taken;
    }

    /** Takes up to an amount from withheld earnings, then from free coins, and then from the bond. Returns the amount taken. */
    long charge(ClientId seller, long amount, String reference, Invocation call) {
        Unsettled old = of(seller);
        long taken = Math.min(amount, old.withheld);
        if (taken > 0) {
            unsettled.put(seller, old.plusWithheld(-taken));
        }
        return taken + members.charge(seller, amount - taken, reference, call);
    }

    /** Burns a penalty and any arrears, as far as the seller can pay, and returns that amount. {@link #remove} must follow. */
    long fine(ClientId seller, long penalty, Invocation call) {
        long due = penalty + of(seller).arrears;
        if (due == 0) {
            return 0;
        }
        long paid = charge(seller, due, "penalty for poor goods", call);
        treasury.burn(paid, call);
        unsettled.update(
                seller, Unsettled.NONE, old -> new Unsettled(old.trades, old.prices, old.withheld, due - paid));
        return paid;
    }

    private Unsettled of(ClientId seller) {
        return unsettled.getOrDefault(seller, Unsettled.NONE);
    }

    int trades(ClientId seller) {
        return of(seller).trades;
    }

    /** The part of the bond that stands for penalties. */
    long staked(ClientId seller) {
        return Math.min(members.bond(seller), of(seller).stake());
    }

    /** The withheld earnings of all sellers. */
    long held() {
        return unsettled.values().mapToLong(Unsettled::withheld).sum();
    }
}
