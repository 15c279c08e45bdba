package org.kingcobra.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Standing;
import org.kingcobra.demo.TrialMarket.Delivery;
import org.kingcobra.demo.TrialMarket.Player;

/** What the strategies earn against the real services. */
@Tag("full")
class StrategyTest {
    private static void assertNonePays(long seed) {
        for (StrategyResult result : StrategyResult.ofAll(seed, 500)) {
            assertTrue(result.gainOverHonest() < 0, () -> "seed " + seed + ": " + result);
            assertEquals(0, result.wronged(), result::toString);
        }
    }

    /** {@code DemoCommandIT} plays one seed. */
    @Test
    @Tag("nightly")
    void noStrategyPaysInTwentySeeds() {
        LongStream.rangeClosed(1, 20).forEach(StrategyTest::assertNonePays);
    }

    /** Its buyers are no members, so no alarm ends the play. */
    @ParameterizedTest
    @CsvSource({"0, 400", "300, 40", "350, -20"})
    void aCheatBreaksEvenIfAThirdOfItsGoodsAreDisputed(int disputedPermille, long profit) {
        TrialMarket market = new TrialMarket(1, /* isCheating= */ true, disputedPermille);
        market.player("eve").joins(100).sells(10, (buyer, number) -> Delivery.POOR);
        for (int trade = 0; trade < 40; trade++) {
            market.review(market.order(market.player("stranger"), trade).orElseThrow());
        }
        assertEquals(profit, market.profit());
    }

    @Test
    void aSellerWithOnePercentOfDefectsEarnsAlthoughEachIsDisputed() {
        TrialMarket market = new TrialMarket(1, /* isCheating= */ false, 1_000);
        Player seller = market.player("eve")
                .joins(100)
                .sells(10, (buyer, number) -> number % 100 == 0 ? Delivery.POOR : Delivery.GOOD);
        for (int day = 0; day < 20; day++) {
            market.customers(10);
            market.pass(Duration.ofDays(1));
        }
        assertEquals(198 * 2 - 2 * 20, market.profit());
        assertEquals(Standing.GOOD, seller.record().standing());
    }
}
