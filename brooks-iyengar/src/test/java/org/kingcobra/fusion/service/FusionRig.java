package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.ReadingLimits;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionRequests.CloseRounds;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.RoundAnswer;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;

/** One replica with the fusion service, a listener above it, an owner and sensors S1, S2, ... of the channel "room". */
final class FusionRig {
    static final String ROOM = "room";
    static final Identity OWNER = ServiceHarness.identity("owner");
    static final Identity OUTSIDER = ServiceHarness.identity("stranger");

    /** Tenths, as in the five processors' readings. */
    static final ReadingLimits LIMITS = new ReadingLimits(-1_000, 1_000, 0, 400);

    /** Deriving a key takes longer than executing a command. */
    private static final Map<String, Identity> SENSORS = new ConcurrentHashMap<>();

    final List<SensorAccused> accused;
    final ServiceHarness harness;
    private FusionConfig config;

    private FusionRig(List<SensorAccused> accused, ServiceHarness harness, FusionConfig config) {
        this.accused = accused;
        this.harness = harness;
        this.config = config;
    }

    static Identity sensor(int number) {
        return SENSORS.computeIfAbsent("S" + number, ServiceHarness::identity);
    }

    static ChannelRules rules(int sensors, int tau) {
        List<Sensor> listed = new ArrayList<>();
        for (int number = 1; number <= sensors; number++) {
            listed.add(new Sensor(sensor(number).id(), "S" + number));
        }
        return new ChannelRules(
                new ChannelRules.Unit("Cel", 1), listed, tau, LIMITS, Estimator.BI_MIDPOINT, CloseRule.BY_OWNER, 0);
    }

    /** Nobody has created a channel yet. */
    static FusionRig empty() {
        List<SensorAccused> accused = new ArrayList<>();
        Mount listener = Services.mount(9, "listener", service -> {
            service.on(SensorAccused.class, (accusation, call) -> accused.add(accusation));
            return accused;
        });
        return new FusionRig(
                accused,
                ServiceHarness.with(FusionService.MOUNT, listener),
                FusionConfig.first(ROOM, OWNER.id(), rules(1, 0)));
    }

    static FusionRig of(ChannelRules rules) {
        FusionRig rig = empty();
        Reply reply = rig.execute(OWNER, new CreateChannel(ROOM, rules));
        assertTrue(reply.isDone(), () -> "creating the channel: " + reply);
        rig.config = FusionConfig.first(ROOM, OWNER.id(), rules);
        return rig;
    }

    static FusionRig of(int sensors, int tau) {
        return of(rules(sensors, tau));
    }

    /** The same state in another replica; accusations from then on go to the same list. */
    FusionRig restored() {
        return new FusionRig(accused, harness.restoredCopy(), config);
    }

    FusionConfig config() {
        return config;
    }

    void useConfig(FusionConfig other) {
        config = other;
    }

    FusionConfig reconfigure(ChannelRules rules) {
        Reply reply = execute(OWNER, new ReconfigureChannel(ROOM, rules));
        assertTrue(reply.isDone(), () -> "reconfiguring the channel: " + reply);
        config = configOf(reply);
        return config;
    }

    Reply execute(Identity sender, ByteString payload) {
        return harness.execute(sender, NamedRequest.TAG, payload);
    }

    Reply execute(Identity sender, Request<?> request) {
        return execute(sender, NamedRequest.payloadOf(request));
    }

    /** Gives a client its second key. */
    Identity replaceKey(Identity first) {
        Identity next = ServiceHarness.identity("successor of " + first.id());
        execute(first, ClientRequests.ReplaceKey.signedBy(next, ServiceHarness.groupId(), first.id()))
                .orThrow();
        return next;
    }

    Client client(Identity sender) {
        return harness.client(sender);
    }

    static FusionConfig configOf(Reply reply) {
        return NamedRequest.answer(new GetChannel(ROOM), reply).orThrow();
    }

    static List<RoundAnswer> roundsOf(Reply reply) {
        return NamedRequest.answer(new CloseRounds(ROOM, List.of(0L)), reply).orThrow();
    }

    static List<FusionStatus> statuses(Reply reply) {
        return NamedRequest.answer(new SubmitReadings(ROOM, Digest.ZERO, List.of(new Reading(0, 0, 0))), reply)
                .orThrow();
    }

    static void assertAccepted(Reply submitted) {
        assertEquals(Set.of(FusionStatus.ACCEPTED), Set.copyOf(statuses(submitted)));
    }

    static void assertBeyondTheLimits(Reply submitted) {
        assertEquals(List.of(FusionStatus.BEYOND_THE_LIMITS), statuses(submitted));
    }

    static void assertClosed(Reply closed) {
        roundsOf(closed).forEach(round -> assertEquals(FusionStatus.ACCEPTED, round.status()));
    }

    /** The rounds that were published so far. */
    List<ClosedRound> published() {
        return harness.events().stream()
                .filter(event -> event.topic().startsWith(NamedRequest.topic(ClosedRound.class, "")))
                .map(event -> RecordCodec.of(ClosedRound.class)
                        .tryDecode(event.payload())
                        .orElseThrow())
                .toList();
    }

    Reply submit(int sensor, Reading... readings) {
        return execute(sensor(sensor), new SubmitReadings(config, List.of(readings)));
    }

    Reply submit(int sensor, long round, long lo, long hi) {
        return submit(sensor, new Reading(round, lo, hi));
    }

    /** One reading of each sensor from S1 on. */
    void submitAll(long round, long[]... intervals) {
        for (int i = 0; i < intervals.length; i++) {
            assertAccepted(submit(i + 1, round, intervals[i][0], intervals[i][1]));
        }
    }

    /** A reading that a sensor signs directly to a receiver. */
    SignedReading told(int sensor, Identity receiver, Reading reading) {
        return SignedReading.of(sensor(sensor), ServiceHarness.groupId(), receiver.id(), config, reading);
    }

    Reply show(Identity sender, SignedReading reading) {
        return execute(sender, new ShowReading(reading));
    }

    Reply close(Long... rounds) {
        return execute(OWNER, new CloseRounds(ROOM, List.of(rounds)));
    }

    FusionResult closed(long round) {
        List<RoundAnswer> answers = roundsOf(close(round));
        return answers.get(0).round().orElseThrow().result();
    }

    ClosedRound.Watch watch(long round) {
        return service().round(ROOM, round).orElseThrow().watch();
    }

    Fused fused(long round) {
        return (Fused) service().round(ROOM, round).orElseThrow().result();
    }

    FusionService service() {
        return harness.service(FusionService.class);
    }

    SensorRecord record(int sensor) {
        return service().record(ROOM, sensor(sensor).id());
    }

    List<SensorEvidence> evidence(int sensor) {
        return service().evidence(ROOM, sensor(sensor).id());
    }

    Digest root() {
        return Objects.requireNonNull(harness.stateRoots().get(FusionService.NAME));
    }

    static long[] interval(long lo, long hi) {
        return new long[] {lo, hi};
    }
}
