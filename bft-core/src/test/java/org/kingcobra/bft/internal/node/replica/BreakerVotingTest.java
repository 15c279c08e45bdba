package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.Breaker;

/** The handler exceeds its limit in batch 2, on the replicas that each test names. */
class BreakerVotingTest {
    private static final long BATCH = 2;
    private static final long PAUSE_MICROS = 500_000;

    private final InMemoryGroup group = new InMemoryGroup(4);

    @BeforeEach
    void start() {
        IntStream.range(0, 4).forEach(id -> group.replica(id).start(Durability.DURABLE));
        group.ask(1);
    }

    private void hangOn(int... slow) {
        IntStream.of(slow).forEach(id -> group.replica(id).exceedsLimit = run -> run.batch() == BATCH);
        group.ask(1);
    }

    private void restart(int... replicas) {
        IntStream.of(replicas).forEach(id -> group.replica(id).start(Durability.DURABLE));
        group.pass(PAUSE_MICROS);
    }

    private Ruling voteOf(int replica) {
        return group.replica(replica).node().breakers().vote().orElseThrow();
    }

    private void approve(Ruling ruling, Identity key, int... replicas) {
        send(ruling.signedBy(key), key, replicas);
    }

    private void send(Ruling.Signed approval, Identity sender, int... replicas) {
        BackupRequest request =
                BackupRequest.newBuilder().setApproval(approval.encode()).build();
        IntStream.of(replicas)
                .forEach(id -> group.replica(id)
                        .guarded(node -> node.answerBackup(-1, sender.id(), request, group.nowMicros())));
        group.pass(PAUSE_MICROS);
    }

    private List<Breaker> breakersAt(int replica) {
        return group.replica(replica).node().executor().state().breakers();
    }

    private void assertAllContinue(int breakers) {
        group.ask(1);
        group.pass(4 * PAUSE_MICROS);
        for (int id = 0; id < 4; id++) {
            assertTrue(group.replica(id).sequence() > BATCH, "replica " + id);
            assertEquals(group.replica(0).chainHead(), group.replica(id).chainHead(), "replica " + id);
            assertEquals(breakers, breakersAt(id).size(), "replica " + id);
        }
    }

    @Test
    void theVotesOfAllVotersOpenTheBreakerWhichOutlastsAnotherRestart() {
        hangOn(0, 1, 2, 3);
        restart(0, 1, 2, 3);
        assertAllContinue(1);

        group.replica(1).crash(0);
        restart(1);

        assertAllContinue(1);
    }

    /** @param isEndless whether a deep stack overflows too */
    private void overflowOn(boolean isEndless, int... replicas) {
        IntStream.of(replicas)
                .mapToObj(group::replica)
                .forEach(replica -> replica.overflows = run -> run.batch() == BATCH
                        && (isEndless || !replica.node().breakers().needsDeepStack()));
    }

    @Test
    void anOverflowOnAllVotersOpensTheBreakerWithoutARestart() {
        overflowOn(true, 0, 1, 2, 3);
        group.ask(1);
        group.pass(PAUSE_MICROS);

        assertAllContinue(1);
    }

    @Test
    void aReplicaThatAloneOverflowsAnswersAsTheOthersOnADeepStack() {
        overflowOn(false, 3);
        group.ask(1);
        group.pass(PAUSE_MICROS);

        assertAllContinue(0);
    }

    @Test
    void aReplicaThatOverflowsEvenADeepStackStopsWithoutAnAnswer() {
        overflowOn(true, 3);

        assertThrows(StackOverflowError.class, () -> {
            group.ask(1);
            group.pass(PAUSE_MICROS);
        });

        assertFalse(group.replica(3).executed.contains(BATCH));
    }

