package org.kingcobra.court;

import org.apiguardian.api.API;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.service.Services;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.MarketService.MarketCourt;

/**
 * The replicated service that settles disputes between clients, and sanctions clients that misbehave.
 *
 * <p>The court handles the {@link CourtCommands}, the {@link Disputes} of other services, and their charges of an
 * {@link Offense}. It requires the ledger, and integrates with the market and sensor fusion if they are mounted.
 * Four principles guide its decisions:
 *
 * <ol>
 *   <li>Whatever code can verify, such as the proof of a double spend, is decided automatically.
 *   <li>Questions that require judgment, such as the quality of goods, go to a panel of arbiters. A panel can err, so
 *       its verdict settles only that case and counts as one observation.
 *   <li>Repeated misbehavior is detected by one sequential statistical test (CUSUM) over such observations.
 *   <li>Advisory data, such as quality of service, reputation scores and notes on unusual prices, helps clients choose
 *       partners and never causes a sanction.
 * </ol>
 *
 * <p>This class is thread-safe.
 */
@API(status = API.Status.STABLE)
public final class Court {
    /**
     * The court's tag. It is higher than those of the ledger, fusion and the market, so the court receives their
     * events.
     */
    public static final int TAG = MarketCourt.COURT_TAG;

    /** The name of the service, as in the paths of the HTTP gateway. */
    public static final String NAME = "court";

    /** The {@link CourtLimits} that tests make smaller. */
    record Capacity(int members, int arbiters) {
        static final Capacity DEFAULT = new Capacity(CourtLimits.MEMBERS, CourtLimits.ARBITERS);
    }

    private Court() {}

    /**
     * Returns the mount of a court. All replicas of a group need the same rules.
     *
     * @param rules the court's settings
     * @return the mount, for a group that also has the ledger
     */
    public static Mount mount(CourtRules rules) {
        return mount(rules, Capacity.DEFAULT);
    }

    static Mount mount(CourtRules rules, Capacity capacity) {
        return Services.mount(TAG, NAME, service -> new CourtService(service, rules, capacity));
    }

    /**
     * The mounts of a ledger, a market and a court, which share the court's authority and asset.
     * In the first asset, the market has its grant from the start. In another one, the issuer must send
     * {@code new Money.Grant(MarketService.TAG, true).in(asset)}. The court needs no grant.
     *
     * @param rules the court's settings
     * @param money the ledger's settings
     * @return the three mounts
     */
    @API(status = API.Status.EXPERIMENTAL)
    public static Mount[] withMarket(CourtRules rules, LedgerConfiguration money) {
        LedgerConfiguration granted = rules.asset().equals(Asset.FIRST) ? money.withGrant(MarketService.TAG) : money;
        return new Mount[] {Ledger.mount(granted), MarketService.mount(rules.authority(), rules.asset()), mount(rules)};
    }
}
