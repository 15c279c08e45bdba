package org.kingcobra.bft.verify;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.node.client.Replies;
import org.kingcobra.bft.internal.request.BatchEntry;
import org.kingcobra.bft.internal.request.CoseReceipt;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.MerkleTree;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/** A batch of the four replicas of {@link Replies}, in which Alice's operation number i + 1 is entry i. */
record SampleReceipts(long sequence, List<ByteString> envelopes, List<BatchEntry> entries, MerkleTree tree) {
    static final ConfigurationChain CHAIN = ConfigurationChain.of(Replies.GENESIS);
    static final Identity ALICE = Identities.wellKnown("alice");
    static final List<Identity> QUORUM = Replies.REPLICAS.subList(0, 3);
    static final long TIME_MICROS = 1_800_000_000_000_000L;
    static final Digest HEAD = Digest.of(ByteString.copyFromUtf8("head"));

    static SampleReceipts batch(long sequence, int leaves) {
        List<ByteString> envelopes = IntStream.range(0, leaves)
                .mapToObj(i -> envelope(i + 1, "ask " + i))
                .toList();
        List<BatchEntry> entries = new ArrayList<>();
        for (int i = 0; i < leaves; i++) {
            entries.add(new BatchEntry(
                    CHAIN.groupId().bytes(),
                    sequence,
                    Digest.of(envelopes.get(i)).bytes(),
                    TIME_MICROS,
                    Replies.reply(ALICE.id(), i + 1, "answer " + i)));
        }
        MerkleTree tree =
                new MerkleTree(entries.stream().map(BatchEntry::encode).toList());
        return new SampleReceipts(sequence, envelopes, entries, tree);
    }

    static ByteString envelope(long number, String payload) {
        return new EnvelopeSigner(CHAIN.groupId(), ALICE)
                .sign(number, 1, List.of(new RequestedOperation(2, ByteString.copyFromUtf8(payload))));
    }

    Attestation attestation() {
        return Attestation.newBuilder()
                .setGroup(CHAIN.groupId().bytes())
                .setSequence(sequence)
                .setChainHead(HEAD.bytes())
                .setRoot(tree.root().bytes())
                .setLeafCount(entries.size())
                .build();
    }

    CoseReceipt receipt(Identity signer, int index) {
        return receipt(signer, index, attestation());
    }

    CoseReceipt receipt(Identity signer, int index, Attestation batch) {
        return new CoseReceipt(
                signer.id(),
                batch,
                index,
                tree.path(index).stream().map(Digest::bytes).toList(),
                signer.sign(CoseReceipt.signedBytes(signer.id(), batch)));
    }

    List<ByteString> parts(int index, List<Identity> signers) {
        return CoseReceipt.fileParts(
                envelopes.get(index),
                entries.get(index),
                signers.stream().map(signer -> receipt(signer, index)).toList());
    }

    ByteString file(int index, List<Identity> signers) {
        return ProofFile.of(ProofFile.Kind.RECEIPT, CHAIN, parts(index, signers))
                .encode();
    }
}
