package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ConsortiumSetup;
import org.kingcobra.bft.testing.RunningConsortium;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.testing.FundedLedger;
import org.kingcobra.market.Jobs;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.testing.SimulatedWorker;
import org.kingcobra.sim.junit.Sim;
import org.kingcobra.sim.junit.SimTest;
import org.kingcobra.sim.service.Draw;
import org.kingcobra.sim.service.ServiceSim;

/** The guide "Describe a consortium": one description gives a simulation and an embedded group the same clients and state. */
class ConsortiumGuideIT {
    record License(ClientId surveyor) implements Command<Done> {}

    record Order() implements Command<Done> {}

    record SurveyJob(long id) {}

    record Survey(long id) implements Command<Done> {}

    record Surveyors() implements Query<List<String>> {}

    enum Refusal {
        UNLICENSED
    }

    static final class Surveys {
        private final ServiceMap<ClientId, Done> licenses;
        private final ServiceMap<Long, String> partiesOfSurveys;

        Surveys(Definition service) {
            licenses = service.map("licenses", ClientId.class, Done.class);
            partiesOfSurveys = service.map("surveys", Long.class, String.class);
            Jobs<SurveyJob> jobs = Jobs.declare(service, "due", SurveyJob.class, worker -> worker.isOf("delta"));
            service.governed().action(License.class, (license, call) -> licenses.put(license.surveyor(), Done.DONE));
            service.action(Order.class, (order, call) -> jobs.add(new SurveyJob(call.nextId()), call));
            service.guardedBy(jobs::requireWorker).action(Survey.class, (survey, call) -> {
                call.require(licenses.contains(call.client()), Refusal.UNLICENSED);
                partiesOfSurveys.put(survey.id(), call.party().orElseThrow());
            });
            service.query(Surveyors.class, _ -> partiesOfSurveys.values().toList());
        }
    }

    static ConsortiumSetup.Part surveysBy(String surveyor) {
        return setup -> setup.with(Services.mount(Surveys::new)).setUp(new License(setup.id(surveyor)));
    }

    /** The surveyor is the eighth simulated client, and a run has at most five by default. */
    private static ConsortiumSetup consortium() {
        return ConsortiumSetup.ofParties("acme", "bolt", "cedar", "delta")
                .withClient("bank", "delta")
                .withClient("surveyor", "delta")
                .with(FundedLedger.giving(1_000)
                        .withAsset("EUR", "bank", 2, 50_000)
                        .withGrant(MarketService.TAG))
                .with(surveysBy("surveyor"))
                .with(setup -> setup.with(SimulatedWorker.of(
                        "surveys:due", SurveyJob.class, setup.id("surveyor"), job -> new Survey(job.id()))));
    }

    @SimTest(sequences = 12, schedules = 1)
    void everySimulatedRunHasTheNamedClientsInTheirParties(Sim sim) {
        ClientId surveyor = consortium().id("surveyor");
        sim.service(Surveys::new).with(consortium()).always((surveys, view) -> {
            assertTrue(view.clients().contains(surveyor) && surveys.licenses.contains(surveyor));
            assertEquals(
                    50_000,
                    view.ask(new BalancesOf(List.of(surveyor)).in("EUR"))
                            .getFirst()
                            .value());
            view.ask(new Surveyors()).forEach(party -> assertEquals("delta", party));
        });
    }

    @Test
    @Timeout(120)
    void anEmbeddedGroupHasTheAssetsAndRunsTheWorker() {
        try (RunningConsortium running = consortium().start()) {
            List<ClientId> surveyor = List.of(running.client("surveyor").id());
            running.client("bank").call(new MintAmount(7, surveyor.getFirst()).in("EUR"));
            running.client("bank").call(new Order());

            assertEquals(
                    1_000,
                    running.client("surveyor")
                            .call(new BalancesOf(surveyor))
                            .getFirst()
                            .value());
            assertEquals(
                    50_007,
                    running.client("surveyor")
                            .call(new BalancesOf(surveyor).in("EUR"))
                            .getFirst()
                            .value());
            while (running.client("bank").call(new Surveyors()).isEmpty()) {
                running.group().syncClocks();
            }
            assertEquals(List.of("delta"), running.client("bank").call(new Surveyors()));
        }
    }

    @Test
    void aSimulationNeverDropsTheSettingsOfTheDescribedService() {
        ConsortiumSetup configured = consortium().with(Services.mount(Surveys::new, Map.of("surveys.fee", "5")));

        Exception thrown = assertThrows(
                IllegalArgumentException.class,
                () -> ServiceSim.of(Surveys::new, Draw::anyRequest).with(configured));
        assertTrue(String.valueOf(thrown.getMessage()).contains("consortium.mount(\"surveys\")"), thrown::toString);
        ServiceSim.of(Surveys.class, configured.mount("surveys"), Draw::anyRequest)
                .with(configured);
    }

    @Test
    void theGuidesQuoteTestedCode() throws IOException {
        StringBuilder sources = new StringBuilder();
        for (String name : List.of("Haulage", "ColdChainTest", "RealGroupTest", "Shipping")) {
            sources.append(Files.readString(
                    Path.of("../../docs/examples/cold-chain/src/test/java/com/example/coldchain", name + ".java")));
        }
        for (String file : List.of(
                "src/test/java/org/kingcobra/docs/ConsortiumGuideIT.java",
                "../tools/src/main/java/org/kingcobra/shop/Restocking.java",
                "../tools/src/main/java/org/kingcobra/shop/Shopping.java",
                "../../docs/examples/project/src/test/java/com/example/TicketsBenchmark.java")) {
            sources.append(Files.readString(Path.of(file)));
        }
        String code = sources.toString().replaceAll("\\s", "");
        for (String page : List.of("describe-a-consortium.md", "measure.md")) {
            List<String> blocks = Pattern.compile("(?s)```java\n(.*?)```")
                    .matcher(Files.readString(Path.of("../../docs/how-to", page)))
                    .results()
                    .map(block -> block.group(1))
                    .toList();
            assertTrue(blocks.size() > 1, page);
            blocks.forEach(block -> assertTrue(code.contains(block.replaceAll("\\s", "")), block));
        }
    }
}
