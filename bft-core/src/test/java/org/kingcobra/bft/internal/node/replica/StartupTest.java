package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.util.wire.BootRecord;
import org.kingcobra.bft.internal.util.wire.BootRecord.Verdict;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.LinkHistory;
import org.kingcobra.bft.internal.util.wire.LinkWitness;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/** The start of replica 3. The tests speak for its peers, of which replica 0 is faulty. */
class StartupTest {
    private static final int SELF = 3;
    private static final long GRACE_MICROS = 5_000_000;
    private static final List<Identity> KEYS = IntStream.range(0, 7)
            .mapToObj(id -> Identities.wellKnown("starter " + id))
            .toList();
    private static final Genesis FOUR = genesis(4);

    /** The replicas 0, 1 and 2 have bootstrapped it on their folders "old". */
    private static final BootstrapProof OLD = bootstrap("old", 0, 1, 2);

    private static final BootstrapProof NEW = bootstrap("new", 0, 1, 2);

    private static Genesis genesis(int voters) {
        return new Genesis(
                Digest.ZERO.bytes(),
                KEYS.stream().limit(voters).map(Identity::id).toList());
    }

    private static ByteString nonce(String folder) {
        return Digest.of(ByteString.copyFromUtf8(folder)).bytes();
    }

    private static ByteString token(int id, String folder) {
        return BootToken.sign(nonce(folder), FOUR, KEYS.get(id));
    }

    private static BootstrapProof bootstrap(String folder, int... founders) {
        SortedMap<Integer, ByteString> tokens = new TreeMap<>();
        IntStream.of(founders).forEach(id -> tokens.put(id, token(id, folder)));
        return signed(BootstrapProof.join(tokens), founders);
    }

    private static BootstrapProof signed(ByteString tokens, int... signers) {
        Membership voters = BootstrapProof.founders(FOUR, Ed25519.fastest());
        Digest batch = Batch.of(List.of(tokens)).digest();
        return new BootstrapProof(
                Certificate.of(IntStream.of(signers)
                        .mapToObj(id -> voters.sign(id, KEYS.get(id), SignedKind.ACCEPT, new Slot(0, 0, 1), batch))
                        .toList()),
                tokens);
    }

    @Test
    void aHistoryIdNamesTheReleaseOfItsBootstrapAndThatOfReleaseOneStaysValid() {
        BootstrapProof now = bootstrap("folder", 0, 1, 2);
        BootstrapProof released = signed(now.tokens().substring(0, now.tokens().size() - 1), 0, 1, 2);

        assertEquals(Release.NUMBER, Release.stampOf(now.historyId().bytes()));
        assertEquals(Release.FIRST, Release.stampOf(released.historyId().bytes()));
        assertTrue(now.isValid(FOUR, Ed25519.fastest()));
        assertTrue(released.isValid(FOUR, Ed25519.fastest()));
    }

    /** One process of replica 3, on its folder "new". */
    private static final class Start implements Startup.Io {
        final Genesis genesis;
        final Startup startup;
        final List<String> effects = new ArrayList<>();
        final Set<Integer> answered = new TreeSet<>();
        BootRecord record;
        Optional<Digest> historyId = Optional.empty();
        boolean isFirstIncarnation;
        boolean hasGroupRun;
        boolean isDiskFull;
        Set<Integer> lost = Set.of();
        Duration folderAge = Duration.ofDays(1);
        long nowMicros;

        /** @param wasUsed whether the folder has traces of an earlier boot */
        Start(Genesis genesis, boolean wasUsed) {
            this.genesis = genesis;
            Startup.Settings self = new Startup.Settings(
                    genesis,
                    SELF,
                    KEYS.get(SELF),
                    Ed25519.fastest(),
                    OrderSettings.DEFAULT,
                    GRACE_MICROS,
                    Optional.empty());
            record = BootRecords.atStart(
                    self, new BootRecords.Folder(Optional.empty(), wasUsed, Optional.empty()), nonce("new"));
            startup = new Startup(self, record, this);
            startup.begin();
            startup.onTick(nowMicros);
        }

        static Start onAnEmptyFolder() {
            return new Start(FOUR, /* wasUsed= */ false);
        }

        static Start onADamagedFolder() {
            return new Start(FOUR, /* wasUsed= */ true);
        }

        Start runsOn(int peer, String folder) {
            startup.onToken(peer, KEYS.get(peer).id(), token(peer, folder), nowMicros);
            return this;
        }

