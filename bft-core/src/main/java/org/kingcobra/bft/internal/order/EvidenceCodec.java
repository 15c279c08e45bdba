package org.kingcobra.bft.internal.order;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import org.kingcobra.bft.internal.wire.EquivocationProto;
import org.kingcobra.bft.internal.wire.EvidenceProto;
import org.kingcobra.bft.internal.wire.ForgedEnvelopeProto;
import org.kingcobra.bft.internal.wire.ProposeProto;

/** Evidence as bytes, to keep and to show to others. Decoding is total: evidence, or nothing. */
public final class EvidenceCodec {
    private EvidenceCodec() {}

    public static ByteString encode(Evidence evidence) {
        EvidenceProto.Builder encoded = EvidenceProto.newBuilder();
        if (evidence instanceof Evidence.Equivocation equivocation) {
            encoded.setEquivocation(EquivocationProto.newBuilder()
                    .setFirst(WireParts.encode(equivocation.first()))
                    .setSecond(WireParts.encode(equivocation.second())));
        } else if (evidence instanceof Evidence.ForgedEnvelope forged) {
            encoded.setForgedEnvelope(ForgedEnvelopeProto.newBuilder()
                    .setProposal(ProposeProto.newBuilder()
                            .setVote(WireParts.encode(forged.proposal()))
                            .setBatch(WireParts.encode(forged.batch())))
                    .setIndex(forged.index()));
        }
        return encoded.build().toByteString();
    }

    public static Optional<Evidence> decode(ByteString bytes) {
        try {
            return decode(EvidenceProto.parseFrom(bytes));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Optional<Evidence> decode(EvidenceProto evidence) {
        return switch (evidence.getEvidenceCase()) {
            case EQUIVOCATION ->
                Optional.of(new Evidence.Equivocation(
                        WireParts.vote(evidence.getEquivocation().getFirst()),
                        WireParts.vote(evidence.getEquivocation().getSecond())));
            case FORGED_ENVELOPE ->
                Optional.of(new Evidence.ForgedEnvelope(
                        WireParts.vote(
                                evidence.getForgedEnvelope().getProposal().getVote()),
                        WireParts.batch(
                                evidence.getForgedEnvelope().getProposal().getBatch()),
                        evidence.getForgedEnvelope().getIndex()));
            case EVIDENCE_NOT_SET -> Optional.empty();
        };
    }
}
