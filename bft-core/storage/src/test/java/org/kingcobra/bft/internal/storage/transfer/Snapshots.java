package org.kingcobra.bft.internal.storage.transfer;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.testing.TestKeys;

/** States of a group of four replicas, with checkpoints that three have signed. */
final class Snapshots {
    static final int CHUNK_BYTES = 4;
    static final TransferSettings SETTINGS = new TransferSettings(CHUNK_BYTES, 1_000, 2);
    static final List<Identity> REPLICAS = IntStream.range(0, 4)
            .mapToObj(replicaId -> TestKeys.named("replica " + replicaId))
            .toList();
    static final Membership MEMBERSHIP =
            new Membership(Digest.ZERO, 0, REPLICAS.stream().map(Identity::id).toList(), TestKeys::verify);

    private Snapshots() {}

    static Snapshot of(long sequence, String state) {
        return of(0, sequence, state);
    }

    static Snapshot of(long membership, long sequence, String state) {
        ByteString snapshot = ByteString.copyFromUtf8(state);
        StateImage image = new StateImage(ByteString.copyFromUtf8("summary of " + sequence), pages(snapshot));
        List<Page> index = Snapshot.index(image.pages(), CHUNK_BYTES);
        Digest digest = Snapshot.manifest(image, index).digest();
        return new Snapshot(certificate(membership, sequence, digest, 3), image, index);
    }

    /** All pages but the last have one size. */
    private static List<Page> pages(ByteString snapshot) {
        List<Page> pages = new ArrayList<>();
        for (int from = 0; from < snapshot.size(); from += CHUNK_BYTES) {
            pages.add(Page.of(snapshot.substring(from, Math.min(from + CHUNK_BYTES, snapshot.size()))));
        }
        return pages;
    }

    static Certificate certificate(long membership, long sequence, Digest state, int signers) {
        Slot slot = new Slot(membership, 0, sequence);
        return Certificate.of(IntStream.range(0, signers)
                .mapToObj(replicaId -> MEMBERSHIP
                        .numbered(membership)
                        .sign(replicaId, REPLICAS.get(replicaId), SignedKind.CHECKPOINT, slot, state))
                .toList());
    }
}