    /** After a loss of power, all replicas interpret the code that they had compiled. */
    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void anOverflowInTheReplayOfAnAnsweredBatchOpensNoBreaker(int percentOfUnsyncedBytes) {
        group.ask(1);
        IntStream.range(0, 4).forEach(id -> group.replica(id).crash(percentOfUnsyncedBytes));
        overflowOn(false, 0, 1, 2, 3);
        restart(0, 1, 2, 3);

        assertAllContinue(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 10})
    void aGroupInMemoryKeepsItsStateAfterAnOverflow(int batchesBefore) {
        InMemoryGroup healthy = new InMemoryGroup(4);
        InMemoryGroup overflowing = new InMemoryGroup(4);
        for (InMemoryGroup each : List.of(healthy, overflowing)) {
            IntStream.range(0, 4).forEach(id -> each.replica(id).start(Durability.MEMORY));
            each.ask(batchesBefore);
        }
        IntStream.range(0, 4).forEach(id -> overflowing.replica(id).overflows = run -> run.batch() > batchesBefore);

        overflowing.ask(1);
        overflowing.pass(PAUSE_MICROS);

        for (int id = 0; id < 4; id++) {
            BatchExecutor executor = overflowing.replica(id).node().executor();
            assertEquals(batchesBefore + 1, executor.state().sequence());
            assertEquals(1, executor.state().breakers().size());
            assertEquals(
                    healthy.replica(id).node().executor().state().stateRoots().get("counter"),
                    executor.state().stateRoots().get("counter"));
        }
    }

    @Test
    void aSlowBatchIsAnsweredOnlyWhenTheDiskHasTakenThatFact() {
        for (int id = 0; id < 4; id++) {
            group.replica(id).reportsSlowBatches = true;
            group.replica(id).refusesBreakersFile = true;
        }
        group.ask(1);
        group.pass(PAUSE_MICROS);
        assertEquals(List.of(1L), group.replica(0).executed);
        assertEquals(Optional.empty(), group.replica(0).node().order());

        IntStream.range(0, 4).forEach(id -> group.replica(id).refusesBreakersFile = false);
        group.pass(PAUSE_MICROS);

        assertEquals(List.of(1L, BATCH), group.replica(0).executed);
        assertAllContinue(0);
    }

    @Test
    void aBatchRunsWithItsBreakerOnlyWhenTheDiskHasTakenTheRuling() {
        hangOn(0, 1, 2, 3);
        group.replica(0).refusesBreakersFile = true;
        restart(0, 1, 2, 3);
        assertEquals(BATCH - 1, group.replica(0).sequence());

        group.replica(0).refusesBreakersFile = false;

        assertAllContinue(1);
    }

    /** A handler that hangs again can end the process before the leader change of its restart is complete. */
    @Test
    void aSoleVoterContinuesAfterItHasLoggedOnlyItsStop() {
        InMemoryGroup sole = new InMemoryGroup(1);
        sole.replica(0).start(Durability.DURABLE);
        sole.ask(1);
        sole.replica(0).crash(100);
        Vote stop = sole.membership()
                .sign(0, sole.identity(0), SignedKind.STOP, sole.membership().slot(1, 0), Digest.ZERO);
        sole.replica(0).read(Durability.DURABLE).orElseThrow().barrier().append(new LogRecord.Stopped(stop));
        sole.replica(0).crash(100);

        sole.replica(0).start(Durability.DURABLE);
        sole.ask(1);
        sole.pass(4 * PAUSE_MICROS);

        assertEquals(2, sole.replica(0).sequence());
    }

    @Test
    void theVotesOfAQuorumOpenNoBreaker() {
        hangOn(0, 1, 2);
        restart(0, 1, 2);

        assertEquals(BATCH - 1, group.replica(0).sequence());
    }

    @Test
    void aSlowReplicaRunsTheBatchAgainWithoutALimitOnceFPlusOneHaveFinishedIt() {
        hangOn(0, 1);
        restart(0, 1);

        assertAllContinue(0);
    }

    @Test
    void aSlowReplicaFetchesTheStateIfACheckpointCoversItsBatch() {
        hangOn(3);
        group.ask(4);
        restart(3);

        assertAllContinue(0);
        assertFalse(group.replica(3).restored.isEmpty());
    }

    @Test
    void aReplicaNeverVotesOnASlowBatchThatItHasAnsweredEvenIfItsLogHasLostThatAnswer() {
        IntStream.range(0, 4).forEach(id -> group.replica(id).reportsSlowBatches = true);
        group.ask(1);
        for (int id = 0; id < 4; id++) {
            group.replica(id).crash(0);
            group.replica(id).exceedsLimit = run -> run.batch() == BATCH;
        }
        restart(0, 1, 2, 3);

        assertAllContinue(0);
    }

