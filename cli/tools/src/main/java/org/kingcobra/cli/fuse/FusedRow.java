package org.kingcobra.cli.fuse;

import java.util.List;
import java.util.Optional;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.FusionResult.Accused;
import org.kingcobra.fusion.FusionResult.Fused;

/**
 * One round as it is printed.
 *
 * @param result empty where the label does not say which round is meant
 * @param scale the unit of the result
 * @param accused sensors' ids in order of first appearance
 */
record FusedRow(String round, Optional<FusionResult> result, UnitScale scale, List<String> accused) {
    /** The outcome of a round that was not fused because its label stands for more than one. */
    static final String LABEL_NOT_UNIQUE = "LABEL_NOT_UNIQUE";

    /** @param sensors the ids of all sensors by index */
    static FusedRow of(RoundReadings round, List<String> sensors, FusionResult result) {
        List<String> ids = round.ids(sensors);
        return new FusedRow(
                round.label(),
                Optional.of(result),
                round.scale(),
                result.accused().stream().map(Accused::sensor).map(ids::get).toList());
    }

    static FusedRow notUnique(RoundReadings round) {
        return new FusedRow(round.label(), Optional.empty(), round.scale(), List.of());
    }

    String outcome() {
        return result.map(FusionResult::outcome).map(Enum::name).orElse(LABEL_NOT_UNIQUE);
    }

    Optional<Fused> fused() {
        return result.filter(Fused.class::isInstance).map(Fused.class::cast);
    }
}
