package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.group.ClientPace;
import org.kingcobra.sim.internal.group.RuntimeSignals;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork;
import org.kingcobra.sim.internal.script.ByzantineReplicas;
import org.kingcobra.sim.internal.script.RunChecks;

/** Terms and the order of leaders in virtual time (docs/internals/protocol.md, rule 22). Terms are as short as they can be. */
class LeaderTermsTest {
    private static final long TERM_MICROS = 1_000_000;
    private static final long DELAY_MICROS = 8_000;
    private static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(4, 8)
            .withTimersMicros(TERM_MICROS, 100_000, 1_000_000)
            .withTermMicros(TERM_MICROS);

    /** Four replicas under clients that never finish. Replica 3 is correct in all tests, and is the witness. */
    private static final class Run implements Observer {
        final SimGroup group;
        final List<Integer> leaders = new ArrayList<>();
        final List<Long> ledFromMicros = new ArrayList<>();
        long answers;
        long atMicros;
        long pauseMicros;

        Run(int clients, OrderSettings settings) {
            NumberedOperations load = new NumberedOperations(4, clients, 10_000);
            group = new SimGroup(1, new SimGroup.Shape(4, load, ClientPace.of(0, settings), settings));
            group.network().setPolicy(new LinkPolicy(DELAY_MICROS, 0, 0, 0, 0));
            group.log().observe(this);
        }

        @Override
        public void on(SimEvent event) {
            if (event instanceof Answered answered) {
                onAnswered(answered);
            } else if (event instanceof Sent sent) {
                onSent(sent);
            }
        }

        private void onAnswered(Answered event) {
            answers++;
            pauseMicros = Math.max(pauseMicros, event.atMicros() - atMicros);
            atMicros = event.atMicros();
        }

        /** A replica has led when the witness votes for its proposal. */
        private void onSent(Sent event) {
            if (event.from() == 3
                    && event.message() instanceof SimMessage.Ordering sent
                    && sent.message() instanceof Message.VoteMessage cast
                    && cast.vote().kind() == SignedKind.WRITE
                    && cast.vote().slot().at(0).equals(witness().regency())) {
                int leader = witness().leader();
                if (leaders.isEmpty() || leaders.get(leaders.size() - 1) != leader) {
                    leaders.add(leader);
                    ledFromMicros.add(event.atMicros());
                }
            }
        }

        Run forTerms(double terms) {
            var unusedNeverFinished = group.run((long) (terms * TERM_MICROS));
            return this;
        }

        OrderingReplica witness() {
            return group.replica(3).order().orElseThrow();
        }

        /** The lengths of the terms that have ended. */
        List<Long> termsMicros() {
            List<Long> lengths = new ArrayList<>();
            for (int i = 1; i < ledFromMicros.size(); i++) {
                lengths.add(ledFromMicros.get(i) - ledFromMicros.get(i - 1));
            }
            return lengths;
        }

        void assertFullTerms(long longestMicros) {
            for (int i = 0; i < termsMicros().size(); i++) {
                assertTrue(
                        group.faultBudget().isFaulty(leaders.get(i))
                                || termsMicros().get(i) >= TERM_MICROS,
                        termsMicros()::toString);
            }
            assertTrue(Collections.max(termsMicros()) <= longestMicros, termsMicros()::toString);
        }
    }

    /** Replica 0 sends its proposals 200 ms late, and is correct otherwise. */
    private record LateProposals(SimGroup group) implements SimNetwork.Tap<SimMessage> {
        @Override
        public void receive(int from, SimMessage message) {
            group.network().handTo(from, 0, message);
        }

        @Override
        public void send(int to, SimMessage message) {
            boolean isProposal = message instanceof SimMessage.Ordering sent
                    && (sent.message() instanceof Message.Propose || sent.message() instanceof Message.ProposeDigests);
            group.after(isProposal ? 200_000 : 0, () -> group.network().transmit(0, to, message));
        }
    }

    /** Compares the rates of one whole round of four terms. */
    private static void assertRateLeftBySlowReplica(int clients) {
        Run correct = new Run(clients, SETTINGS).forTerms(1);
        Run slow = new Run(clients, SETTINGS);
        slow.group.network().tap(0, new LateProposals(slow.group));
        slow.forTerms(4);
        while (slow.leaders.size() < 5 && slow.group.nowMicros() < 5 * TERM_MICROS) {
            slow.group.settle(slow.group.nowMicros() + DELAY_MICROS);
        }
        assertEquals(List.of(0, 1, 2, 3, 0), slow.leaders);
        double share = (double) slow.answers * TERM_MICROS / slow.group.nowMicros() / correct.answers;
        System.out.printf("%d clients keep %.0f %% of the rate: %s%n", clients, 100 * share, slow.termsMicros());
        assertTrue(share >= 0.6, () -> "the share is " + share);
    }