        Start answers(int peer, ByteString first, boolean isComplete) {
            startup.onWitness(
                    peer,
                    LinkWitness.newBuilder()
                            .setFirstToken(first)
                            .setIsComplete(isComplete)
                            .build(),
                    nowMicros);
            return this;
        }

        Start confirms(int peer, String folder) {
            return runsOn(peer, folder).answers(peer, record.getToken(), true);
        }

        Start declines(int peer) {
            return answers(peer, record.getToken(), false);
        }

        Start announces(int peer, Digest named) {
            return announces(peer, LinkHistory.newBuilder().setHistory(named.bytes()));
        }

        Start announces(int peer, LinkHistory.Builder frame) {
            startup.onAnnouncement(peer, frame.build(), nowMicros);
            return this;
        }

        Start proves(int peer, BootstrapProof proof) {
            return announces(
                    peer,
                    LinkHistory.newBuilder()
                            .setHistory(proof.historyId().bytes())
                            .setBootstrap(proof.encode()));
        }

        Start ordersIn(int peer, BootstrapProof proof) {
            return announces(
                    peer,
                    LinkHistory.newBuilder()
                            .setHistory(proof.historyId().bytes())
                            .setIsOrdering(true));
        }

        Start hearsTheDecisionOf(BootstrapProof proof) {
            Message decided = new Message.Decided(proof.decision(), Batch.of(List.of(proof.tokens())));
            startup.onBootstrap(1, MessageCodec.encode(decided), nowMicros);
            return this;
        }

        Start waits() {
            nowMicros += GRACE_MICROS + 1;
            startup.onTick(nowMicros);
            return this;
        }

        void assertIn(BootstrapProof proof, boolean asFirstIncarnation) {
            assertEquals(Optional.of(proof.historyId()), historyId);
            assertEquals(asFirstIncarnation, isFirstIncarnation);
        }

        @Override
        public Configuration configuration() {
            return ConfigurationChain.of(genesis).newest();
        }

        @Override
        public boolean hasGroupRun() {
            return hasGroupRun;
        }

        @Override
        public boolean isUnreachable(int peer) {
            return false;
        }

        @Override
        public boolean isDeclaredLost(int peer) {
            return lost.contains(peer);
        }

        @Override
        public long folderAgeMicros() {
            return TimeUnit.MICROSECONDS.convert(folderAge);
        }

        @Override
        public boolean hasForgotten(Certificate vote) {
            return true;
        }

        @Override
        public void send(int peer, FrameKind kind, ByteString payload) {
            if (kind == FrameKind.WITNESS) {
                answered.add(peer);
            }
        }

        @Override
        public void announce(int peer, LinkHistory own) {}

        @Override
        public void store(BootRecord changed) {
            record = changed;
        }

        @Override
        public boolean tryStore(BootRecord changed) {
            record = isDiskFull ? record : changed;
            return !isDiskFull;
        }

        @Override
        public void setFirstBoot(boolean isFirst) {
            isFirstIncarnation = isFirst;
        }

        @Override
        public void start(Digest entered) {
            historyId = Optional.of(entered);
        }

        @Override
        public void beginOrdering() {
            effects.add("orders");
        }

        @Override
        public void quarantineFiles(Certificate vote) {
            effects.add("quarantines");
        }

        @Override
        public void stop(String reason) {
            effects.add("stops");
        }

        @Override
        public void reportLaterBoot() {}

        @Override
        public void reportForeign(int peer, Digest own, Digest other) {}

        @Override
        public void reportRefused(int peer, Refusal reason) {
            effects.add(reason + " of " + peer);
        }
    }

    @Test
    void aFirstBootNeedsAQuorumAndWaitsForEveryReachablePeer() {
        Start start = Start.onAnEmptyFolder().confirms(1, "new").confirms(2, "new");
        assertEquals(Verdict.PENDING, start.record.getVerdict());

        assertEquals(Verdict.FIRST, start.waits().record.getVerdict());
        assertEquals(
                Verdict.PENDING,
                Start.onAnEmptyFolder().confirms(1, "new").waits().record.getVerdict());
    }

    @Test
    void anEarlierTokenEndsAFirstBootUntilThereIsAHistory() {
        Start start =
                Start.onAnEmptyFolder().confirms(0, "old").confirms(1, "new").waits();

        assertEquals(
                Verdict.LATER, start.answers(2, token(SELF, "old"), true).record.getVerdict());
    }

