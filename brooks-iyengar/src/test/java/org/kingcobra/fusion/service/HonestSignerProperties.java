package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.fusion.service.FusionRig.OUTSIDER;
import static org.kingcobra.fusion.service.FusionRig.OWNER;
import static org.kingcobra.fusion.service.FusionRig.ROOM;
import static org.kingcobra.fusion.service.FusionRig.rules;
import static org.kingcobra.fusion.service.FusionRig.sensor;

import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.service.FusionRequests.CloseRounds;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;

/** A sensor measures a round again after each restart, and gets another value each time. */
class HonestSignerProperties {
    private enum Act {
        SIGN,
        SUBMIT,
        CLOSE,
        RECONFIGURE
    }

    /** @param isStale whether the sensor's program still has the rules before the last change */
    record Step(Act act, Reading reading, boolean isStale) {}

    @Provide
    Arbitrary<List<Step>> steps() {
        // one reading in six is wider than the rules allow
        Arbitrary<Reading> readings = Combinators.combine(
                        Arbitraries.longs().between(0, 3),
                        Arbitraries.longs().between(0, 9),
                        Arbitraries.of(10L, 20L, 30L, 40L, 50L, 900L))
                .as((round, lo, width) -> new Reading(round, lo, lo + width));
        Arbitrary<Act> acts = Arbitraries.of(Act.SIGN, Act.SIGN, Act.SIGN, Act.SUBMIT, Act.CLOSE, Act.RECONFIGURE);
        return Combinators.combine(acts, readings, Arbitraries.of(true, false, false))
                .as(Step::new)
                .list()
                .ofMaxSize(20);
    }

    @Property(tries = 100)
    void noReceiverEverHoldsAProofAgainstAnHonestSensor(@ForAll("steps") List<Step> steps) {
        FusionRig rig = FusionRig.empty();
        Client owner = rig.client(OWNER);
        Client receiver = rig.client(OUTSIDER);
        FusionConfig config = owner.submit(new CreateChannel(ROOM, rules(1, 0)))
                .join()
                .value()
                .orElseThrow();
        FusionConfig before = config;
        List<SignedReading> told = new ArrayList<>();
        for (Step step : steps) {
            Client started = rig.client(sensor(1));
            FusionConfig known = step.isStale ? before : config;
            switch (step.act) {
                case SIGN ->
                    new FusionClient(started)
                            .sign(sensor(1), ServiceHarness.groupId(), OUTSIDER.id(), known, step.reading)
                            .join()
                            .value()
                            .ifPresent(told::add);
                case SUBMIT ->
                    started.submit(new SubmitReadings(known, List.of(step.reading)))
                            .join();
                case CLOSE ->
                    owner.submit(new CloseRounds(ROOM, List.of(step.reading.round())))
                            .join();
                case RECONFIGURE -> {
                    before = config;
                    config = owner.submit(new ReconfigureChannel(ROOM, rules(1, 0)))
                            .join()
                            .value()
                            .orElseThrow();
                }
            }
            told.forEach(reading -> receiver.submit(new ShowReading(reading)).join());
            assertEquals(List.of(), rig.accused);
        }
    }
}