    @Test
    void aSlowReplicaLeavesOneClientMostOfItsRate() {
        assertRateLeftBySlowReplica(1);
    }

    @Test
    @Tag("nightly")
    void aSlowReplicaLeavesManyClientsMostOfTheirRate() {
        assertRateLeftBySlowReplica(64);
    }

    /** An operation takes five delays. A hand-over adds two STOPs, STOPDATA and SYNC, but overlaps the reply and the next request. */
    @Test
    void correctLeadersTakeTurnsAndAHandOverCostsAFewDelays() {
        Run run = new Run(1, SETTINGS).forTerms(4.5);
        assertEquals(List.of(0, 1, 2, 3, 0), run.leaders);
        run.assertFullTerms(TERM_MICROS + 15 * DELAY_MICROS);
        assertEquals(4, run.witness().completedTerms());
        assertEquals(0, run.witness().replacedLeaders());
        System.out.println("longest pause in delays: " + run.pauseMicros / (double) DELAY_MICROS);
        assertTrue(run.pauseMicros < 10 * DELAY_MICROS, () -> run.pauseMicros + " us");
    }

    /** The pending envelopes must reach the next leader together. Forwarding them one by one would take 64 rounds. */
    @Test
    @Tag("nightly")
    void aHandOverCostsManyClientsAFewDelaysToo() {
        Run steady = new Run(64, SETTINGS.withTermMicros(2 * TERM_MICROS)).forTerms(1.4);
        Run run = new Run(64, SETTINGS).forTerms(1.4);
        assertEquals(List.of(0, 1), run.leaders);
        double lostDelays = 1.4 * TERM_MICROS * (1 - run.answers / (double) steady.answers) / DELAY_MICROS;
        System.out.printf("a hand-over costs 64 clients %.1f message delays%n", lostDelays);
        assertTrue(lostDelays < 10, () -> lostDelays + " delays");
    }

    @Test
    void theTurnOfAKilledReplicaCostsOneFastFailover() {
        Run run = new Run(1, SETTINGS);
        run.group.after(1, () -> {
            run.group.machines().crash(1);
            new RuntimeSignals(run.group).closeLinksOf(1);
        });
        run.forTerms(1.5);
        assertEquals(List.of(0, 2), run.leaders);
        assertEquals(0, run.witness().replacedLeaders());
        assertTrue(run.pauseMicros < 13 * DELAY_MICROS, () -> run.pauseMicros + " us");
    }

    @ParameterizedTest
    @EnumSource(names = {"CLINGING_LEADER", "USURPER", "FALSE_SUSPICION"})
    @Tag("full")
    void aFaultyReplicaLeadsOnlyInItsTurn(Behavior behavior) {
        Run run = new Run(1, SETTINGS);
        RunChecks checks = new RunChecks(run.group);
        run.group.log().observe(checks);
        run.group.faultBudget().setByzantine(2);
        ByzantineReplicas byzantine = new ByzantineReplicas(run.group);
        byzantine.misbehave(2, behavior, 0, TestCluster.FOREVER_MICROS);
        run.forTerms(5);
        assertTrue(byzantine.effects().containsKey(behavior));
        assertEquals(List.of(), checks.found());
        assertEquals(List.of(0, 1, 2, 3, 0), run.leaders.subList(0, 5));
        run.assertFullTerms(TERM_MICROS * 3 / 2 + 15 * DELAY_MICROS);
    }

    @Test
    @Tag("full")
    void rejoinsNeitherMoveTheLeadNorChangeTheLengthOfATerm() {
        Run run = new Run(1, SETTINGS.withTermMicros(2 * TERM_MICROS));
        for (long at : List.of(100_000L, 1_200_000L, 2_500_000L, 3_600_000L)) {
            int replicaId = at < 2_000_000 ? 2 : 0;
            run.group.after(at, () -> run.group.machines().crash(replicaId));
            run.group.after(at + 1_000, () -> run.group.machines().restart(replicaId, DiskOutcome.LOST_DIRECTORY));
        }
        run.forTerms(6.5);
        assertEquals(Optional.of(4L), run.group.replica(3).regency().map(slot -> slot.membership()));
        assertEquals(List.of(0, 1, 2, 3), run.leaders);
        assertTrue(Collections.min(run.termsMicros()) >= 2 * TERM_MICROS, run.termsMicros()::toString);
        run.assertFullTerms(2 * TERM_MICROS + 25 * DELAY_MICROS);
    }
}
