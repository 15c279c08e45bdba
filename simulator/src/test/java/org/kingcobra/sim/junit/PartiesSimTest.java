package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.junit.SimRuns.ReportPage;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.service.Call;
import org.kingcobra.sim.service.Draw;
import org.kingcobra.sim.service.ServiceSim;
import org.kingcobra.sim.workload.Workload;

/** Simulation tests of a service for parties: a register of licences, which the parties grant together. */
class PartiesSimTest extends ReportFixture {
    record Licence(long id, String holder) {}

    record Grant(String holder) implements Command<Licence> {}

    record Revoke(long licence) implements Command<Licence> {}

    record Assign(long licence, String to) implements Command<Licence> {}

    record Mine() implements Query<List<Licence>> {}

    record Count() implements Query<Integer> {}

    enum Refusal {
        NO_LICENCE,
        NOT_YOURS
    }

    static class Licences {
        final ServiceMap<Long, Licence> all;

        Licences(Definition service) {
            all = service.map("licences", Long.class, Licence.class);
            service.governed().command(Grant.class, (grant, call) -> store(new Licence(call.nextId(), grant.holder())));
            service.governed()
                    .command(
                            Revoke.class,
                            (revoke, call) ->
                                    store(new Licence(find(revoke.licence()).id(), "")));
            service.command(Assign.class, (assign, call) -> {
                call.require(holds(call, find(assign.licence())), Refusal.NOT_YOURS);
                return store(new Licence(assign.licence(), assign.to()));
            });
            service.query(
                    Mine.class,
                    (mine, reader) ->
                            all.values().filter(each -> holds(reader, each)).toList());
        }

        boolean holds(Requester caller, Licence licence) {
            return caller.isOf(licence.holder());
        }

        Licence find(long id) {
            return all.require(id, Refusal.NO_LICENCE);
        }

        private Licence store(Licence licence) {
            all.put(licence.id(), licence);
            return licence;
        }
    }

    static final class AnyParty extends Licences {
        AnyParty(Definition service) {
            super(service);
        }

        @Override
        boolean holds(Requester caller, Licence licence) {
            return caller.party().isPresent();
        }
    }

    /** Its cache is equally stale at all replicas, until one of them restarts. */
    static final class Caching extends Licences {
        private static final Map<Long, Licence> CACHE = new TreeMap<>();

        Caching(Definition service) {
            super(service);
        }

        @Override
        Licence find(long id) {
            return CACHE.computeIfAbsent(id, super::find);
        }
    }

    /** One client sends ten commands, one at a time. The faults follow. */
    private static final String CALM =
            "v2:4:1:test:1.1.16.1048576.1024.200000.100000.1000000:1.10.1.50000:600000:within:";

    private static void onlyTheHolderAssigns(Call<Assign, Licence> call) {
        Optional<Licence> before =
                call.before().service(Licences.class).all.get(call.request().licence());
        assertEquals(
                before.filter(old -> call.caller().isOf(old.holder())).isPresent(),
                call.answer().isDone());
    }

    private static void onlyTheHolderReads(Call<Mine, List<Licence>> call) {
        call.answer().orThrow().forEach(each -> assertTrue(call.caller().isOf(each.holder())));
    }

    private static ServiceSim<Licences> checked(
            Sim sim, Function<Definition, Licences> service, Function<Draw, ?> generator) {
        return sim.service(service, generator)
                .setUp(new Grant("a"))
                .after(Assign.class, PartiesSimTest::onlyTheHolderAssigns)
                .after(Mine.class, PartiesSimTest::onlyTheHolderReads);
    }

    @Test
    void everyCommandOfACorrectServiceSucceedsSometimes() {
        Sim sim = calm(2, 15);
        checked(sim, Licences::new, Draw::anyRequest);

        assertEquals(List.of(), run(sim));
    }

    @Tag("full")
    @SimTest(sequences = 20, schedules = 5)
    void aCorrectServicePassesUnderFaultsAndAnUpgrade(Sim sim) {
        Function<Definition, Licences> second = service -> {
            Licences licences = new Licences(service);
            service.since(2).query(Count.class, count -> licences.all.size());
            return licences;
        };
        checked(sim, second, Draw::anyRequest).upgradingFrom(Licences::new);
        sim.mustReach(Mark.VERSION_SWITCHED);
    }

