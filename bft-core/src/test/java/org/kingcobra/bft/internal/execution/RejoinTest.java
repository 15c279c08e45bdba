package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.Memberships.MembershipChange;
import org.kingcobra.bft.internal.wire.Leaf;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.state.MalformedStateException;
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
    private BatchExecutor host = host();
    private Execution execution = new Execution(0, host.chainHead(), List.of(), new MerkleTree(List.of()));

    private static BatchExecutor host() {
        return new BatchExecutor(GENESIS, CHECK, List.of(Register.MOUNT), RULES);
    }

    private static ByteString nonce(int first) {
        byte[] bytes = new byte[CoreCommands.NONCE_BYTES];
        bytes[0] = (byte) first;
        return ByteString.copyFrom(bytes);
    }

    private int rejoin(Identity who, ByteString nonce) {
        long number = numbers.merge(who, 1L, Long::sum);
        return order(rejoin(who, nonce, number, number));
    }

    private static ByteString rejoin(Identity who, ByteString nonce, long number, long floor) {
        RequestedOperation operation = new RequestedOperation(CoreCommands.TAG, CoreCommands.rejoin(nonce));
        return new EnvelopeSigner(GENESIS.groupId(), who).sign(number, floor, List.of(operation));
    }

    private int order(ByteString envelope) {
        execution = host.apply(DecidedBatch.wrapping(host.sequence() + 1, List.of(envelope.toByteArray())));
        try {
            return Leaf.parseFrom(execution.leaves().get(0).leaf())
                    .getReply()
                    .getResults(0)
                    .getStatus();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("the host's own leaf must parse", e);
        }
    }

    private void idleUpTo(long sequence) {
        while (host.sequence() < sequence) {
            host.apply(DecidedBatch.wrapping(host.sequence() + 1, List.of()));
        }
    }

    @Test
    void aNewIncarnationIsAMemberAWindowLater() {
        assertEquals(new MembershipChange(0, 1, List.of(FIRST, FIRST, FIRST, FIRST), 0, List.of()), host.membership());
        assertEquals(CoreStatus.DONE.code(), rejoin(REPLICAS.get(2), SECOND));
        MembershipChange next = new MembershipChange(1, 4, List.of(FIRST, FIRST, SECOND, FIRST), 0, List.of());
        assertEquals(0, host.membership().id());
        assertEquals(Optional.of(next), host.nextMembership());
        idleUpTo(3);
        assertEquals(next, host.membership());
        assertEquals(Optional.empty(), host.nextMembership());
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
        assertEquals(1, host.membership().id());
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
                host.nextMembership().orElseThrow().nonces());
    }

    @Test
    void aSeatBeginsOneIncarnationInAnIntervalAndAWindowForEachSeat() {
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

    /** With the shortest interval that there may be: the liar asks first whenever nothing is pending. */
    @Test
    void whoseTurnItIsNotKeepsItsPlaceAndSitsAfterOneIncarnationOfEachLiar() {
        ExecutionLimits shortest = new ExecutionLimits(3, 3);
        host = new BatchExecutor(GENESIS, CHECK, List.of(Register.MOUNT), shortest);
        assertEquals(CoreStatus.DONE.code(), rejoin(REPLICAS.get(2), nonce(100)));
        ByteString waiting = rejoin(REPLICAS.get(1), SECOND, 1, 1);
        for (int i = 0; !host.membership().nonces().get(1).equals(SECOND); i++) {
            assertTrue(i < 2 * shortest.window(), "it must have got its turn");
            ByteString liars = rejoin(REPLICAS.get(2), nonce(i), i + 2, i + 2);
            host.apply(DecidedBatch.wrapping(host.sequence() + 1, List.of(liars.toByteArray(), waiting.toByteArray())));
        }
    }

    @Test
    void aRestoredHostKnowsTheMembershipsAndRefusesAlike() throws MalformedStateException {
        rejoin(REPLICAS.get(2), SECOND);
        MembershipChange next = host.nextMembership().orElseThrow();
        BatchExecutor restored = host();
        restored.restore(host.snapshot());
        assertEquals(host.stateRoots(), restored.stateRoots());
        host = restored;
        assertEquals(Optional.of(next), host.nextMembership());
        assertEquals(CoreStatus.CHANGE_PENDING.code(), rejoin(REPLICAS.get(1), THIRD));
        idleUpTo(20);
        assertEquals(CoreStatus.REJOINED_TOO_SOON.code(), rejoin(REPLICAS.get(2), THIRD));
    }
}
