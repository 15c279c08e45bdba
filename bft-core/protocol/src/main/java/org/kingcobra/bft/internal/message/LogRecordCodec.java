package org.kingcobra.bft.internal.message;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.wire.AcceptedProto;
import org.kingcobra.bft.internal.wire.DecidedProto;
import org.kingcobra.bft.internal.wire.ExecutedProto;
import org.kingcobra.bft.internal.wire.LogRecordProto;
import org.kingcobra.bft.internal.wire.WroteProto;
import org.kingcobra.bft.model.Digest;

/** Encodes and decodes log records. Decoding never throws: malformed bytes give an empty result. */
public final class LogRecordCodec {
    private LogRecordCodec() {}

    public static ByteString encode(LogRecord entry) {
        LogRecordProto.Builder encoded = LogRecordProto.newBuilder();
        switch (entry) {
            case LogRecord.Wrote(var write, var batch) ->
                encoded.setWrote(WroteProto.newBuilder()
                        .setWrite(ProtoConverters.encode(write, batch.digest()))
                        .setBatch(ProtoConverters.encode(batch)));
            case LogRecord.Accepted(var accept, var lock) ->
                encoded.setAccepted(AcceptedProto.newBuilder()
                        .setAccept(ProtoConverters.encode(accept, lock.digest()))
                        .setLock(ProtoConverters.encode(lock)));
            case LogRecord.Stopped(var stop) -> encoded.setStopped(ProtoConverters.encode(stop));
            case LogRecord.Led(var regency) -> encoded.setLed(ProtoConverters.encode(regency));
            case LogRecord.Entered entered ->
                entered.sync()
                        .ifPresentOrElse(
                                sync -> encoded.setEnteredBy(ProtoConverters.encode(sync)),
                                () -> encoded.setEntered(ProtoConverters.encode(entered.regency())));
            case LogRecord.Decided decided -> {
                DecidedProto.Builder proto = DecidedProto.newBuilder()
                        .setCertificate(decided.batch()
                                .map(batch -> ProtoConverters.encode(decided.decision(), batch.digest()))
                                .orElseGet(() -> ProtoConverters.encode(decided.decision())));
                decided.batch().ifPresent(batch -> proto.setBatch(ProtoConverters.encode(batch)));
                encoded.setDecided(proto);
            }
            case LogRecord.Executed executed ->
                encoded.setExecuted(ExecutedProto.newBuilder()
                        .setSequence(executed.sequence())
                        .setPreviousHead(executed.previousHead().bytes())
                        .setChainHead(executed.chainHead().bytes())
                        .setSteps(executed.steps())
                        .addAllChecksums(executed.checksums()));
        }
        return encoded.build().toByteString();
    }

    public static Optional<LogRecord> decode(ByteString bytes) {
        try { // A copy, because a slice would keep its whole segment in memory.
            return Optional.of(decode(BoundedProtoParser.parse(
                    LogRecordProto.getDefaultInstance(), ByteString.copyFrom(bytes.asReadOnlyByteBuffer()))));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static LogRecord decode(LogRecordProto entry) {
        return switch (entry.getRecordCase()) {
            case WROTE -> wrote(entry.getWrote());
            case ACCEPTED -> accepted(entry.getAccepted());
            case STOPPED -> new LogRecord.Stopped(ProtoConverters.vote(entry.getStopped()));
            case LED -> new LogRecord.Led(ProtoConverters.slot(entry.getLed()));
            case ENTERED -> new LogRecord.Entered(ProtoConverters.slot(entry.getEntered()));
            case ENTERED_BY -> new LogRecord.Entered(ProtoConverters.sync(entry.getEnteredBy()));
            case DECIDED -> decided(entry.getDecided());
            case EXECUTED ->
                new LogRecord.Executed(
                        entry.getExecuted().getSequence(),
                        new Digest(entry.getExecuted().getPreviousHead()),
                        new Digest(entry.getExecuted().getChainHead()),
                        entry.getExecuted().getSteps(),
                        List.copyOf(entry.getExecuted().getChecksumsList()));
            case RECORD_NOT_SET -> throw new IllegalArgumentException("expected a record of the log");
        };
    }

    private static LogRecord wrote(WroteProto wrote) {
        Batch batch = ProtoConverters.batch(wrote.getBatch());
        return new LogRecord.Wrote(ProtoConverters.vote(wrote.getWrite(), batch.digest()), batch);
    }

    private static LogRecord accepted(AcceptedProto accepted) {
        Certificate lock = ProtoConverters.certificate(accepted.getLock());
        return new LogRecord.Accepted(ProtoConverters.vote(accepted.getAccept(), lock.digest()), lock);
    }

    private static LogRecord decided(DecidedProto decided) {
        if (!decided.hasBatch()) {
            return new LogRecord.Decided(ProtoConverters.certificate(decided.getCertificate()), Optional.empty());
        }
        Batch batch = ProtoConverters.batch(decided.getBatch());
        return new LogRecord.Decided(ProtoConverters.certificate(decided.getCertificate(), batch.digest()), batch);
    }
}
