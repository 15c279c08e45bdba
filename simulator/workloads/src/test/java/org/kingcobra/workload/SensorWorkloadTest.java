package org.kingcobra.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.sim.check.InvariantId.FUSION_IS_SOUND;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_ACCUSATION;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.BatchOutcome.Answer;
import org.kingcobra.bft.internal.request.MerkleTree;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.PublishedEvent;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.testing.ServiceHarness.TopicEvent;
import org.kingcobra.fusion.FusionResult.Outcome;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;

/** Five sensors, of which two are faulty in turn. There are no other faults. */
class SensorWorkloadTest {
    private static final int HONEST = 3;
    private static final List<Identity> SENSORS = IntStream.range(0, 5)
            .mapToObj(number -> ServiceHarness.identity("sensor " + number))
            .toList();
    private static final List<ClientId> IDS = SENSORS.stream().map(Identity::id).toList();
    private static final FusionConfig CONFIG = FusionConfig.first("room", IDS.get(0), SensorWorkload.rules(IDS));

    private final ServiceHarness harness = ServiceHarness.with(FusionService.MOUNT, ChannelOwnerService.MOUNT);

    /** Passes closed rounds to invariants that assume the given number of honest sensors. */
    private List<Violation> found(int honest) {
        Violations findings = new Violations();
        SensorInvariants invariants = new SensorInvariants(CONFIG, honest, findings);
        List<Answer> leaves =
                harness.events().stream().map(SensorWorkloadTest::leaf).toList();
        BatchOutcome execution = new BatchOutcome(1, harness.chainHead(), leaves, new MerkleTree(List.of()));
        invariants.on(new Executed(0, 2, List.of(), execution, harness.unwrap(BatchExecutor.class)));
        return findings.list();
    }

    private static Answer leaf(TopicEvent event) {
        PublishedEvent published = PublishedEvent.newBuilder()
                .setTopic(event.topic())
                .setPayload(event.payload())
                .build();
        return new Answer(
                Optional.empty(),
                Optional.of(event.topic()),
                Leaf.newBuilder().setEvent(published).build().toByteString());
    }

    private void measure() {
        Session session = new SensorWorkload()
                .begin(new Setting(
                        ServiceHarness.genesis(),
                        new Size(SENSORS.size(), 60, 4),
                        IDS,
                        (key, digest, signature) -> true));
        List<Actor> actors = new ArrayList<>();
        for (int sensor = 0; sensor < SENSORS.size(); sensor++) {
            actors.add(session.actor(sensor, RandomStream.named(7, "sensor " + sensor)));
        }
        while (!actors.stream().allMatch(Actor::isDone)) {
            for (int sensor = 0; sensor < SENSORS.size(); sensor++) {
                ask(SENSORS.get(sensor), actors.get(sensor));
            }
            harness.advance(Duration.ofMillis(1)); // The depot hears its rounds.
        }
    }

    private void ask(Identity sensor, Actor actor) {
        List<Reply> replies = new ArrayList<>();
        for (RequestedOperation operation : actor.next()) {
            replies.add(harness.execute(sensor, operation.service(), operation.payload()));
        }
        actor.answered(replies);
    }

    @Test
    void fusedIntervalsContainTheTruthAndFaultySensorsAreConvicted() {
        measure();
        assertEquals(List.of(), found(HONEST));
        List<ClosedRound> rounds = harness.events().stream()
                .filter(event -> event.topic().equals(NamedRequest.topic(ClosedRound.class, "room")))
                .map(event -> RecordCodec.of(ClosedRound.class)
                        .tryDecode(event.payload())
                        .orElseThrow())
                .toList();
        assertTrue(
                rounds.stream()
                                .filter(round -> round.result().outcome() == Outcome.FUSED)
                                .count()
                        > 20,
                rounds::toString);
        FusionService service = harness.service(FusionService.class);
        for (int faulty = HONEST; faulty < SENSORS.size(); faulty++) {
            assertTrue(service.record("room", IDS.get(faulty)).counts().alarms() > 0);
            assertTrue(service.record("room", IDS.get(faulty)).counts().refused() > 0);
        }
    }

    @Test
    void theDepotExcludesItsFaultySensorAndIncludesItAgain() {
        measure();
        harness.advance(Duration.ofSeconds(1));
        FusionService service = harness.service(FusionService.class);
        ClientId faulty = BridgedSensors.rules(CONFIG.owner())
                .sensors()
                .get(BridgedSensors.FAULTY)
                .id();
        assertTrue(service.record(ChannelOwnerService.CHANNEL, faulty).counts().alarms() > 1);
        assertEquals(List.of(), found(HONEST));
    }

    @Test
    void aFaultySensorThatIsAssumedHonestIsFound() {
        measure();
        assertTrue(
                found(SENSORS.size()).stream().anyMatch(violation -> violation.invariant() == NO_FALSE_ACCUSATION),
                "the last two are convicted");
    }

    @Test
    void boundsBeyondTheHonestReadingsAreFound() {
        measure();
        assertTrue(
                found(1).stream().anyMatch(violation -> violation.invariant() == FUSION_IS_SOUND),
                "one sensor's reading is narrower than the fused one");
    }
}
