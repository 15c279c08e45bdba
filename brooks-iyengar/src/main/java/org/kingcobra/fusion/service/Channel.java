package org.kingcobra.fusion.service;

import com.google.common.collect.Lists;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.fusion.service.FusionState.RoundKey;
import org.kingcobra.fusion.service.FusionState.SensorKey;

/**
 * A configuration with two values that every reading needs, and that take long to derive from it.
 *
 * @param digest of the configuration
 * @param byKey the indexes of the sensors, in the order of their keys
 */
record Channel(FusionConfig config, Digest digest, List<Integer> byKey) {
    static Channel of(FusionConfig config) {
        return new Channel(
                config,
                config.digest(),
                IntStream.range(0, config.rules().sensors().size())
                        .boxed()
                        .sorted(Comparator.comparing(
                                index -> config.sensor(index).id()))
                        .toList());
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
        int at = Collections.binarySearch(
                Lists.transform(byKey, index -> config.sensor(index).id()), sensor);
        return at < 0 ? OptionalInt.empty() : OptionalInt.of(byKey.get(at));
    }

    /** Refuses the request unless the client is a sensor of this channel. */
    int requireSensor(ClientId sensor) {
        return indexOf(sensor).orElseThrow(() -> new RefusedException(FusionStatus.UNKNOWN_SENSOR));
    }
}
