package org.kingcobra.bft.internal.archive.history;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.request.BatchEntry;
import org.kingcobra.bft.internal.request.CoseReceipt;
import org.kingcobra.bft.internal.request.MerkleTree;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.bft.verify.Proven;

/**
 * What a receipt says about one batch. Its keys may be retired, so only a history can confirm it.
 *
 * @param isValid whether it proves its claim by itself
 * @param batch the signed fields, with the root to which its entry leads
 */
public record OldReceipt(ProofFile file, Proven.Answered call, boolean isValid, Attestation batch) {
    /** Invalid unless the bytes are a well-formed receipt, which keys of this group have signed. */
    public static Decoded<OldReceipt> read(ByteString bytes, ConfigurationChain trusted) {
        return ProofFile.verify(bytes, trusted)
                .match(
                        proven -> (proven instanceof Proven.NeedsRetiredKeys unproven ? unproven.claim() : proven)
                                        instanceof Proven.Answered call
                                ? Decoded.valid(of(
                                        ProofFile.decode(bytes).toOptional().orElseThrow(),
                                        call,
                                        proven instanceof Proven.Answered))
                                : Decoded.invalid("it is a proof against a replica, which kingcobra verify checks"),
                        Decoded::invalid);
    }

    private static OldReceipt of(ProofFile file, Proven.Answered call, boolean isValid) {
        CoseReceipt first = firstSigned(file);
        Digest root = MerkleTree.rootOfEncoded(
                        file.parts().get(1), first.leafIndex(), first.batch().getLeafCount(), first.path())
                .orElseThrow();
        return new OldReceipt(
                file,
                call,
                isValid,
                first.batch().toBuilder().setRoot(root.bytes()).build());
    }

    private static CoseReceipt firstSigned(ProofFile file) {
        return CoseReceipt.decode(file.parts().get(2), file.group().bytes());
    }

    /** The question for {@link HistoryUpkeep#attest}. It shows nothing of the request. */
    public HeadProto head() {
        return HeadProto.newBuilder()
                .setSequence(batch.getSequence())
                .setChainHead(batch.getChainHead())
                .build();
    }

    /** The same receipt under today's keys; empty unless a quorum of these signatures, by replica id, is right. */
    public Optional<ByteString> signedBy(Map<Integer, ByteString> signatures, ConfigurationChain chain) {
        Configuration today = chain.newest();
        CoseReceipt old = firstSigned(file);
        List<CoseReceipt> receipts = today.voters().stream()
                .map(voter -> new CoseReceipt(
                        today.key(voter).orElseThrow(),
                        batch,
                        old.leafIndex(),
                        old.path(),
                        signatures.getOrDefault(voter, ByteString.EMPTY)))
                .filter(each -> Ed25519.fastest()
                        .verify(each.signer(), CoseReceipt.signedBytes(each.signer(), batch), each.signature()))
                .toList();
        return receipts.size() < today.size().quorum()
                ? Optional.empty()
                : Optional.of(ProofFile.of(
                                file.kind(),
                                chain,
                                CoseReceipt.fileParts(
                                        file.parts().get(0),
                                        BatchEntry.decode(file.parts().get(1)),
                                        receipts))
                        .encode());
    }
}
