package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.envelope.CheckedEnvelopes;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.Event;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.order.Validation.Verdict;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.EvidenceCheck;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.testing.ServiceHarness;

class BatchValidationTest {
    private static final int WINDOW = 3;
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final List<Identity> REPLICAS = IntStream.range(0, 4)
            .mapToObj(replicaId -> ServiceHarness.identity("replica " + replicaId))
            .toList();
    private static final Genesis GENESIS = new Genesis(
            ByteString.copyFrom(new byte[Genesis.NONCE_BYTES]),
            REPLICAS.stream().map(Identity::id).toList());
    private static final EnvelopeCheck CHECK = new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest());

    private final BatchExecutor executor = new BatchExecutor(
            GENESIS,
            CHECK,
            List.of(Register.MOUNT),
            ExecutorOptions.preset(new ExecutionLimits(WINDOW, 128)).build());
    private final BatchValidation validation = new BatchValidation(new CheckedEnvelopes(CHECK), () -> executor.state());

    private static ByteString envelope(Identity signer, long number, long floor) {
        return signed(signer, number, floor, new RequestedOperation(Register.TAG, ByteString.copyFromUtf8("a")));
    }

    private static ByteString signed(Identity signer, long number, long floor, RequestedOperation... operations) {
        return new EnvelopeSigner(GENESIS.groupId(), signer).sign(number, floor, List.of(operations));
    }

    private static ByteString reading(Identity signer, long number, long micros) {
        return signed(signer, number, 1, clock(micros));
    }

    private static RequestedOperation clock(long micros) {
        return new RequestedOperation(CoreRequests.TAG, CoreCommands.clockReading(micros));
    }

    private static ByteString forged() {
        byte[] bytes = envelope(ALICE, 1, 1).toByteArray();
        bytes[bytes.length - 1] ^= 1;
        return ByteString.copyFrom(bytes);
    }

    private void execute(ByteString... envelopes) {
        List<byte[]> batch =
                Arrays.stream(envelopes).map(ByteString::toByteArray).toList();
        executor.apply(DecidedBatch.wrapping(executor.state().sequence() + 1, batch));
    }

    private Verdict judge(long sequence, ByteString... envelopes) {
        return validation.judge(Batch.of(List.of(envelopes)), sequence);
    }

    /** These threads run none of the checks, some, or all. They ignore a forgery, which is the worst that a race can do. */
    @ParameterizedTest
    @ValueSource(ints = {0, 5, Integer.MAX_VALUE})
    void noVerdictDependsOnParallelChecksAndAForgeryWastesOneRoundAtMost(int checksRun) {
        List<ByteString> valid = IntStream.range(2, 140)
                .mapToObj(number -> envelope(ALICE, number, 1))
                .toList();
        for (ByteString odd : List.of(envelope(ALICE, 1, 1), forged(), valid.get(0), ByteString.EMPTY)) {
            List<ByteString> envelopes = new ArrayList<>(valid);
            envelopes.add(64, odd);
            List<Integer> rounds = new ArrayList<>();
            CheckedEnvelopes cache = new CheckedEnvelopes(CHECK);
            cache.checkAheadOn(checks -> {
                rounds.add(checks.size());
                checks.stream().limit(checksRun).forEach(check -> {
                    var _ = check.getAsBoolean();
                });
                return new long[checks.size()];
            });
            Batch batch = Batch.of(envelopes);
            assertEquals(
                    validation.judge(batch, 1), new BatchValidation(cache, () -> executor.state()).judge(batch, 1));
            assertEquals(
                    odd.equals(forged()) ? List.of(64, 64) : List.of(64, odd.equals(valid.get(0)) ? 63 : 64, 11),
                    rounds);
        }
    }

    @Test
    void aBatchOfNewEnvelopesAndAnEmptyOneAreValid() {
        assertEquals(Verdict.VALID, judge(1, envelope(ALICE, 1, 1), envelope(ALICE, 2, 1)));
        assertEquals(Verdict.VALID, judge(1));
    }

    @Test
    void onlyAWithdrawalThatRunsNothingWaitsInAnotherQueueThanItsKey() {
        EnvelopeSigner signer = new EnvelopeSigner(GENESIS.groupId(), ALICE);
        RequestedOperation command = new RequestedOperation(Register.TAG, ByteString.copyFromUtf8("a"));
        RequestedOperation read =
                new RequestedOperation(CoreRequests.TAG, CoreRequests.read(Register.TAG, ByteString.EMPTY));
        ByteString withdrawal = signer.signWithdrawal(1, 1, List.of(command)).orElseThrow();
        ByteString disguised = signer.at(-1 - Limits.ENVELOPE_LIFETIME_MICROS).sign(1, 1, List.of(command, read));

        assertEquals(
                List.of(false, true),
                Stream.of(withdrawal, disguised)
                        .map(bytes -> validation
                                .admits(bytes, Digest.of(bytes))
                                .account()
                                .orElseThrow())
                        .map(ALICE.id()::equals)
                        .toList());
    }

    @Test
    void anEnvelopeTwiceInABatchIsInvalid() {
        assertEquals(Verdict.INVALID, judge(1, envelope(ALICE, 1, 1), envelope(ALICE, 1, 1)));
    }

    @Test
    void anExecutedEnvelopeStaysValidOnlyWithinTheWindow() {
        ByteString spent = envelope(ALICE, 1, 1);
        execute(spent);
        assertEquals(Verdict.VALID, judge(3, spent));
        assertEquals(Verdict.INVALID, judge(4, spent));
        execute();
        execute();
        assertEquals(Verdict.INVALID, judge(4, spent));
        assertEquals(Verdict.INVALID, judge(6, spent));
    }

    @Test
    void aPartlyExecutedEnvelopeIsValid() {
        RequestedOperation operation = new RequestedOperation(Register.TAG, ByteString.EMPTY);
        execute(signed(ALICE, 1, 1, operation, operation));
        assertEquals(Verdict.VALID, judge(4, signed(ALICE, 1, 1, operation, operation, operation)));
    }

    @Test
    void aBatchHoldsOneClockReadingOfEachReplica() {
        Identity replica = REPLICAS.get(2);
        assertEquals(Verdict.VALID, judge(1, reading(replica, 1, 10), reading(REPLICAS.get(3), 1, 10)));
        assertEquals(Verdict.INVALID, judge(1, reading(replica, 1, 10), reading(replica, 2, 20)));
        assertEquals(Verdict.INVALID, judge(1, signed(replica, 1, 1, clock(10), clock(20))));
        assertEquals(Verdict.VALID, judge(1, reading(ALICE, 1, 10), reading(ALICE, 2, 20)));
    }

    /** No leader may propose it, so it would block the envelopes after it, and make every leader suspect. */
    @Test
    void anEnvelopeWithTwoClockReadingsIsNotAdmitted() {
        Identity replica = REPLICAS.get(2);
        assertTrue(isAdmitted(signed(replica, 1, 1, clock(10))));
        assertFalse(isAdmitted(signed(replica, 1, 1, clock(10), clock(20))));
        assertTrue(isAdmitted(signed(ALICE, 1, 1, clock(10), clock(20))));
    }

    @Test
    void theCacheHoldsFewLargeEnvelopes() {
        CheckedEnvelopes remembered = new CheckedEnvelopes(CHECK, 64L << 14);
        RequestedOperation large = new RequestedOperation(Register.TAG, ByteString.copyFrom(new byte[3 << 14]));
        for (int number = 1; number <= 30; number++) {
            assertTrue(remembered
                    .check(signed(ALICE, number, 1, large))
                    .toOptional()
                    .isPresent());
        }
        assertTrue(remembered.keptBytes() <= 64L << 14, () -> remembered.keptBytes() + " bytes");
    }

    @Test
    void theCacheCountsTheMemoryOfEmptyOperations() {
        CheckedEnvelopes remembered = new CheckedEnvelopes(CHECK);
        RequestedOperation[] many = new RequestedOperation[Limits.ENVELOPE_OPERATIONS_MAX];
        Arrays.fill(many, new RequestedOperation(Register.TAG, ByteString.EMPTY));
        assertTrue(remembered.check(signed(ALICE, 1, 1, many)).toOptional().isPresent());
        assertTrue(remembered.keptBytes() > 64L * many.length, () -> remembered.keptBytes() + " bytes");
    }

    private boolean isAdmitted(ByteString envelope) {
        return validation.admits(envelope, Digest.of(envelope)).account().isPresent();
    }

    @Test
    void aLeaderProposesNothingThatIsFoundInvalid() {
        ByteString spent = envelope(ALICE, 1, 1);
        execute(spent);
        Identity replica = REPLICAS.get(2);
        List<ByteString> waiting = List.of(
                envelope(ALICE, 2, 1),
                reading(replica, 1, 10),
                spent,
                reading(replica, 2, 20),
                forged(),
                envelope(ALICE, 2, 1));
        assertEquals(Batch.of(waiting.subList(0, 2)), validation.proposable(Batch.of(waiting)));
    }

    @Test
    void aForgedSignatureIsProofAndBytesThatNameNobodyAreNot() {
        assertEquals(Verdict.HOLDS_A_FORGED_ENVELOPE, judge(1, envelope(ALICE, 2, 1), forged()));
        assertEquals(1, validation.forgedEnvelope(Batch.of(List.of(envelope(ALICE, 2, 1), forged()))));
        assertEquals(Verdict.INVALID, judge(1, ByteString.copyFromUtf8("no envelope")));
        assertEquals(Verdict.HOLDS_A_FORGED_ENVELOPE, judge(1, ByteString.copyFromUtf8("no envelope"), forged()));
        ByteString ofAnotherGroup = new EnvelopeSigner(ServiceHarness.groupId(), ALICE)
                .sign(1, 1, List.of(new RequestedOperation(1, ByteString.EMPTY)));
        assertEquals(Verdict.INVALID, judge(1, ofAnotherGroup));
    }

    @Test
    void aThirdPartyIsConvincedByAForgedEnvelopeAndNotByAnHonestOne() {
        Membership membership = new Membership(GENESIS.groupId(), 0, GENESIS.replicas(), Ed25519.fastest());
        assertTrue(EvidenceCheck.proves(evidence(membership, forged()), membership, CHECK));
        assertFalse(EvidenceCheck.proves(evidence(membership, envelope(ALICE, 1, 1)), membership, CHECK));
        assertFalse(EvidenceCheck.proves(evidence(membership, ByteString.EMPTY), membership, CHECK));
        Evidence.ForgedEnvelope good = evidence(membership, forged());
        Evidence.ForgedEnvelope framed = new Evidence.ForgedEnvelope(
                evidence(membership, envelope(ALICE, 1, 1)).proposal(), good.batch(), 0);
        assertFalse(EvidenceCheck.proves(framed, membership, CHECK));
    }

    private static Evidence.ForgedEnvelope evidence(Membership membership, ByteString envelope) {
        Batch batch = Batch.of(List.of(envelope));
        return new Evidence.ForgedEnvelope(
                membership.sign(0, REPLICAS.get(0), SignedKind.PROPOSE, membership.slot(0, 1), batch.digest()),
                batch,
                0);
    }

    @Test
    void aSpentEnvelopeIsNotAdmittedAndItsClientIsTold() {
        ByteString envelope = envelope(ALICE, 1, 1);
        assertTrue(isAdmitted(envelope));
        assertFalse(validation.isSpent(envelope, Digest.of(envelope)));
        execute(envelope);
        assertFalse(isAdmitted(envelope));
        assertTrue(validation.isSpent(envelope, Digest.of(envelope)));
        assertFalse(
                validation.asSpent(envelope, Admission.busy("")).orElseThrow().hasExpired());
        assertFalse(validation.asSpent(envelope, Admission.ANSWERED).isPresent());
        assertFalse(isAdmitted(forged()));
    }

    @Test
    void anEnvelopeAboveTheGroupsLimitIsNeitherAdmittedNorVotedFor() {
        ByteString envelope = envelope(ALICE, 1, 1);
        Batch batch = Batch.of(List.of(envelope));
        for (int excess : List.of(0, 1)) {
            EnvelopeCheck check = new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest(), envelope.size() - excess);
            BatchValidation limited = new BatchValidation(new CheckedEnvelopes(check), () -> executor.state());
            assertEquals(
                    excess == 0,
                    limited.admits(envelope, Digest.of(envelope)).account().isPresent());
            assertEquals(excess == 0 ? Verdict.VALID : Verdict.INVALID, limited.judge(batch, 1));
        }
    }

    /** A replica keeps proposals before it judges them, so their size must be checked first. */
    @Test
    void aProposalOfOneEnvelopeAboveTheGroupsLimitIsNotKept() {
        Batch batch = Batch.of(List.of(envelope(ALICE, 1, 1)));
        Membership membership = new Membership(GENESIS.groupId(), 0, GENESIS.replicas(), Ed25519.fastest());
        EnvelopeCheck check = new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest(), (int) batch.bytes() - 1);
        OrderingReplica follower = new OrderingReplica(
                new OrderingReplica.Replica(membership, 1, REPLICAS.get(1)),
                OrderSettings.DEFAULT,
                new BatchValidation(new CheckedEnvelopes(check), () -> executor.state()),
                Incarnation.first(4));
        Vote proposal = membership.sign(0, REPLICAS.get(0), SignedKind.PROPOSE, membership.slot(0, 20), batch.digest());
        follower.step(new Event.Received(0, new Message.Propose(proposal, batch)), 0);
        assertEquals(Optional.of(Refusal.MALFORMED), follower.refusal());
        assertEquals(0, follower.openSequences());
    }

    @Test
    void aReplicasKeySignsOnlyAFewOfItsOwnCommands() {
        Identity replica = REPLICAS.get(2);
        RequestedOperation endorsement =
                new RequestedOperation(CoreRequests.TAG, CoreCommands.endorse(Digest.ZERO.bytes()));
        RequestedOperation read =
                new RequestedOperation(CoreRequests.TAG, CoreRequests.read(Register.TAG, ByteString.EMPTY));
        RequestedOperation padded = new RequestedOperation(
                CoreRequests.TAG,
                CoreCommands.endorse(ByteString.copyFrom(new byte[Limits.REPLICA_ENVELOPE_BYTES_MAX])));
        RequestedOperation[] many = new RequestedOperation[Limits.REPLICA_ENVELOPE_OPERATIONS_MAX + 1];
        Arrays.fill(many, endorsement);
        assertTrue(isAdmitted(signed(replica, 1, 1, clock(10), endorsement)));
        for (ByteString envelope : List.of(
                envelope(replica, 1, 1),
                signed(replica, 1, 1, clock(10), read),
                signed(replica, 1, 1, padded),
                signed(replica, 1, 1, many))) {
            assertFalse(isAdmitted(envelope));
            assertEquals(Verdict.INVALID, judge(1, envelope));
            assertEquals(Batch.EMPTY, validation.proposable(Batch.of(List.of(envelope))));
            assertTrue(validation.isSpent(envelope, Digest.of(envelope)), "a pending one must leave the pool");
        }
    }

    @Test
    void aSecondClientFieldCannotHideWhoseEnvelopeItIs() throws InvalidProtocolBufferException {
        SignedEnvelope signed = SignedEnvelope.parseFrom(envelope(ALICE, 1, 1));
        ClientId relay = ServiceHarness.identity("relay").id();
        ByteString decoy =
                EnvelopeBody.newBuilder().setClient(relay.key()).build().toByteString();
        ByteString disguised = signed.toBuilder()
                .setBody(decoy.concat(signed.getBody()))
                .build()
                .toByteString();
        for (ByteString envelope : List.of(signed.toByteString(), disguised)) {
            assertTrue(EnvelopeCheck.names(envelope, ALICE.id()));
            assertFalse(EnvelopeCheck.names(envelope, relay));
            assertFalse(EnvelopeCheck.names(envelope.substring(0, envelope.size() / 2), ALICE.id()));
        }
    }
}
