package org.kingcobra.bft.internal.archive.backup;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.internal.execution.governance.Platform;
import org.kingcobra.bft.internal.execution.governance.ReleaseState;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskCheckpoint;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.NewestCheckpoint;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * Asks a group whether it has switched to a release, for a replica that has missed the switch.
 *
 * <p>The proof is a checkpoint that a quorum has signed, with the pages of its {@link ReleaseState}. So one peer suffices, and
 * a faulty one cannot make the replica open its folder too early.
 */
public final class SwitchProof {
    private final Membership known;
    private final BackupTaker.Donors donors;
    private final Platform own;

    /** @param known the replica's history, with the configurations that it knows */
    public SwitchProof(Membership known, BackupTaker.Donors donors, Platform own) {
        this.known = known;
        this.donors = donors;
        this.own = own;
    }

    /** Asks each of these replicas once. */
    public boolean isShownByAnyOf(List<Integer> peers) throws InterruptedException {
        var request = DonorPool.questions(Stream.of(new AskCheckpoint()))
                .setConfiguration(known.chain().newest().number());
        List<CompletableFuture<BackupResponse>> responses =
                peers.stream().map(peer -> donors.ask(peer, request)).toList();
        for (int i = 0; i < peers.size(); i++) {
            Optional<Certificate> checkpoint = checkpointIn(DonorPool.await(responses.get(i)));
            if (checkpoint.isPresent() && leadsToOwnRelease(peers.get(i), checkpoint.get())) {
                return true;
            }
        }
        return false;
    }

    private Optional<Certificate> checkpointIn(BackupResponse response) {
        Membership signers = known.knowing(known.chain().extendedBy(response.getLinks(), known.signatures()));
        return DonorPool.answers(response, NewestCheckpoint.class)
                .flatMap(answer -> answer.certificate().stream())
                .filter(signed -> StoredHistory.configurationOf(signed)
                        >= known.chain().newest().number())
                .filter(signed -> signed.isValid(signers.numbered(signed.slot().membership()), SignedKind.CHECKPOINT))
                .findFirst();
    }

    private boolean leadsToOwnRelease(int peer, Certificate checkpoint) throws InterruptedException {
        DonorPool pool = new DonorPool(donors, Backups.Pace.DEFAULT.bytesPerSecond());
        pool.use(List.of(peer));
        try {
            DonorPool.Listing state = pool.list(checkpoint);
            StateImage summary = new StateImage(state.summary(), List.of());
            List<ByteString> pages = new ArrayList<>();
            for (int index : ReleaseState.pagesIn(summary)) {
                ByteString digest = state.digests().substring(index * Digest.BYTES, (index + 1) * Digest.BYTES);
                pool.copyChunks(checkpoint.sequence(), index, digest, pages::add);
            }
            return ReleaseState.of(summary, pages).afterCheckpoint(own) == own.release();
        } catch (IOException | MalformedStateException e) {
            return false;
        }
    }
}
