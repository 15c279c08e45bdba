package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.TypeId;

/** The four rules of a trade as sums. It learns the commands and the outcomes of cases, and predicts all money. */
final class TradeModel {
    static final long FEE = 5;

    /** An order, from its placement until its money has moved. */
    static final class Deal {
        final ServiceRequest request;
        boolean isDelivered;
        boolean isDisputed;
        long windowEndMicros;

        Deal(ServiceRequest request) {
            this.request = request;
        }

        long lockedWarranty() {
            return isDelivered ? request.terms().warranty() : 0;
        }
    }

    final Map<RequestId, Deal> deals = new LinkedHashMap<>();

    private final Map<ClientId, Long> wealth = new TreeMap<>();
    private final Map<Long, Long> feesByCase = new TreeMap<>();
    private final Table<ClientId, TypeId, Long> lossLeft = TreeBasedTable.create();

    void add(ClientId key, long amount) {
        wealth.merge(key, amount, Long::sum);
    }

    /** The coins and the bond of a key, locked or not. */
    long wealth(ClientId key) {
        return wealth.getOrDefault(key, 0L);
    }

    long locked(ClientId key) {
        long sum = 0;
        for (Deal deal : deals.values()) {
            boolean holdsFee = deal.request.terms().typeTerms().isDisputable() && !deal.isDisputed;
            sum += deal.request.buyer().equals(key) ? deal.request.terms().price() + (holdsFee ? FEE : 0) : 0;
            sum += deal.request.provider().equals(key) ? deal.lockedWarranty() : 0;
        }
        return sum;
    }

    void limitLoss(ClientId seller, TypeId type, long amount) {
        lossLeft.put(seller, type, amount);
    }

    void closed(ServiceRequest request) {
        Deal deal = Objects.requireNonNull(deals.get(request.id()));
        deal.isDelivered = request.state() == ServiceRequest.RequestState.REPLIED;
        deal.windowEndMicros =
                request.settlement().atMicros() + request.terms().typeTerms().disputeWindowMicros();
        if (!deal.isDelivered) {
            deals.remove(request.id());
        } else if (request.terms().warranty() > 0) {
            long atRisk = deals.values().stream()
                    .filter(other -> other.request.provider().equals(request.provider())
                            && other.request
                                    .terms()
                                    .type()
                                    .equals(request.terms().type()))
                    .mapToLong(Deal::lockedWarranty)
                    .sum();
            assertTrue(
                    atRisk
                            <= lossLeft.row(request.provider())
                                    .getOrDefault(request.terms().type(), Long.MAX_VALUE),
                    "a seller risks more than its limit");
        }
    }

    boolean isDisputable(RequestId id) {
        Deal deal = deals.get(id);
        return deal != null && deal.isDelivered && !deal.isDisputed;
    }

    void paidFee(RequestId id, long caseNumber, long fee) {
        add(id.buyer(), -fee);
        feesByCase.merge(caseNumber, fee, Long::sum);
        Optional.ofNullable(deals.get(id)).ifPresent(deal -> deal.isDisputed = true);
    }

    void decided(long caseNumber, Verdict.Decision decision) {
        long paid = feesByCase.getOrDefault(caseNumber, 0L);
        long warranty =
                decision.request().map(deals::get).map(Deal::lockedWarranty).orElse(0L);
        boolean hasSat =
                decision.panels().stream().anyMatch(panel -> !panel.ballots().isEmpty());
        long cost = switch (decision.outcome()) {
            case REJECTED, ABANDONED, DISMISSED -> paid;
            case UPHELD, CONCEDED, UNJUDGED, AWARDED -> hasSat ? Math.max(0, FEE - warranty) : 0;
            case SPLIT -> throw new AssertionError("nobody has offered a split");
        };
        add(decision.matter().claimant(), paid - cost);
        settle(decision.request().orElseThrow(), decision.outcome().isForClaimant());
    }

    void outage(long micros) {
        deals.values().forEach(deal -> deal.windowEndMicros += micros);
    }

    void endWindows(long nowMicros) {
        List.copyOf(deals.values()).stream()
                .filter(deal -> isDisputable(deal.request.id()) && deal.windowEndMicros <= nowMicros)
                .forEach(deal -> settle(deal.request.id(), /* isLost= */ false));
    }

    /** A reply earns its price, or loses its warranty. */
    void settle(RequestId id, boolean isLost) {
        Optional.ofNullable(deals.remove(id)).map(deal -> deal.request.terms()).ifPresent(terms -> {
            add(terms.provider(), isLost ? -terms.warranty() : terms.price());
            add(id.buyer(), isLost ? 0 : -terms.price());
            lossLeft.row(terms.provider())
                    .computeIfPresent(terms.type(), (type, left) -> isLost ? left - terms.warranty() : left);
        });
    }
}