    @Tag("full")
    @SimTest(sequences = 0, schedules = 1)
    void thePartiesOrderASwitchThatOneReplicaHoldsUp(Sim sim) {
        aCorrectServicePassesUnderFaultsAndAnUpgrade(sim.clients(2, 10).faults(FaultPlan.parse("byz,3,0-ever,SILENT")));
    }

    /** Four clients are Byzantine only in name. The run does not wait for them, so they still send while the replicas converge. */
    @Tag("full")
    @Test
    void aRunWaitsForTheApprovalsOfAByzantineClientsLateCommand() {
        Workload workload = ServiceSim.of(
                        Licences::new, draw -> draw.clientNumber() == 0 ? new Assign(1, "a") : new Grant("a"))
                .workload();
        for (int seed : List.of(1, 41)) {
            Scenario scenario = Scenario.parse(
                    "v2:4:" + seed + ":test:1.1.16.1048576.1024.200000.100000.1000000:5.4.1.100000:1000:within:"
                            + "client,1,1-2,GAPS+client,2,1-2,GAPS+client,3,1-2,GAPS+client,4,1-2,GAPS");

            assertEquals(List.of(), Simulation.run(scenario, workload).violations());
        }
    }

    @Test
    void aCheckFindsThatAnyPartyMayAssign() {
        Sim sim = calm(1, 2);
        checked(sim, AnyParty::new, draw -> new Assign(1, "b"));

        assertHas(
                failure(sim),
                "violates test-invariant",
                "after Assign[licence=1, to=b] of client 0 (party a)",
                "the authority: Grant[holder=a] -> Licence[id=1, holder=a]");
    }

    @Test
    void aCheckFindsThatAnyPartyMayRead() {
        Sim sim = calm(2, 1);
        checked(sim, AnyParty::new, draw -> new Mine());

        assertHas(failure(sim), "violates test-invariant", "after Mine[] of client 1 (party b)");
    }

    @Test
    void aTestWarnsOfAQueryThatIsAlwaysRefused() {
        Sim sim = calm(1, 1);
        checked(sim, Licences::new, draw -> new Count());

        assertHas(run(sim).toString(), "Count never succeeded: it was refused as UNKNOWN_REQUEST");
    }

    @Test
    void aQueryIsAnsweredForItsReader() {
        Set<String> seen = new TreeSet<>();
        Sim sim = calm(2, 1);
        checked(sim, Licences::new, draw -> new Mine()).after(Mine.class, call -> {
            assertEquals(call.answer(), call.after().askAs(call.caller().client(), new Mine()));
            seen.add(call.caller().party().orElseThrow() + " holds "
                    + call.answer().orThrow().size());
        });

        run(sim);

        assertEquals(Set.of("a holds 1", "b holds 0"), seen);
    }

    @Test
    void mostQueriesAreSentWithinThePhaseOfFaults() {
        Workload workload = ServiceSim.of(Licences::new, draw -> new Mine()).workload();
        Scenario scenario = Simulation.generate(1, 4, workload).with(FaultPlan.EMPTY);
        List<Boolean> areEarly = new ArrayList<>();

        Simulation.run(scenario, workload, event -> {
            if (event instanceof SimEvent.Read read) {
                areEarly.add(read.askedMicros() < scenario.healAtMicros());
            }
        });

        assertTrue(Collections.frequency(areEarly, true) > 0.75 * areEarly.size(), areEarly::toString);
    }

    @Test
    void clientsBelongToTheNamedPartiesInTurn() {
        Set<String> seen = new TreeSet<>();
        Set<String> texts = new TreeSet<>();
        Sim sim = calm(3, 8);
        sim.service(Licences::new, draw -> {
                    seen.add(draw.clientNumber() + " of " + draw.party());
                    texts.add(draw.any(String.class));
                    return new Assign(
                            draw.earlierOfAnyClient(Licence.class).orElseThrow().id(), draw.pick(draw.parties()));
                })
                .parties("bolt", "acme")
                .setUp(new Grant("acme"))
                .after(Assign.class, PartiesSimTest::onlyTheHolderAssigns);

        run(sim);

        assertEquals(Set.of("0 of bolt", "1 of acme", "2 of bolt"), seen);
        assertTrue(texts.containsAll(List.of("acme", "bolt")), texts::toString);
    }

