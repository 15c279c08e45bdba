package org.kingcobra.bft.internal.node.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.BatchEntry;
import org.kingcobra.bft.internal.request.CoseReceipt;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Digest;

/**
 * Gathers the answers to an envelope of one operation, until a quorum has signed the same entry of the same batch. A
 * correct replica executes the operation once and so has one such answer. One answer of each replica is kept.
 */
final class ReceiptCollector<C> {
    private record Signed(int replicaId, BatchEntry entry, Attestation batch, CoseReceipt receipt) {}

    private final ByteString envelope;
    private final Digest digest;
    private final C caller;
    private final ReplicaKeys io;
    private final Map<Integer, Signed> byReplica = new TreeMap<>();
    private int signers;
    private boolean isComplete;

    ReceiptCollector(ByteString envelope, C caller, ReplicaKeys io) {
        this.envelope = envelope;
        this.digest = Digest.of(envelope);
        this.caller = caller;
        this.io = io;
    }

    C caller() {
        return caller;
    }

    /** The most replicas that have agreed so far. */
    int signers() {
        return signers;
    }

    /** Takes any answer of a replica, and returns the receipt's parts if a quorum agrees with it for the first time. */
    Optional<ClientEffect<C>> add(int replicaId, SignedReply reply, EnvelopeAnswer answer) {
        Configuration keys = io.configuration();
        Optional<Signed> signed =
                !isComplete && answer.replies().size() == 1 ? read(replicaId, reply, keys) : Optional.empty();
        if (signed.isEmpty()) {
            return Optional.empty();
        }
        Signed added = signed.get();
        byReplica.put(replicaId, added);
        List<CoseReceipt> agreeing = byReplica.values().stream()
                .filter(other ->
                        keys.votes(other.replicaId) && keys.replicaIdOf(other.receipt.signer()) == other.replicaId)
                .filter(other -> other.entry.equals(added.entry) && other.batch.equals(added.batch))
                .limit(keys.size().quorum())
                .map(Signed::receipt)
                .toList();
        signers = Math.max(signers, agreeing.size());
        if (agreeing.size() < keys.size().quorum()) {
            return Optional.empty();
        }
        isComplete = true;
        Reply result = answer.replies().getFirst();
        return Optional.of(new ClientEffect.Attested<>(
                caller, result, added.entry.sequence(), CoseReceipt.fileParts(envelope, added.entry, agreeing)));
    }

    private Optional<Signed> read(int replicaId, SignedReply reply, Configuration keys) {
        boolean counts = keys.votes(replicaId)
                && reply.getRequest().equals(digest.bytes())
                && io.verify(reply)
                        .toOptional()
                        .filter(verified -> verified.replica() == replicaId)
                        .isPresent();
        if (!counts) {
            return Optional.empty();
        }
        try {
            Attestation batch = SignedReplies.attestationOf(reply).toBuilder()
                    .clearReplica()
                    .build();
            CoseReceipt receipt = CoseReceipt.of(keys.key(replicaId).orElseThrow(), batch, reply);
            return Optional.of(new Signed(replicaId, SignedReplies.entry(batch, reply), batch, receipt));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("expected an attestation in a verified reply", e);
        }
    }
}