    @Test
    void theAuthorityOpensTheBreakerWithoutAnAbsentVoterWhichLearnsOfItLater() {
        group.replica(3).crash(100);
        hangOn(0, 1, 2, 3);
        restart(0, 1, 2);

        approve(voteOf(0), Identities.wellKnown("stranger"), 0, 1, 2);
        send(voteOf(0).signedBy(InMemoryGroup.AUTHORITY), Identities.wellKnown("stranger"), 0, 1, 2);
        assertEquals(List.of(), breakersAt(0));
        approve(voteOf(0), InMemoryGroup.AUTHORITY, 0);
        restart(3);

        assertAllContinue(1);
    }

    @Test
    void anAbsentVoterThatHasAnsweredAfterAllExecutesTheBatchAgain() {
        hangOn(0, 1, 2);
        group.replica(3).isCutOff = true;
        restart(0, 1, 2);
        Ruling vote = voteOf(0);
        approve(vote.with(vote.breaker().map(Breaker::forAllClients)), InMemoryGroup.AUTHORITY, 0, 1, 2);
        assertEquals(BATCH, group.replica(3).sequence());

        group.replica(3).isCutOff = false;

        assertAllContinue(1);
        assertEquals(Optional.empty(), breakersAt(3).get(0).client());
        assertEquals(List.of(), group.replica(3).diverged);
    }

    @Test
    void theAuthoritysRetryRaisesTheLimitAndVoidsTheEarlierVotes() {
        hangOn(0, 1, 2);
        restart(0, 1, 2);
        Ruling vote = voteOf(0);

        approve(vote.with(Optional.empty()), InMemoryGroup.AUTHORITY, 0, 1, 2, 3);
        for (int voter = 1; voter < 4; voter++) {
            var late = new TransferMessage.SignedRuling(
                    vote.signedBy(group.identity(voter)).encode());
            group.replica(voter).send(0, late);
        }

        assertAllContinue(0);
    }

    @Test
    void aLateRulingUndoesNoBatchThatAllHaveAnswered() {
        hangOn(0, 1);
        group.replica(0).isCutOff = true;
        restart(0);
        Ruling vote = voteOf(0);
        group.replica(0).isCutOff = false;
        restart(1);

        approve(vote, InMemoryGroup.AUTHORITY, 0, 1, 2, 3);
        var late = new TransferMessage.SignedRuling(
                vote.signedBy(InMemoryGroup.AUTHORITY).encode());
        IntStream.range(0, 3).forEach(id -> group.replica(3).send(id, late));

        assertAllContinue(0);
    }

    @Test
    void replicasInOneProcessTrustASingleOneThatHasFinished() {
        IntStream.range(0, 4).forEach(id -> group.replica(id).trustsPeers = true);
        hangOn(0, 1, 2);
        restart(0, 1, 2);

        assertAllContinue(0);
    }

    @Test
    void replicasInOneProcessSettleSplitVotesThemselves() {
        Identity other = Identities.wellKnown("other");
        for (int id = 0; id < 4; id++) {
            boolean blamesOther = id % 2 == 0;
            group.replica(id).trustsPeers = true;
            group.replica(id).exceedsLimit =
                    run -> run.client().equals(Optional.of(other.id())) == blamesOther && run.batch() == BATCH;
        }
        for (int id = 0; id < 4; id++) {
            group.replica(id).node().submit(group.envelope(other, 1), group.nowMicros());
            group.replica(id).node().submit(group.envelope(Identities.wellKnown("third"), 1), group.nowMicros());
        }
        group.pass(PAUSE_MICROS);
        IntStream.range(0, 4).forEach(id -> group.replica(id).exceedsLimit = run -> false);
        Set<Ruling> votes = IntStream.range(0, 4)
                .mapToObj(id -> BreakerRecord.fromFile(group.replica(id).breakersFile)
                        .flatMap(BreakerRecord::vote)
                        .orElseThrow())
                .collect(Collectors.toSet());
        assertEquals(2, votes.size());
        restart(0, 1, 2, 3);

        assertAllContinue(1);
    }
}
