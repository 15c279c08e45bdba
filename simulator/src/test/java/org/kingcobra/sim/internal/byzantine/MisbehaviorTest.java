package org.kingcobra.sim.internal.byzantine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.Manifest;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.wire.CertificateProto;
import org.kingcobra.bft.internal.wire.StopDataBodyProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.internal.byzantine.LeaderChangeFaults.FalseStopData;
import org.kingcobra.sim.internal.byzantine.LeaderChangeFaults.FalseSync;
import org.kingcobra.sim.internal.byzantine.LeaderChangeFaults.OldLocks;
import org.kingcobra.sim.internal.byzantine.ProposalFaults.Hoarding;
import org.kingcobra.sim.internal.byzantine.ProposalFaults.Recantation;
import org.kingcobra.sim.internal.byzantine.TransferFaults.InventedState;
import org.kingcobra.sim.internal.kernel.ReplicaSet;

/** Each behavior takes effect; otherwise surviving it would prove nothing. */
class MisbehaviorTest {
    private static final int DRAWS = 60;
    private static final Slot REGENCY = new Slot(0, 4, 0);
    private static final Digest OLD = Digest.of(ByteString.copyFromUtf8("old"));
    private static final Digest NEW = Digest.of(ByteString.copyFromUtf8("new"));

    @ParameterizedTest
    @ValueSource(ints = {4, 7, 31, 32, 100})
    void theDeceivedPeersAreAProperSubsetWithoutTheReplicaItself(int replicas) {
        for (int seed = 0; seed < DRAWS; seed++) {
            ReplicaSet some = new BehaviorContext(new ByzantineFixture(seed, replicas)).somePeers();
            assertTrue(some.size() > 0 && some.size() < replicas - 1, some::toString);
            assertFalse(some.has(ByzantineFixture.FAULTY), some::toString);
            for (int replicaId = replicas; replicaId < ReplicaSet.REPLICAS_MAX; replicaId++) {
                assertFalse(some.has(replicaId), some::toString);
            }
        }
    }

    @Test
    void anInventedStateIsWholeAndLacksNothingButACertificateForIt() {
        Set<Boolean> shown = new HashSet<>();
        for (int seed = 0; seed < DRAWS; seed++) {
            ByzantineFixture environment = new ByzantineFixture(seed, 4);
            environment.state =
                    Optional.of(new StateImage(ByteString.EMPTY, List.of(Page.of(ByteString.copyFromUtf8("page")))));
            Certificate signed = environment.certificate(SignedKind.CHECKPOINT, new Slot(0, 0, 8), NEW);
            InventedState misbehavior = new InventedState(new BehaviorContext(environment));
            Certificate claimed = claimed(misbehavior, signed);
            assertEquals(claimed, claimed(misbehavior, signed), "the same to everybody");
            long sequence = claimed.sequence();
            misbehavior.heard(1, new TransferMessage.AskManifest(sequence));
            Manifest manifest = ((TransferMessage.FoundManifest) environment.sent.get(0)).manifest();
            misbehavior.heard(1, new TransferMessage.AskChunk(sequence, 0));
            ByteString piece = ((TransferMessage.FoundChunk) environment.sent.get(1)).bytes();
            assertEquals(manifest.digests(), List.of(Digest.of(piece)));
            boolean isTrue = claimed.isValid(environment.membership(), SignedKind.CHECKPOINT);
            assertFalse(isTrue && claimed.digest().equals(manifest.digest()));
            shown.add(isTrue);
            assertEquals(
                    List.of(),
                    misbehavior.insteadOfTransfer(1, new TransferMessage.FoundManifest(sequence, manifest)),
                    "answered twice");
        }
        assertEquals(Set.of(true, false), shown, "certificates that are true, and such that are not");
    }

    private static Certificate claimed(InventedState misbehavior, Certificate signed) {
        List<TransferMessage> said =
                misbehavior.insteadOfTransfer(2, new TransferMessage.NewestCheckpoint(Optional.of(signed)));
        return ((TransferMessage.NewestCheckpoint) said.get(0)).certificate().orElseThrow();
    }

    @Test
    void theFirstLockOfASequenceIsRememberedDespiteLaterRegencies() {
        ByzantineFixture environment = new ByzantineFixture(1, 4);
        OldLocks locks = new OldLocks(new BehaviorContext(environment));
        locks.heard(write(environment, 1, 0, OLD));
        assertEquals(List.of(), shown(locks, 0, 0, 9));
        locks.heard(write(environment, 2, 0, OLD)); // With the faulty replica's vote they are a quorum.
        for (int replicaId = 1; replicaId < 4; replicaId++) {
            locks.heard(write(environment, replicaId, 1, NEW));
        }
        Certificate lock = shown(locks, 0, 0, 9).get(0);
        assertEquals(OLD, lock.digest());
        assertTrue(lock.isValid(environment.membership(), SignedKind.WRITE));
        assertEquals(List.of(), shown(locks, 5, 0, 9), "below the checkpoint");
        assertEquals(List.of(), shown(locks, 0, 1, 9), "another membership");
        assertEquals(List.of(), shown(locks, 0, 0, 0), "too new");
        assertTrue(locks.isAnother(new Slot(0, 1, 5), NEW));
        assertFalse(locks.isAnother(new Slot(0, 1, 5), OLD));
        assertFalse(locks.isAnother(new Slot(0, 1, 6), NEW));
    }

