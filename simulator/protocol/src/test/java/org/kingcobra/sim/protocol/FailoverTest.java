package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.event.SimEvent.Restored;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.group.ClientPace;
import org.kingcobra.sim.internal.group.RuntimeSignals;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.script.RunChecks;
import org.kingcobra.testing.ShareOfTries;

/** Pauses in virtual time, with the timeouts of production and all invariants checked (docs/internals/failover.md). */
class FailoverTest {
    private static final OrderSettings FAST = OrderSettings.DEFAULT
            .withWindow(8, 16)
            .withDeferralBytesMax(0)
            .withBatchesUpTo(64, 1 << 20)
            .withTimersMicros(1_000_000, 100_000, 1_000_000);
    private static final long FAULT_MICROS = 20_000;

    private static final class Run implements Observer {
        final SimGroup group;
        final RuntimeSignals hints;
        final RunChecks checks;
        long atMicros;
        long pauseMicros;
        long replacedMicros;
        long replaced;
        int pings;
        int restores;

        Run(long seed, int replicas, OrderSettings settings, int operations) {
            this(seed, replicas, settings, new NumberedOperations(replicas, 1, operations));
        }

        Run(long seed, int replicas, OrderSettings settings, NumberedOperations load) {
            group = new SimGroup(seed, new SimGroup.Shape(replicas, load, ClientPace.of(0, settings), settings));
            hints = new RuntimeSignals(group);
            checks = new RunChecks(group);
            group.log().observe(checks);
            group.log().observe(this);
        }

        @Override
        public void on(SimEvent event) {
            switch (event) {
                case Answered answered -> onAnswered(answered);
                case Sent sentEvent -> onSent(sentEvent);
                case Restored _ -> restores++;
                default -> {}
            }
        }

        private void onAnswered(Answered event) {
            pauseMicros = Math.max(pauseMicros, event.atMicros() - atMicros);
            atMicros = event.atMicros();
            long count = group.replica(2)
                    .order()
                    .map(OrderingReplica::replacedLeaders)
                    .orElse(replaced);
            replacedMicros = count > replaced ? atMicros : replacedMicros;
            replaced = count;
        }

        private void onSent(Sent event) {
            if (event.message() instanceof SimMessage.Ordering sent) {
                pings += sent.message() instanceof Message.Ping ? 1 : 0;
            }
        }

        void kill(int replicaId) {
            group.machines().crash(replicaId);
            hints.closeLinksOf(replicaId);
        }

        void finish() {
            assertTrue(group.run(TestCluster.FOREVER_MICROS), group::toString);
            assertEquals(List.of(), checks.found());
        }

        long regency() {
            return group.replica(2).regency().orElseThrow().regency();
        }
    }

    int seeds() {
        return 2;
    }

    /** The longest time without an answer, over all seeds. */
    private long pauseMillis(String name, int replicas, OrderSettings settings, Consumer<Run> fault) {
        int seeds = seeds();
        long[] pauses = new long[seeds];
        for (int seed = 0; seed < seeds; seed++) {
            Run run = new Run(seed, replicas, settings, 40);
            run.group.after(FAULT_MICROS + 137L * seed, () -> fault.accept(run));
            run.finish();
            assertTrue(run.atMicros > FAULT_MICROS + 137L * seeds, "the fault came after the last answer");
            pauses[seed] = run.pauseMicros / 1_000;
        }
        Arrays.sort(pauses);
        System.out.println(name + ": median " + pauses[seeds / 2] + " ms, longest " + pauses[seeds - 1] + " ms");
        return pauses[seeds - 1];
    }

    @Test
    void aKilledLeaderIsLeftAtOnce() {
        assertTrue(pauseMillis("killed", 4, FAST, run -> run.kill(0)) < 25);
    }

    @Test
    void aSilentLeaderIsLeftLongBeforeTheLeaderTimeout() {
        OrderSettings slowPings = FAST.withPingTimeoutMicros(FAST.leaderTimeoutMicros());
        assertTrue(pauseMillis(
                        "silent, ping timeout 1 s",
                        4,
                        slowPings,
                        run -> run.group.machines().crash(0))
                > 990);
        assertTrue(pauseMillis("silent", 4, FAST, run -> run.group.machines().crash(0)) < 130);
    }

    @Test
    void aLeaderWithAFullDiskCountsAsSilent() {
        assertTrue(pauseMillis(
                        "disk full", 4, FAST, run -> run.group.replica(0).disk().setFull(true))
                < 130);
    }

    @Test
    void aDeadNextLeaderIsSkipped() {
        assertTrue(pauseMillis("two killed", 7, FAST, run -> List.of(1, 0).forEach(run::kill)) < 30);
        assertTrue(pauseMillis("two silent", 7, FAST, run -> List.of(1, 0).forEach(run.group.machines()::crash)) < 250);
    }

    @Test
    void aLeaderHandsOverBeforeItStops() {
        assertTrue(pauseMillis(
                        "planned stop",
                        4,
                        FAST,
                        run -> run.hints.handOver(0, () -> run.group.machines().crash(0)))
                < 20);
    }

