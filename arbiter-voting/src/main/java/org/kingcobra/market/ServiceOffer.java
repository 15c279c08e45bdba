package org.kingcobra.market;

import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * A seller's (provider's) signed offer to answer requests of one type at a fixed price.
 *
 * @param price in the ledger's unit of value
 * @param timeFrameMicros how long the provider may take; 0 stands for the longest time frame
 * @param sinceSequence the sequence number of the batch that registered this quote
 * @param quote SHA-256 of the signed envelope that registered it
 * @param warranty the amount that the provider locks for each delivery, and forfeits if it loses a dispute
 * @param lossLeft the remainder of the provider's own limit on forfeited warranties
 */
public record ServiceOffer(
        TypeId type,
        ClientId provider,
        String name,
        long price,
        long timeFrameMicros,
        long sinceSequence,
        Digest quote,
        long warranty,
        long lossLeft) {
    public ServiceOffer {
        MarketArguments.name("service", name);
        MarketArguments.price(price);
        MarketArguments.timeFrame(timeFrameMicros);
    }

    /** The offer's time frame, or {@link MarketLimits#TIME_FRAME_MICROS_MAX} if it has none. */
    public long leastTimeFrameMicros() {
        return timeFrameMicros == 0 ? MarketLimits.TIME_FRAME_MICROS_MAX : timeFrameMicros;
    }

    ServiceOffer afterLoss(long amount) {
        return new ServiceOffer(
                type,
                provider,
                name,
                price,
                timeFrameMicros,
                sinceSequence,
                quote,
                warranty,
                Math.max(0, lossLeft - amount));
    }
}
