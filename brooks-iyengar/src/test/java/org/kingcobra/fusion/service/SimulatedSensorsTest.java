package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.testing.SimulatedParticipants;
import org.kingcobra.fusion.HalfWidth;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.ChannelRules.Unit;
import org.kingcobra.fusion.testing.SimulatedSensors;

class SimulatedSensorsTest {
    private static final Duration PERIOD = Duration.ofMinutes(1);

    private final ServiceHarness harness = ServiceHarness.with(FusionService.MOUNT);
    private final Client owner = harness.client("owner");

    private final class HarnessTurn implements SimulatedParticipants.Turn {
        private final Random random = new Random(1);

        @Override
        public <R> Answer<R> ask(Query<R> query) {
            return Answer.done(owner.call(query));
        }

        @Override
        public Instant now() {
            return harness.agreedTime();
        }

        @Override
        public int below(int bound) {
            return random.nextInt(bound);
        }

        @Override
        public void send(ClientId sender, Command<?> command) {
            harness.client("sensor " + SimulatedSensors.keys().indexOf(sender)).call(command);
        }
    }

    @Test
    void someRoundsHaveNoValueAndNoHonestSensorIsAlarmed() {
        List<Sensor> sensors = Sensor.numbered(SimulatedSensors.keys().subList(0, 3));
        owner.call(new FusionRequests.CreateChannel(
                "rain", ChannelRules.periodic(new Unit("mm", 1), PERIOD, HalfWidth.parse("5%"), 1, sensors)));
        HarnessTurn turn = new HarnessTurn();
        List<ClosedRound> rounds = new ArrayList<>();

        for (int minute = 0; minute < 40; minute++) {
            var unusedAsEachTurnHasARound = SimulatedSensors.between(0, 80).act(turn);
            harness.advance(PERIOD.multipliedBy(2));
            rounds.addAll(owner.call(new FusionRequests.GetLatest("rain", 1, Optional.empty())));
        }

        assertTrue(rounds.stream().anyMatch(round -> round.value().isEmpty()));
        assertTrue(rounds.stream().filter(round -> round.value().isPresent()).count() > rounds.size() / 2);
        assertEquals(
                List.of(2),
                rounds.stream()
                        .flatMap(round -> round.watch().alarmed().stream())
                        .distinct()
                        .toList());
    }
}
