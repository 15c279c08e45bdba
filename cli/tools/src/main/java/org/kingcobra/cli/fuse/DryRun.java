package org.kingcobra.cli.fuse;

import java.util.Optional;
import java.util.function.Consumer;
import org.kingcobra.cli.fuse.RoundReader.Rules;
import org.kingcobra.fusion.FusionParameters;

/** Reads a file without fusing it, to find options that fit it. */
record DryRun(
        ReadingsFile file,
        FileProfile profile,
        FusionParameters parameters,
        Rules rules,
        Optional<SensorRoster.Kind> roster) {
    /** A file with more readings is too slow to read once for each candidate interval. */
    private static final long TRIED_MAX = 2_000_000;

    /**
     * The shortest common interval in which enough sensors nearly always report. It is empty if the file's labels
     * already align the sensors, or if no interval does.
     */
    Optional<String> interval(FuseAdvice byLabel) {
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

    /** The advice on the half-width for rounds of this length, or else for the current options. */
    HalfWidthAdvice widths(Optional<String> interval) {
        RoundSample sample = new RoundSample(parameters, profile.resolution());
        read(interval.flatMap(ReadingOptions::spanNanos).map(this::by).orElse(rules), sample::round);
        return new HalfWidthAdvice(sample);
    }

    /** The statistics of the rounds under the current options. */
    FuseAdvice advice() {
        return advice(rules);
    }

    private Rules by(long nanos) {
        return new Rules(nanos, 0, rules.repeated());
    }

    private FuseAdvice advice(Rules tried) {
        FuseAdvice advice = new FuseAdvice(parameters);
        read(tried, advice::round);
        return advice;
    }

    private void read(Rules tried, Consumer<RoundReadings> sink) {
        new RoundReader(file, profile, tried, parameters.tau())
                .rounds(roster, note -> {})
                .forEach(sink);
    }
}