    private static List<Certificate> shown(OldLocks locks, long stable, long membership, long end) {
        StopDataBodyProto.Builder body = StopDataBodyProto.newBuilder();
        body.getStableBuilder().getSlotBuilder().setSequence(stable);
        locks.putInto(body, membership, end);
        return body.getUndecidedList().stream()
                .flatMap(lock -> MessageCodec.decodeCertificate(lock).stream())
                .toList();
    }

    private static Vote write(ByzantineFixture environment, int replicaId, long regency, Digest value) {
        return environment.vote(replicaId, SignedKind.WRITE, new Slot(0, regency, 5), value);
    }

    /** With its own vote it has a quorum, and nobody else does. */
    @Test
    void aHoarderHidesItsLockFromTheNextLeaderAndShowsItToTheOneAfter() throws InvalidProtocolBufferException {
        ByzantineFixture environment = new ByzantineFixture(1, 4);
        Hoarding misbehavior = new Hoarding(new BehaviorContext(environment));
        Batch batch = Batch.of(List.of(ByteString.copyFromUtf8("one"), ByteString.copyFromUtf8("two")));
        Slot slot = new Slot(0, 0, 5);
        Message.Propose honest = new Message.Propose(
                environment.vote(ByzantineFixture.FAULTY, SignedKind.PROPOSE, slot, batch.digest()), batch);
        Message.Propose told = (Message.Propose) misbehavior.instead(1, honest).get(0);
        assertEquals(List.of(told), misbehavior.instead(2, honest));
        assertEquals(List.of(), misbehavior.instead(3, honest));
        Digest value = told.vote().digest();
        Message.VoteMessage own =
                new Message.VoteMessage(environment.vote(ByzantineFixture.FAULTY, SignedKind.WRITE, slot, value));
        assertEquals(List.of(), misbehavior.instead(1, own));
        misbehavior.heard(1, new Message.VoteMessage(write(environment, 1, 0, value)));
        misbehavior.heard(2, new Message.VoteMessage(write(environment, 2, 0, value)));
        assertEquals(List.of(), locksShown(environment, misbehavior, 1));
        assertEquals(List.of(value.bytes()), locksShown(environment, misbehavior, 2));
        Slot next = new Slot(0, 1, 5);
        Message.VoteMessage helpful =
                new Message.VoteMessage(environment.vote(ByzantineFixture.FAULTY, SignedKind.ACCEPT, next, NEW));
        assertEquals(List.of(), misbehavior.instead(1, helpful), "it would be decided");
        Message.VoteMessage harmless = new Message.VoteMessage(
                environment.vote(ByzantineFixture.FAULTY, SignedKind.ACCEPT, new Slot(0, 1, 6), NEW));
        assertEquals(List.of(harmless), misbehavior.instead(1, harmless));
    }

    private static List<ByteString> locksShown(ByzantineFixture environment, Misbehavior misbehavior, long regency)
            throws InvalidProtocolBufferException {
        Vote vote = environment.vote(
                ByzantineFixture.FAULTY, SignedKind.STOP_DATA, new Slot(0, regency, 0), Digest.of(ByteString.EMPTY));
        Message said = misbehavior
                .instead(1, new Message.StopData(new SignedStopData(vote, ByteString.EMPTY)))
                .get(0);
        return StopDataBodyProto.parseFrom(((Message.StopData) said).data().body()).getUndecidedList().stream()
                .map(CertificateProto::getDigest)
                .toList();
    }

    /** The peer may have forgotten the first proposal. */
    @Test
    void aPeerThatSendsAStatusGetsAnotherProposal() {
        ByzantineFixture environment = new ByzantineFixture(1, 4);
        Recantation misbehavior = new Recantation(new BehaviorContext(environment));
        Message.Propose first = new Message.Propose(
                environment.vote(ByzantineFixture.FAULTY, SignedKind.PROPOSE, new Slot(0, 0, 5), Batch.EMPTY.digest()),
                Batch.EMPTY);
        assertEquals(List.of(first), misbehavior.instead(1, first));
        misbehavior.heard(1, new Message.Status(0, 0, true, 0, 5, 0));
        assertEquals(List.of(), environment.ordering, "it has executed that");
        misbehavior.heard(1, new Message.Status(0, 0, true, 0, 4, 0));
        assertEquals(
                first.vote().slot(),
                ((Message.Propose) environment.ordering.get(0)).vote().slot());
    }

