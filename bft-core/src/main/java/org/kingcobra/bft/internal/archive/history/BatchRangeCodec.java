package org.kingcobra.bft.internal.archive.history;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.bft.internal.bytes.ByteStrings.checksum;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.execution.breaker.OpenBreakers;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.HistoryBatchProto;
import org.kingcobra.bft.internal.util.wire.HistoryBatchesProto;
import org.kingcobra.bft.internal.util.wire.HistoryCheckpointProto;
import org.kingcobra.bft.internal.util.wire.HistoryEntryProto;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.Breaker;

/** The bytes of a {@link BatchRange}. Each entry follows its length and its CRC-32C. Any bytes decode, up to the first damage. */
final class BatchRangeCodec {
    /** The largest file, and the most that it may inflate to. A full file with one more batch and a checkpoint is smaller. */
    static final int BYTES_MAX = 16 << 20;

    /** No file has more, because an envelope takes over 128 bytes. This bounds the memory for a forged one. */
    private static final int ENVELOPES_MAX = BYTES_MAX / 128;

    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    private final List<BatchRange.Step> steps = new ArrayList<>();
    private Optional<HistoryCheckpointProto> checkpoint = Optional.empty();
    private ChainPoint end;
    private int inflatedBytes;
    private int envelopes;

    private BatchRangeCodec(ChainPoint start) {
        end = start;
    }

    static ByteString entry(ChainPoint start) {
        return framed(HistoryEntryProto.newBuilder().setStart(start.encode()));
    }

    static ByteString entry(BatchRange.Step step) {
        HistoryBatchProto.Builder batch = withoutDecision(step);
        step.decision().ifPresent(decision -> batch.setDecision(MessageCodec.encode(decision)));
        return framed(HistoryEntryProto.newBuilder().setBatch(batch));
    }

    static ByteString entry(HistoryCheckpointProto checkpoint) {
        return framed(HistoryEntryProto.newBuilder().setCheckpoint(checkpoint));
    }

    /** The form that keeps the decisions, if there are any. A large state's next checkpoint may be far away. */
    static ByteString encode(BatchRange range) {
        return range.hasDecisions()
                ? entry(range.start())
                        .concat(ByteString.copyFrom(range.steps().stream()
                                .map(BatchRangeCodec::entry)
                                .toList()))
                : compact(range);
    }

    /**
     * The form without decisions. Batches of clock readings are compressed. The others are not, which keeps a busy replica fast,
     * and lets a reader name the very batch that is damaged.
     */
    static ByteString compact(BatchRange range) {
        List<ByteString> entries = new ArrayList<>(List.of(entry(range.start())));
        HistoryBatchesProto.Builder idle = HistoryBatchesProto.newBuilder();
        for (BatchRange.Step step : range.steps()) {
            if (step.batch().envelopes().stream().allMatch(BatchRangeCodec::isClockReading)) {
                idle.addBatches(withoutDecision(step));
            } else {
                entries.add(deflated(idle.build()));
                idle.clear();
                entries.add(framed(HistoryEntryProto.newBuilder().setBatch(withoutDecision(step))));
            }
        }
        entries.add(deflated(idle.build()));
        range.checkpoint().ifPresent(last -> entries.add(entry(last)));
        return ByteString.copyFrom(entries);
    }

