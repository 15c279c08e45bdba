package org.kingcobra.fusion.testing;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Comparators;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.apiguardian.api.API;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.testing.SimulatedParticipants;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.Reading;
import org.kingcobra.fusion.service.SensorValue;

/**
 * The fusion service with simulated sensors, for {@code @SimTest} and jqwik.
 *
 * <pre>{@code
 * sim.service(Tickets::new).with(SimulatedSensors.between(2, 10).withFaulty(1));
 * }</pre>
 *
 * <p>In each turn, this class chooses a true value, and sends a reading for every sensor of the existing channels. An
 * honest sensor is within its half-width of that value. The last sensors of each channel are faulty: they report a value
 * that is far too high, far too low or slightly wrong, or they stay silent. Some turns repeat over several rounds, so
 * that alarms occur. In one turn of ten, the messages of the honest sensors are lost, so that some rounds have no value.
 *
 * <p>A sensor reports only if the simulator has its key. It has those of the simulated clients, of the operator, and
 * the {@link #keys} of this class. The default generator also puts these keys into lists of keys.
 *
 * <p>This class is immutable and thread-safe.
 */
@API(status = API.Status.STABLE)
public final class SimulatedSensors implements SimulatedParticipants {
    private static final List<String> KEY_NAMES =
            IntStream.range(0, 5).mapToObj(number -> "sensor " + number).toList();

    /** A turn reaches this many consecutive channels, so that its cost does not grow in a long run. */
    private static final int CHANNELS_PER_TURN = 8;

    private static final int STEPS = 1_000;

    /** The honest sensors fail together. Otherwise a later turn could complete the round with another true value. */
    private static final int ONE_IN_OUTAGES = 10;

    /** The errors of a faulty sensor, in half-widths. The smallest one overlaps the honest readings. */
    private static final List<Integer> ERRORS = List.of(20, -20, 20, -20, 3, 1);

    /**
     * The choices of one turn. They apply to all channels, so that a turn keeps its meaning when a failure is shrunk.
     *
     * @param halfWidthsOff moves the true value, so that a bound of the fused interval can equal a round number
     * @param error in half-widths; empty if the faulty sensors are silent
     * @param isOutage whether the honest sensors are silent
     */
    private record Choices(
            BigDecimal value, int halfWidthsOff, boolean hasNoise, OptionalInt error, boolean isOutage) {}

    private final BigDecimal lowest;
    private final BigDecimal highest;
    private final OptionalInt faulty;

    private SimulatedSensors(BigDecimal lowest, BigDecimal highest, OptionalInt faulty) {
        checkArgument(
                lowest.compareTo(highest) <= 0, "expected the lowest value first, got %s and %s", lowest, highest);
        this.lowest = lowest;
        this.highest = highest;
        this.faulty = faulty;
    }

    /**
     * Creates sensors that measure a value within a range. Each channel has as many faulty sensors as it tolerates.
     * Choose a range that includes the thresholds of the service. Whole numbers are frequent, because thresholds often
     * are whole.
     *
     * @param lowest the lowest true value, in the unit of each channel
     * @param highest the highest true value
     * @return the sensors
     * @throws IllegalArgumentException if {@code lowest} exceeds {@code highest}
     */
    public static SimulatedSensors between(long lowest, long highest) {
        return between(BigDecimal.valueOf(lowest), BigDecimal.valueOf(highest));
    }

    /**
     * Creates sensors as {@link #between(long, long)} does, for a range with decimal limits.
     *
     * @param lowest the lowest true value, in the unit of each channel
     * @param highest the highest true value
     * @return the sensors
     * @throws IllegalArgumentException if {@code lowest} exceeds {@code highest}
     */
    public static SimulatedSensors between(BigDecimal lowest, BigDecimal highest) {
        return new SimulatedSensors(lowest, highest, OptionalInt.empty());
    }

    /**
     * Sets the number of faulty sensors. If it exceeds a channel's tau, that channel may report a wrong value.
     *
     * @param count how many of the last sensors of each channel are faulty
     * @return a changed copy
     * @throws IllegalArgumentException if the count is negative
     */
    public SimulatedSensors withFaulty(int count) {
        checkArgument(count >= 0, "expected at least 0 faulty sensors, got %s", count);
        return new SimulatedSensors(lowest, highest, OptionalInt.of(count));
    }

    /**
     * Returns keys for the sensors of a channel that the setup or a custom generator creates.
     *
     * @return five public keys, which are the same in every run
     */
    public static List<ClientId> keys() {
        return KEY_NAMES.stream()
                .map(name -> ServiceHarness.identity(name).id())
                .toList();
    }

