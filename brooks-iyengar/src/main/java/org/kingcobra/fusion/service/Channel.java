package org.kingcobra.fusion.service;

import com.google.common.collect.Lists;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionState.RoundKey;
import org.kingcobra.fusion.service.FusionState.SensorKey;

/**
 * A channel's configuration, together with cached values that every reading requires and that are expensive to
 * recompute.
 *
 * @param digest the digest of the configuration
 * @param byKey the indexes of the sensors, in the order of their keys
 * @param byName the indexes of the sensors, in the order of their names
 */
record Channel(FusionConfig config, Digest digest, List<Integer> byKey, List<Integer> byName) {
    static Channel of(FusionConfig config) {
        List<Sensor> sensors = config.rules().sensors();
        return new Channel(
                config,
                config.digest(),
                order(sensors.stream().map(Sensor::id).toList()),
                order(Lists.transform(sensors, Sensor::name)));
    }

    private static <T extends Comparable<T>> List<Integer> order(List<T> values) {
        return IntStream.range(0, values.size())
                .boxed()
                .sorted(Comparator.comparing(values::get))
                .toList();
    }

    String name() {
        return config.channel();
    }

    ChannelRules rules() {
        return config.rules();
    }

    int sensorCount() {
        return byKey.size();
    }

    RoundKey round(long round) {
        return new RoundKey(name(), round);
    }

    /** The key of a sensor's record. */
    SensorKey key(int index) {
        return new SensorKey(name(), config.sensor(index).id());
    }

    OptionalInt indexOf(ClientId sensor) {
        return search(byKey, Sensor::id, sensor);
    }

    OptionalInt indexOf(String sensor) {
        return search(byName, Sensor::name, sensor);
    }

    private <T extends Comparable<T>> OptionalInt search(List<Integer> order, Function<Sensor, T> field, T wanted) {
        int at = Collections.binarySearch(Lists.transform(order, index -> field.apply(config.sensor(index))), wanted);
        return at < 0 ? OptionalInt.empty() : OptionalInt.of(order.get(at));
    }

    /** Refuses the request unless the client is a sensor of this channel. */
    int requireSensor(ClientId sensor) {
        return indexOf(sensor).orElseThrow(() -> new RefusedException(FusionStatus.UNKNOWN_SENSOR));
    }
}
