package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Assume;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.Size;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.testing.ServiceHarness;

/** Any bytes yield a value or a reason, and never an undeclared exception. */
class TotalDecodingProperties {
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final Identity REPLICA = ServiceHarness.identity("replica 0");
    private static final Genesis GENESIS =
            new Genesis(ByteString.copyFrom(new byte[Genesis.NONCE_BYTES]), List.of(REPLICA.id()));
    private static final EnvelopeCheck CHECK = new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest());
    private static final ByteString GENUINE = new EnvelopeSigner(GENESIS.groupId(), ALICE)
            .sign(1, 1, List.of(new RequestedOperation(Register.TAG, ByteString.copyFromUtf8("hello"))));
    private static final SignedReply REPLY = newReply();
    private static final StateImage SNAPSHOT = newSnapshot();

    @Property(tries = 300)
    void anyBytesAreAnEnvelopeOrAreNot(@ForAll @Size(max = 300) byte[] bytes) {
        assertFalse(isEnvelope(ByteString.copyFrom(bytes)));
    }

    @Property(tries = 300)
    void anAlteredEnvelopeIsRefused(@ForAll("mutations") Mutations mutations) {
        ByteString touched = mutations.of(GENUINE);
        Assume.that(!touched.equals(GENUINE));
        assertFalse(isEnvelope(touched));
    }

    @Example
    void everySingleBitOfAnEnvelopeCounts() {
        for (int bit = 0; bit < GENUINE.size() * 8; bit++) {
            byte[] touched = GENUINE.toByteArray();
            touched[bit / 8] ^= (byte) (1 << (bit % 8));
            assertFalse(isEnvelope(ByteString.copyFrom(touched)), "bit " + bit);
        }
        assertTrue(isEnvelope(GENUINE));
    }

    @Example
    void aRelayCannotReencodeASignedEnvelope() throws InvalidProtocolBufferException {
        SignedEnvelope signed = SignedEnvelope.parseFrom(GENUINE);
        ByteString unknownField = ByteString.copyFrom(new byte[] {0x78, 0x01});
        assertFalse(isEnvelope(GENUINE.concat(unknownField)));
        assertFalse(isEnvelope(GENUINE.concat(GENUINE)));
        ByteString body =
                SignedEnvelope.newBuilder().setBody(signed.getBody()).build().toByteString();
        ByteString signature = SignedEnvelope.newBuilder()
                .setSignature(signed.getSignature())
                .build()
                .toByteString();
        assertEquals(GENUINE, body.concat(signature));
        assertFalse(isEnvelope(signature.concat(body)));
    }

    @Property(tries = 300)
    void anyPayloadIsACoreCommandOrIsRefused(@ForAll @Size(max = 40) byte[] payload) {
        ServiceHarness harness = ServiceHarness.with(Register.MOUNT);
        Reply reply = harness.execute(REPLICA, CoreRequests.TAG, ByteString.copyFrom(payload));
        assertTrue(reply.effective() || reply.status() != 0);
    }

    @Property(tries = 300)
    void anyPayloadAndTagGetAReply(
            @ForAll int tag, @ForAll @Size(max = 40) byte[] payload, @ForAll("mutations") Mutations mutations) {
        ServiceHarness harness = ServiceHarness.with(Register.MOUNT).expectingFailures();
        harness.execute(ALICE, tag, ByteString.copyFrom(payload));
        harness.execute(REPLICA, CoreRequests.TAG, mutations.of(CoreCommands.clockReading(1_000_000)));
        assertEquals(2, harness.sequence());
        boolean hitsTheDeliberateBug = tag == Register.TAG && payload.length > 0 && payload[0] == 'x';
        assertEquals(hitsTheDeliberateBug ? 1 : 0, harness.failures().size());
    }

    @Example
    void aPayloadAtWhichTheServiceThrowsGetsAReply() {
        anyPayloadAndTagGetAReply(Register.TAG, new byte[] {'x'}, new Mutations(List.of()));
    }

    @Property(tries = 300)
    void anAlteredReplyIsRefusedOrSaysTheSame(@ForAll("mutations") Mutations mutations) {
        SignedReply genuine = REPLY;
        try {
            SignedReply touched = SignedReply.parseFrom(mutations.of(genuine.toByteString()));
            Optional<SignedReplies.Verified> verified = SignedReplies.verify(
                            touched, GENESIS.groupId(), Configuration.first(GENESIS.replicas()), Ed25519.fastest())
                    .toOptional();
            verified.ifPresent(same -> assertEquals(genuine.getLeaf(), same.leaf()));
        } catch (InvalidProtocolBufferException e) {
            assertFalse(String.valueOf(e.getMessage()).isEmpty()); // This is the only allowed exception.
        }
    }

    @Property(tries = 300)
    void anyReplyAtAllIsRefused(
            @ForAll @Size(max = 80) byte[] attestation,
            @ForAll @Size(max = 70) byte[] signature,
            @ForAll int index,
            @ForAll int count,
            @ForAll @Size(max = 5) List<@Size(max = 33) byte[]> path)
            throws InvalidProtocolBufferException {
        SignedReply.Builder reply = SignedReply.newBuilder()
                .setAttestation(ByteString.copyFrom(attestation))
                .setSignature(ByteString.copyFrom(signature))
                .setLeafIndex(index);
        path.forEach(sibling -> reply.addPath(ByteString.copyFrom(sibling)));
        assertTrue(SignedReplies.verify(
                        reply.build(), GENESIS.groupId(), Configuration.first(GENESIS.replicas()), Ed25519.fastest())
                .toOptional()
                .isEmpty());
        SignedReply signed = REPLY.toBuilder()
                .setLeafIndex(index)
                .setAttestation(Attestation.parseFrom(REPLY.getAttestation()).toBuilder()
                        .setLeafCount(count)
                        .build()
                        .toByteString())
                .clearPath()
                .addAllPath(reply.getPathList())
                .build();
        SignedReplies.verify(signed, GENESIS.groupId(), Configuration.first(GENESIS.replicas()), Ed25519.fastest())
                .toOptional()
                .ifPresent(same -> assertEquals(1, count));
    }

    @Property(tries = 300)
    void anAlteredSnapshotRestoresOrIsMalformed(@ForAll("mutations") Mutations mutations) {
        StateImage touched = touched(mutations);
        BatchExecutor fresh = new BatchExecutor(GENESIS, CHECK, List.of(Register.MOUNT));
        try {
            fresh.restore(touched);
        } catch (MalformedStateException e) {
            assertFalse(String.valueOf(e.getMessage()).isEmpty());
            return;
        }
        fresh.state().stateRoots();
        fresh.apply(DecidedBatch.wrapping(fresh.state().sequence() + 1, List.of(GENUINE.toByteArray())));
    }

    /** One of its pages, or the summary. */
    private static StateImage touched(Mutations mutations) {
        ByteString summary = mutations.of(SNAPSHOT.summary());
        if (!summary.equals(SNAPSHOT.summary()) && summary.hashCode() % 4 == 0) {
            return new StateImage(summary, SNAPSHOT.pages());
        }
        List<Page> pages = new ArrayList<>(SNAPSHOT.pages());
        int touched = Math.floorMod(summary.hashCode(), pages.size());
        pages.set(touched, Page.of(mutations.of(pages.get(touched).bytes())));
        return new StateImage(SNAPSHOT.summary(), pages);
    }

    private static boolean isEnvelope(ByteString bytes) {
        return CHECK.check(bytes).toOptional().isPresent();
    }

    private static SignedReply newReply() {
        BatchExecutor executor = new BatchExecutor(GENESIS, CHECK, List.of(Register.MOUNT));
        BatchOutcome execution = executor.apply(DecidedBatch.wrapping(1, List.of(GENUINE.toByteArray())));
        ByteString attestation = BatchReplies.attestation(GENESIS, 0, execution);
        return BatchReplies.reply(execution, 0, attestation, SignedReplies.sign(REPLICA, attestation));
    }

    private static StateImage newSnapshot() {
        ServiceHarness harness = ServiceHarness.with(Register.MOUNT);
        harness.advanceTo(1_000_000);
        harness.execute(ALICE, Register.TAG, ByteString.copyFromUtf8("hello"));
        harness.execute(ALICE, Register.TAG, ByteString.copyFromUtf8("world"));
        return harness.unwrap(BatchExecutor.class).snapshot();
    }

    @Provide
    Arbitrary<Mutations> mutations() {
        return Mutations.atLeastOne();
    }
}
