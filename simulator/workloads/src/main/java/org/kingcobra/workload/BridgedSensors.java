package org.kingcobra.workload;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.SensorValue;

/** A bridged channel whose sensors report out of step, and a model of how often each is compared. The last sensor is faulty. */
final class BridgedSensors {
    static final String CHANNEL = "hall";

    private static final int SENSORS = 4;
    static final int FAULTY = SENSORS - 1;
    private static final int TAU = 1;
    private static final int ROUNDS_PER_COMMAND = 6;

    private final long[] lastCompared = {-1, -1, -1, -1};
    private final long[] comparisons = new long[SENSORS];

    static ChannelRules rules(ClientId bridge) {
        List<Sensor> sensors = IntStream.range(0, SENSORS)
                .mapToObj(sensor -> new Sensor(bridge, name(sensor), /* bridged= */ true))
                .toList();
        return ChannelRules.periodic(
                        new ChannelRules.Unit("celsius", 1),
                        SensorWorkload.ROUNDS.period(),
                        BigDecimal.ONE,
                        TAU,
                        sensors)
                .with(SensorWorkload.ROUNDS);
    }

    static String name(int sensor) {
        return "held-" + sensor;
    }

    /** The round of the measurement that counts in a round. Sensor i measures once in i + 1 rounds. */
    private static long measuredIn(int sensor, long round) {
        return round - round % (sensor + 1);
    }

    /** The bridge's command with this number, from 0. The faulty sensor's new values are marked as held too. */
    static SubmitValues values(long command) {
        List<SensorValue> values = new ArrayList<>();
        for (long round = command * ROUNDS_PER_COMMAND; round < (command + 1) * ROUNDS_PER_COMMAND; round++) {
            for (int sensor = 0; sensor < SENSORS; sensor++) {
                long measured = measuredIn(sensor, round);
                long claimed = sensor == FAULTY ? 0 : measured;
                SensorValue value = SensorValue.of(
                                name(sensor), BigDecimal.valueOf(sensor == FAULTY ? 30 + measured : 20))
                        .at(SensorWorkload.ROUNDS.startOf(claimed));
                values.add(claimed == round ? value : value.heldAt(SensorWorkload.ROUNDS.startOf(round)));
            }
        }
        return new SubmitValues(CHANNEL, values);
    }

    /** Advances the model by a round that has closed. */
    void close(long round) {
        int[] fresh = IntStream.range(0, SENSORS)
                .filter(sensor -> measuredIn(sensor, round) > lastCompared[sensor])
                .toArray();
        if (fresh.length > 2 * TAU) {
            for (int sensor : fresh) {
                lastCompared[sensor] = measuredIn(sensor, round);
                comparisons[sensor]++;
            }
        }
    }

    long comparisons(int sensor) {
        return comparisons[sensor];
    }
}
