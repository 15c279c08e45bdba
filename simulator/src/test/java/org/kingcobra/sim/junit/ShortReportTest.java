package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.testing.SimulatedParticipants;
import org.kingcobra.sim.junit.SimRuns.ReportPage;
import org.kingcobra.sim.service.ServiceSim;

/** A failure shows only what matters: changed fields, the needed set-up, and the clients and participants that act. */
class ShortReportTest extends ReportFixture {
    private static final Settings SEQUENCES = new Settings(200, 0, "", "");

    record Fund(ClientId client) implements Command<Done> {}

    record Order(String goods, ClientId seller) implements Command<Parcel> {}

    record Complain(long parcel, String reason) implements Command<Parcel> {}

    record Vote() implements Command<Done> {}

    record Voted() {}

    sealed interface State {}

    record Sent(int attempts) implements State {}

    record Disputed(int attempts, String reason) implements State {}

    record Parcel(long id, String label, ClientId buyer, ClientId seller, int complaints, State state) {}

    enum Refusal {
        NO
    }

    static final class Shop {
        final ServiceMap<Long, Parcel> parcels;
        final ServiceCell<Integer> votes;

        Shop(Definition service, int complaintsMax) {
            ServiceMap<ClientId, Boolean> funded = service.map("funded", ClientId.class, Boolean.class);
            parcels = service.map("parcels", Long.class, Parcel.class);
            votes = service.cell("votes", Integer.class, 0);
            service.on(Voted.class, (_, _) -> votes.update(old -> old + 1));
            service.action(Fund.class, (fund, call) -> {
                call.require(call.client().equals(ServiceSim.operator().id()), Refusal.NO);
                funded.put(fund.client(), true);
            });
            service.command(Order.class, (order, call) -> {
                call.require(funded.contains(call.client()) && !order.seller().equals(call.client()), Refusal.NO);
                long id = call.nextId();
                parcels.put(id, new Parcel(id, order.goods(), call.client(), order.seller(), 0, new Sent(1)));
                return parcels.require(id, Refusal.NO);
            });
            service.command(Complain.class, (complaint, call) -> {
                Parcel old = parcels.require(complaint.parcel(), Refusal.NO);
                call.require(old.complaints() < complaintsMax, Refusal.NO);
                State state = new Disputed(1, complaint.reason());
                parcels.put(
                        old.id(),
                        new Parcel(old.id(), old.label(), old.buyer(), old.seller(), old.complaints() + 1, state));
                return parcels.require(old.id(), Refusal.NO);
            });
        }
    }

    static final class Jury {
        Jury(Definition service) {
            ServiceMap<String, Integer> members = service.map("members", String.class, Integer.class);
            members.put("idle", 0);
            service.event(Voted.class);
            service.action(Vote.class, (_, call) -> call.publish(new Voted()));
        }
    }

    static final class Jurors implements SimulatedParticipants {
        @Override
        public List<Mount> mounts() {
            return List.of(Services.mount(Jury::new));
        }

        @Override
        public List<String> keyNames() {
            return List.of("juror 0", "juror 1", "juror 2", "juror 3", "juror 4");
        }

        @Override
        public Optional<Instant> act(Turn turn) {
            keyNames().forEach(name -> turn.send(ServiceHarness.identity(name).id(), new Vote()));
            return Optional.empty();
        }
    }

    private static Sim shop(int complaintsMax, Consumer<ServiceSim<Shop>> more) {
        Sim sim = new Sim();
        more.accept(sim.service(service -> new Shop(service, complaintsMax)).setUpEachClient(Fund::new));
        return sim;
    }

    private static void allowOneComplaint(ServiceSim<Shop> test) {
        test.always(shop -> assertTrue(shop.parcels.values().allMatch(parcel -> parcel.complaints() < 2), "twice"));
    }

    private static SimRuns runs(Sim sim, Settings settings) {
        return new SimRuns(sim, Optional.empty(), settings, new ReportPage("page"), 0);
    }

    private static String report(Sim sim, Settings settings) {
        return String.valueOf(
                assertThrows(AssertionError.class, runs(sim, settings)::run).getMessage());
    }

    @Test
    void aReportShowsOnlyChangedFieldsAndNeededSetUpAndNoTextFromAnAnswer() {
        assertHas(report(shop(9, ShortReportTest::allowOneComplaint), SEQUENCES), """
                sim.exampleAfterSetUp(/* clients= */ 2, harness -> {
                    // The failure needs this set-up: Fund[client=client 0]
                    var parcel1 = harness.client("client 0").call(new ShortReportTest.Order("a", harness.client("client 1").id())); \
                // adds parcels[1]: id=1, label=a, buyer=client 0, state=Sent[attempts=1]
                    harness.client("client 0").submit(new ShortReportTest.Complain(parcel1.id(), "a")); \
                // parcels[1]: complaints=1, state=Disputed[attempts=1]
                    harness.client("client 0").submit(new ShortReportTest.Complain(parcel1.id(), "a")); \
                // parcels[1]: complaints=2
                });
                """);
    }

    @Test
    void anExampleAfterTheSetUpFailsUntilTheBugIsFixed() {
        Consumer<ServiceHarness> steps = harness -> {
            Parcel parcel = harness.client("client 0")
                    .call(new Order("a", harness.client("client 1").id()));
            var _ = harness.client("client 0").submit(new Complain(parcel.id(), "a"));
            var _ = harness.client("client 0").submit(new Complain(parcel.id(), "a"));
        };
        Settings examplesOnly = new Settings(0, 0, "", "");

        assertHas(
                report(shop(9, ShortReportTest::allowOneComplaint).exampleAfterSetUp(2, steps), examplesOnly), "twice");
        assertEquals(
                List.of(),
                runs(shop(1, ShortReportTest::allowOneComplaint).exampleAfterSetUp(2, steps), examplesOnly)
                        .run());
    }

    @Test
    void aReportLeavesOutTheCommandsAndEntriesOfIdleMembers() {
        String report = report(
                shop(
                        1,
                        test -> test.with(new Jurors())
                                .after(
                                        Order.class,
                                        call -> assertFalse(call.answer().isDone()
                                                && call.after()
                                                                .service(Shop.class)
                                                                .votes
                                                                .get()
                                                        >= 2))),
                SEQUENCES);

        assertEquals(
                2,
                report.lines()
                        .filter(line -> line.contains("new ShortReportTest.Vote()"))
                        .count(),
                report);
        assertFalse(report.contains("members[idle]"), report);
    }
}
