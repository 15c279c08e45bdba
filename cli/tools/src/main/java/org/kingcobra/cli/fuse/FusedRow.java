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
 * @param accused sensors' ids in order of first appearance
 */
record FusedRow(String round, Optional<FusionResult> result, List<String> accused) {
    /** The outcome of a round that was not fused because its label stands for more than one. */
    static final String LABEL_NOT_UNIQUE = "LABEL_NOT_UNIQUE";

    /** Receives rows in the order of their rounds. */
    interface Sink {
        void row(FusedRow row);
    }

    /** @param sensors ids by index */
    static FusedRow of(String round, List<String> sensors, FusionResult result) {
        return new FusedRow(
                round,
                Optional.of(result),
                result.accused().stream().map(Accused::sensor).map(sensors::get).toList());
    }

    static FusedRow notUnique(String round) {
        return new FusedRow(round, Optional.empty(), List.of());
    }

    String outcome() {
        return result.map(FusionResult::outcome).map(Enum::name).orElse(LABEL_NOT_UNIQUE);
    }

    Optional<Fused> fused() {
        return result.filter(Fused.class::isInstance).map(Fused.class::cast);
    }
}
