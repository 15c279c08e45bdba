package org.kingcobra.cli.mqtt;

import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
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
final class ReadingBuffer {
    /** Each reason is logged at most once in this time. */
    private static final Duration LOG_PAUSE = Duration.ofMinutes(1);

    /** A value that is further ahead is not held, because it would displace all values until then. */
    private static final Duration CLOCK_LEAD = Duration.ofSeconds(5);

    private static final int SILENT_ROUNDS_MAX = 3;

    /** The further values that a channel keeps during an outage of the group. */
    private static final int OUTAGE_VALUES_MAX = 32_768;

    /** The fate of a value that counts from the next round on. */
    private static final String HELD = "HELD";

    /** The reasons of the bridge itself, beside those of {@link FusionStatus}. */
    enum Dropped {
        BAD_PAYLOAD,
        /** The device reports that its value is bad or uncertain. */
        BAD_STATUS,
        /** The broker has stored the message, which may be of any age. */
        RETAINED,
        /** The sensor has more rounds waiting than the buffer holds, so its oldest has left. */
        OVERFLOW
    }

    /** A sensor's newest value, and a moment in the last round that has a value of that sensor. */
    private record Held(SensorValue value, Instant served) {
        Instant measured() {
            return value.time().orElseThrow();
        }
    }

    private final ChannelRoutes routes;
    private final Consumer<String> log;
    private final Map<String, Long> counts = new TreeMap<>();
    private final Map<String, Instant> loggedAt = new TreeMap<>();

    /** For each sensor of the channel, its first value of each round. */
    private final Map<String, NavigableMap<Long, SensorValue>> waiting = new LinkedHashMap<>();

    private final Map<String, Held> held = new TreeMap<>();
    private final Map<String, SilenceWatch> watches = new TreeMap<>();

    private FusionConfig config;
    private Optional<Instant> fed = Optional.empty();

    ReadingBuffer(ChannelRoutes routes, FusionConfig config, Consumer<String> log) {
        this.routes = routes;
        this.config = config;
        this.log = log;
        listSensors();
    }

    private void listSensors() {
        waiting.clear();
        watches.clear();
        Duration rounds = config.rules().closeRule().period().multipliedBy(SILENT_ROUNDS_MAX);
        for (ChannelRules.Sensor sensor : config.rules().sensors()) {
            String name = sensor.name();
            String topic = routes.of(name).filter();
            String advice =
                    "check the device of " + routes.channel() + "/" + name + ", and that this user may read the topic"
                            + (topic.contains(".") ? ". Avoid dots, which some brokers turn into slashes" : "");
            waiting.put(name, new TreeMap<>());
            watches.put(name, new SilenceWatch(topic, rounds.plus(routes.hold(name)), advice, log));
        }
        held.keySet().retainAll(waiting.keySet());
    }

    synchronized List<String> filters() {
        return routes.filters(waiting.keySet());
    }

    /** Counts time in which the broker was connected. */
    synchronized void advance(Duration connected) {
        watches.values().forEach(watch -> watch.advance(connected));
    }

    synchronized FusionConfig config() {
        return config;
    }

    /** Adopts newer rules, and judges the waiting values by them. */
    synchronized void update(FusionConfig newer, Instant now) {
        if (newer.epoch() > config.epoch()) {
            List<SensorValue> old = take();
            if (!newer.rules().unit().name().equals(config.rules().unit().name())) {
                held.clear();
            }
            config = newer;
            listSensors();
            old.forEach(value -> add(value, now));
        }
    }

    /** Takes a message that the subscription of this filter has delivered. */
    synchronized void receive(String filter, Mqtt3Publish message, Instant now) {
        String topic = message.getTopic().toString();
        for (String sensor : routes.sensors(filter, topic)) {
            SilenceWatch watch = watches.get(sensor);
            if (watch == null) {
                count(FusionStatus.UNKNOWN_SENSOR.name(), topic, now);
            } else {
                watch.receive(message.isRetain());
                read(sensor, message, now);
            }
        }
    }

    private void read(String sensor, Mqtt3Publish message, Instant now) {
        Route route = routes.of(sensor);
        if (message.isRetain() && route.time().isEmpty()) {
            count(Dropped.RETAINED.name(), message.getTopic().toString(), now);
            return;
        }
        try {
            new PayloadParser(sensor, route, now)
                    .read(message.getPayload().orElseGet(() -> ByteBuffer.allocate(0)))
                    .forEach(value -> offer(value, now));
        } catch (IllegalArgumentException e) {
            if (!(e instanceof PayloadParser.FieldMissingException && routes.isMixed(sensor))) {
                held.remove(sensor); // A device that has lost its probe sends "nan", null or no value.
            }
            Dropped reason = e instanceof PayloadParser.BadStatusException ? Dropped.BAD_STATUS : Dropped.BAD_PAYLOAD;
            count(reason.name(), message.getTopic() + ": " + e.getMessage(), now);
        }
    }

