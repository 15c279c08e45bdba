package org.kingcobra.cli.fuse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.UsageException;
import org.kingcobra.fusion.BrooksIyengar;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.SensorReport;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.ReadingLimits;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests.CloseRounds;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.RoundAnswer;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.fusion.service.Reading;

/**
 * Fuses a file's rounds through the replicated service on a group of four: every sensor is an identity of its own that signs its
 * own readings.
 */
final class GroupFusion {
    private static final int REPLICAS = 4;

    /** No leader fails here, so a slow machine must not be mistaken for one that did. */
    private static final int LEADER_TIMEOUT_MILLIS = 20_000;

    private static final String CHANNEL = "file";

    private final Task task;
    private final List<Identity> identities;
    private final List<Client> sensors;
    private final Client owner;
    private final List<RoundReadings> waiting = new ArrayList<>();

    /** The sensors of the channel, and of the waiting rounds. */
    private List<Integer> roster;

    private FusionConfig config;
    private long nextRound;

    private GroupFusion(ReplicaGroup group, Task task) {
        this.task = task;
        identities = Stream.generate(Identities::generate)
                .limit(task.sensors().size())
                .toList();
        sensors = identities.stream().map(group::client).toList();
        owner = group.client(Identities.generate());
        roster = IntStream.range(0, identities.size()).boxed().toList();
        config = done(owner.submit(new CreateChannel(CHANNEL, rules())));
    }

    private ChannelRules rules() {
        return new ChannelRules(
                new ChannelRules.Unit("unit", 0),
                roster.stream()
                        .map(i -> new Sensor(identities.get(i).id(), "sensor-" + i))
                        .toList(),
                task.parameters().tau(),
                ReadingLimits.ANY,
                task.estimator(),
                CloseRule.BY_OWNER,
                0);
    }

    /** The rounds to fuse, the parameters, and the receiver of the results. */
    record Task(FusionParameters parameters, Estimator estimator, List<String> sensors, Consumer<FusedRow> rows) {}

    /** Fuses all rounds on the library's own engine, unless another is named. */
    static void fuse(Task task, Optional<String> engine, RoundReader.Rounds rounds) {
        int sensors = task.sensors().size();
        if (sensors > FusionService.SENSORS_PER_CHANNEL_MAX) {
            throw new UsageException("too many sensors: expected at most " + FusionService.SENSORS_PER_CHANNEL_MAX
                    + " sensors in a group, got " + sensors
                    + "; --local fuses any number, without a group");
        }
        GroupOptions patient = GroupOptions.DEFAULT.withSettings(
                EngineSettings.DEFAULT.withLeaderTimeout(Duration.ofMillis(LEADER_TIMEOUT_MILLIS)));
        GroupOptions options = engine.map(patient::withEngine).orElse(patient);
        try (ReplicaGroup group = Replicas.embedded(REPLICAS, options, FusionService.MOUNT)) {
            GroupFusion fusion = new GroupFusion(group, task);
            rounds.forEach(fusion::round);
            fusion.fuseWaiting();
        }
    }

    void round(RoundReadings round) {
        if (!round.sensors().equals(roster)) {
            fuseWaiting();
            roster = round.sensors();
            config = done(owner.submit(new ReconfigureChannel(CHANNEL, rules())));
        }
        waiting.add(round);
        if (waiting.size() == FusionService.openRoundsMax(sensors.size())) {
            fuseWaiting();
        }
    }

    /** Submits the readings of the waiting rounds, all sensors at once, then closes the rounds. */
    private void fuseWaiting() {
        List<RoundReadings> unique =
                waiting.stream().filter(RoundReadings::isLabelUnique).toList();
        Iterator<ClosedRound> results = unique.isEmpty() ? Collections.emptyIterator() : fuse(unique);
        for (RoundReadings round : waiting) {
            task.rows().accept(round.isLabelUnique() ? row(round, results.next()) : FusedRow.notUnique(round));
        }
        waiting.clear();
    }

    private Iterator<ClosedRound> fuse(List<RoundReadings> rounds) {
        List<CompletableFuture<Answer<List<FusionStatus>>>> submitted = new ArrayList<>();
        for (int sensor = 0; sensor < roster.size(); sensor++) {
            List<Reading> signed = signed(sensor, rounds);
            if (!signed.isEmpty()) {
                submitted.add(sensors.get(roster.get(sensor)).submit(new SubmitReadings(config, signed)));
            }
        }
        submitted.forEach(answer -> done(answer).forEach(GroupFusion::expectTaken));
        List<Long> numbers =
                LongStream.range(nextRound, nextRound + rounds.size()).boxed().toList();
        nextRound += rounds.size();
        Map<Long, ClosedRound> results = new TreeMap<>();
        for (RoundAnswer answer : done(owner.submit(new CloseRounds(CHANNEL, numbers)))) {
            answer.round().ifPresent(closed -> results.put(closed.round(), closed));
        }
        if (!results.keySet().containsAll(numbers)) {
            throw new GroupStartException("the group did not close every round from "
                    + rounds.getFirst().label() + " on");
        }
        return results.values().iterator();
    }

    /** The sensor's first reading for each round, because the group accepts only one. */
    private List<Reading> signed(int sensor, List<RoundReadings> rounds) {
        List<Reading> signed = new ArrayList<>();
        for (int i = 0; i < rounds.size(); i++) {
            long number = nextRound + i;
            rounds.get(i).given().get(sensor).stream()
                    .findFirst()
                    .ifPresent(interval -> signed.add(new Reading(number, interval.lo(), interval.hi())));
        }
        return signed;
    }

    private FusedRow row(RoundReadings round, ClosedRound closed) {
        List<SensorReport> reports = round.reports();
        // the file has two readings of one sensor, and the group has seen only one
        boolean contradicts = reports.contains(SensorReport.equivocator());
        return FusedRow.of(
                round,
                task.sensors(),
                contradicts
                        ? BrooksIyengar.fuse(
                                config.rules().parameters(),
                                reports,
                                config.rules().estimator())
                        : closed.result());
    }

    private static void expectTaken(FusionStatus status) {
        if (status != FusionStatus.ACCEPTED) {
            throw new GroupStartException("the group did not accept a reading: " + status);
        }
    }

    private static <T> T done(CompletableFuture<Answer<T>> answer) {
        Answer<T> arrived = answer.join();
        return arrived.value()
                .orElseThrow(() -> new GroupStartException("the group refused a command with status "
                        + arrived.status().name() + " " + arrived.explanation()));
    }
}
