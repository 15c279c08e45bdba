package org.kingcobra.bench.load.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.kingcobra.bench.load.internal.RateStep.Bottleneck;

/**
 * Explains one step from the measurements of the generator, of the replicas and of the host.
 *
 * @param host empty if the step was too short to measure it
 */
public record StepDiagnosis(RateStep step, RequestProfile profile, Optional<HostLoad> host) {
    /** A replica's thread also orders batches and signs replies, so requests never fill all its time. */
    private static final double BUSY_SHARE = 0.5;

    /** A lookup or a write costs a few hundred steps, and a payment a few thousand. */
    private static final double MANY_STEPS = 20_000;

    /** An ordinary request takes some microseconds, and about a tenth of this on an overloaded host. */
    private static final double MANY_MICROS = 1_000;

    /** Expensive requests also leave a replica idle, because its batches grow long and it waits for its peers to execute theirs. */
    private static final double EXPENSIVE_BUSY_SHARE = 0.2;

    private static final int NOISY_NEIGHBORS_PERCENT = 20;

    /** A step of which only the generator's measurements are known. */
    public static StepDiagnosis of(RateStep step) {
        return new StepDiagnosis(step, RequestProfile.EMPTY, Optional.empty());
    }

    /** A slow handler in the generator's process also overloads the host, and delays the generator. So it is considered first. */
    public Bottleneck limit() {
        Bottleneck seen = step.bottleneck();
        if (seen == Bottleneck.NONE || seen == Bottleneck.CONCURRENCY) {
            return seen;
        } else if (isLimitedByRequests()) {
            return Bottleneck.SERVICE;
        }
        return isHostOverloaded() && !step.isGeneratorBusy() ? Bottleneck.HOST : seen;
    }

    private boolean isLimitedByRequests() {
        double busyShare = profile.busyShare().orElse(0);
        return busyShare >= BUSY_SHARE
                || (busyShare >= EXPENSIVE_BUSY_SHARE
                        && isExpensive(profile.rows().getFirst()));
    }

    private static boolean isExpensive(RequestRow request) {
        return request.meanSteps().orElse(0) >= MANY_STEPS
                || request.meanMicros().orElse(0) >= MANY_MICROS;
    }

    public boolean isHostOverloaded() {
        return host.filter(HostLoad::isOverloaded).isPresent();
    }

    /** The request that has kept the replicas from sustaining the rate. */
    public Optional<String> cause() {
        return limit() == Bottleneck.SERVICE
                ? Optional.of(profile.rows().getFirst().name())
                : Optional.empty();
    }

    /** Sentences about the requests and the host. */
    public List<String> findings() {
        List<String> findings = new ArrayList<>();
        if (profile.busyShare().orElse(0) > 0) {
            findings.add(
                    aboutTime(profile.busyShare().getAsDouble(), profile.rows().getFirst()));
        }
        profile.rows().stream()
                .filter(row -> row.meanSteps().orElse(0) >= MANY_STEPS)
                .max(Comparator.comparingDouble(row -> row.meanSteps().orElseThrow() * row.executions()))
                .ifPresent(row -> findings.add(String.format(
                        Locale.ROOT,
                        "Each %s meters %,.0f steps, as much as hundreds of lookups: look for a scan or a loop in its handler.",
                        row.name(),
                        row.meanSteps().orElseThrow())));
        host.filter(HostLoad::isOverloaded).map(StepDiagnosis::aboutHost).ifPresent(findings::add);
        return findings;
    }

    private String aboutTime(double busyShare, RequestRow costliest) {
        String figures = String.format(
                Locale.ROOT,
                "busiest replica spent %.0f %% of its time executing requests, and %s took %.0f %% of that.",
                100 * busyShare,
                costliest.name(),
                100 * costliest.executionShare().orElse(0));
        return switch (limit()) {
            case SERVICE -> "The cause is " + costliest.name() + ": the " + figures;
            case GROUP ->
                "The " + figures + " So the cause lies outside the handlers: in consensus, the network or the disk.";
            case NONE, HOST, GENERATOR, CONCURRENCY -> "The " + figures;
        };
    }

    private static String aboutHost(HostLoad load) {
        String advice = load.othersPercent() >= NOISY_NEIGHBORS_PERCENT
                ? "Stop those processes, or measure on another host."
                : "More cores would give other results.";
        return String.format(
                Locale.ROOT,
                "This host was overloaded, which inflates all times: its %d cores were %d %% busy, and other processes used %d %% of them. %s",
                load.cores(),
                load.busyPercent(),
                load.othersPercent(),
                advice);
    }
}
