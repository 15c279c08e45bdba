package org.kingcobra.bench.features;

import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.HalfWidth;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.ReadingLimits;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.ChannelRules.Unit;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.SensorValue;

/**
 * One round on each of many channels. A complete round closes at once only if no round before it is empty. So each run
 * takes the next round, and a long grace keeps that open while other rows take their turns.
 */
final class SensorJob implements Job.Run {
    private static final int SENSORS = 50;
    private static final long PERIOD_MILLIS = 200;
    private static final long GRACE_MILLIS = 45_000;

    /** Both stay within what a channel accepts. */
    private static final long LAG_MILLIS_MAX = 40_000;

    private static final long LEAD_MILLIS_MAX = 4_000;
    private static final BigDecimal VALUE = new BigDecimal("21.5");

    private final Site site;
    private final List<Sensor> sensors;
    private final List<String> channels;
    private final Consumer<SubmitValues> sender;
    private long nextMillis = System.currentTimeMillis();

    /** The size counts readings. */
    SensorJob(Site site, Door door, int size) throws IOException {
        this.site = site;
        sensors = IntStream.range(0, SENSORS)
                .mapToObj(number -> new Sensor(door.caller(), "sensor" + number, /* bridged= */ true))
                .toList();
        ChannelRules rules = rulesFromNextRound();
        List<String> names = Stream.generate(() -> "channel" + site.newNumber())
                .limit(Math.ceilDiv(size, SENSORS))
                .toList();
        site.inParallel(names.size(), number -> site.caller().call(new CreateChannel(names.get(number), rules)));
        channels = names;
        sender = door.sensors(names);
    }

    private ChannelRules rulesFromNextRound() {
        return new ChannelRules(
                new Unit("Cel", 1),
                sensors,
                SENSORS / 4,
                ReadingLimits.ANY,
                Estimator.MEDIAN,
                new CloseRule(Duration.ofMillis(PERIOD_MILLIS), Duration.ofMillis(GRACE_MILLIS)),
                nextMillis / PERIOD_MILLIS,
                Optional.of(HalfWidth.of(BigDecimal.ONE)));
    }

    List<String> channels() {
        return channels;
    }

    @Override
    public void run() throws InterruptedException {
        long now = System.currentTimeMillis();
        if (now - nextMillis > LAG_MILLIS_MAX) { // Only new rules skip rounds without waiting for their grace.
            nextMillis = now;
            ChannelRules rules = rulesFromNextRound();
            site.inParallel(
                    channels.size(), number -> site.caller().call(new ReconfigureChannel(channels.get(number), rules)));
        }
        Thread.sleep(Math.max(0, nextMillis - now - LEAD_MILLIS_MAX));
        Instant time = Instant.ofEpochMilli(nextMillis);
        nextMillis += PERIOD_MILLIS;
        List<SensorValue> values = sensors.stream()
                .map(sensor -> SensorValue.of(sensor.name(), VALUE).at(time))
                .toList();
        site.inParallel(channels.size(), number -> sender.accept(new SubmitValues(channels.get(number), values)));
    }
}