    @Test
    void aGovernedCommandIsRefusedToItsClientAndThenRunsOnceAsTheAuthority() {
        assertEquals(List.of("a NOT_THE_AUTHORITY 0 to 0", "authority DONE 0 to 1"), callsOfOneGrant(test -> test));
    }

    @Test
    void oneOwnerApprovesAloneAndItsClientsHaveNoParty() {
        assertEquals(
                List.of("none NOT_THE_AUTHORITY 0 to 0", "authority DONE 0 to 1"),
                callsOfOneGrant(ServiceSim::withoutParties));
    }

    private static List<String> callsOfOneGrant(Function<ServiceSim<?>, ServiceSim<?>> option) {
        List<String> calls = new ArrayList<>();
        Sim sim = calm(1, 1);
        option.apply(sim.service(Licences::new, draw -> new Grant("b"))).afterEach(call -> {
            Requester caller = call.caller();
            calls.add((caller.client().equals(ClientId.AUTHORITY)
                            ? "authority"
                            : caller.party().orElse("none"))
                    + " " + call.answer().status().name() + " "
                    + call.before().service(Licences.class).all.size()
                    + " to " + call.after().service(Licences.class).all.size());
        });
        run(sim);
        // The client sends its command once more when the faults have ended.
        return calls.stream()
                .filter(call -> !call.endsWith("NOT_THE_AUTHORITY 1 to 1"))
                .distinct()
                .toList();
    }

    @Tag("full")
    @Test
    void refusedProposalsDoNotUseUpTheApprovalsOfAKey() {
        List<String> statuses = new ArrayList<>();
        Sim sim = calm(1, 71);
        sim.service(Licences::new, draw -> draw.number() < 70 ? new Revoke(2L + draw.number()) : new Grant("a"))
                .afterEach(call -> statuses.add(call.answer().status().name()));

        run(sim);

        assertEquals(70, Collections.frequency(statuses, "NO_LICENCE"));
    }

    @Test
    @Tag("full")
    void aGovernedSetUpThatTheServiceRefusesFailsTheTest() {
        Sim sim = calm(1, 1);
        sim.service(Licences::new).setUp(new Revoke(7));

        assertHas(failure(sim), "the set-up Revoke[licence=7] is refused as NO_LICENCE");
    }

    @Test
    void aGovernedSetUpIsNoSuccessOfTheClients() {
        Sim sim = calm(1, 1);
        checked(sim, Licences::new, draw -> new Revoke(7));

        assertHas(failure(sim), "no command of the clients succeeded");
    }

    @Tag("full")
    @Test
    void aScenarioThatReconfiguresRunsWithItsOwnAuthority() {
        Workload workload = ServiceSim.of(Licences::new, Draw::anyRequest).workload();
        Scenario growing =
                Simulation.reconfiguring(Simulation.generate(1, 5, workload).with(FaultPlan.EMPTY), 1);

        assertEquals(List.of(), Simulation.run(growing, workload).violations());
    }

    @Test
    @Tag("full")
    void aRestartEmptiesAStaticCache() throws ReflectiveOperationException {
        Sim sim = new Sim();
        caching(sim);
        Optional<ProcessIsolation> processes = ProcessIsolation.of(
                sim, new TestMethod(getClass(), getClass().getDeclaredMethod("caching", Sim.class), List.of(this)));
        Function<String, SimRuns> under =
                faults -> new SimRuns(sim, processes, new Settings(1, CALM + faults), new ReportPage("page"), 0);

        assertHas(
                String.valueOf(assertThrows(
                                AssertionError.class,
                                new SimRuns(sim, processes, new Settings(1, 0, "", ""), new ReportPage("page"), 0)::run)
                        .getMessage()),
                "violates ",
                "faults: a replica restarts from a snapshot",
                "new PartiesSimTest.Assign(licence1.id(), \"b\")");
        String report = String.valueOf(
                assertThrows(AssertionError.class, under.apply("crash,1,250000+restart,1,260000,KILLED")::run)
                        .getMessage());

        assertHas(
                report,
                "violates correct-replies",
                "replica 1",
                "is answered with refused as NOT_YOURS",
                "has static fields");
        assertFalse(report.contains("passes in fresh classes"), report);
    }

    void caching(Sim sim) {
        sim.service(Caching::new, draw -> new Assign(1, "b")).setUp(new Grant("a"));
    }

    private static Sim calm(int clients, int requestsEach) {
        return new Sim().noFaults().clients(clients, requestsEach);
    }
}