    @Override
    public List<Mount> mounts() {
        return List.of(FusionService.MOUNT);
    }

    @Override
    public List<String> keyNames() {
        return KEY_NAMES;
    }

    @Override
    public Optional<Instant> act(Turn turn) {
        Choices choices = choose(turn);
        List<String> channels =
                turn.ask(new FusionRequests.ListChannels(Optional.empty())).orThrow();
        int first = turn.below(Math.max(1, channels.size()));
        Optional<Instant> nextRound = Optional.empty();
        for (int i = 0; i < Math.min(CHANNELS_PER_TURN, channels.size()); i++) {
            String channel = channels.get((first + i) % channels.size());
            FusionConfig config =
                    turn.ask(new FusionRequests.GetChannel(channel)).orThrow();
            ChannelRules.CloseRule timing = config.rules().closeRule();
            long round = timing.hasPeriod()
                    ? timing.roundAt(turn.now())
                    : turn.ask(new FusionRequests.GetSensors(channel)).orThrow().nextRound();
            report(turn, config, round, choices);
            if (timing.hasPeriod()) {
                Instant start = timing.startOf(round + 1);
                nextRound = Optional.of(Comparators.min(start, nextRound.orElse(start)));
            }
        }
        return nextRound;
    }

    private Choices choose(Turn turn) {
        BigDecimal any = highest.subtract(lowest)
                .multiply(BigDecimal.valueOf(turn.below(STEPS + 1)))
                .divide(BigDecimal.valueOf(STEPS))
                .add(lowest);
        boolean isRound = turn.below(3) > 0;
        int error = turn.below(ERRORS.size() + 1);
        return new Choices(
                isRound ? any.setScale(0, RoundingMode.HALF_UP) : any,
                turn.below(3) - 1,
                !isRound,
                error < ERRORS.size() ? OptionalInt.of(ERRORS.get(error)) : OptionalInt.empty(),
                turn.below(ONE_IN_OUTAGES) == 0);
    }

    private void report(Turn turn, FusionConfig config, long round, Choices choices) {
        ChannelRules rules = config.rules();
        ChannelRules.Unit unit = rules.unit();
        BigDecimal offset = halfWidth(rules, choices.value()).multiply(BigDecimal.valueOf(choices.halfWidthsOff()));
        BigDecimal truth = choices.value()
                .add(offset)
                .max(lowest)
                .min(highest)
                .max(unit.decimal(rules.limits().validMin()))
                .min(unit.decimal(rules.limits().validMax()))
                .setScale(unit.scale(), RoundingMode.HALF_EVEN);
        BigDecimal half = halfWidth(rules, truth);
        int honest = rules.sensors().size() - faulty.orElse(rules.tau());
        for (int index = choices.isOutage() ? Math.max(0, honest) : 0;
                index < rules.sensors().size();
                index++) {
            if (index < honest) {
                // A quarter of the half-width is safe even where the half-width depends on the reading.
                BigDecimal noise = half.multiply(BigDecimal.valueOf(choices.hasNoise() ? 25L * (index % 3 - 1) : 0, 2));
                send(turn, config, index, round, truth.add(noise.setScale(unit.scale(), RoundingMode.DOWN)));
            } else if (choices.error().isPresent()) {
                send(
                        turn,
                        config,
                        index,
                        round,
                        truth.add(
                                half.multiply(BigDecimal.valueOf(choices.error().getAsInt()))));
            }
        }
    }

    /** Without a half-width in the rules, sensors send the narrowest interval that is allowed and is not a point. */
    private static BigDecimal halfWidth(ChannelRules rules, BigDecimal value) {
        long units =
                Math.min((rules.limits().minWidth() + 2) / 2, rules.limits().maxWidth() / 2);
        return rules.halfWidth()
                .map(half -> half.at(value))
                .orElse(rules.unit().decimal(units))
                .setScale(rules.unit().scale(), RoundingMode.UP);
    }

    private static void send(Turn turn, FusionConfig config, int index, long round, BigDecimal value) {
        ChannelRules.Sensor sensor = config.sensor(index);
        if (config.rules().takesValues()) {
            SensorValue measured = SensorValue.of(sensor.name(), value).at(turn.now());
            turn.send(sensor.key(), new FusionRequests.SubmitValues(config.channel(), List.of(measured)));
        } else {
            long middle = value.unscaledValue().longValue();
            long half = halfWidth(config.rules(), value).unscaledValue().longValue();
            turn.send(
                    sensor.key(),
                    new FusionRequests.SubmitReadings(
                            config, List.of(new Reading(round, middle - half, middle + half))));
        }
    }
}
