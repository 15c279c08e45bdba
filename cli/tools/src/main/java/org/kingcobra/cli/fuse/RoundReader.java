package org.kingcobra.cli.fuse;

import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.fuse.FileProfile.Order;
import org.kingcobra.cli.fuse.ReadingsFile.Label;
import org.kingcobra.cli.fuse.RoundBuffer.Repeated;
import org.kingcobra.cli.table.TimeText;
import org.kingcobra.fusion.Interval;

/**
 * Puts the readings of each round of a file together: as they come where the rounds are in order, in memory where they are not.
 *
 * <p>Nobody is accused of what a label may have done. Two readings of one sensor for one round contradict each other only where
 * rounds are numbered and nothing speaks against the numbers.
 */
final class RoundReader {
    /** Rounds, and not times or names of days, are called so; nine digits stay below the seconds since 1970. */
    private static final Pattern NUMBERED = Pattern.compile("[^0-9]*[0-9]{1,9}");

    /** As 20251026. */
    private static final Pattern DATE = Pattern.compile("(19|20)[0-9]{2}(0[1-9]|1[0-2])([0-2][0-9]|3[01])");

    /** So much of the memory may readings take. */
    private static final int MEMORY_SHARE = 2;

    /**
     * How readings become rounds.
     *
     * @param everyNanos the length of the intervals that are rounds; 0 where labels are
     * @param holdNanos how long a reading counts for a sensor that says nothing
     * @param repeated which reading counts of several; empty where the user has not said it
     */
    record Rules(long everyNanos, long holdNanos, Optional<Repeated> repeated) {
        boolean isByInterval() {
            return everyNanos > 0;
        }
    }

    /** Takes rounds. */
    interface Sink {
        void round(RoundReadings round) throws UsageException;
    }

    /** Passes rounds on, each once. */
    interface Rounds {
        void forEach(Sink sink) throws UsageException;
    }

    private final ReadingsFile file;
    private final FileProfile survey;
    private final Rules rules;
    private final int tau;
    private final UnitScale scale;
    private final Map<String, Integer> sensors = new HashMap<>();

    RoundReader(ReadingsFile file, FileProfile survey, Rules rules, int tau, UnitScale scale) {
        this.file = file;
        this.survey = survey;
        this.rules = rules;
        this.tau = tau;
        this.scale = scale;
        survey.sensors().forEach(sensor -> sensors.put(sensor, sensors.size()));
    }

    /** Passes on every round: in the order of the file if it has one, else of time, else of first appearance. */
    void forEach(Sink sink) throws UsageException {
        if (rules.isByInterval() && file.times().isEmpty()) {
            throw new UsageException("expected times for --every, got the rounds in " + file.roundNames());
        }
        if (rules.isByInterval()) {
            times().checkOrder(file.roundNames());
        }
        if (isInOrder()) {
            boolean isNumbered = mayBeNumbered() && survey.repeating() <= tau;
            Grouping grouping = new Grouping(sink, isNumbered, ImmutableRangeSet.of());
            file.forEach((label, sensor, ends) -> {
                Optional<Interval> reading = ends.map(some -> scale.interval(some.lo(), some.hi()));
                grouping.reading(
                        round(label), index(sensor), reading, label.nanos().orElse(0));
            });
            grouping.finish();
            return;
        }
        StoredReadings stored = store();
        boolean isNumbered = mayBeNumbered() && !stored.areNumbersDoubtful(tau);
        Grouping grouping = new Grouping(sink, isNumbered, mayGoBack() ? stored.hoursTwice() : ImmutableRangeSet.of());
        stored.forEach(grouping);
        grouping.finish();
    }

    /**
     * The rounds with the sensors that count in each. Without a choice the roster changes only if a fixed one would leave
     * most rounds without an answer. It may take another pass through the file to learn that.
     *
     * @param notes takes a line for people if sensors come and go
     */
    Rounds rounds(Optional<SensorRoster.Kind> choice, Consumer<String> notes) throws UsageException {
        boolean mayChange = !isInOrder() || survey.absentAtAnEnd() > tau;
        if (!choice.map(kind -> kind == SensorRoster.Kind.CHANGING).orElse(mayChange)) {
            return this::forEach;
        }
        SensorRoster roster = new SensorRoster(sensors.size(), tau);
        forEach(roster);
        if (choice.isEmpty()) {
            long lost = roster.roundsLostIfFixed();
            String finding = "sensors come and go: in " + lost + " of " + roster.rounds()
                    + " rounds more than tau are before their first reading or after their last. ";
            if (2 * lost <= roster.rounds()) {
                if (10 * lost > roster.rounds()) {
                    notes.accept(finding + "They count as silent; --roster changing leaves them out of these rounds");
                }
                return this::forEach;
            }
            notes.accept(finding + "They are left out of these rounds; --roster fixed counts them as silent");
        }
        return sink -> {
            long[] number = {0};
            forEach(round -> sink.round(round.among(roster.at(number[0]++))));
        };
    }

