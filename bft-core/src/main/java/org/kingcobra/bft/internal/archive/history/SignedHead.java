package org.kingcobra.bft.internal.archive.history;

import com.google.common.collect.Lists;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.storage.transfer.Manifest;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;
import org.kingcobra.bft.internal.storage.wire.StateSummary;
import org.kingcobra.bft.internal.util.wire.HistoryCheckpointProto;
import org.kingcobra.bft.internal.wire.CertificateProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;

/**
 * The chain head and the state that a checkpoint's certificate is about. Its signatures are not verified yet.
 *
 * @param roots of each service's state, by name; empty if a service could not write its state
 */
record SignedHead(Certificate certificate, ChainPoint point, SortedMap<String, Digest> roots) {
    static HistoryCheckpointProto encode(Snapshot snapshot, ConfigurationChain chain) {
        Manifest manifest = snapshot.manifest();
        return HistoryCheckpointProto.newBuilder()
                .setCertificate(MessageCodec.encode(snapshot.checkpoint()))
                .setSummary(manifest.summary())
                .setPages(manifest.pages())
                .addAllDigests(Lists.transform(manifest.digests(), Digest::bytes))
                .addAllChain(chain.pages().values())
                .build();
    }

    /** Empty unless the certificate is about this very manifest. The result shares no bytes with the manifest, which may be large. */
    static Optional<SignedHead> decode(HistoryCheckpointProto encoded) {
        try {
            Digest manifest = new Manifest(
                            encoded.getSummary(),
                            encoded.getPages(),
                            Lists.transform(encoded.getDigestsList(), Digest::new))
                    .digest();
            StateSummary summary = StateSummary.parseFrom(encoded.getSummary());
            ChainPoint point = new ChainPoint(summary.getSequence(), new Digest(summary.getChainHead()));
            SortedMap<String, Digest> roots = new TreeMap<>();
            summary.getSpacesList().forEach(space -> roots.put(space.getName(), new Digest(space.getRoot())));
            return MessageCodec.decodeCertificate(
                            CertificateProto.parseFrom(encoded.getCertificate().toByteArray()))
                    .filter(signed -> signed.digest().equals(manifest) && signed.sequence() == point.sequence())
                    .map(signed -> new SignedHead(signed, point, roots));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
