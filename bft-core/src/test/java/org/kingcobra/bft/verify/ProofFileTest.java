package org.kingcobra.bft.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.node.client.Replies.REPLICAS;
import static org.kingcobra.bft.verify.SampleReceipts.ALICE;
import static org.kingcobra.bft.verify.SampleReceipts.CHAIN;
import static org.kingcobra.bft.verify.SampleReceipts.QUORUM;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.node.client.Replies;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.membership.ConfigurationChain.ChainLink;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.verify.ProofFile.Kind;

class ProofFileTest {
    private static final SampleReceipts BATCH = SampleReceipts.batch(7, 3);
    private static final Identity NEW = Identities.wellKnown("new replica");
    private static final ConfigurationChain REPLACED = replacing(0, NEW);
    private static final ByteString TRUTH = Replies.reply(ALICE.id(), 1, "truth");
    private static final ByteString FALSE_RESULT = Replies.reply(ALICE.id(), 1, "lie");

    private static ConfigurationChain replacing(int replicaId, Identity by) {
        Configuration next = CHAIN.newest().with(replicaId, new Configuration.Member(by.id(), "", true));
        ChainLink link = ChainLink.unsigned(next);
        for (int voter = 1; voter < 4; voter++) {
            link = link.endorsedBy(voter, REPLICAS.get(voter).sign(CHAIN.statement(next)));
        }
        return CHAIN.trusting(List.of(link));
    }

    private static Proven proven(ByteString file, ConfigurationChain trusted) {
        return ProofFile.verify(file, trusted).match(proven -> proven, reason -> {
            throw new AssertionError(reason);
        });
    }

    private static Proven.Answered answered(ByteString file, ConfigurationChain trusted) {
        return assertInstanceOf(Proven.Answered.class, proven(file, trusted));
    }

    private static void assertRefused(String expected, ByteString file, ConfigurationChain trusted) {
        String reason = ProofFile.verify(file, trusted).match(proven -> "accepted", refusal -> refusal);
        assertTrue(reason.contains(expected), reason);
    }

    private static void assertRefused(String expected, Kind kind, List<ByteString> parts) {
        assertRefused(expected, ProofFile.of(kind, CHAIN, parts).encode(), CHAIN);
    }

    @Test
    void aReceiptProvesRequestReplyAndBatch() {
        assertEquals(
                new Proven.Answered(
                        new OperationId(ALICE.id(), 3),
                        Optional.empty(),
                        2,
                        ByteString.copyFromUtf8("ask 2"),
                        false,
                        Reply.done("answer 2"),
                        7,
                        SampleReceipts.TIME_MICROS,
                        Optional.empty(),
                        CHAIN.groupId(),
                        new Proven.Signers(
                                CHAIN.newest(),
                                QUORUM.stream().map(Identity::id).toList(),
                                List.of())),
                proven(BATCH.file(2, QUORUM), CHAIN));
        assertEquals(
                1, answered(SampleReceipts.batch(1, 1).file(0, QUORUM), CHAIN).sequence());
    }

    @Test
    @Tag("full")
    void aReceiptWithAnyByteChangedAddedOrCutOffIsRefused() {
        ByteString file = ProofFile.of(
                        Kind.RECEIPT, REPLACED, BATCH.parts(1, List.of(NEW, REPLICAS.get(1), REPLICAS.get(2))))
                .encode();
        assertEquals(1, answered(file, CHAIN).signers().configuration().number());
        for (int at = 0; at < file.size(); at++) {
            byte[] changed = file.toByteArray();
            changed[at] ^= (byte) (1 << (at % Byte.SIZE));
            assertEquals(
                    Optional.empty(),
                    ProofFile.verify(ByteString.copyFrom(changed), REPLACED).toOptional(),
                    "byte " + at);
            assertEquals(
                    Optional.empty(),
                    ProofFile.verify(file.substring(0, at), REPLACED).toOptional(),
                    at + " bytes");
        }
        assertRefused("expected the end", file.concat(ByteString.copyFromUtf8("\0")), CHAIN);
    }

