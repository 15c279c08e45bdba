package org.kingcobra.request;

import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * A service descriptor: what somebody offers, and the price they signed.
 *
 * @param price in the ledger's unit of value
 * @param timeFrameMicros how long the provider may take; 0 is without a time frame
 * @param sinceSequence when the provider registered this quote
 * @param quote SHA-256 of the signed envelope that registered it
 */
public record ServiceOffer(
        TypeId type,
        ClientId provider,
        String name,
        long price,
        long timeFrameMicros,
        long sinceSequence,
        Digest quote) {
    public ServiceOffer {
        MarketArguments.name("service", name);
        MarketArguments.price(price);
        MarketArguments.timeFrame(timeFrameMicros);
    }

    /** How long money for this service is held at the least: a service without a time frame gets the longest there is. */
    public long leastTimeFrameMicros() {
        return timeFrameMicros == 0 ? MarketLimits.TIME_FRAME_MICROS_MAX : timeFrameMicros;
    }
}