    @Test
    void aFaultyPeerCannotInventAnEarlierBoot() {
        Start start = Start.onAnEmptyFolder().answers(0, token(0, "old"), true).waits();

        assertEquals(Verdict.PENDING, start.record.getVerdict());
    }

    @Test
    void peersThatLostTheirRecordsConfirmNothing() {
        Start start = Start.onAnEmptyFolder().confirms(0, "old").declines(1).declines(2);
        assertEquals(Verdict.PENDING, start.waits().record.getVerdict());

        start.hasGroupRun = true;

        assertEquals(Verdict.LATER, start.waits().record.getVerdict());
    }

    @Test
    void twoFaultyPeersOfSixCannotMakeANewReplicaAnAmnesiac() {
        Start start = new Start(genesis(7), /* wasUsed= */ false);
        start.hasGroupRun = true;
        start.declines(0).declines(1);
        IntStream.of(2, 4, 5).forEach(peer -> start.answers(peer, start.record.getToken(), true));

        assertEquals(Verdict.PENDING, start.waits().record.getVerdict());
        assertEquals(
                Verdict.FIRST,
                start.answers(6, start.record.getToken(), true).record.getVerdict());
    }

    @Test
    void aWitnessAnswersOnceItsDiskHasTakenTheToken() {
        Start start = Start.onAnEmptyFolder();
        start.isDiskFull = true;
        assertEquals(Set.of(), start.runsOn(1, "new").answered);

        start.isDiskFull = false;

        assertEquals(Set.of(1), start.waits().answered);
    }

    @Test
    void aProofCostsNoMoreSignatureChecksThanItsSenderIsChargedFor() {
        List<ByteString> checked = new ArrayList<>();
        assertTrue(signed(OLD.tokens(), 0, 1, 2, 3).isValid(FOUR, (signer, digest, signature) -> {
            checked.add(signature);
            return Ed25519.fastest().verify(signer, digest, signature);
        }));
        assertTrue(checked.size() <= BootstrapProof.signaturesMax(FOUR), () -> checked.size() + " checks");
    }

    @Test
    void aProofWithoutTheSignaturesOfAQuorumIsRefused() {
        Start start = Start.onADamagedFolder().waits().proves(0, signed(OLD.tokens(), 0));

        assertEquals(Optional.empty(), start.historyId);
        assertEquals(List.of("INVALID_PROOF of 0"), start.effects);
        start.proves(0, OLD).assertIn(OLD, false);
    }

    @Test
    void aProofHoldsOnlyForItsOwnHistory() {
        Start start = Start.onADamagedFolder().waits();

        start.announces(
                0, LinkHistory.newBuilder().setHistory(NEW.historyId().bytes()).setBootstrap(OLD.encode()));

        assertEquals(Optional.empty(), start.historyId);
    }

    @Test
    void aHistoryWithoutAProofNeedsTwoAnnouncers() {
        Start start = Start.onADamagedFolder().waits().announces(0, OLD.historyId());
        assertEquals(Optional.empty(), start.historyId);

        start.announces(1, OLD.historyId()).assertIn(OLD, false);
    }

    @Test
    void theProofOfAnAbandonedHistoryWaitsForTheOtherPeers() {
        Start start = Start.onADamagedFolder().proves(0, OLD).proves(1, NEW);
        assertEquals(Optional.empty(), start.historyId);

        start.proves(2, NEW).assertIn(NEW, false);
    }

    @Test
    void aFounderVotesOnlyFromItsFolderOfTheBootstrap() {
        for (String folder : List.of("old", "new")) {
            BootstrapProof proof = bootstrap(folder, 1, 2, SELF);

            Start.onAnEmptyFolder()
                    .confirms(1, "new")
                    .confirms(2, "new")
                    .waits()
                    .proves(0, proof)
                    .assertIn(proof, folder.equals("new"));
        }
    }

    @Test
    void aLateReplicaVotesAtOnceIfTwoFoundersConfirmIt() {
        Start.onAnEmptyFolder()
                .confirms(1, "old")
                .confirms(2, "old")
                .waits()
                .proves(1, OLD)
                .assertIn(OLD, true);
    }

    @Test
    void aStartWithoutVolumesDoesNotVoteAgainInTheOldHistory() {
        Start.onAnEmptyFolder()
                .confirms(0, "old")
                .confirms(1, "new")
                .confirms(2, "new")
                .waits()
                .proves(0, OLD)
                .assertIn(OLD, false);
    }

