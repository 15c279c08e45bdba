package org.kingcobra.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.court.Verdict;

/**
 * The comparison of the group's convictions with the true offenders.
 *
 * @param offenses those with an offender or a conviction
 * @param honestObservations how often a test has observed a member that does not commit the test's offense
 */
public record Scorecard(List<Row> offenses, long honestObservations) {
    /** The offense of a replica. */
    static final String FALSE_REPLIES = "false replies";

    /** All tests of the demo raise an alarm at this much evidence. */
    private static final int THRESHOLD_BITS = 20;

    /** One conviction, and the round in which it came. */
    record Finding(String accused, String offense, int round) {}

    /**
     * One offense.
     *
     * @param isProvable whether a proof convicts of it. Otherwise a sequential test does
     * @param delayRounds for each caught offender, the round of its conviction. All offenders begin in round 1
     * @param missed the offenders that are not convicted of it
     * @param wronged the others that are convicted of it
     */
    public record Row(
            String name, boolean isProvable, List<Integer> delayRounds, List<String> missed, List<String> wronged) {
        public int offenders() {
            return caught() + missed.size();
        }

        public int caught() {
            return delayRounds.size();
        }

        /** The share of the convicted that are offenders; empty if nobody is convicted. */
        public OptionalDouble precision() {
            return share(caught() + wronged.size());
        }

        /** The share of the offenders that are convicted; empty without offenders. */
        public OptionalDouble recall() {
            return share(offenders());
        }

        private OptionalDouble share(int whole) {
            return whole == 0 ? OptionalDouble.empty() : OptionalDouble.of((double) caught() / whole);
        }

        /** The lower median. */
        public OptionalInt medianDelayRounds() {
            return delays().sorted().skip(Math.max(0, caught() - 1) / 2).findFirst();
        }

        public OptionalInt longestDelayRounds() {
            return delays().max();
        }

        private IntStream delays() {
            return delayRounds.stream().mapToInt(Integer::intValue);
        }
    }

    /** @param tamperedReplica its name, if the demo has tampered with one */
    static Scorecard of(
            Population population, Optional<String> tamperedReplica, List<Finding> findings, long honestObservations) {
        List<Row> rows = new ArrayList<>();
        rows.add(row(
                FALSE_REPLIES, /* isProvable= */ true, tamperedReplica.stream().toList(), findings));
        for (MemberBehavior conduct : MemberBehavior.values()) {
            conduct.offense()
                    .ifPresent(offense ->
                            rows.add(row(offense, conduct.isProvable(), population.with(conduct), findings)));
        }
        rows.add(row(Verdict.IDLE_SEATS, /* isProvable= */ false, List.of(), findings));
        rows.removeIf(row -> row.offenders() == 0 && row.wronged.isEmpty());
        return new Scorecard(List.copyOf(rows), honestObservations);
    }

    private static Row row(String offense, boolean isProvable, List<String> offenders, List<Finding> findings) {
        List<Finding> own =
                findings.stream().filter(found -> found.offense.equals(offense)).toList();
        List<Integer> delays = new ArrayList<>();
        List<String> missed = new ArrayList<>();
        for (String offender : offenders) {
            own.stream()
                    .filter(found -> found.accused.equals(offender))
                    .mapToInt(Finding::round)
                    .min()
                    .ifPresentOrElse(delays::add, () -> missed.add(offender));
        }
        List<String> wronged = own.stream()
                .map(Finding::accused)
                .filter(accused -> !offenders.contains(accused))
                .distinct()
                .sorted()
                .toList();
        return new Row(offense, isProvable, List.copyOf(delays), List.copyOf(missed), wronged);
    }

    /** How many corrupt members are named for their own offense. A replica is no member. */
    public int named() {
        return offenses.stream()
                .filter(row -> !row.name.equals(FALSE_REPLIES))
                .mapToInt(Row::caught)
                .sum();
    }

    /** Convictions by proof of a member that has not committed the offense. */
    public int falseProofs() {
        return wronged(offenses.stream().filter(Row::isProvable));
    }

    /** Convictions by a test of a member that has not committed the offense. */
    public int falseAlarms() {
        return wronged(offenses.stream().filter(row -> !row.isProvable));
    }

    private static int wronged(Stream<Row> rows) {
        return rows.mapToInt(row -> row.wronged.size()).sum();
    }

    /** The stated bound on the expected number of false alarms. It also bounds the probability that there is any. */
    public double falseAlarmBound() {
        return Math.scalb((double) honestObservations, -THRESHOLD_BITS);
    }
}
