package org.kingcobra.market;

import java.util.List;
import org.kingcobra.bft.Query;

/** Asks for the {@link MarketLimits#LISTED_OFFERS} cheapest offers of a type, cheapest first, whatever their sellers' standing. */
public record ListCheapestOffers(TypeId type) implements Query<List<ServiceOffer>> {}
