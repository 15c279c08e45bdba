package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.GetEvidence;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;

/** A reading may arrive through another service or its timer. Then no envelope of the sensor shows it. */
class RelayedReadingsTest {
    record Relay(SubmitReadings readings, boolean isDelayed) implements Command<Done> {}

    record ShowLater(ShowReading show) implements Command<Done> {}

    private static final class Relayer {
        Relayer(Definition service) {
            service.action(Relay.class, (relay, call) -> {
                if (relay.isDelayed()) {
                    call.afterRunningTime(Duration.ZERO, relay);
                } else {
                    call.call(relay.readings());
                }
            });
            service.timer(Relay.class, (relay, call) -> call.call(relay.readings()));
            service.action(ShowLater.class, (later, call) -> call.afterRunningTime(Duration.ZERO, later));
            service.timer(ShowLater.class, (later, call) -> call.call(later.show()));
        }
    }

    private static final Identity SENSOR = FusionRig.sensor(1);

    private final ServiceHarness harness = ServiceHarness.with(FusionService.MOUNT, Services.mount(Relayer::new));
    private final Client receiver = harness.client(FusionRig.OWNER);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRelayedReadingFramesNoHonestSensorAndConvictsATwoFacedOne(boolean isDelayed) {
        FusionConfig config = receiver.call(new CreateChannel("room", FusionRig.rules(1, 0)));
        Reading relayed = new Reading(0, 3, 9);
        Reading other = new Reading(0, 4, 10);
        harness.client(SENSOR).call(new Relay(new SubmitReadings(config, List.of(relayed)), isDelayed));
        harness.advance(Duration.ofSeconds(1));

        SignedReading honest = new FusionClient(harness.client(SENSOR))
                .sign(SENSOR, ServiceHarness.groupId(), FusionRig.OWNER.id(), config, other)
                .join()
                .orThrow();
        assertEquals(relayed, honest.reading());
        assertTrue(receiver.submit(new ShowReading(honest)).join().is(FusionStatus.READINGS_AGREE));

        SignedReading told = SignedReading.of(SENSOR, ServiceHarness.groupId(), FusionRig.OWNER.id(), config, other);
        harness.client(FusionRig.OWNER).call(new ShowLater(new ShowReading(told)));
        harness.advance(Duration.ofSeconds(1));
        List<SensorEvidence> evidence =
                receiver.call(new GetEvidence("room", SENSOR.id())).evidence();
        assertEquals(1, evidence.size());
        EquivocationProof proof =
                EquivocationProof.decode(evidence.get(0).bytes()).orElseThrow();
        assertEquals(new EquivocationProof(told, 3, 9), proof);
        assertTrue(proof.isAgainst(SENSOR.id(), ServiceHarness.groupId(), Ed25519.fastest()));
    }
}
