package org.kingcobra.bft.internal.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.FoundChunk;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.FoundManifest;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.NewestCheckpoint;
import org.kingcobra.bft.model.Digest;

/** The poll for a checkpoint, and the download and verification of its chunks. */
class StateTransferTest extends FetchingReplica {
    @Test
    void anAmnesiacReplicaPollsAllPeersAndNeedsThreeAnswers() {
        assertFalse(transfer.isUnderWay());
        assertEquals(Long.MAX_VALUE, transfer.nextWakeMicros());
        assertEquals(askEach(0, 1, 2), transfer.start(nowMicros));
        assertTrue(transfer.isUnderWay());
        assertEquals(List.of(), announces(0, NEW));
        assertEquals(List.of(), announces(1, OLD));
        assertEquals(List.of(), announces(1, OLD), "one answer of each counts");
        assertEquals(showAndAskAllFor(NEW), announcesNone(2));
    }

    @Test
    void aLaggingReplicaCountsItselfInThePoll() {
        assertEquals(askEach(0, 1, 2), transfer.need(OLD.checkpoint(), nowMicros));
        announces(0, OLD);
        assertEquals(showAndAskAllFor(OLD), announcesNone(1));
    }

    @Test
    void aPollingReplicaCountsItselfOnceItLearnsOfACheckpoint() {
        transfer.start(nowMicros);
        announces(0, NEW);
        assertEquals(List.of(), announces(1, NEW), "the third is gone");
        assertEquals(askAllFor(NEW), transfer.need(NEW.checkpoint(), nowMicros));
    }

    @Test
    void theGenesisIsTheNewestStateIfNoPeerHasACheckpoint() {
        transfer.start(nowMicros);
        announcesNone(0);
        announcesNone(1);
        assertEquals(List.of(new TransferEffect.NothingNewer()), announcesNone(2));
        assertFalse(transfer.isUnderWay());
        assertEquals(Long.MAX_VALUE, transfer.nextWakeMicros());
    }

    @Test
    void aCheckpointThatNoQuorumHasSignedIsNoAnswer() {
        Digest state = NEW.manifest().digest();
        Slot slot = new Slot(0, 0, 16);
        Certificate writes = Certificate.of(List.of(0, 1, 2).stream()
                .map(replicaId -> Snapshots.MEMBERSHIP.sign(
                        replicaId, Snapshots.REPLICAS.get(replicaId), SignedKind.WRITE, slot, state))
                .toList());
        Certificate renamed = new Certificate(
                SignedKind.CHECKPOINT,
                slot,
                OLD.manifest().digest(),
                NEW.checkpoint().signatures());
        transfer.start(nowMicros);
        announcesNone(0);
        announcesNone(1);
        for (Certificate forged : List.of(Snapshots.certificate(0, 16, state, 2), writes, renamed)) {
            assertEquals(List.of(), receive(2, new NewestCheckpoint(Optional.of(forged))));
        }
        assertEquals(showAndAskAllFor(NEW), announces(2, NEW));
    }

    @Test
    void aCheckpointOfALaterMembershipIsAccepted() {
        Snapshot later = Snapshots.of(5, 24, "state");
        transfer.need(OLD.checkpoint(), nowMicros);
        announces(0, OLD);
        assertEquals(showAndAskAllFor(later), announces(1, later));
    }

    @Test
    void aSilentPeerIsPolledAgain() {
        transfer.start(nowMicros);
        announcesNone(1);
        assertEquals(nowMicros + TIMEOUT_MICROS, transfer.nextWakeMicros());
        assertEquals(List.of(), transfer.tick(nowMicros));
        assertEquals(askEach(0, 2), later());
    }

    @Test
    void allPeersArePolledAgainIfTheAnswersDoNotHelp() {
        transfer.need(NEW.checkpoint(), nowMicros);
        announces(0, OLD);
        assertEquals(List.of(), announces(1, OLD));
        assertEquals(askEach(0, 1, 2), later());
        announces(0, OLD);
        assertEquals(showAndAskAllFor(NEW), announces(1, NEW));
    }

    @Test
    void anOlderStateIsFetchedIfNoPeerServesTheWantedOne() {
        transfer.need(NEW.checkpoint(), nowMicros);
        announces(0, OLD);
        announces(1, OLD);
        later();
        announces(0, OLD);
        announces(1, OLD);
        assertEquals(askAllFor(OLD), later());
        sendsManifest(0, OLD);
        List<TransferEffect> effects = new ArrayList<>();
        for (int index = 0; index < OLD.manifest().pages(); index++) {
            effects.addAll(sendsChunk(1, OLD, index));
            effects.addAll(sendsChunk(0, OLD, index));
        }
        assertTrue(effects.contains(install(OLD)), effects::toString);
        announces(0, OLD);
        announces(1, OLD);
        later();
        announces(0, OLD);
        announces(1, OLD);
        assertEquals(askEach(0, 1, 2), later(), "and the older one is not taken twice");
    }

