package org.kingcobra.workload.market;

import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.CourtService;
import org.kingcobra.mac.CoinId;
import org.kingcobra.market.OrderTerms;
import org.kingcobra.market.PurchaseOrder;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.ServiceRequest.RequestState;

/** A reference model of the orders, built from commands and events. Each holds one price and one fee, and meets a seller once. */
final class RoutingModel {
    private final List<String> wrong;
    private final Map<RequestId, PurchaseOrder> orders = new TreeMap<>();
    private final SetMultimap<RequestId, ClientId> tried = TreeMultimap.create();
    private final Map<RequestId, ServiceRequest.RequestTerms> held = new TreeMap<>();

    private final Set<RequestId> replied = new TreeSet<>();
    private final Set<RequestId> disputed = new TreeSet<>();

    RoutingModel(List<String> wrong) {
        this.wrong = wrong;
    }

    void ordered(RequestId id, PurchaseOrder order) {
        orders.put(id, order);
    }

    void disputed(RequestId id) {
        disputed.add(id);
    }

    void opened(ServiceRequest request) {
        PurchaseOrder order = orders.get(request.id());
        if (order == null) {
            return;
        }
        if (!tried.put(request.id(), request.provider())
                || request.terms().price() > order.price()
                || !hasSignedTerms(request.terms(), order.terms().orElse(OrderTerms.DEFAULT))
                || !order.provider().orElse(request.provider()).equals(request.provider())) {
            wrong.add(request.id() + " goes to " + request.provider() + " twice, or against its order");
        }
        held.put(request.id(), request.terms());
    }

    private static boolean hasSignedTerms(ServiceRequest.RequestTerms terms, OrderTerms signed) {
        int percent = signed.warrantyPercent()
                .orElse(terms.typeTerms().isDisputable() ? OrderTerms.DEFAULT_WARRANTY_PERCENT : 0);
        return 100 * terms.warranty() >= percent * terms.price()
                && signed.typeTerms().orElse(terms.typeTerms()).equals(terms.typeTerms());
    }

    void closed(ServiceRequest request) {
        if (request.state() != RequestState.REPLIED
                || !request.terms().typeTerms().isDisputable()) {
            settled(request.id());
        } else {
            replied.add(request.id());
        }
    }

    void settled(RequestId id) {
        held.remove(id);
    }

    /** The prices, fees and warranties in escrow. */
    long escrowed(RunningTime running, CourtService court) {
        long sum = 0;
        Set<ClientId> sellers = new TreeSet<>();
        for (Map.Entry<RequestId, ServiceRequest.RequestTerms> trade : held.entrySet()) {
            ServiceRequest.RequestTerms terms = trade.getValue();
            long warranty = replied.contains(trade.getKey()) ? terms.warranty() : 0;
            boolean holdsFee = terms.typeTerms().isDisputable() && !disputed.contains(trade.getKey());
            sum += terms.price() + warranty + (holdsFee ? court.disputeFee() : 0);
            if (!replied.contains(trade.getKey()) && running.hasPassed(terms.startMicros() + terms.timeFrameMicros())) {
                wrong.add(trade.getKey() + " is open after its deadline");
            }
            sum -= warranty > 0 && sellers.add(terms.provider())
                    ? court.record(terms.provider()).staked()
                    : 0;
        }
        return sum;
    }

    /** The terms of a trade that has not ended. */
    Optional<ServiceRequest.RequestTerms> terms(RequestId id) {
        return Optional.ofNullable(held.get(id));
    }

    /** The coins that an order has named. */
    List<CoinId> coins(RequestId id) {
        return Optional.ofNullable(orders.get(id)).map(PurchaseOrder::coins).orElse(List.of());
    }
}
