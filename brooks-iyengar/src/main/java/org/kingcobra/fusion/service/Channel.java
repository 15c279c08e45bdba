package org.kingcobra.fusion.service;

import com.google.common.collect.Lists;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionState.OpenKey;
import org.kingcobra.fusion.service.FusionState.RoundKey;
import org.kingcobra.fusion.service.FusionState.SensorKey;

/**
 * A channel's configuration, together with cached values that every reading requires and that are expensive to
 * recompute.
 *
 * @param digest the digest of the configuration
 * @param byKey the indexes of the sensors, in the order of their keys
 * @param byName the indexes of the sensors, in the order of their names
 * @param excluded the ascending indexes of the sensors that the owner has excluded
 */
record Channel(FusionConfig config, Digest digest, List<Integer> byKey, List<Integer> byName, List<Integer> excluded) {
    static Channel of(FusionConfig config) {
        List<Sensor> sensors = config.rules().sensors();
        return new Channel(
                config,
                config.digest(),
                order(sensors.stream().map(Sensor::id).toList()),
                order(Lists.transform(sensors, Sensor::name)),
                List.of());
    }

    Channel withExcluded(int sensor, boolean isExcluded) {
        return excluding(index -> index == sensor ? isExcluded : isExcluded(index));
    }

    /** A sensor stays excluded under new rules, unless it has got another key. */
    Channel withExclusionsOf(Channel old) {
        return old.excluded.isEmpty()
                ? this
                : excluding(
                        index -> old.indexOf(config.sensor(index).id()).stream().anyMatch(old::isExcluded));
    }

    private Channel excluding(IntPredicate isExcluded) {
        return new Channel(
                config,
                digest,
                byKey,
                byName,
                IntStream.range(0, sensorCount()).filter(isExcluded).boxed().toList());
    }

    boolean isExcluded(int sensor) {
        return Collections.binarySearch(excluded, sensor) >= 0;
    }

    int includedCount() {
        return sensorCount() - excluded.size();
    }

    /** How many of the included sensors may be faulty. Exclusions lower it where the correct ones would lose their majority. */
    int tau() {
        return Math.min(rules().tau(), (includedCount() - 1) / 2);
    }

    /** Whether so many readings are too few to outvote a false one, in a channel that was meant to tolerate one. */
    boolean isDetectionOff(int readings) {
        return rules().tau() > 0 && readings <= 2 * Math.max(1, tau());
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

    OpenKey open(long round) {
        return new OpenKey(name(), config.epoch(), round);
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