    /** Otherwise faulty donors that alone hold its certificate could announce it in turn, and never send the state. */
    @Test
    void aCertificateFromOnePeerIsBroadcastSoThatOthersCanServeItsState() {
        transfer.need(NEW.checkpoint(), nowMicros);
        announces(0, NEW);
        assertEquals(showAndAskAllFor(NEW), announces(1, OLD));
        receive(1, new TransferMessage.Gone(16));
        assertEquals(askAllFor(NEW), later(), "it has the certificate by now");
        assertEquals(List.of(chunk(1, NEW, 0), chunk(2, NEW, 1)), sendsManifest(1, NEW));
    }

    @Test
    void aNewerCheckpointIsFetchedAfterTheRunningDownload() {
        allAnnounce(OLD);
        assertEquals(List.of(), transfer.need(NEW.checkpoint(), nowMicros));
        assertTrue(transfer.isUnderWay());
    }

    @Test
    void chunksAreAskedOfSeveralDonorsAFewAtATime() {
        allAnnounce(NEW);
        assertEquals(List.of(chunk(0, NEW, 0), chunk(1, NEW, 1)), sendsManifest(0, NEW));
        assertEquals(List.of(chunk(2, NEW, 2)), sendsChunk(0, NEW, 0));
        assertEquals(List.of(chunk(0, NEW, 3)), sendsChunk(1, NEW, 1));
        assertEquals(List.of(), sendsChunk(2, NEW, 2));
        assertEquals(List.of(install(NEW)), sendsChunk(0, NEW, 3));
        assertFalse(transfer.isUnderWay());
    }

    @Test
    void peersThatDidNotAnnounceTheCheckpointAreAskedForItToo() {
        transfer.start(nowMicros);
        announces(0, OLD);
        announces(1, NEW);
        announcesNone(2);
        assertEquals(List.of(chunk(0, NEW, 0), chunk(1, NEW, 1)), sendsManifest(1, NEW));
        assertEquals(List.of(chunk(2, NEW, 2)), sendsChunk(0, NEW, 0));
    }

    @Test
    void theDonorOfAFalseManifestIsExcludedAndReported() {
        allAnnounce(NEW);
        Manifest forged = new Manifest(
                NEW.manifest().summary(), OLD.manifest().pages(), OLD.manifest().digests());
        List<TransferEffect> effects = receive(0, new FoundManifest(16, forged));
        assertEquals(Set.of(0), suspects(effects));
        assertEquals(List.of(chunk(1, NEW, 0), chunk(2, NEW, 1)), sendsManifest(2, NEW));
    }

    @Test
    void theDonorOfAFalseChunkLosesAllItsRequests() {
        allAnnounce(NEW);
        assertEquals(List.of(chunk(0, NEW, 0), chunk(1, NEW, 1)), sendsManifest(0, NEW));
        List<TransferEffect> effects = receive(1, new FoundChunk(16, 1, ByteString.copyFromUtf8("fake")));
        assertEquals(Set.of(1), suspects(effects));
        assertTrue(effects.contains(chunk(2, NEW, 1)), effects::toString);
        assertEquals(List.of(), sendsChunk(1, NEW, 1), "nothing of it is taken any more");
        sendsChunk(0, NEW, 0);
        sendsChunk(2, NEW, 1);
        sendsChunk(0, NEW, 2);
        assertEquals(List.of(install(NEW)), sendsChunk(2, NEW, 3));
    }

    @Test
    void aSilentDonorIsOvertakenByTheNext() {
        allAnnounce(NEW);
        assertEquals(List.of(chunk(0, NEW, 0), chunk(1, NEW, 1)), sendsManifest(1, NEW));
        assertEquals(nowMicros + TIMEOUT_MICROS, transfer.nextWakeMicros());
        assertEquals(List.of(chunk(2, NEW, 0), chunk(0, NEW, 1)), later(), "a donor that was late is asked for one");
    }

    @Test
    void aLateAnswerIsStillAccepted() {
        allAnnounce(NEW);
        assertEquals(askAllFor(NEW), later());
        assertEquals(chunk(0, NEW, 0), sendsManifest(0, NEW).get(0));
        assertEquals(List.of(), sendsManifest(1, NEW), "once");
        later();
        for (int index = 0; index < 3; index++) {
            sendsChunk(0, NEW, index);
            assertEquals(List.of(), sendsChunk(1, NEW, index), "once");
        }
        assertEquals(List.of(install(NEW)), sendsChunk(0, NEW, 3));
    }

