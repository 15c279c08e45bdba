package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.fusion.service.FusionRig.OWNER;
import static org.kingcobra.fusion.service.FusionRig.ROOM;
import static org.kingcobra.fusion.service.FusionRig.STRANGER;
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
import org.kingcobra.bft.testing.ServiceHarness;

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
        FusionClient owner = rig.client(OWNER);
        FusionClient receiver = rig.client(STRANGER);
        FusionConfig config = owner.create(ROOM, rules(1, 0)).join().value().orElseThrow();
        FusionConfig before = config;
        List<SignedReading> told = new ArrayList<>();
        for (Step step : steps) {
            FusionClient started = rig.client(sensor(1));
            FusionConfig known = step.isStale ? before : config;
            switch (step.act) {
                case SIGN ->
                    started.sign(sensor(1), ServiceHarness.groupId(), STRANGER.id(), known, step.reading)
                            .join()
                            .value()
                            .ifPresent(told::add);
                case SUBMIT -> started.submit(known, step.reading).join();
                case CLOSE -> owner.close(ROOM, List.of(step.reading.round())).join();
                case RECONFIGURE -> {
                    before = config;
                    config = owner.reconfigure(ROOM, rules(1, 0)).join().value().orElseThrow();
                }
            }
            told.forEach(reading -> receiver.show(reading).join());
            assertEquals(List.of(), rig.accused);
        }
    }
}
