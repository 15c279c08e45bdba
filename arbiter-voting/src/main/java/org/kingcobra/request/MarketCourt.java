package org.kingcobra.request;

import org.kingcobra.bft.model.ClientId;

/**
 * The market's view of the court, which a typed service implements. The court hears {@link RequestService.RequestEnded},
 * and must call {@link RequestService#settle} once for each reply of a type with a dispute window.
 */
public interface MarketCourt {
    /**
     * The seller's quality of service, from 0 to 1,000,000, or half of it from a decline until the next reply. The router
     * prefers the highest, divided by the load.
     */
    int routingWeight(ClientId seller);
}
