package org.kingcobra.mac.economy.price;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.mac.Supply;
import org.kingcobra.mac.economy.price.Inflation.Period;
import org.kingcobra.mac.economy.price.PriceIndex.Sale;
import org.kingcobra.mac.exchange.CapitalizationIndex;
import org.kingcobra.mac.exchange.CapitalizationIndex.Constituent;

class IndexProperties {
    private static final List<Sale> BASE = List.of(new Sale("bread", 10, 20), new Sale("milk", 5, 20));

    @Example
    void laspeyresAndPaascheHaveTheirHandComputedValues() {
        // Bread goes from 2 to 3, milk from 4 to 5. Tea is new and does not count.
        List<Sale> current = List.of(
                new Sale("bread", 4, 10), new Sale("bread", 2, 8), new Sale("milk", 8, 40), new Sale("tea", 1, 99));
        assertEquals(Rational.of(55, 40), PriceIndex.LASPEYRES.between(BASE, current));
        assertEquals(Rational.of(58, 44), PriceIndex.PAASCHE.between(BASE, current));
        assertEquals(Rational.of(113, 84), PriceIndex.MARSHALL_EDGEWORTH.between(BASE, current));
        assertThrows(IllegalArgumentException.class, () -> PriceIndex.PAASCHE.between(BASE, List.of()));
    }

    @Property
    void doubledSupplyWithEqualGoodsDoublesTheIndex(@ForAll PriceIndex index) {
        List<Period> periods = LongStream.of(120, 240, 480)
                .mapToObj(money -> {
                    List<Double> prices = FisherMarket.of(
                                    new double[] {money / 4.0, money * 0.75}, new double[][] {{3, 1}, {1, 2}})
                            .solve()
                            .prices();
                    return new Period(
                            new Supply(999, money + 7, money, 0, 7),
                            List.of(
                                    new Sale("a", 1, Math.round(prices.get(0))),
                                    new Sale("b", 1, Math.round(prices.get(1)))));
                })
                .toList();
        Inflation inflation = Inflation.between(periods.get(0), periods.get(1), index);
        assertEquals(new Inflation(Rational.of(2), Rational.of(2), Rational.ONE), inflation);
        assertEquals(Rational.ONE, inflation.rate());
        assertEquals(Rational.ONE, inflation.velocity());
        assertEquals(
                List.of(PriceSeries.of("money supply", 1, 2, 4), PriceSeries.of("price index", 1, 2, 4)),
                Inflation.series(periods, index));
    }

    /** The reference has no divisor: it recounts the portfolio's return on each trade, and ignores every other event. */
    @Property(tries = 40)
    void onlyTradesMoveTheStockIndex(@ForAll long seed) {
        Random random = new Random(seed);
        double[] shares = {10, 0, 0, 0};
        double[] prices = {5, 0, 0, 0};
        double level = 100;
        CapitalizationIndex index =
                CapitalizationIndex.startingAt(Rational.of(100), Map.of("s0", Constituent.of(10, 5)));
        for (int event = 0; event < 20; event++) {
            int stock = random.nextInt(4);
            int number = 1 + random.nextInt(9);
            int kind = shares[stock] == 0 ? 0 : random.nextInt(5);
            if (kind == 0) {
                index = index.with("s" + stock, Constituent.of(number, 7));
                shares[stock] = number;
                prices[stock] = 7;
            } else if (kind == 1) {
                index = index.withSplit("s" + stock, Rational.of(number, 2));
                shares[stock] *= number / 2.0;
                prices[stock] /= number / 2.0;
            } else if (kind == 2 && stock > 0) {
                index = index.without("s" + stock);
                shares[stock] = 0;
            } else {
                index = index.withPrice("s" + stock, number);
                level *= 1
                        + shares[stock]
                                * (number - prices[stock])
                                / IntStream.range(0, 4)
                                        .mapToDouble(i -> shares[i] * prices[i])
                                        .sum();
                prices[stock] = number;
            }
            assertEquals(level, index.level().toDouble(), 1e-9 * level);
        }
    }
}
