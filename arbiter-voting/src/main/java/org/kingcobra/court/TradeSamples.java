package org.kingcobra.court;

import com.google.protobuf.ByteString;
import java.time.Duration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Standing;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceIndex;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.market.ServiceRequest;

/**
 * Selects which trades count in the statistical test for sellers that deliver poor goods.
 *
 * <p>An attacker can create keys and free trades at no cost, so only paid trades by members are sampled. Each pair of
 * buyer account and seller has one sampled trade at a time. The next sample follows a day later, or 30 days later after
 * a bad outcome. The selection never depends on the delivered goods, which preserves the statistical test's bound on
 * false alarms.
 */
final class TradeSamples {
    private static final Duration PAUSE = Duration.ofDays(1);

    private record SampledPair(ClientId seller, ClientId buyer) {}

    private record OrderForgotten(Digest order) {}

    private final Members members;

    /** The value has the buyer's account in place of its key. */
    private final ServiceMap<SampledPair, SampledPair> pausing;

    private final ServiceIndex<SampledPair, SampledPair, SampledPair> byAccount;

    /** For each paid order that had a case, whether the seller has lost one. A buyer can order one defect again and again. */
    private final ServiceMap<Digest, Boolean> disputedOrders;

    TradeSamples(Definition service, Members members) {
        disputedOrders = service.map("disputed-orders", Digest.class, Boolean.class);
        service.timer(OrderForgotten.class, (end, call) -> disputedOrders.remove(end.order));
        this.members = members;
        pausing = service.map("sampled-pairs", SampledPair.class, SampledPair.class);
        byAccount = pausing.index("sampled-accounts", SampledPair.class, pair -> pair);
        service.timer(SampledPair.class, (pair, call) -> pausing.remove(pair));
    }

    /** Returns whether the test observes this reply. If so, {@link #settled} must follow. */
    boolean take(ServiceRequest request) {
        SampledPair pair = new SampledPair(request.provider(), request.buyer());
        SampledPair ofAccount = new SampledPair(pair.seller, members.account(pair.buyer));
        if (request.terms().price() == 0
                || members.standing(pair.buyer) != Standing.GOOD
                || pausing.contains(pair)
                || byAccount.withKey(ofAccount).size() > 0) {
            return false;
        }
        pausing.put(pair, ofAccount);
        return true;
    }

    void settled(Matter matter, boolean isBad, Invocation call) {
        call.afterRunningTime(isBad ? CourtRules.MEMORY : PAUSE, new SampledPair(matter.accused(), matter.claimant()));
    }

    /** Whether the trade has a price, and the seller has lost no equal order. */
    boolean isNewLoss(Matter matter, long price) {
        return price > 0 && !disputedOrders.getOrDefault(order(matter, price), false);
    }

    /** Notes a case, or its end. Returns whether the trade has a price, and no equal order had a case. */
    boolean addCase(Matter matter, long price, boolean isLost, Invocation call) {
        Digest order = order(matter, price);
        boolean isNew = price > 0 && !disputedOrders.contains(order);
        if (isNew) {
            call.afterRunningTime(CourtRules.MEMORY, new OrderForgotten(order));
        }
        if (price > 0) {
            disputedOrders.update(order, false, wasLost -> wasLost || isLost);
        }
        return isNew;
    }

    private static Digest order(Matter matter, long price) {
        return Digest.hasher()
                .add(matter.accused().key())
                .add(matter.type().orElseThrow().number())
                .add(price)
                .addSized(ByteString.copyFromUtf8(matter.offense()))
                .addSized(matter.request())
                .digest();
    }
}