    @Test
    void anOldDecisionAsAMessageOfTheBootstrapGivesNoVoteEither() {
        Start start = Start.onAnEmptyFolder()
                .confirms(0, "old")
                .confirms(1, "new")
                .confirms(2, "new")
                .waits();
        IntStream.of(0, 1, 2).forEach(peer -> start.announces(peer, LinkHistory.newBuilder()));
        start.hearsTheDecisionOf(OLD).assertIn(OLD, false);
    }

    @Test
    void emptyFoldersBootstrapWithoutAVoterOnlyIfItIsDeclaredLost() {
        BootstrapProof second = bootstrap("new", 1, 2, SELF);
        Start start = Start.onAnEmptyFolder().confirms(1, "new").confirms(2, "new");
        IntStream.of(1, 2).forEach(peer -> start.announces(peer, LinkHistory.newBuilder()));

        assertEquals(Optional.empty(), start.waits().hearsTheDecisionOf(second).historyId);
        assertEquals(List.of(0), start.startup.awaitedVoters());

        start.lost = Set.of(0);
        start.waits().hearsTheDecisionOf(second).assertIn(second, true);
        assertEquals(List.of("orders"), start.effects);
    }

    @Test
    void aStaleFolderWaitsForEveryVoter() {
        Start start = Start.onADamagedFolder().proves(1, OLD).proves(2, OLD).waits();
        assertEquals(List.of(), start.effects);
        assertEquals(List.of(0), start.startup.awaitedVoters());

        start.proves(0, OLD);

        assertEquals(List.of("orders"), start.effects);
        assertEquals(List.of(), start.startup.awaitedVoters());
    }

    @Test
    void aStaleFolderJoinsTwoVotersThatOrderInItsHistory() {
        Start start = Start.onADamagedFolder().proves(1, OLD).proves(2, OLD).waits();
        assertEquals(List.of(), start.ordersIn(1, OLD).ordersIn(2, NEW).effects);
        assertEquals(List.of("orders"), start.ordersIn(2, OLD).effects);
    }

    @ParameterizedTest
    @CsvSource({"14, true", "16, false", "-16, false"})
    void onlyAFolderOfTheLastQuarterHourStartsWithoutAVoter(int ageMinutes, boolean orders) {
        Start start = Start.onADamagedFolder();
        start.folderAge = Duration.ofMinutes(ageMinutes);
        assertEquals(orders, start.proves(1, OLD).proves(2, OLD).waits().effects.contains("orders"));
    }

    @Test
    void aFounderThatKeptItsFolderIsHeardAfterTheVerdict() {
        Start start =
                Start.onAnEmptyFolder().confirms(0, "old").confirms(2, "new").waits();
        start.proves(0, OLD).runsOn(1, "old");
        assertEquals(Optional.empty(), start.historyId);

        start.answers(1, token(SELF, "old"), true).assertIn(OLD, false);
    }

    @Test
    void aConfirmationDoesNotOutlastThePeersFolder() {
        Start start =
                Start.onAnEmptyFolder().confirms(0, "old").confirms(1, "new").waits();

        start.runsOn(1, "old").proves(1, OLD);

        assertEquals(Optional.empty(), start.historyId);
    }

    @Test
    void aReplicaStopsOnlyIfTwoVotersAreInAnotherProvenHistory() {
        Start start = Start.onADamagedFolder().proves(1, OLD).proves(2, OLD).waits();
        start.announces(0, NEW.historyId()).announces(1, NEW.historyId());
        assertTrue(start.startup.isOutnumbered());
        start.proves(1, OLD).proves(0, NEW);
        assertFalse(start.startup.isOutnumbered());
        assertEquals(List.of("orders"), start.effects);
        assertEquals(Set.of(0), start.startup.foreignPeers());

        start.announces(1, NEW.historyId());

        assertEquals(List.of("orders", "stops"), start.effects);
    }

    @Test
    void outdatedFilesAreQuarantinedBeforeTheReplicaOrders() {
        Start start = Start.onADamagedFolder().proves(0, OLD).proves(1, OLD);
        assertEquals(List.of(), start.effects);

        start.announces(2, LinkHistory.newBuilder().setYourVote(MessageCodec.encode(OLD.decision())));

        assertEquals(List.of("quarantines", "orders"), start.effects);
    }
}