    /** Whether intervals may hold an hour that came twice, and the user has not said which reading counts then. */
    private boolean mayGoBack() {
        return rules.isByInterval() && rules.repeated().isEmpty() && !hasZone();
    }

    private boolean mayBeNumbered() {
        return !survey.isJoined() && !file.isRoundNamedLikeTime();
    }

    private boolean isInOrder() {
        if (rules.isByInterval()) {
            return survey.isIn(Order.TIME);
        }
        boolean isByTime = survey.isIn(Order.TIME) || survey.isIn(Order.TIME_BACKWARDS);
        boolean isByText = survey.isIn(Order.TEXT)
                || survey.isIn(Order.TEXT_BACKWARDS)
                || survey.isIn(Order.NUMBER)
                || survey.isIn(Order.NUMBER_BACKWARDS);
        // with zones, two texts may be one time
        return file.times().isPresent() ? isByTime || (isByText && !hasZone()) : isByText;
    }

    private boolean hasZone() {
        return file.times().flatMap(TimeText::zone).isPresent();
    }

    /** The label, or the interval into which it falls. */
    private Label round(Label label) {
        return rules.isByInterval()
                ? new Label("", OptionalLong.of(times().start(label.nanos().orElseThrow(), rules.everyNanos())))
                : label;
    }

    private TimeText times() {
        return file.times().orElseThrow();
    }

    private int index(String sensor) throws UsageException {
        Integer index = sensors.get(sensor);
        if (index == null) {
            throw new UsageException("expected " + file.name() + " to stay as it is, and it changed while it was read");
        }
        return index;
    }

    private StoredReadings store() throws UsageException {
        long bytesMax = Runtime.getRuntime().maxMemory() / MEMORY_SHARE;
        if (!StoredReadings.fit(survey.readings(), bytesMax)) {
            throw tooLarge();
        }
        StoredReadings stored = new StoredReadings((int) survey.readings(), sensors.size(), bytesMax);
        file.forEach((label, sensor, ends) -> {
            Optional<Interval> reading = ends.map(some -> scale.interval(some.lo(), some.hi()));
            if (!stored.add(round(label), index(sensor), reading, label.nanos().orElse(0))) {
                throw tooLarge();
            }
        });
        return stored;
    }

    private UsageException tooLarge() {
        return new UsageException("expected the rounds of " + file.name() + " in order, since its " + survey.readings()
                + " readings do not fit into memory: sort it " + file.sorting()
                + ", or give Java more memory, as with KINGCOBRA_JAVA_OPTIONS=-Xmx8g");
    }

    /** Turns readings that come round by round into rounds. */
    private final class Grouping implements StoredReadings.Sink {
        private final Sink sink;
        private final boolean isNumbered;
        private final RangeSet<Long> hoursTwice;
        private final RoundBuffer open;
        private Optional<Label> current = Optional.empty();

        Grouping(Sink sink, boolean isNumbered, RangeSet<Long> hoursTwice) {
            this.sink = sink;
            this.isNumbered = isNumbered;
            this.hoursTwice = hoursTwice;
            Optional<Repeated> last = Optional.of(Repeated.LAST);
            open = new RoundBuffer(
                    sensors.size(),
                    rules.isByInterval() ? rules.repeated().or(() -> last) : rules.repeated(),
                    rules.holdNanos());
        }

        @Override
        public void reading(Label round, int sensor, Optional<Interval> reading, long nanos) throws UsageException {
            if (current.isEmpty() || !current.get().key().equals(round.key())) {
                finish();
                current = Optional.of(round);
            }
            if (reading.isPresent()) {
                open.add(sensor, reading.get(), nanos);
            } else {
                open.addMissing(sensor);
            }
        }

        /** Ends the round that is open, if there is one. */
        void finish() throws UsageException {
            if (current.isEmpty()) {
                return;
            }
            Label label = current.get();
            long start = label.nanos().orElse(0);
            if (rules.isByInterval()) {
                boolean isTwice = mayGoBack()
                        && (open.isMomentTwice()
                                || hoursTwice.intersects(Range.closedOpen(start, start + rules.everyNanos())));
                RoundReadings round = open.close(times().format(start), start, true);
                sink.round(isTwice ? new RoundReadings(round.label(), round.sensors(), round.given(), false) : round);
            } else {
                boolean isNumber = label.nanos().isEmpty()
                        && NUMBERED.matcher(label.text()).matches()
                        && !DATE.matcher(label.text()).matches();
                sink.round(open.close(label.text(), start, isNumbered && isNumber));
            }
        }
    }
}
