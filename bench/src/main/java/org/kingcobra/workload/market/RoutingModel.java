package org.kingcobra.workload.market;

import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.request.MarketLimits;
import org.kingcobra.request.PurchaseOrder;
import org.kingcobra.request.RequestId;
import org.kingcobra.request.ServiceRequest;
import org.kingcobra.request.ServiceRequest.RequestState;

/** A reference model of the orders by amount, built from the market's events. Each holds one price, and meets a seller once. */
final class RoutingModel {
    private final List<String> wrong;
    private final Map<RequestId, PurchaseOrder> orders = new TreeMap<>();
    private final SetMultimap<RequestId, ClientId> tried = TreeMultimap.create();
    private final Map<RequestId, ServiceRequest.RequestTerms> held = new TreeMap<>();

    RoutingModel(List<String> wrong) {
        this.wrong = wrong;
    }

    void ordered(RequestId id, PurchaseOrder order) {
        orders.put(id, order);
    }

    boolean knows(RequestId id) {
        return orders.containsKey(id);
    }

    void opened(ServiceRequest request) {
        PurchaseOrder order = orders.get(request.id());
        if (order == null) {
            return;
        }
        if (!tried.put(request.id(), request.provider())
                || request.terms().price() > order.price()
                || !order.provider().orElse(request.provider()).equals(request.provider())) {
            wrong.add(request.id() + " goes to " + request.provider() + " twice, or against its order");
        }
        held.put(request.id(), request.terms());
    }

    void closed(ServiceRequest request) {
        if (request.state() != RequestState.REPLIED
                || !request.terms().typeTerms().isDisputable()) {
            settled(request.id());
        }
    }

    void settled(RequestId id) {
        held.remove(id);
    }

    /** The prices in escrow. The ledger refunds one whose case has outlasted its deadline. */
    long escrowed(long nowMicros) {
        return held.values().stream()
                .filter(terms -> nowMicros
                        < terms.deadlineMicros()
                                + terms.typeTerms().disputeWindowMicros()
                                + MarketLimits.CASE_MICROS_MAX
                                + MarketLimits.DAY_MICROS)
                .mapToLong(ServiceRequest.RequestTerms::price)
                .sum();
    }
}
