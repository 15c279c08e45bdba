package org.kingcobra.bft.internal.storage.log;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.Cut;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.LoggedIncarnation;
import org.kingcobra.bft.internal.wire.CutProto;
import org.kingcobra.bft.internal.wire.SegmentProto;
import org.kingcobra.bft.model.Digest;

/**
 * The first frame of each log file (segment). It links the segment to its predecessors, so that recovery can detect
 * missing data.
 *
 * @param begin the oldest segment that still belongs to the log
 * @param salt the magic number of all other frames in the segment
 * @param previousBytes the length of the valid part of the previous segment
 * @param marked the last frame that was synced when the segment began
 * @param start the number of the replica's start that wrote the segment; if two segments conflict, the later start wins
 * @param cut the checkpoint at which the log was truncated; records up to it may have been deleted with the segments
 *     before {@code begin}
 * @param carried the newest record of each {@link Retention} topic, copied into the header so that deleting older
 *     segments cannot lose it
 * @param release the release that has written it, which may be a later one
 */
record SegmentHeader(
        ByteString owner,
        long index,
        long begin,
        long salt,
        long previousBytes,
        long marked,
        long start,
        LoggedIncarnation incarnation,
        Cut cut,
        List<ByteString> carried,
        int release) {
    SegmentHeader {
        carried = ImmutableList.copyOf(carried);
    }

    ByteString encode() {
        SegmentProto.Builder header = SegmentProto.newBuilder()
                .setOwner(owner)
                .setIndex(index)
                .setBegin(begin)
                .setSalt(salt)
                .setPreviousBytes(previousBytes)
                .setMarked(marked)
                .setStart(start)
                .setIncarnation(incarnation.nonce())
                .setDurable(incarnation.isDurable())
                .addAllCarried(carried)
                .setFormat(release + 1);
        if (!cut.equals(Cut.NONE)) {
            header.setCut(CutProto.newBuilder()
                    .setSequence(cut.sequence())
                    .setState(cut.state().bytes()));
        }
        return header.build().toByteString();
    }

    /** The header that a segment's file begins with, if it is intact. */
    static Optional<SegmentHeader> of(ByteString segment) {
        return Frame.at(segment, 0, Frame.OPENING)
                .filter(frame -> frame.kind() == Frame.FrameKind.SEGMENT)
                .flatMap(frame -> decode(frame.payload()));
    }

    static Optional<SegmentHeader> decode(ByteString payload) {
        try {
            SegmentProto header = SegmentProto.parseFrom(payload);
            return Optional.of(new SegmentHeader(
                    header.getOwner(),
                    header.getIndex(),
                    header.getBegin(),
                    header.getSalt(),
                    header.getPreviousBytes(),
                    header.getMarked(),
                    header.getStart(),
                    new LoggedIncarnation(header.getIncarnation(), header.getDurable()),
                    cut(header),
                    header.getCarriedList(),
                    header.getFormat() - 1));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Cut cut(SegmentProto header) {
        return header.hasCut()
                ? new Cut(
                        header.getCut().getSequence(),
                        new Digest(header.getCut().getState()))
                : Cut.NONE;
    }
}
