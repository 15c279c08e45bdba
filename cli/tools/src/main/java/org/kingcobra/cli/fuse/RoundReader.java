package org.kingcobra.cli.fuse;

import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.fuse.FileProfile.Order;
import org.kingcobra.cli.fuse.ReadingsFile.Ends;
import org.kingcobra.cli.fuse.ReadingsFile.Label;
import org.kingcobra.cli.fuse.RoundBuffer.Repeated;
import org.kingcobra.cli.table.TimeText;

/**
 * Groups the readings of a file into rounds. It streams them if the rounds are in order, and sorts them in memory
 * otherwise.
 *
 * <p>An ambiguous label never leads to an accusation. Two readings of one sensor for one round are equivocation only if
 * the rounds are numbered and the numbering is plausible.
 */
final class RoundReader {
    /** The pattern of round numbers, as opposed to times or weekdays. Nine digits stay below the seconds since 1970. */
    private static final Pattern NUMBERED = Pattern.compile("[^0-9]*[0-9]{1,9}");

    /** A date such as 20251026. */
    private static final Pattern DATE = Pattern.compile("(19|20)[0-9]{2}(0[1-9]|1[0-2])([0-2][0-9]|3[01])");

    /** The share of the heap that stored readings may use. */
    private static final int MEMORY_SHARE = 2;

    /**
     * The rules that turn readings into rounds.
     *
     * @param everyNanos the length of a round; 0 if labels define the rounds
     * @param holdNanos how long the reading of a silent sensor stays valid
     * @param repeated which of several readings counts; empty if the user has not chosen
     */
    record Rules(long everyNanos, long holdNanos, Optional<Repeated> repeated) {
        boolean isByInterval() {
            return everyNanos > 0;
        }
    }

    /** Passes rounds on, each once. */
    interface Rounds {
        void forEach(Consumer<RoundReadings> sink);
    }

    private final ReadingsFile file;
    private final FileProfile profile;
    private final Rules rules;
    private final int tau;
    private final Function<List<Ends>, UnitScale> scaling;
    private final Map<String, Integer> sensors = new HashMap<>();

    /** Gives each round a scale of its own. */
    RoundReader(ReadingsFile file, FileProfile profile, Rules rules, int tau) {
        this(file, profile, rules, tau, round -> UnitScale.of(round, tau));
    }

    RoundReader(ReadingsFile file, FileProfile profile, Rules rules, int tau, Function<List<Ends>, UnitScale> scaling) {
        this.file = file;
        this.profile = profile;
        this.rules = rules;
        this.tau = tau;
        this.scaling = scaling;
        profile.sensors().forEach(sensor -> sensors.put(sensor, sensors.size()));
    }

    /** Passes on every round: in the order of the file if it has one, else of time, else of first appearance. */
    void forEach(Consumer<RoundReadings> sink) {
        if (rules.isByInterval() && file.times().isEmpty()) {
            throw new UsageException(
                    "--every needs times, but there are only rounds in " + file.roundName() + ": give --time-column");
        }
        if (isInOrder()) {
            boolean isNumbered = !file.isRoundNamedLikeTime() && profile.repeating() <= tau;
            Grouping grouping = new Grouping(sink, isNumbered, ImmutableRangeSet.of());
            file.forEach((label, sensor, ends) -> grouping.reading(
                    round(label), index(sensor), ends, label.nanos().orElse(0)));
            grouping.finish();
            return;
        }
        StoredReadings stored = store();
        boolean isNumbered = !file.isRoundNamedLikeTime() && !stored.areNumbersDoubtful(tau);
        Grouping grouping = new Grouping(sink, isNumbered, mayGoBack() ? stored.hoursTwice() : ImmutableRangeSet.of());
        stored.forEach(grouping);
        grouping.finish();
    }

    /**
     * The rounds with the sensors that count in each. Without a choice the roster changes only if a fixed one would
     * leave most rounds without an answer. It may take another pass through the file to learn that.
     *
     * @param notes receives a note for the user if sensors come and go
     */
    Rounds rounds(Optional<SensorRoster.Kind> choice, Consumer<String> notes) {
        boolean mayChange = !isInOrder() || profile.absentAtAnEnd() > tau;
        if (!choice.map(kind -> kind == SensorRoster.Kind.CHANGING).orElse(mayChange)) {
            return this::forEach;
        }
        SensorRoster roster = new SensorRoster(sensors.size(), tau);
        forEach(roster::round);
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
            forEach(round -> sink.accept(round.among(roster.at(number[0]++))));
        };
    }

    /** Whether intervals may hold an hour that came twice, and the user has not said which reading counts then. */
    private boolean mayGoBack() {
        return rules.isByInterval() && rules.repeated().isEmpty() && !hasZone();
    }

    private boolean isInOrder() {
        if (rules.isByInterval()) {
            return profile.isIn(Order.TIME);
        }
        boolean isByTime = profile.isIn(Order.TIME) || profile.isIn(Order.TIME_BACKWARDS);
        boolean isByText = profile.isIn(Order.TEXT)
                || profile.isIn(Order.TEXT_BACKWARDS)
                || profile.isIn(Order.NUMBER)
                || profile.isIn(Order.NUMBER_BACKWARDS);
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

    private int index(String sensor) {
        Integer index = sensors.get(sensor);
        if (index == null) {
            throw new UsageException("the file " + file.name() + " changed while it was read: run again on a copy");
        }
        return index;
    }

    private StoredReadings store() {
        long bytesMax = Runtime.getRuntime().maxMemory() / MEMORY_SHARE;
        if (!StoredReadings.fit(profile.readings(), bytesMax)) {
            throw tooLarge();
        }
        StoredReadings stored = new StoredReadings((int) profile.readings(), sensors.size(), bytesMax);
        file.forEach((label, sensor, ends) -> {
            if (!stored.add(round(label), index(sensor), ends, label.nanos().orElse(0))) {
                throw tooLarge();
            }
        });
        return stored;
    }

    private UsageException tooLarge() {
        return new UsageException("the rounds of " + file.name() + " are out of order, and its " + profile.readings()
                + " readings do not fit into memory: sort it " + file.sorting()
                + ", or give Java more memory, as with KINGCOBRA_JAVA_OPTIONS=-Xmx8g");
    }

    /** Turns readings that come round by round into rounds. */
    private final class Grouping implements StoredReadings.Sink {
        private final Consumer<RoundReadings> sink;
        private final boolean isNumbered;
        private final RangeSet<Long> hoursTwice;
        private final RoundBuffer open;
        private Optional<Label> current = Optional.empty();

        Grouping(Consumer<RoundReadings> sink, boolean isNumbered, RangeSet<Long> hoursTwice) {
            this.sink = sink;
            this.isNumbered = isNumbered;
            this.hoursTwice = hoursTwice;
            Optional<Repeated> last = Optional.of(Repeated.LAST);
            open = new RoundBuffer(
                    sensors.size(),
                    rules.isByInterval() ? rules.repeated().or(() -> last) : rules.repeated(),
                    rules.holdNanos(),
                    scaling);
        }

        @Override
        public void reading(Label round, int sensor, Optional<Ends> reading, long nanos) {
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
        void finish() {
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
                sink.accept(isTwice ? round.notUnique() : round);
            } else {
                boolean isNumber = label.nanos().isEmpty()
                        && NUMBERED.matcher(label.text()).matches()
                        && !DATE.matcher(label.text()).matches();
                sink.accept(open.close(label.text(), start, isNumbered && isNumber));
            }
        }
    }
}
