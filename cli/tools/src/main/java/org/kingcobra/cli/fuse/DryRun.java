package org.kingcobra.cli.fuse;

import java.math.BigDecimal;
import java.util.Optional;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.fuse.RoundReader.Rules;
import org.kingcobra.fusion.FusionParameters;

/** Goes through a file without fusing it, to find options that fit it. */
final class DryRun {
    /** A file of more readings takes too long to be read once for each interval. */
    private static final long TRIED_MAX = 2_000_000;

    private static final BigDecimal FAR = BigDecimal.TEN;
    private static final BigDecimal ROOM = BigDecimal.valueOf(3);

    private final ReadingsFile file;
    private final FileProfile survey;
    private final FusionParameters parameters;
    private final Rules rules;
    private final Optional<SensorRoster.Kind> roster;

    DryRun(
            ReadingsFile file,
            FileProfile survey,
            FusionParameters parameters,
            Rules rules,
            Optional<SensorRoster.Kind> roster) {
        this.roster = roster;
        this.file = file;
        this.survey = survey;
        this.parameters = parameters;
        this.rules = rules;
    }

    /**
     * The shortest usual interval in which nearly always enough sensors report. Empty where the file's labels bring them together,
     * or no interval does.
     */
    Optional<String> interval(FuseAdvice byLabel) throws UsageException {
        if (file.times().isEmpty() || rules.isByInterval() || !byLabel.areSensorsApart()) {
            return Optional.empty();
        }
        for (String span : ReadingOptions.USUAL_SPANS) {
            long nanos = ReadingOptions.spanNanos(span).orElseThrow();
            boolean isLikely = 2 * nanos >= survey.gapNanos();
            boolean isTried = survey.readings() <= TRIED_MAX;
            if (isLikely && (isTried ? advice(by(nanos)).areSensorsTogether() : nanos >= 2 * survey.gapNanos())) {
                return Optional.of(span);
            }
        }
        return Optional.empty();
    }

    /**
     * A half-width to begin with: no finer than the numbers, and such that in nine of ten rounds nobody is accused. Where that
     * takes far more than to fuse, some sensor is far off, and three times what it takes to fuse leaves room for the others.
     */
    Optional<BigDecimal> halfWidth(Optional<String> interval) throws UsageException {
        FuseAdvice advice =
                advice(interval.flatMap(ReadingOptions::spanNanos).map(this::by).orElse(rules));
        Optional<BigDecimal> toFuse = advice.halfWidthToFuse().map(survey.resolution()::max);
        return toFuse.map(least -> advice.halfWidthToAgree()
                .filter(agreeing -> agreeing.compareTo(least.multiply(FAR)) <= 0)
                .orElse(least.multiply(ROOM))
                .max(least));
    }

    /** What the rounds are like with the options as they are. */
    FuseAdvice advice() throws UsageException {
        return advice(rules);
    }

    private Rules by(long nanos) {
        return new Rules(nanos, 0, rules.repeated());
    }

    private FuseAdvice advice(Rules tried) throws UsageException {
        UnitScale scale = survey.scale(parameters.tau());
        FuseAdvice advice = new FuseAdvice(parameters, scale, file.halfWidth());
        new RoundReader(file, survey, tried, parameters.tau(), scale)
                .rounds(roster, note -> {})
                .forEach(advice);
        return advice;
    }
}