    @Test
    void aFalseStopDataForgetsLocksShowsOldOnesAndClaimsLessOrMore() throws InvalidProtocolBufferException {
        ByzantineFixture environment = new ByzantineFixture(1, 4);
        FalseStopData misbehavior = new FalseStopData(new BehaviorContext(environment));
        misbehavior.heard(1, new Message.VoteMessage(write(environment, 1, 0, OLD)));
        misbehavior.heard(2, new Message.VoteMessage(write(environment, 2, 0, OLD)));
        SignedStopData honest = stopData(environment, ByzantineFixture.FAULTY);
        TreeSet<String> told = new TreeSet<>();
        for (int i = 0; i < DRAWS; i++) {
            SignedStopData said = ((Message.StopData)
                            misbehavior.instead(1, new Message.StopData(honest)).get(0))
                    .data();
            assertEquals(Digest.of(said.body()), said.vote().digest());
            assertTrue(environment.membership().verifies(said.vote()));
            StopDataBodyProto body = StopDataBodyProto.parseFrom(said.body());
            told.add("executed " + body.getExecutedCount());
            body.getUndecidedList().stream()
                    .flatMap(lock -> MessageCodec.decodeCertificate(lock).stream())
                    .forEach(lock -> told.add("lock " + (lock.digest().equals(OLD) ? "old" : "new")));
            told.add(body.getUndecidedCount() == 0 && body.getExecutedCount() == 1 ? "lock forgotten" : "");
        }
        Set<String> wanted = Set.of("executed 0", "executed 1", "executed 2", "lock old", "lock new", "lock forgotten");
        assertTrue(told.containsAll(wanted), told::toString);
    }

    /** One sequence executed, the next one locked. */
    private static SignedStopData stopData(ByzantineFixture environment, int replicaId) {
        ByteString body = StopDataBodyProto.newBuilder()
                .addExecuted(MessageCodec.encode(environment.certificate(SignedKind.ACCEPT, new Slot(0, 3, 4), NEW)))
                .addUndecided(MessageCodec.encode(environment.certificate(SignedKind.WRITE, new Slot(0, 3, 5), NEW)))
                .build()
                .toByteString();
        return new SignedStopData(environment.vote(replicaId, SignedKind.STOP_DATA, REGENCY, Digest.of(body)), body);
    }

    @Test
    void aFalseSyncShowsOtherStopDatasAndItsLeaderGoesOnAsIfNothingBoundIt() {
        Set<String> shown = new TreeSet<>();
        for (int seed = 0; seed < DRAWS; seed++) {
            ByzantineFixture environment = new ByzantineFixture(seed, 4);
            FalseSync misbehavior = new FalseSync(new BehaviorContext(environment));
            List<SignedStopData> proofs =
                    List.of(stopData(environment, 0), stopData(environment, 1), stopData(environment, 2));
            Digest digest = Message.Sync.digest(proofs);
            Message.Sync honest = new Message.Sync(
                    environment.vote(ByzantineFixture.FAULTY, SignedKind.SYNC, REGENCY, digest), proofs);
            List<Message> said = misbehavior.instead(1, honest);
            Message.Sync sync = (Message.Sync) said.get(0);
            assertTrue(environment.membership().verifies(sync.vote()));
            shown.add(
                    sync.equals(honest)
                            ? "as it is"
                            : kind(sync)); // The falsified value may equal the true one by chance.
            assertEquals(hidden(said), hidden(misbehavior.instead(2, honest)), "another proposal to the next");
            assertBoundButProposedAnew(environment, said);
        }
        assertTrue(
                shown.containsAll(Set.of("chosen", "too few", "one for all", "of another regency")), shown::toString);
    }

    private static String kind(Message.Sync sync) {
        if (!sync.slot().equals(REGENCY)) {
            return "of another regency";
        } else if (sync.proofs().size() < 3) {
            return "too few";
        }
        return new HashSet<>(sync.proofs()).size() == 1 ? "one for all" : "chosen";
    }

    private static List<Message> hidden(List<Message> said) {
        List<Message> hidden = new ArrayList<>(said);
        hidden.removeIf(message -> message instanceof Message.Sync);
        return hidden;
    }

    /** In the sequence that was executed last and in the one that was locked. */
    private static void assertBoundButProposedAnew(ByzantineFixture environment, List<Message> said) {
        for (long sequence : new long[] {4, 5}) {
            Slot slot = REGENCY.at(sequence);
            Vote write = environment.vote(ByzantineFixture.FAULTY, SignedKind.WRITE, slot, Batch.EMPTY.digest());
            Vote accept = environment.vote(ByzantineFixture.FAULTY, SignedKind.ACCEPT, slot, Batch.EMPTY.digest());
            Vote propose = environment.vote(ByzantineFixture.FAULTY, SignedKind.PROPOSE, slot, Batch.EMPTY.digest());
            assertTrue(
                    said.containsAll(List.of(
                            new Message.Propose(propose, Batch.EMPTY),
                            new Message.VoteMessage(write),
                            new Message.VoteMessage(accept))),
                    said::toString);
        }
    }
}
