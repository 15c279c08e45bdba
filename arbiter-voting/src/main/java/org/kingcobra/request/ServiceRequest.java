package org.kingcobra.request;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.ClientId;

/**
 * One service request: what was agreed, and how it ended. What is paid is what was agreed, or nothing.
 *
 * @param body what is asked for, while the request is open; empty after
 */
public record ServiceRequest(RequestId id, RequestTerms terms, ByteString body, Settlement settlement) {
    public ServiceRequest {
        MarketArguments.body(body);
        // value(REQUEST) = value(REPLY), or there is corruption or inflation (M-MAC-06)
        checkArgument(
                settlement.state() != RequestState.REPLIED || settlement.priceCharged() == terms.price(),
                "expected a charge of %s, got %s",
                terms.price(),
                settlement.priceCharged());
    }

    public ClientId buyer() {
        return id.buyer();
    }

    public ClientId provider() {
        return terms.provider();
    }

    public RequestState state() {
        return settlement.state();
    }

    boolean isOpen() {
        return state() == RequestState.OPEN;
    }

    ServiceRequest ended(Settlement end) {
        return new ServiceRequest(id, terms, ByteString.EMPTY, end);
    }
}
