package org.kingcobra.cli.fuse;

import java.math.BigDecimal;
import java.util.Optional;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.fuse.RoundReader.Rules;
import org.kingcobra.fusion.FusionParameters;

/** Reads a file without fusing it, to find options that fit it. */
final class DryRun {
    /** A file with more readings is too slow to read once for each candidate interval. */
    private static final long TRIED_MAX = 2_000_000;

    private static final BigDecimal FAR = BigDecimal.TEN;
    private static final BigDecimal ROOM = BigDecimal.valueOf(3);

    private final ReadingsFile file;
    private final FileProfile profile;
    private final FusionParameters parameters;
    private final Rules rules;
    private final Optional<SensorRoster.Kind> roster;

    DryRun(
            ReadingsFile file,
            FileProfile profile,
            FusionParameters parameters,
            Rules rules,
            Optional<SensorRoster.Kind> roster) {
        this.roster = roster;
        this.file = file;
        this.profile = profile;
        this.parameters = parameters;
        this.rules = rules;
    }

    /**
     * The shortest common interval in which enough sensors nearly always report. It is empty if the file's labels
     * already align the sensors, or if no interval does.
     */
    Optional<String> interval(FuseAdvice byLabel) throws UsageException {
        if (file.times().isEmpty() || rules.isByInterval() || !byLabel.areSensorsApart()) {
            return Optional.empty();
        }
        for (String span : ReadingOptions.COMMON_SPANS) {
            long nanos = ReadingOptions.spanNanos(span).orElseThrow();
            boolean isLikely = 2 * nanos >= profile.gapNanos();
            boolean isTried = profile.readings() <= TRIED_MAX;
            if (isLikely && (isTried ? advice(by(nanos)).areSensorsTogether() : nanos >= 2 * profile.gapNanos())) {
                return Optional.of(span);
            }
        }
        return Optional.empty();
    }

    /**
     * Proposes a half-width that accuses no sensor in nine of ten rounds, and is no finer than the file's numbers. If
     * that is far more than fusion needs, some sensor is far off. The proposal is then three times the half-width that
     * fusion needs.
     */
    Optional<BigDecimal> halfWidth(Optional<String> interval) throws UsageException {
        FuseAdvice advice =
                advice(interval.flatMap(ReadingOptions::spanNanos).map(this::by).orElse(rules));
        Optional<BigDecimal> toFuse = advice.halfWidthToFuse().map(profile.resolution()::max);
        return toFuse.map(least -> advice.halfWidthToAgree()
                .filter(agreeing -> agreeing.compareTo(least.multiply(FAR)) <= 0)
                .orElse(least.multiply(ROOM))
                .max(least));
    }

    /** The statistics of the rounds under the current options. */
    FuseAdvice advice() throws UsageException {
        return advice(rules);
    }

    private Rules by(long nanos) {
        return new Rules(nanos, 0, rules.repeated());
    }

    private FuseAdvice advice(Rules tried) throws UsageException {
        UnitScale scale = profile.scale(parameters.tau());
        FuseAdvice advice = new FuseAdvice(parameters, scale, file.halfWidth());
        new RoundReader(file, profile, tried, parameters.tau(), scale)
                .rounds(roster, note -> {})
                .forEach(advice);
        return advice;
    }
}
