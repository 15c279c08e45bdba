package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_ACCUSATION;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_CONVICTION;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.model.Invariants.BrokenInvariantError;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Blamed;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.group.ClientPace;
import org.kingcobra.sim.internal.group.SimClient;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.script.ByzantineReplicas;
import org.kingcobra.sim.internal.script.RunChecks;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.scenario.Scenario.Deployment;
import org.kingcobra.sim.workload.Workloads;

/** Clients in simulation, honest and not, and replicas that deceive them. */
class SimClientTest {
    private static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(4, 8)
            .withBatchesUpTo(16, 1 << 20)
            .withPendingEnvelopesMax(1_024)
            .withTimersMicros(200_000, 50_000, 500_000);
    private static final long HOUR_MICROS = 3_600_000_000L;
    private static final long MINUTE_MICROS = 60_000_000L;
    private static final int CLIENTS = 3;

    private final SimGroup group = new SimGroup(
            3,
            new SimGroup.Shape(
                    4,
                    Workloads.named("counter"),
                    new Size(CLIENTS, 40, 4),
                    ClientPace.of(5_000, SETTINGS),
                    SETTINGS,
                    Deployment.PLAIN));
    private final RunChecks checks = new RunChecks(group);
    private final List<Signed> signed = new ArrayList<>();
    private final List<ReplicaFault> blamed = new ArrayList<>();

    SimClientTest() {
        group.log().observe(checks);
        group.log().observe(new Observer() {
            @Override
            public void on(SimEvent event) {
                if (event instanceof Signed signedEvent) {
                    signed.add(signedEvent);
                } else if (event instanceof Blamed blamedEvent) {
                    blamed.add(blamedEvent.fault());
                }
            }
        });
    }

    private void runWell() {
        assertTrue(group.run(HOUR_MICROS), group.toString());
        group.settle(group.nowMicros() + MINUTE_MICROS);
        checks.end();
        assertEquals(List.of(), group.log().violations());
    }

    @Test
    void operationsShareEnvelopesAndSomeEnvelopesAreUnderWayAtATime() {
        runWell();
        int operations = signed.stream()
                .mapToInt(event -> event.envelope().operations().size())
                .sum();
        assertEquals(CLIENTS * 40, operations);
        assertTrue(signed.size() < operations);
        assertTrue(signed.stream()
                .anyMatch(event -> event.envelope().floor() < event.envelope().firstOperation()));
        assertEquals(List.of(), blamed);
    }

    @ParameterizedTest
    @EnumSource(ClientFaultKind.class)
    @Tag("full")
    void honestClientsAreAnsweredBesideAnyByzantineClient(ClientFaultKind how) {
        SimClient dishonest = group.clients().all().get(0);
        dishonest.turnDishonest();
        dishonest.misbehave(Optional.of(how));
        group.after(20_000, () -> dishonest.misbehave(Optional.empty()));
        group.after(40_000, () -> dishonest.misbehave(Optional.of(how)));
        runWell();
        assertEquals(List.of(), blamed);
    }

    @Test
    void anHonestClientKeepsToTheRules() {
        SimClient honest = group.clients().all().get(0);
        assertThrows(BrokenInvariantError.class, () -> honest.misbehave(Optional.of(ClientFaultKind.GAPS)));
    }

    @Test
    void oneReplicaThatSignsWrongAnswersIsNotBelievedAndNamed() {
        group.faultBudget().setByzantine(3);
        new ByzantineReplicas(group).misbehave(3, Behavior.FALSE_REPLIES, 0, TimeSpan.EVER_MICROS);
        runWell();
        assertTrue(blamed.stream().anyMatch(ReplicaFault::isProof));
        assertTrue(blamed.stream().allMatch(fault -> fault.replica() == 3));
    }

    /** Two of four are too many, so clients may believe them. The group still convicts exactly these two. */
    @Test
    void twoReplicasThatColludeInEveryFormOfAFalseAnswerAreConvictedAndBlameNoOther() {
        List<Integer> faulty = List.of(2, 3);
        ByzantineReplicas byzantine = new ByzantineReplicas(group);
        for (int replicaId : faulty) {
            group.faultBudget().setByzantine(replicaId);
            byzantine.misbehave(replicaId, Behavior.EVASIVE_REPLIES, 0, TimeSpan.EVER_MICROS);
        }
        assertTrue(group.run(HOUR_MICROS), group.toString());
        group.settle(group.nowMicros() + MINUTE_MICROS);

        checks.end();
        assertTrue(
                group.log().violations().stream()
                        .noneMatch(found -> List.of(NO_FALSE_ACCUSATION, NO_FALSE_CONVICTION)
                                .contains(found.invariant())),
                () -> group.log().violations().toString());
        assertEquals(
                faulty,
                group.replica(0).executor().orElseThrow().state().faultRecord().convictedVoters());
        assertTrue(blamed.stream().allMatch(fault -> !fault.isProof() || faulty.contains(fault.replica())));
    }

    @Test
    void aClientThatMissedAllAnswersRecallsThem() {
        boolean[] deaf = {true};
        List<BatchOutcome.Answer> recalled = new ArrayList<>();
        int client = 4;
        group.network().setReachability((from, to) -> !(deaf[0] && to == client));
        group.after(300_000, () -> deaf[0] = false);
        group.log().observe(event -> {
            if (event instanceof SimEvent.Executed batch) {
                batch.execution().leaves().stream()
                        .skip(batch.envelopes().size())
                        .filter(leaf -> leaf.client().isPresent())
                        .forEach(recalled::add);
            }
        });
        runWell();
        assertTrue(recalled.size() >= 2, "expected f+1 recalled answers, got " + recalled.size());
        assertEquals(List.of(), blamed);
    }

    @Test
    void clientsOfAnOverloadedGroupResendOnBusyAndAreAllAnswered() {
        ClientPace eager = new ClientPace(10, HOUR_MICROS, HOUR_MICROS, 200, 1);
        SimGroup crowded = new SimGroup(
                3,
                new SimGroup.Shape(
                        4,
                        Workloads.named("counter"),
                        new Size(1, 200, 1),
                        eager,
                        SETTINGS.withPendingEnvelopesMax(2),
                        Deployment.PLAIN));
        List<SimMessage> messages = new ArrayList<>();
        crowded.log().observe(event -> {
            if (event instanceof Sent sent) {
                messages.add(sent.message());
            }
        });
        assertTrue(crowded.run(MINUTE_MICROS), crowded.toString());
        assertTrue(messages.stream().anyMatch(SimMessage.Refusal.class::isInstance));
    }
}
