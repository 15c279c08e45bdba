package org.kingcobra.cli.mqtt;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.fusion.service.SensorValue;

/**
 * The values of one channel between their arrival and the group's answer. It counts the fate of each. A sensor has its own
 * bounded share, so one device cannot crowd out another. It is safe for many threads, and has neither a clock nor a connection.
 */
final class Intake {
    /** Each reason is logged at most once in this time. */
    private static final Duration LOG_PAUSE = Duration.ofMinutes(1);

    /** The reasons of the bridge itself, beside those of {@link FusionStatus}. */
    enum Dropped {
        BAD_PAYLOAD,
        /** The broker has stored the message, which may be of any age. */
        RETAINED,
        /** The sensor has more rounds waiting than can be open, so its oldest has left. */
        OVERFLOW
    }

    private final Route route;
    private final Consumer<String> log;
    private final Map<String, Long> counts = new TreeMap<>();
    private final Map<String, Instant> loggedAt = new TreeMap<>();

    /** For each sensor of the channel, its first value of each round. */
    private final Map<String, NavigableMap<Long, SensorValue>> waiting = new LinkedHashMap<>();

    private FusionConfig config;

    Intake(Route route, FusionConfig config, Consumer<String> log) {
        this.route = route;
        this.config = config;
        this.log = log;
        config.rules().sensors().forEach(sensor -> waiting.put(sensor.name(), new TreeMap<>()));
    }

    synchronized FusionConfig config() {
        return config;
    }

    /** Adopts newer rules, and judges the waiting values by them. */
    synchronized void update(FusionConfig newer, Instant now) {
        if (newer.epoch() > config.epoch()) {
            List<SensorValue> old = take();
            config = newer;
            waiting.clear();
            newer.rules().sensors().forEach(sensor -> waiting.put(sensor.name(), new TreeMap<>()));
            old.forEach(value -> add(value, now));
        }
    }

    synchronized void receive(String topic, ByteBuffer payload, boolean isRetained, Instant now) {
        String sensor = route.sensor(topic);
        if (isRetained) {
            count(Dropped.RETAINED.name(), topic, now);
        } else if (!waiting.containsKey(sensor)) {
            count(FusionStatus.UNKNOWN_SENSOR.name(), topic, now);
        } else {
            try {
                new Payloads(sensor, route.field(), now).read(payload).forEach(value -> add(value, now));
            } catch (IllegalArgumentException e) {
                count(Dropped.BAD_PAYLOAD.name(), topic + ": " + e.getMessage(), now);
            }
        }
    }

    /** Lets a value wait. It must have a time. */
    synchronized void add(SensorValue value, Instant now) {
        ChannelRules rules = config.rules();
        NavigableMap<Long, SensorValue> rounds = waiting.get(value.sensor());
        if (rounds == null) {
            count(FusionStatus.UNKNOWN_SENSOR.name(), value, now);
        } else if (!rules.takesValues()) {
            count(FusionStatus.TAKES_NO_VALUES.name(), value, now);
        } else if (!value.unit().map(rules.unit().name()::equals).orElse(true)) {
            count(FusionStatus.OTHER_UNIT.name(), value, now);
        } else if (rounds.putIfAbsent(rules.closeRule().roundAt(value.time().orElseThrow()), value) != null) {
            count(FusionStatus.FIRST_READING_STANDS.name(), value, now);
        } else if (rounds.size() > rules.closeRule().roundsAtOnce()) {
            count(Dropped.OVERFLOW.name(), rounds.pollFirstEntry().getValue(), now);
        }
    }

    /** Removes all waiting values, oldest first. */
    synchronized List<SensorValue> take() {
        List<SensorValue> taken = new ArrayList<>();
        for (NavigableMap<Long, SensorValue> rounds : waiting.values()) {
            taken.addAll(rounds.values());
            rounds.clear();
        }
        taken.sort(Comparator.comparing(value -> value.time().orElseThrow()));
        return taken;
    }

    synchronized void count(String fate, SensorValue value, Instant now) {
        if (fate.equals(FusionStatus.ACCEPTED.name())) {
            counts.merge(fate, 1L, Long::sum);
        } else {
            count(
                    fate,
                    value.sensor() + " sent " + value.value()
                            + value.unit().map(" "::concat).orElse("") + " for "
                            + value.time().orElseThrow(),
                    now);
        }
    }

    private void count(String fate, String example, Instant now) {
        long total = counts.merge(fate, 1L, Long::sum);
        if (Duration.between(loggedAt.getOrDefault(fate, Instant.EPOCH), now)
                        .abs()
                        .compareTo(LOG_PAUSE)
                >= 0) {
            loggedAt.put(fate, now);
            log.accept("channel " + route.channel() + " drops a reading as " + fate + " (" + total + " so far): "
                    + example);
        }
    }

    synchronized String report(Instant now) {
        return Reports.counts(now, waiting.values().stream().mapToInt(Map::size).sum(), counts);
    }
}