    private void offer(SensorValue value, Instant now) {
        Instant time = value.time().orElseThrow();
        Held last = held.get(value.sensor());
        if (!canHold(value, now) || (last != null && time.isBefore(last.measured()))) {
            add(value, now);
        } else if (last == null || isInLaterRound(time, last.served())) {
            held.put(value.sensor(), new Held(value, time));
            add(value, now);
        } else {
            held.put(value.sensor(), new Held(value, last.served()));
            counts.merge(HELD, 1L, Long::sum);
        }
    }

    /** A signature covers the time, so a signed value counts in one round only. */
    private boolean canHold(SensorValue value, Instant now) {
        Duration ageMax = routes.hold(value.sensor());
        Instant time = value.time().orElseThrow();
        return !ageMax.isZero()
                && config.rules().takesValues()
                && value.signature().isEmpty()
                && hasTheUnit(value)
                && !time.isBefore(now.minus(ageMax))
                && !time.isAfter(now.plus(CLOCK_LEAD));
    }

    private boolean hasTheUnit(SensorValue value) {
        return value.unit().map(config.rules().unit().name()::equals).orElse(true);
    }

    private boolean isInLaterRound(Instant time, Instant other) {
        ChannelRules.CloseRule rule = config.rules().closeRule();
        return rule.roundAt(time) > rule.roundAt(other);
    }

    /** Gives a round that has begun the held value of each sensor, unless that is too old. */
    synchronized void repeatHeld(Instant now) {
        held.values().removeIf(last -> !canHold(last.value(), now));
        for (Map.Entry<String, Held> entry : held.entrySet()) {
            Held last = entry.getValue();
            if (isInLaterRound(now, last.served())) {
                entry.setValue(new Held(last.value(), now));
                add(last.value().heldAt(now), now);
            }
        }
    }

    /** Without a connection, silence no longer means that nothing has changed. */
    synchronized void forgetHeld() {
        held.clear();
    }

    /** Lets a value wait. It must have a time. */
    synchronized void add(SensorValue value, Instant now) {
        ChannelRules rules = config.rules();
        NavigableMap<Long, SensorValue> rounds = waiting.get(value.sensor());
        if (rounds == null) {
            count(FusionStatus.UNKNOWN_SENSOR.name(), value, now);
        } else if (!rules.takesValues()) {
            count(FusionStatus.TAKES_NO_VALUES.name(), value, now);
        } else if (!hasTheUnit(value)) {
            count(FusionStatus.OTHER_UNIT.name(), value, now);
        } else if (rounds.putIfAbsent(rules.closeRule().roundAt(value.time().orElseThrow()), value) != null) {
            count(FusionStatus.FIRST_READING_STANDS.name(), value, now);
        } else if (rounds.size() > roundsMax(now)) {
            count(Dropped.OVERFLOW.name(), rounds.pollFirstEntry().getValue(), now);
        }
    }

    /** An outage of the group extends the grace, so there is also room for the rounds since the group last answered. */
    private long roundsMax(Instant now) {
        ChannelRules.CloseRule rule = config.rules().closeRule();
        long missed = fed.map(time -> rule.roundAt(now) - rule.roundAt(time)).orElse(0L);
        return rule.roundsAtOnce() + Math.max(0, Math.min(missed, OUTAGE_VALUES_MAX / waiting.size()));
    }

    /** Notes that the group has answered for the values that waited at this time. */
    synchronized void markFed(Instant time) {
        fed = Optional.of(time);
    }

    /** Removes all waiting values, oldest first. */
    List<SensorValue> take() {
        return take(Integer.MAX_VALUE);
    }

    /** Removes waiting values, oldest first. Their sensors share the signatures equally, but each gets at least one. */
    synchronized List<SensorValue> take(int signatures) {
        long senders =
                waiting.values().stream().filter(rounds -> !rounds.isEmpty()).count();
        List<SensorValue> taken = new ArrayList<>();
        for (NavigableMap<Long, SensorValue> rounds : waiting.values()) {
            int signed = 0;
            while (!rounds.isEmpty() && signed < Math.max(1, signatures / senders)) {
                SensorValue oldest = rounds.pollFirstEntry().getValue();
                signed += oldest.signature().isPresent() ? 1 : 0;
                taken.add(oldest);
            }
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
                    routes.of(value.sensor()).filter() + ": " + value.sensor() + " sent " + value.value()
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
            log.accept("channel " + routes.channel() + " drops a reading as " + fate + " (" + total + " so far): "
                    + example);
        }
    }

    synchronized String report(Instant now) {
        return Reports.counts(now, size(), counts);
    }

    /** How many values wait. */
    synchronized int size() {
        return waiting.values().stream().mapToInt(Map::size).sum();
    }
}
