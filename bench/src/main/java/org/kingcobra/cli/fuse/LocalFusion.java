package org.kingcobra.cli.fuse;

import java.util.List;
import org.kingcobra.fusion.BrooksIyengar;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.FusionScratch;

/** Fuses a file's rounds here, without a group. */
final class LocalFusion implements RoundReader.Sink {
    private final FusionParameters parameters;
    private final Estimator estimator;
    private final List<String> sensors;
    private final FusedRow.Sink rows;
    private final FusionScratch scratch;

    LocalFusion(FusionParameters parameters, Estimator estimator, List<String> sensors, FusedRow.Sink rows) {
        this.parameters = parameters;
        this.estimator = estimator;
        this.sensors = sensors;
        this.rows = rows;
        scratch = new FusionScratch(parameters.sensors());
    }

    @Override
    public void round(RoundReadings round) {
        rows.row(
                round.isLabelUnique()
                        ? FusedRow.of(
                                round.label(),
                                sensors,
                                BrooksIyengar.fuse(parameters, round.reports(), estimator, scratch))
                        : FusedRow.notUnique(round.label()));
    }
}