    @Test
    void aReceiptNeedsAQuorumOfDifferentVoters() {
        assertRefused("needs 3 signers, and has 2", BATCH.file(0, QUORUM.subList(0, 2)), CHAIN);
        assertRefused("twice", BATCH.file(0, List.of(QUORUM.get(0), QUORUM.get(1), QUORUM.get(0))), CHAIN);
        assertRefused("not the voters", BATCH.file(0, List.of(QUORUM.get(0), QUORUM.get(1), ALICE)), CHAIN);
        assertRefused("not the voters", BATCH.file(0, List.of(QUORUM.get(0), QUORUM.get(1), NEW)), REPLACED);
    }

    @Test
    void theSignersOfAReceiptMustAgreeOnOneRealBatch() {
        List<ByteString> parts = new ArrayList<>(BATCH.parts(0, QUORUM));
        Attestation forked = BATCH.attestation().toBuilder()
                .setChainHead(Digest.ZERO.bytes())
                .build();
        parts.set(4, BATCH.receipt(QUORUM.get(2), 0, forked).encode());
        assertRefused("disagree", Kind.RECEIPT, parts);
        assertRefused("no batch", SampleReceipts.batch(0, 1).file(0, QUORUM), CHAIN);
    }

    @Test
    void aClientCannotShowAnotherRequestUnderTheSameNumber() {
        List<ByteString> parts = new ArrayList<>(BATCH.parts(0, QUORUM));
        parts.set(0, SampleReceipts.envelope(1, "another question"));
        assertRefused("not the one that the replicas executed", Kind.RECEIPT, parts);
    }

    @Test
    void aReceiptHoldsWhileMoreThanFOfItsSignersVote() {
        assertEquals(2, answered(BATCH.file(0, QUORUM), CHAIN).signers().faultsWithstood());
        Proven.Signers signers = answered(BATCH.file(0, QUORUM), REPLACED).signers();
        assertEquals(List.of(QUORUM.get(0).id()), signers.retired());
        assertEquals(1, signers.faultsWithstood());

        // Three voters tolerate no fault, but the receipt is of a group that tolerated one.
        ConfigurationChain shrunk =
                REPLACED.trusting(List.of(ChainLink.unsigned(REPLACED.newest().without(1))));
        assertInstanceOf(Proven.NeedsRetiredKeys.class, proven(BATCH.file(0, QUORUM), shrunk));
    }

    @Test
    void aReceiptOfSevenVotersSurvivesTwoRetirementsButNotThree() {
        List<ClientId> keys = IntStream.range(0, 7)
                .mapToObj(id -> Identities.wellKnown("voter " + id).id())
                .toList();
        Configuration seven = Configuration.first(keys);
        Configuration five = seven.without(0).without(1);
        assertTrue(new Proven.Signers(seven, keys.subList(0, 5), keys.subList(0, 2)).sufficeIn(five));
        assertFalse(new Proven.Signers(seven, keys.subList(0, 5), keys.subList(0, 3)).sufficeIn(five.without(2)));
    }

    @Test
    void oneReplicaWithAllItsPastKeysIsNoQuorum() {
        Identity third = Identities.wellKnown("third key");
        ConfigurationChain chain = REPLACED.trusting(List.of(
                ChainLink.unsigned(REPLACED.newest().with(0, new Configuration.Member(third.id(), "", true)))));
        assertRefused(
                "not the voters of any one configuration", BATCH.file(0, List.of(REPLICAS.get(0), NEW, third)), chain);
    }

    /** Three of ten replicas may be faulty, and they can sign any batch as a quorum of the first four. */
    @Test
    void anOldQuorumProvesNothingOnceTheGroupToleratesAsManyFaults() {
        Configuration grown = CHAIN.newest();
        for (int replicaId = 4; replicaId < 10; replicaId++) {
            grown = grown.with(
                    replicaId,
                    new Configuration.Member(
                            Identities.wellKnown("added " + replicaId).id(), "", true));
        }
        Proven.Signers signers = answered(BATCH.file(0, QUORUM), CHAIN).signers();
        assertTrue(signers.sufficeIn(CHAIN.newest()));
        assertFalse(signers.sufficeIn(grown));
    }

    @Test
    void aFileOfAnotherGroupOrChainIsRefused() {
        assertRefused("belongs to group", BATCH.file(0, QUORUM), ConfigurationChain.of(ServiceHarness.genesis()));
        ByteString rival = ProofFile.of(Kind.RECEIPT, replacing(3, NEW), BATCH.parts(0, QUORUM))
                .encode();
        assertRefused("configuration 1 is not the group's", rival, REPLACED);
    }