    /**
     * No second proposer can take over faster than a group that learns of a stall in the same instant
     * (docs/internals/decisions/0018-no-second-proposer.md).
     */
    @Test
    @Tag("full")
    void aPerfectFailureDetectorWouldSaveThePingTimeoutAndNoMore() {
        Consumer<Run> stall = run -> {
            run.group.replica(0).clock().pause();
            run.group.after(300_000, run.group.replica(0).clock()::resume);
        };
        long perfect = pauseMillis("stall, known at once", 4, FAST, stall.andThen(run -> run.hints.closeLinksOf(0)));
        assertTrue(pauseMillis("stall", 4, FAST, stall) - perfect < 115);
        assertTrue(pauseMillis("stall, ping timeout 8 ms", 4, FAST.withPingTimeoutMicros(8_000), stall) - perfect < 20);
    }

    static List<Integer> cutOffClients() {
        return ShareOfTries.of(List.of(1, 32));
    }

    /** As behind a firewall. The leader is correct, and stays. */
    @ParameterizedTest
    @MethodSource("cutOffClients")
    @Tag("scaled")
    void clientsThatCannotReachTheLeaderAreServedThroughTheFollowers(int cutOff) {
        Run run = new Run(1, 4, FAST, new NumberedOperations(4, 32, 20));
        run.group.network().setReachability((from, to) -> to != 0 || from < 4 || from >= 4 + cutOff);
        run.finish();
        System.out.println(cutOff + " of 32 clients cut off: done after " + run.atMicros / 1_000 + " ms");
        assertEquals(0, run.regency());
        assertTrue(run.atMicros < 20 * 150_000, () -> run.atMicros + " us");
    }

    /** The group needs the votes of replica 1 once replica 3 is gone. */
    @Test
    void aFalseSuspicionSilencesNobody() {
        Run run = new Run(1, 4, FAST, 40);
        run.group.after(1, () -> run.hints.close(1, 0));
        run.group.after(FAULT_MICROS, () -> run.kill(3));
        run.finish();
        assertEquals(0, run.regency());
    }

    @Test
    void faultyReplicasAloneCannotDeposeALeader() {
        Run run = new Run(1, 7, FAST, 20);
        for (int replicaId : List.of(5, 6)) {
            run.group.faultBudget().setByzantine(replicaId);
            run.group.after(
                    1,
                    () -> run.group
                            .transport()
                            .broadcast(replicaId, new SimMessage.Ordering(new Message.Suspect(0, 9))));
        }
        run.finish();
        assertEquals(0, run.regency());
    }

    @Test
    void anOldSuspicionDoesNotAddToANewOne() {
        Run run = new Run(1, 4, FAST, 20);
        run.group.after(1, () -> run.hints.close(1, 0));
        run.group.after(1_000, () -> run.hints.open(1, 0));
        run.group.after(2_000_000, () -> run.hints.close(3, 0));
        run.finish();
        run.group.settle(5_000_000);
        assertEquals(0, run.regency());
        assertEquals(0, run.pings, "a busy group and an idle one send no PING");
    }

    static List<Long> delaysMicros() {
        return ShareOfTries.of(List.of(60_000L, 140_000L, 400_000L));
    }

    /** Every round trip takes longer than the ping timeout. */
    @ParameterizedTest
    @MethodSource("delaysMicros")
    @Tag("scaled")
    void aSlowGroupLearnsToLetItsLeadersServeTheirTerms(long delayMicros) {
        Run run = new Run(
                1,
                4,
                OrderSettings.DEFAULT
                        .withWindow(8, 256)
                        .withDeferralBytesMax(0)
                        .withBatchesUpTo(64, 1 << 20)
                        .withTimersMicros(1_000_000, 100_000, 1_000_000),
                60);
        run.group.network().setPolicy(new LinkPolicy(delayMicros, 1_000, 0, 0, 0));
        run.finish();
        System.out.println("delay " + delayMicros + " us: " + run.replaced + " leaders replaced, the last at "
                + run.replacedMicros + " of " + run.atMicros + " us");
        assertTrue(run.replacedMicros < run.atMicros / 2, run.group::toString);
    }

    static List<Integer> leaderAndFollower() {
        return ShareOfTries.of(List.of(0, 1));
    }

    /** A rejoin begins a membership, into which the regency is carried. */
    @ParameterizedTest
    @MethodSource("leaderAndFollower")
    @Tag("scaled")
    @Tag("nightly")
    void aWipedReplicaRejoinsWithoutAPause(int replicaId) {
        Run run = new Run(replicaId, 4, FAST, 400);
        run.group.after(FAULT_MICROS, () -> run.kill(replicaId));
        run.group.after(3 * FAULT_MICROS, () -> run.group.machines().restart(replicaId, DiskOutcome.LOST_DIRECTORY));
        run.finish();
        System.out.println("wiped " + replicaId + ": longest pause " + run.pauseMicros / 1_000 + " ms");
        assertTrue(run.group.replica(replicaId).hasRejoined(), run.group::toString);
        assertTrue(run.pauseMicros < 25_000);
    }

    /** Its links are so slow that the group passes several checkpoints during one transfer. */
    @Test
    @Tag("full")
    void oneStateAndTheDecisionsAfterItAreEnoughToCatchUp() {
        Run run = new Run(1, 4, FAST, 200);
        run.group.network().setPolicy(new LinkPolicy(4_000, 100, 0, 0, 0));
        run.group.after(1, () -> run.kill(3));
        run.group.after(600_000, () -> run.group.machines().restart(3, DiskOutcome.SYNCED_PREFIX));
        run.finish();

        assertEquals(1, run.restores, run.group::toString);
        assertTrue(
                run.group.replica(3).executed() >= run.group.progress().highestExecuted() - FAST.window(),
                run.group::toString);
    }
}
