package org.kingcobra.court;

import java.time.Duration;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Standing;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.request.ServiceRequest;

/**
 * Chooses the trades that the test for poor goods observes. Keys and free trades cost nothing, so it takes only paid trades of
 * members, one of each buyer and seller at a time. The next comes a day later, or 30 days after a bad one.
 * The choice never depends on the goods, so the test keeps its bound.
 */
final class TradeSamples {
    private static final Duration PAUSE = Duration.ofDays(1);

    private record SampledPair(ClientId seller, ClientId buyer) {}

    private final Members members;
    private final ServiceMap<SampledPair, Done> pausing;

    TradeSamples(Definition service, Members members) {
        this.members = members;
        pausing = service.map("sampled-pairs", SampledPair.class, Done.class);
        service.timer(SampledPair.class, (pair, call) -> pausing.remove(pair));
    }

    /** Returns whether the test observes this reply. If so, {@link #settled} must follow. */
    boolean take(ServiceRequest request) {
        SampledPair pair = new SampledPair(request.provider(), request.buyer());
        if (request.terms().price() == 0 || members.standing(pair.buyer) != Standing.GOOD || pausing.contains(pair)) {
            return false;
        }
        pausing.put(pair, Done.DONE);
        return true;
    }

    void settled(Matter matter, boolean isBad, Invocation call) {
        call.after(isBad ? CourtRules.MEMORY : PAUSE, new SampledPair(matter.accused(), matter.claimant()));
    }
}
