package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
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
                    call.after(Duration.ZERO, relay);
                } else {
                    call.call(relay.readings());
                }
            });
            service.timer(Relay.class, (relay, call) -> call.call(relay.readings()));
            service.action(ShowLater.class, (later, call) -> call.after(Duration.ZERO, later));
            service.timer(ShowLater.class, (later, call) -> call.call(later.show()));
        }
    }

    private static final Identity SENSOR = FusionRig.sensor(1);

    private final ServiceHarness harness = ServiceHarness.with(FusionService.MOUNT, Services.mount(Relayer::new));
    private final FusionClient receiver = new FusionClient(harness.client(FusionRig.OWNER));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRelayedReadingFramesNoHonestSensorAndConvictsATwoFacedOne(boolean isDelayed) {
        FusionConfig config =
                receiver.create("room", FusionRig.rules(1, 0)).join().orThrow();
        Reading relayed = new Reading(0, 3, 9);
        Reading other = new Reading(0, 4, 10);
        harness.client(SENSOR).call(new Relay(new SubmitReadings(config, List.of(relayed)), isDelayed));
        harness.advance(Duration.ofSeconds(1));

        SignedReading honest = new FusionClient(harness.client(SENSOR))
                .sign(SENSOR, ServiceHarness.groupId(), FusionRig.OWNER.id(), config, other)
                .join()
                .orThrow();
        assertEquals(relayed, honest.reading());
        assertTrue(receiver.show(honest).join().is(FusionStatus.READINGS_AGREE));

        SignedReading told = SignedReading.of(SENSOR, ServiceHarness.groupId(), FusionRig.OWNER.id(), config, other);
        harness.client(FusionRig.OWNER).call(new ShowLater(new ShowReading(told)));
        harness.advance(Duration.ofSeconds(1));
        List<SensorEvidence> evidence =
                receiver.evidence("room", SENSOR.id()).join().orThrow().evidence();
        assertEquals(1, evidence.size());
        EquivocationProof proof =
                EquivocationProof.decode(evidence.get(0).bytes()).orElseThrow();
        assertEquals(new EquivocationProof(told, 3, 9), proof);
        assertTrue(proof.isAgainst(SENSOR.id(), ServiceHarness.groupId(), Ed25519.fastest()));
    }
}
