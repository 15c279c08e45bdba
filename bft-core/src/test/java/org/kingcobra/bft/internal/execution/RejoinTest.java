package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.governance.Memberships.MembershipChange;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.MerkleTree;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.testing.ServiceHarness;

class RejoinTest {
    private static final ExecutionLimits RULES = new ExecutionLimits(3, 10);
    private static final ByteString FIRST = ByteString.EMPTY;
    private static final ByteString SECOND = nonce(2);
    private static final ByteString THIRD = nonce(3);
    private static final List<Identity> REPLICAS = IntStream.range(0, 4)
            .mapToObj(replicaId -> ServiceHarness.identity("replica " + replicaId))
            .toList();
    private static final Genesis GENESIS = new Genesis(
            ByteString.copyFrom(new byte[Genesis.NONCE_BYTES]),
            REPLICAS.stream().map(Identity::id).toList());
    private static final EnvelopeCheck CHECK = new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest());

    private final Map<Identity, Long> numbers = new TreeMap<>(java.util.Comparator.comparing(Identity::id));
    private BatchExecutor executor = newExecutor();
    private BatchOutcome execution =
            new BatchOutcome(0, executor.state().chainHead(), List.of(), new MerkleTree(List.of()));

    private static BatchExecutor newExecutor() {
        return new BatchExecutor(
                GENESIS,
                CHECK,
                List.of(Register.MOUNT),
                ExecutorOptions.preset(RULES).build());
    }

    private static ByteString nonce(int first) {
        byte[] bytes = new byte[CoreCommands.NONCE_BYTES];
        bytes[0] = (byte) first;
        return ByteString.copyFrom(bytes);
    }

    private int rejoin(Identity signer, ByteString nonce) {
        long number = numbers.merge(signer, 1L, Long::sum);
        return order(rejoin(signer, nonce, number, number));
    }

    private static ByteString rejoin(Identity signer, ByteString nonce, long number, long floor) {
        RequestedOperation operation = new RequestedOperation(CoreRequests.TAG, CoreCommands.rejoin(nonce));
        return new EnvelopeSigner(GENESIS.groupId(), signer).sign(number, floor, List.of(operation));
    }

    private int order(ByteString envelope) {
        execution =
                executor.apply(DecidedBatch.wrapping(executor.state().sequence() + 1, List.of(envelope.toByteArray())));
        try {
            return Leaf.parseFrom(execution.leaves().get(0).leaf())
                    .getReply()
                    .getResults(0)
                    .getStatus();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("the executor's own leaf must parse", e);
        }
    }

    private void idleUpTo(long sequence) {
        while (executor.state().sequence() < sequence) {
            executor.apply(DecidedBatch.wrapping(executor.state().sequence() + 1, List.of()));
        }
    }

    @Test
    void aNewIncarnationIsAMemberAWindowLater() {
        assertEquals(
                new MembershipChange(0, 1, List.of(FIRST, FIRST, FIRST, FIRST), 0, List.of()),
                executor.state().membership());
        assertEquals(CoreStatus.DONE.code(), rejoin(REPLICAS.get(2), SECOND));
        MembershipChange next = new MembershipChange(1, 4, List.of(FIRST, FIRST, SECOND, FIRST), 0, List.of());
        assertEquals(0, executor.state().membership().id());
        assertEquals(Optional.of(next), executor.state().nextMembership());
        idleUpTo(3);
        assertEquals(next, executor.state().membership());
        assertEquals(Optional.empty(), executor.state().nextMembership());
    }

    @Test
    void nobodyButAReplicaMayRejoin() {
        assertEquals(CoreStatus.NOT_A_REPLICA.code(), rejoin(ServiceHarness.identity("alice"), SECOND));
    }

    @Test
    void aNonceOfAnotherSizeIsMalformed() {
        assertEquals(CoreStatus.MALFORMED_COMMAND.code(), rejoin(REPLICAS.get(0), ByteString.EMPTY));
    }

    @Test
    void aNonceIsUsedOnce() {
        rejoin(REPLICAS.get(2), SECOND);
        assertEquals(CoreStatus.REJOINED_ALREADY.code(), rejoin(REPLICAS.get(2), SECOND));
        idleUpTo(20);
        assertEquals(CoreStatus.REJOINED_ALREADY.code(), rejoin(REPLICAS.get(2), SECOND));
        assertEquals(1, executor.state().membership().id());
    }

    @Test
    void oneChangeWaitsForTheOtherToTakeEffect() {
        rejoin(REPLICAS.get(2), SECOND);
        ByteString other = rejoin(REPLICAS.get(1), THIRD, 1, 1);
        for (int i = 0; i < 2; i++) {
            assertEquals(CoreStatus.CHANGE_PENDING.code(), order(other));
            assertEquals(List.of(Digest.of(other)), execution.waitingOn());
        }
        assertEquals(CoreStatus.DONE.code(), order(other), "it was not executed before");
        assertEquals(List.of(), execution.waitingOn());
        assertEquals(
                List.of(FIRST, THIRD, SECOND, FIRST),
                executor.state().nextMembership().orElseThrow().nonces());
    }

    @Test
    void aReplicaRejoinsOnceInAnIntervalPlusAWindowForEachReplica() {
        rejoin(REPLICAS.get(2), SECOND);
        assertEquals(CoreStatus.REJOINED_TOO_SOON.code(), rejoin(REPLICAS.get(2), THIRD));
        assertEquals(List.of(), execution.waitingOn());
        idleUpTo(1 + 10 + 4 * 3 - 2);
        assertEquals(CoreStatus.REJOINED_TOO_SOON.code(), rejoin(REPLICAS.get(2), THIRD));
        assertEquals(CoreStatus.DONE.code(), rejoin(REPLICAS.get(2), THIRD));
    }

    @Test
    void aRejoinThatLeavesEarlierOnesUnexpiredIsMalformed() {
        assertEquals(CoreStatus.MALFORMED_COMMAND.code(), order(rejoin(REPLICAS.get(2), SECOND, 2, 1)));
        assertEquals(CoreStatus.DONE.code(), order(rejoin(REPLICAS.get(2), SECOND, 3, 3)));
    }

    /** The interval is the shortest possible. The faulty replica asks first whenever no change is pending. */
    @Test
    void aWaitingReplicaRejoinsAfterAtMostOneRejoinOfEachFaultyOne() {
        ExecutionLimits shortest = new ExecutionLimits(3, 3);
        executor = new BatchExecutor(
                GENESIS,
                CHECK,
                List.of(Register.MOUNT),
                ExecutorOptions.preset(shortest).build());
        assertEquals(CoreStatus.DONE.code(), rejoin(REPLICAS.get(2), nonce(100)));
        ByteString waiting = rejoin(REPLICAS.get(1), SECOND, 1, 1);
        for (int i = 0; !executor.state().membership().nonces().get(1).equals(SECOND); i++) {
            assertTrue(i < 2 * shortest.window(), "it must have got its turn");
            ByteString faulty = rejoin(REPLICAS.get(2), nonce(i), i + 2, i + 2);
            executor.apply(DecidedBatch.wrapping(
                    executor.state().sequence() + 1, List.of(faulty.toByteArray(), waiting.toByteArray())));
        }
    }

    @Test
    void aRestoredExecutorKnowsTheMembershipsAndRefusesAlike() throws MalformedStateException {
        rejoin(REPLICAS.get(2), SECOND);
        MembershipChange next = executor.state().nextMembership().orElseThrow();
        BatchExecutor restored = newExecutor();
        restored.restore(executor.snapshot());
        assertEquals(executor.state().stateRoots(), restored.state().stateRoots());
        executor = restored;
        assertEquals(Optional.of(next), executor.state().nextMembership());
        assertEquals(CoreStatus.CHANGE_PENDING.code(), rejoin(REPLICAS.get(1), THIRD));
        idleUpTo(20);
        assertEquals(CoreStatus.REJOINED_TOO_SOON.code(), rejoin(REPLICAS.get(2), THIRD));
    }

    @Test
    void onlyMoreThanFVotersWithinOneIntervalKeepACheckpointFromBeingDeferred() {
        requestCheckpoint(REPLICAS.get(0));
        requestCheckpoint(REPLICAS.get(0));
        requestCheckpoint(ServiceHarness.identity("client"));
        idleUpTo(RULES.checkpointInterval());
        assertNotEquals(executor.state().sequence(), executor.state().changedAt());

        requestCheckpoint(REPLICAS.get(1));
        assertNotEquals(executor.state().sequence(), executor.state().changedAt());
        requestCheckpoint(REPLICAS.get(2));
        assertEquals(Map.of(), execution.checksums());
        idleUpTo(2L * RULES.checkpointInterval());
        assertEquals(executor.state().sequence(), executor.state().changedAt());
    }

    private void requestCheckpoint(Identity signer) {
        long number = numbers.merge(signer, 1L, Long::sum);
        order(new EnvelopeSigner(GENESIS.groupId(), signer)
                .sign(
                        number,
                        number,
                        List.of(new RequestedOperation(CoreRequests.TAG, CoreCommands.REQUEST_CHECKPOINT))));
    }
}
