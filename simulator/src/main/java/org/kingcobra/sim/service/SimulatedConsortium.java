package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.Map;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.typed.ConfiguredFactory;
import org.kingcobra.bft.testing.ConsortiumSetup;
import org.kingcobra.bft.testing.ConsortiumSetup.Step;

/** Translates the description of a consortium into the settings of a {@link ServiceSim}. */
final class SimulatedConsortium {
    private SimulatedConsortium() {}

    /** The tested service takes the place of the consortium's service with the same name. */
    static void declare(ConsortiumSetup consortium, ServiceSim<?> test, Mount tested) {
        List<String> parties = consortium.parties();
        test.parties(parties.getFirst(), parties.subList(1, parties.size()).toArray(String[]::new));
        for (Mount mount : consortium.mounts()) {
            if (mount.name().equals(tested.name())) {
                requireSameSettings(mount, tested);
            } else {
                test.with(mount);
            }
        }
        consortium.participants().forEach(test::with);
        for (Step step : consortium.steps()) {
            switch (step) {
                case Step.Once(var sender, var command)
                when sender.equals(ConsortiumSetup.OPERATOR) -> test.setUp(command);
                case Step.Once(var party, var command) -> test.setUpAsParty(party, command);
                case Step.ForEachClient(var command) -> test.setUpEachClient(command);
            }
        }
    }

    private static void requireSameSettings(Mount described, Mount tested) {
        checkArgument(
                described.tag() == tested.tag()
                        && described.configuration().equals(tested.configuration())
                        && settingsOf(described).equals(settingsOf(tested)),
                "the consortium mounts the service %s with another tag or other settings than the test:"
                        + " call sim.service(TheService.class, consortium.mount(\"%s\"), Draw::anyRequest)",
                tested.name(),
                tested.name());
    }

    private static Map<String, String> settingsOf(Mount mount) {
        return mount.factory() instanceof ConfiguredFactory factory ? factory.settings() : Map.of();
    }
}