    @Test
    void claimedLengthsAndNestingAreRefusedAtOnce() {
        ByteString file = BATCH.file(0, QUORUM);
        ByteString beforeChain = file.substring(0, 61);
        assertRefused("expected at most 1024", beforeChain.concat(ByteString.fromHex("9a7fffffff")), CHAIN);
        assertRefused("expected 2147483647 more bytes", beforeChain.concat(ByteString.fromHex("815a7fffffff")), CHAIN);
        assertRefused("expected at most", beforeChain.concat(ByteString.fromHex("815bffffffffffffffff")), CHAIN);
        assertRefused("expected bytes", beforeChain.concat(ByteString.fromHex("81".repeat(100_000))), CHAIN);
        assertRefused("expected an array", beforeChain.concat(ByteString.fromHex("9fff")), CHAIN);
        assertRefused("shortest form", beforeChain.concat(ByteString.fromHex("9800")), CHAIN);
        assertRefused("does not begin as", ByteString.copyFromUtf8("replicas: 4"), CHAIN);
        assertRefused("another version", file.substring(0, 18).concat(ByteString.copyFromUtf8("2")), CHAIN);
    }

    private static List<ByteString> replies(SignedReply... replies) {
        return Stream.of(replies).map(SignedReply::toByteString).toList();
    }

    private static Proven.Culprit culprit(Kind kind, List<ByteString> parts) {
        return assertInstanceOf(
                        Proven.Faults.class,
                        proven(ProofFile.of(kind, CHAIN, parts).encode(), CHAIN))
                .culprits()
                .get(0);
    }

    @Test
    void otherRepliesCannotFrameAWellFormedOne() {
        SignedReply honest = Replies.signed(0, 9, TRUTH);
        assertRefused("well-formed", Kind.FAULTY_REPLY, replies(honest));
        assertRefused(
                "expected one reply",
                Kind.FAULTY_REPLY,
                replies(honest, Replies.signed(2, 9, FALSE_RESULT), Replies.signed(3, 9, FALSE_RESULT)));
        assertRefused("no replica", Kind.FAULTY_REPLY, replies(Replies.forged(3, 9, FALSE_RESULT)));
    }

    @Test
    void aChangedByteInAProofNeverMovesTheBlame() {
        List<ByteString> parts = replies(Replies.signed(3, 9, ByteString.copyFromUtf8("no answer")));
        ByteString file = ProofFile.of(Kind.FAULTY_REPLY, CHAIN, parts).encode();
        Proven original = proven(file, CHAIN);
        for (int at = 0; at < file.size(); at++) {
            byte[] changed = file.toByteArray();
            changed[at] ^= (byte) (1 << (at % Byte.SIZE));
            assertEquals(
                    original,
                    ProofFile.verify(ByteString.copyFrom(changed), CHAIN)
                            .toOptional()
                            .orElse(original),
                    "byte " + at);
        }
    }

    @Test
    void aMalformedReplyConvictsAlone() {
        SignedReply nonsense = Replies.signed(2, 9, ByteString.copyFromUtf8("no answer"));
        assertEquals(
                new Proven.Culprit(
                        new ReplicaKey(REPLICAS.get(2).id(), 2, "", false), ReplicaFault.Kind.SIGNED_NONSENSE, 9),
                culprit(Kind.FAULTY_REPLY, replies(nonsense)));
    }

    @Test
    void twoVotesConvictOnlyIfTheyDiffer() {
        Membership members = Membership.first(CHAIN, Ed25519.fastest());
        Vote one = members.sign(1, REPLICAS.get(1), SignedKind.WRITE, members.slot(0, 5), Digest.ZERO);
        Vote other = members.sign(1, REPLICAS.get(1), SignedKind.WRITE, members.slot(0, 5), SampleReceipts.HEAD);
        ByteString twice = MessageCodec.encode(new Evidence.Equivocation(one, other));
        assertEquals(
                new Proven.Culprit(
                        new ReplicaKey(REPLICAS.get(1).id(), 1, "", false), ReplicaFault.Kind.VOTED_TWICE, 5),
                culprit(Kind.FAULTY_VOTES, List.of(twice)));
        assertRefused(
                "break no rule",
                Kind.FAULTY_VOTES,
                List.of(twice, MessageCodec.encode(new Evidence.Equivocation(one, one))));
    }
}