    private static boolean isClockReading(ByteString envelope) {
        try {
            EnvelopeBody body =
                    EnvelopeBody.parseFrom(SignedEnvelope.parseFrom(envelope).getBody());
            return body.getOperationsCount() == 1
                    && body.getOperations(0).getService() == CoreRequests.TAG
                    && BoundedProtoParser.parse(
                                    CoreCommandProto.getDefaultInstance(),
                                    body.getOperations(0).getPayload())
                            .hasClockReading();
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    private static HistoryBatchProto.Builder withoutDecision(BatchRange.Step step) {
        return HistoryBatchProto.newBuilder()
                .addAllEnvelopes(step.batch().envelopes())
                .setRoot(step.root().bytes())
                .setLeafCount(step.leafCount())
                .addAllBreakers(Lists.transform(step.breakers(), OpenBreakers.CODEC::encode));
    }

    private static ByteString deflated(HistoryBatchesProto batches) {
        if (batches.getBatchesCount() == 0) {
            return ByteString.EMPTY;
        }
        ByteString.Output bytes = ByteString.newOutput();
        try (DeflaterOutputStream out = new DeflaterOutputStream(bytes)) {
            batches.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return framed(HistoryEntryProto.newBuilder().setDeflated(bytes.toByteString()));
    }

    private static ByteString framed(HistoryEntryProto.Builder entry) {
        ByteString body = entry.build().toByteString();
        return ByteString.copyFrom(ByteBuffer.allocate(HEADER_BYTES)
                        .putInt(body.size())
                        .putInt(checksum(body))
                        .array())
                .concat(body);
    }

    /** @param expectedAfter the sequence of the result's start, if even that is unreadable */
    static BatchRange decode(ByteString bytes, long expectedAfter) {
        ByteBuffer rest = bytes.asReadOnlyByteBuffer();
        ChainPoint start;
        try {
            start = ChainPoint.decode(next(rest).getStart());
        } catch (IOException | IllegalArgumentException e) {
            return BatchRange.unreadable(expectedAfter);
        }
        BatchRangeCodec read = new BatchRangeCodec(start);
        try {
            while (rest.hasRemaining()) {
                read.addEntry(next(rest));
            }
            return new BatchRange(start, read.steps, read.checkpoint, false);
        } catch (IOException | IllegalArgumentException e) {
            return new BatchRange(start, read.steps, read.checkpoint, true);
        }
    }

    private static HistoryEntryProto next(ByteBuffer rest) throws IOException {
        checkArgument(rest.remaining() >= HEADER_BYTES, "expected a header");
        int length = rest.getInt();
        int checksum = rest.getInt();
        checkArgument(length >= 0 && length <= rest.remaining(), "expected a whole entry");
        ByteString body = ByteString.copyFrom(rest, length);
        checkArgument(checksum(body) == checksum, "expected another checksum");
        return BoundedProtoParser.parse(HistoryEntryProto.getDefaultInstance(), body);
    }

    private void addEntry(HistoryEntryProto entry) throws IOException {
        switch (entry.getContentCase()) {
            case BATCH -> addBatch(entry.getBatch());
            case CHECKPOINT -> checkpoint = Optional.of(entry.getCheckpoint());
            case DEFLATED -> {
                try (InflaterInputStream in =
                        new InflaterInputStream(entry.getDeflated().newInput())) {
                    ByteString plain = UnsafeByteOperations.unsafeWrap(in.readNBytes(BYTES_MAX - inflatedBytes));
                    checkArgument(!plain.isEmpty() && in.read() < 0, "expected batches within the limit");
                    inflatedBytes += plain.size();
                    BoundedProtoParser.parse(HistoryBatchesProto.getDefaultInstance(), plain)
                            .getBatchesList()
                            .forEach(this::addBatch);
                }
            }
            case START, CONTENT_NOT_SET -> throw new IOException("expected a batch or a checkpoint");
        }
    }

    private void addBatch(HistoryBatchProto encoded) {
        envelopes += Math.max(1, encoded.getEnvelopesCount());
        checkArgument(envelopes <= ENVELOPES_MAX, "expected fewer envelopes");
        Batch batch = Batch.of(encoded.getEnvelopesList());
        Digest root = new Digest(encoded.getRoot());
        List<Breaker> breakers = encoded.getBreakersList().stream()
                .map(bytes -> OpenBreakers.CODEC
                        .tryDecode(bytes)
                        .orElseThrow(() -> new IllegalArgumentException("expected a breaker")))
                .toList();
        end = end.next(batch, root, encoded.getLeafCount(), breakers);
        steps.add(new BatchRange.Step(
                batch,
                root,
                encoded.getLeafCount(),
                breakers,
                encoded.hasDecision() ? MessageCodec.decodeCertificate(encoded.getDecision()) : Optional.empty(),
                end));
    }
}
