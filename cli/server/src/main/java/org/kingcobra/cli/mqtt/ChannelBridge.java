package org.kingcobra.cli.mqtt;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.events.EventPage;
import org.kingcobra.bft.events.PositionLostException;
import org.kingcobra.cli.UsageException;
import org.kingcobra.fusion.service.AlarmRaised;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.fusion.service.SensorValue;

/** Carries one channel in both directions. One thread repeats {@link #feed}, and another repeats {@link #publish}. */
final class ChannelBridge {
    /** Their checks take a third of the work that one command may have. */
    private static final int SIGNATURES_PER_COMMAND = 64;

    /** A message to publish. The broker keeps the last one of its topic. */
    record Output(String topic, String json) {}

    interface Publisher {
        void send(List<Output> messages) throws InterruptedException;
    }

    private final ChannelRoutes routes;
    private final Client fusion;
    private final InstantSource clock;
    private final Consumer<String> log;
    private final ReadingBuffer readingBuffer;
    private final SilenceWatch echo;
    private final EventFollower<Record> follower;

    /** At most one page, which stays until the broker has taken it. */
    private List<EventPage.Event<Record>> unpublished = List.of();

    /** Results are published from now on. */
    ChannelBridge(ChannelRoutes routes, Client client, InstantSource clock, Consumer<String> log)
            throws InterruptedException {
        this.routes = routes;
        this.fusion = client;
        this.clock = clock;
        this.log = log;
        Answer<FusionConfig> answer =
                fusion.submit(new GetChannel(routes.channel())).join();
        FusionConfig config = answer.value()
                .filter(found -> found.rules().takesValues())
                .orElseThrow(() -> new UsageException("the channel " + routes.channel() + " cannot be bridged ("
                        + (answer.isDone()
                                ? FusionStatus.TAKES_NO_VALUES.name()
                                : answer.status().name())
                        + "): create it with kingcobra client channel"));
        List<String> names =
                config.rules().sensors().stream().map(ChannelRules.Sensor::name).toList();
        for (String sensor : routes.named()) {
            if (!names.contains(sensor)) {
                throw new UsageException("the channel " + routes.channel() + " has no sensor " + sensor
                        + ": correct --mqtt-sensor or --mqtt-hold");
            }
        }
        long own = config.rules().sensors().stream()
                .filter(sensor -> sensor.key().equals(client.id()))
                .count();
        log.accept("channel " + routes.channel() + ": this gateway signs for " + own + " of "
                + config.rules().sensors().size() + " sensors"
                + (own > config.rules().tau()
                        ? ", which is more than tau. So the results trust it and its broker"
                        : ""));
        readingBuffer = new ReadingBuffer(routes, config, log);
        readingBuffer.markFed(clock.instant());
        echo = new SilenceWatch(
                routes.output("counts"),
                Duration.ZERO,
                "the broker may be dropping the results, so let this user write and read " + routes.output("#"),
                log);
        follower = EventFollower.of(client, FusionService.NAME, routes.channel(), ClosedRound.class, AlarmRaised.class);
        follower.seekToNewest();
        var unusedAndEmpty = follower.next();
    }

    ChannelRoutes routes() {
        return routes;
    }

    ReadingBuffer readingBuffer() {
        return readingBuffer;
    }

    /** The return of the bridge's own counts shows that it may publish. */
    SilenceWatch echo() {
        return echo;
    }

    /** The sensors' topics under the current rules. */
    List<BrokerSession.Subscription> inputs() {
        return readingBuffer.filters().stream()
                .map(filter -> new BrokerSession.Subscription(
                        routes.channel(), filter, message -> readingBuffer.receive(filter, message, clock.instant())))
                .toList();
    }

    BrokerSession.Subscription ownCounts() {
        return new BrokerSession.Subscription(
                routes.channel(), routes.output("counts"), message -> echo.receive(message.isRetain()));
    }

    void repeatHeld() {
        readingBuffer.repeatHeld(clock.instant());
    }

    /** Submits as many values as wait now. The sensors take turns, so no value waits behind another sensor's flood. */
    void feed() {
        Instant start = clock.instant();
        int left = readingBuffer.size();
        while (left > 0 && readingBuffer.size() > 0) {
            List<SensorValue> turn = readingBuffer.take(SIGNATURES_PER_COMMAND);
            submit(turn);
            left -= turn.size();
        }
        readingBuffer.markFed(start);
    }

    /** Values without an answer wait again: they have times, so a repetition does no harm. */
    private void submit(List<SensorValue> values) {
        int done = 0;
        try {
            while (done < values.size()) {
                done += submitFirst(values.subList(done, values.size()));
            }
        } finally {
            values.subList(done, values.size()).forEach(value -> readingBuffer.add(value, clock.instant()));
        }
    }

    /** Submits as many as fit into a command, and returns their number. */
    private int submitFirst(List<SensorValue> values) {
        int count = 0;
        int signatures = 0;
        while (count < Math.min(values.size(), FusionRequests.VALUES_PER_COMMAND_MAX)
                && signatures < SIGNATURES_PER_COMMAND) {
            signatures += values.get(count).signature().isPresent() ? 1 : 0;
            count++;
        }
        Answer<List<FusionStatus>> answer = fusion.submit(new SubmitValues(routes.channel(), values.subList(0, count)))
                .join();
        if (answer.is(CoreStatus.TOO_MUCH_WORK) && count > 1) {
            return submitFirst(values.subList(0, count / 2));
        }
        for (int i = 0; i < count; i++) {
            readingBuffer.count(
                    answer.isDone()
                            ? answer.orThrow().get(i).name()
                            : answer.status().name(),
                    values.get(i),
                    clock.instant());
        }
        return count;
    }

    /** Waits for results and alarms, and passes them on. If the broker throws, the next call repeats them. */
    void publish(Publisher broker) throws InterruptedException {
        if (unpublished.isEmpty()) {
            try {
                unpublished = follower.next().events();
            } catch (PositionLostException e) {
                log.accept("channel " + routes.channel() + " skips results that the group no longer retains");
                follower.seekToOldest();
            }
        }
        broker.send(unpublished.stream()
                .flatMap(event -> output(event.value()).stream())
                .toList());
        unpublished = List.of();
    }

    private Optional<Output> output(Record event) {
        if (!(event instanceof ClosedRound round)) {
            return Optional.of(new Output(routes.output("alarm"), Reports.alarm((AlarmRaised) event)));
        }
        if (round.epoch() > readingBuffer.config().epoch()) {
            readRules();
        }
        FusionConfig config = readingBuffer.config();
        if (round.epoch() != config.epoch()) {
            log.accept("channel " + routes.channel() + " skips the result of " + round.time()
                    + ", whose rules were replaced");
            return Optional.empty();
        }
        return Optional.of(new Output(routes.output("fused"), Reports.fused(round, config)));
    }

    /** If the channel is gone, the old rules stay, and the refusal of each value is counted. */
    void readRules() {
        fusion.submit(new GetChannel(routes.channel()))
                .join()
                .value()
                .ifPresent(config -> readingBuffer.update(config, clock.instant()));
    }

    Output counts() {
        return new Output(routes.output("counts"), readingBuffer.report(clock.instant()));
    }

    /** Call it once no thread publishes. */
    void close() {
        follower.close();
    }
}
