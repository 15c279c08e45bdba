package org.kingcobra.mac.economy.price;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.UnaryOperator;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class PriceAdjustmentProperties {
    @Property(tries = 30)
    void thePriceRisesWithDemandAndFallsWithSupply(
            @ForAll @IntRange(min = 1, max = 99) int demand, @ForAll @IntRange(min = 1, max = 99) int supply) {
        double price = PriceAdjustment.step(10, demand, supply, 0.5);
        assertEquals(10 + 5.0 * (demand - supply) / supply, price, 1e-12);
        assertTrue(PriceAdjustment.step(10, demand + 1, supply, 0.5) > price);
        assertTrue(PriceAdjustment.step(10, demand, supply + 1, 0.5) < price);
    }

    @Property
    void withUnitQuantitiesThePriceFollowsTheMajority(@ForAll @IntRange(max = 62) int buyersOfSix) {
        int demand = Integer.bitCount(buyersOfSix);
        assertEquals(Integer.compare(demand, 3), Double.compare(PriceAdjustment.step(1, demand, 6 - demand, 0.1), 1));
        assertEquals(demand / 6.0, PriceAdjustment.scarcity(demand, 6 - demand), 1e-15);
    }

    @Example
    void cobbDouglasPricesConvergeToTheSpendingOnEachGood() {
        // Cobb-Douglas buyers spend a fixed amount on each good, whatever its price.
        UnaryOperator<double[]> demand = prices -> new double[] {17 / prices[0], 23 / prices[1], 0};
        List<PriceSeries> series =
                PriceAdjustment.tatonnement(new double[] {1, 99, 1}, new double[] {1, 1, 1}, demand, 0.5, 60);
        assertArrayEquals(
                new double[] {17, 23, 0},
                series.stream()
                        .mapToDouble(good -> good.points().get(60).value())
                        .toArray(),
                1e-9);
    }

    /** The second buyer buys both goods, so their prices are as 3 to 1, and the supply costs all 7 units of money. */
    @Example
    void proportionalResponseGoesFromEqualBidsToTheEquilibrium() {
        FisherMarket market = FisherMarket.builder(2, 2)
                .budget(0, 1)
                .budget(1, 6)
                .supply(0, 2)
                .utility(0, 0, 1)
                .utility(1, 0, 3)
                .utility(1, 1, 1)
                .build();
        List<PriceSeries> series = PriceAdjustment.proportionalResponse(market, 60);
        assertEquals(2, series.get(0).points().get(0).value(), 1e-9);
        assertEquals(3, series.get(0).points().get(60).value(), 1e-9);
        assertEquals(1, series.get(1).points().get(60).value(), 1e-9);
    }
}
