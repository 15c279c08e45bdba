package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.time.Duration;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.kingcobra.fusion.HalfWidth;

/** Tests how a channel turns a value into an interval of whole units. */
class RoundingProperties {
    @Property
    void theIntervalOfAValueCountsAndKeepsEveryPossibleTruthAtAnyScale(
            @ForAll int digits,
            @ForAll @IntRange(max = 12) int decimals,
            @ForAll @IntRange(max = 8) int scale,
            @ForAll @IntRange(max = 30) int hundredths,
            @ForAll @IntRange(min = 1, max = 99) int percent) {
        BigDecimal value = BigDecimal.valueOf(digits, decimals);
        HalfWidth half = new HalfWidth(BigDecimal.valueOf(hundredths, 2), BigDecimal.valueOf(percent));
        ChannelRules.Unit unit = new ChannelRules.Unit("EUR", scale);
        ChannelRules rules = ChannelRules.periodic(
                unit, Duration.ofMinutes(1), half, 0, FusionRig.rules(1, 0).sensors());
        Reading reading = rules.readingOf(0, value);
        assertTrue(unit.decimal(reading.lo()).compareTo(value.subtract(half.at(value))) <= 0);
        assertTrue(unit.decimal(reading.hi()).compareTo(value.add(half.at(value))) >= 0);
        assertTrue(rules.admits(reading));
        assertFalse(rules.admits(new Reading(0, reading.lo() - 1, reading.hi() + 1)));
        assertFalse(rules.admits(new Reading(0, reading.lo() + 1, reading.hi() - 1)));
    }
}
