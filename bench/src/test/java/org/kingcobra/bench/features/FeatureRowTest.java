package org.kingcobra.bench.features;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bench.Section;

class FeatureRowTest {
    @ParameterizedTest
    @CsvSource({
        "http-pay, http-pay",
        "features-receipt, java-receipt http-receipt",
        "features-spring, spring-pay spring-projection",
        "mqtt-pay, ''"
    })
    void aNameSelectsARowAJobOrADoor(String name, String rows) {
        assertEquals(
                rows,
                FeatureRow.all()
                        .filter(row -> row.selectors().contains(name))
                        .map(FeatureRow::name)
                        .collect(Collectors.joining(" ")));
        assertEquals(rows.isEmpty() ? Optional.empty() : Optional.of(Section.FEATURES), Section.of(name));
    }

    @Test
    void noOtherPartTakesAName() {
        assertEquals(
                Set.of(Optional.of(Section.FEATURES)),
                FeatureRow.all()
                        .flatMap(row -> row.selectors().stream())
                        .map(Section::of)
                        .collect(Collectors.toSet()));
    }
}
