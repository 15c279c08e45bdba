package org.kingcobra.bft.internal.storage.transfer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.MessageLimits;
import org.kingcobra.bft.internal.storage.wire.AskChunkProto;
import org.kingcobra.bft.internal.storage.wire.BatchFinishedProto;
import org.kingcobra.bft.internal.storage.wire.FoundChunkProto;
import org.kingcobra.bft.internal.storage.wire.FoundManifestProto;
import org.kingcobra.bft.internal.storage.wire.ManifestProto;
import org.kingcobra.bft.internal.storage.wire.NewestCheckpointProto;
import org.kingcobra.bft.internal.storage.wire.TransferMessageProto;
import org.kingcobra.bft.model.Digest;

/** Encodes and decodes the messages of state transfer. Decoding never throws: malformed bytes give an empty result. */
public final class TransferCodec {
    private TransferCodec() {}

    public static ByteString encode(TransferMessage message) {
        TransferMessageProto.Builder encoded = TransferMessageProto.newBuilder();
        switch (message) {
            case TransferMessage.AskCheckpoint _ -> encoded.setAskCheckpoint(true);
            case TransferMessage.NewestCheckpoint(var certificate) -> {
                NewestCheckpointProto.Builder proto = NewestCheckpointProto.newBuilder();
                certificate.ifPresent(known -> proto.setCertificate(MessageCodec.encode(known)));
                encoded.setNewestCheckpoint(proto);
            }
            case TransferMessage.AskManifest(var sequence) -> encoded.setAskManifest(sequence);
            case TransferMessage.FoundManifest found -> {
                ManifestProto.Builder manifest = ManifestProto.newBuilder()
                        .setSummary(found.manifest().summary())
                        .setPages(found.manifest().pages());
                found.manifest().digests().forEach(chunk -> manifest.addDigests(chunk.bytes()));
                encoded.setFoundManifest(FoundManifestProto.newBuilder()
                        .setSequence(found.sequence())
                        .setManifest(manifest));
            }
            case TransferMessage.AskChunk(var sequence, var index) ->
                encoded.setAskChunk(
                        AskChunkProto.newBuilder().setSequence(sequence).setIndex(index));
            case TransferMessage.FoundChunk(var sequence, var index, var bytes) ->
                encoded.setFoundChunk(FoundChunkProto.newBuilder()
                        .setSequence(sequence)
                        .setIndex(index)
                        .setChunk(bytes));
            case TransferMessage.AskLinks(var known) -> encoded.setAskLinks(known);
            case TransferMessage.FoundLinks(var page) -> encoded.setFoundLinks(page);
            case TransferMessage.SignedRuling(var bytes) -> encoded.setSignedRuling(bytes);
            case TransferMessage.BatchFinished(var sequence, var breakers, var isCheckpointed) ->
                encoded.setBatchFinished(BatchFinishedProto.newBuilder()
                        .setSequence(sequence)
                        .setBreakers(breakers)
                        .setIsCheckpointed(isCheckpointed));
            case TransferMessage.Gone(var sequence) -> encoded.setGone(sequence);
        }
        return encoded.build().toByteString();
    }

    public static Optional<TransferMessage> decode(ByteString bytes) {
        try {
            // Only a certificate and a manifest have many fields, and those of a manifest are digests.
            int fieldsMax =
                    MessageLimits.CERTIFICATE_FIELDS_MAX + Math.min(bytes.size() / Digest.BYTES, Manifest.DIGESTS_MAX);
            return Optional.of(
                    decode(BoundedProtoParser.parse(TransferMessageProto.getDefaultInstance(), bytes, fieldsMax)));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty(); // The caller reports it as malformed.
        }
    }

    private static TransferMessage decode(TransferMessageProto message) {
        return switch (message.getMessageCase()) {
            case ASK_CHECKPOINT -> new TransferMessage.AskCheckpoint();
            case NEWEST_CHECKPOINT -> newest(message.getNewestCheckpoint());
            case ASK_MANIFEST -> new TransferMessage.AskManifest(message.getAskManifest());
            case FOUND_MANIFEST ->
                new TransferMessage.FoundManifest(
                        message.getFoundManifest().getSequence(),
                        manifest(message.getFoundManifest().getManifest()));
            case ASK_CHUNK ->
                new TransferMessage.AskChunk(
                        message.getAskChunk().getSequence(),
                        message.getAskChunk().getIndex());
            case FOUND_CHUNK ->
                new TransferMessage.FoundChunk(
                        message.getFoundChunk().getSequence(),
                        message.getFoundChunk().getIndex(),
                        message.getFoundChunk().getChunk());
            case GONE -> new TransferMessage.Gone(message.getGone());
            case ASK_LINKS -> new TransferMessage.AskLinks(message.getAskLinks());
            case FOUND_LINKS -> new TransferMessage.FoundLinks(message.getFoundLinks());
            case SIGNED_RULING -> new TransferMessage.SignedRuling(message.getSignedRuling());
            case BATCH_FINISHED ->
                new TransferMessage.BatchFinished(
                        message.getBatchFinished().getSequence(),
                        message.getBatchFinished().getBreakers(),
                        message.getBatchFinished().getIsCheckpointed());
            case MESSAGE_NOT_SET -> throw new IllegalArgumentException("expected a message of state transfer");
        };
    }

    private static TransferMessage newest(NewestCheckpointProto newest) {
        return new TransferMessage.NewestCheckpoint(
                newest.hasCertificate()
                        ? Optional.of(MessageCodec.decodeCertificate(newest.getCertificate())
                                .orElseThrow(() -> new IllegalArgumentException("expected a certificate")))
                        : Optional.empty());
    }

    private static Manifest manifest(ManifestProto manifest) {
        return new Manifest(
                manifest.getSummary(),
                manifest.getPages(),
                manifest.getDigestsList().stream().map(Digest::new).toList());
    }
}