    /**
     * The donor's answers take longer with each open request. Repeated requests would fetch chunks twice over a slow
     * link.
     */
    @Test
    void aLateDonorsRequestLimitIsHalvedAndGrowsByOneForEachTimelyAnswer() {
        StateTransfer eager = new StateTransfer(
                Snapshots.MEMBERSHIP, 3, new TransferSettings(Snapshots.CHUNK_BYTES, TIMEOUT_MICROS, 12));
        Snapshot state = Snapshots.of(16, "a state of more pieces than can be asked for at one time");
        eager.start(0);
        eager.received(1, new NewestCheckpoint(Optional.empty()), 0);
        eager.received(2, new NewestCheckpoint(Optional.empty()), 0);
        eager.received(0, new NewestCheckpoint(Optional.of(state.checkpoint())), 0);
        assertEquals(
                12,
                eager.received(0, new FoundManifest(16, state.manifest()), 0).size());
        assertEquals(6, eager.tick(TIMEOUT_MICROS).size());
        FoundChunk inTime = new FoundChunk(16, 0, state.chunk(0).orElseThrow());
        assertEquals(
                2,
                eager.received(0, inTime, TIMEOUT_MICROS).stream()
                        .filter(effect -> ((TransferEffect.Send) effect).to() == 0)
                        .count());
    }

    @Test
    void theReplicaPollsAgainIfAllDonorsAreFaultyOrSilent() {
        allAnnounce(NEW);
        assertEquals(Set.of(0), suspects(receive(0, new FoundManifest(16, OLD.manifest()))));
        for (int miss = 0; miss < 4; miss++) {
            assertEquals(askAllFor(NEW).subList(1, 3), later());
        }
        assertEquals(askEach(0, 1, 2), later());
    }

    @Test
    void unrequestedAnswersChangeNothing() {
        assertEquals(List.of(), announces(0, NEW));
        assertEquals(List.of(), sendsManifest(0, NEW));
        assertEquals(List.of(), sendsChunk(0, NEW, 0));
        transfer.start(nowMicros);
        announces(0, NEW);
        announcesNone(1);
        announces(2, NEW);
        assertEquals(List.of(), sendsManifest(4, NEW), "of no peer");
        assertEquals(List.of(), sendsManifest(0, OLD), "for another checkpoint");
        assertEquals(List.of(), sendsChunk(0, NEW, 0), "for the manifest");
        assertEquals(List.of(), receive(0, new FoundChunk(16, -1, ByteString.EMPTY)));
        assertEquals(List.of(chunk(0, NEW, 0), chunk(1, NEW, 1)), sendsManifest(0, NEW));
        assertEquals(List.of(), sendsManifest(0, NEW), "once");
        assertEquals(List.of(), sendsChunk(4, NEW, 0), "of no peer");
        assertEquals(List.of(), sendsChunk(2, OLD, 0), "of another checkpoint");
        assertEquals(List.of(), receive(1, new FoundChunk(16, 0, ByteString.EMPTY)), "another was asked");
        assertEquals(List.of(), receive(2, new FoundChunk(16, -1, ByteString.EMPTY)));
        assertEquals(List.of(), receive(2, new FoundChunk(16, Integer.MAX_VALUE, ByteString.EMPTY)));
        assertEquals(List.of(chunk(2, NEW, 2)), sendsChunk(2, NEW, 0));
        assertEquals(List.of(), sendsChunk(2, NEW, 0), "once");
    }

    @Test
    void anEmptyStateNeedsOnlyItsManifest() {
        Snapshot empty = Snapshots.of(16, "");
        allAnnounce(empty);
        assertEquals(List.of(install(empty)), sendsManifest(0, empty));
    }

    @Test
    void aDownloadEstimatesItsTotalFromThePagesThatHaveArrived() {
        allAnnounce(NEW);
        assertEquals(Optional.of(new DownloadProgress(16, 0, 0)), transfer.progress());
        sendsManifest(0, NEW);
        sendsChunk(0, NEW, 0);
        assertEquals(Optional.of(new DownloadProgress(16, 4, 16)), transfer.progress());
        List.of(1, 2, 3).forEach(chunk -> sendsChunk(1, NEW, chunk));

        assertEquals(Optional.empty(), transfer.progress());
        assertEquals(new DownloadProgress(16, 16, 16), transfer.lastCompleted());
    }

    @Test
    void equalChunksAreFetchedOnce() {
        Snapshot equal = Snapshots.of(16, "zerozerozero");
        allAnnounce(equal);
        assertEquals(List.of(chunk(0, equal, 0)), sendsManifest(0, equal));
        assertEquals(List.of(install(equal)), sendsChunk(1, equal, 0));
    }

    @Test
    void invalidSettingsAreRefused() {
        assertThrows(IllegalArgumentException.class, () -> new TransferSettings(0, 1, 1));
        assertThrows(IllegalArgumentException.class, () -> new TransferSettings(1, 0, 1));
        assertThrows(IllegalArgumentException.class, () -> new TransferSettings(1, 1, 0));
    }
}
