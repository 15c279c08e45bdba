package org.kingcobra.bft.internal.message;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import org.kingcobra.bft.internal.util.Wire;
import org.kingcobra.bft.internal.wire.AcceptedProto;
import org.kingcobra.bft.internal.wire.DecidedProto;
import org.kingcobra.bft.internal.wire.ExecutedProto;
import org.kingcobra.bft.internal.wire.LogRecordProto;
import org.kingcobra.bft.internal.wire.WroteProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.FormatVersion;

/** Log records as bytes. Decoding is total: a record, or nothing. */
public final class LogRecordCodec {
    private LogRecordCodec() {}

    /** In the newest version. */
    public static ByteString encode(LogRecord entry) {
        return encode(entry, FormatVersion.NEWEST);
    }

    public static ByteString encode(LogRecord entry, FormatVersion version) {
        return entry.match(new Encoder(version)).build().toByteString();
    }

    /** Reads every version. */
    public static Optional<LogRecord> decode(ByteString bytes) {
        try { // A copy, because a slice would keep its whole segment in memory.
            return Optional.of(decode(Wire.parse(
                    LogRecordProto.getDefaultInstance(), ByteString.copyFrom(bytes.asReadOnlyByteBuffer()))));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static LogRecord decode(LogRecordProto entry) {
        return switch (entry.getRecordCase()) {
            case WROTE -> wrote(entry.getWrote());
            case ACCEPTED -> accepted(entry.getAccepted());
            case STOPPED -> new LogRecord.Stopped(WireParts.vote(entry.getStopped()));
            case LED -> new LogRecord.Led(WireParts.slot(entry.getLed()));
            case ENTERED -> new LogRecord.Entered(WireParts.slot(entry.getEntered()));
            case ENTERED_BY -> new LogRecord.Entered(WireParts.sync(entry.getEnteredBy()));
            case DECIDED -> decided(entry.getDecided());
            case EXECUTED ->
                new LogRecord.Executed(
                        entry.getExecuted().getSequence(),
                        new Digest(entry.getExecuted().getPreviousHead()),
                        new Digest(entry.getExecuted().getChainHead()));
            case RECORD_NOT_SET -> throw new IllegalArgumentException("expected a record of the log");
        };
    }

    private static LogRecord wrote(WroteProto wrote) {
        Batch batch = WireParts.batch(wrote.getBatch());
        return new LogRecord.Wrote(WireParts.vote(wrote.getWrite(), batch.digest(), FormatVersion.NEWEST), batch);
    }

    private static LogRecord accepted(AcceptedProto accepted) {
        Certificate lock = WireParts.certificate(accepted.getLock());
        return new LogRecord.Accepted(WireParts.vote(accepted.getAccept(), lock.digest(), FormatVersion.NEWEST), lock);
    }

    private static LogRecord decided(DecidedProto decided) {
        if (!decided.hasBatch()) {
            return new LogRecord.Decided(WireParts.certificate(decided.getCertificate()), Optional.empty());
        }
        Batch batch = WireParts.batch(decided.getBatch());
        return new LogRecord.Decided(
                WireParts.certificate(decided.getCertificate(), batch.digest(), FormatVersion.NEWEST), batch);
    }

    private static final class Encoder implements LogRecord.Cases<LogRecordProto.Builder> {
        private final LogRecordProto.Builder encoded = LogRecordProto.newBuilder();
        private final FormatVersion version;

        Encoder(FormatVersion version) {
            this.version = version;
        }

        @Override
        public LogRecordProto.Builder wrote(LogRecord.Wrote entry) {
            return encoded.setWrote(WroteProto.newBuilder()
                    .setWrite(WireParts.encode(entry.write(), entry.batch().digest(), version))
                    .setBatch(WireParts.encode(entry.batch())));
        }

        @Override
        public LogRecordProto.Builder accepted(LogRecord.Accepted entry) {
            return encoded.setAccepted(AcceptedProto.newBuilder()
                    .setAccept(WireParts.encode(entry.accept(), entry.lock().digest(), version))
                    .setLock(WireParts.encode(entry.lock())));
        }

        @Override
        public LogRecordProto.Builder stopped(LogRecord.Stopped entry) {
            return encoded.setStopped(WireParts.encode(entry.stop()));
        }

        @Override
        public LogRecordProto.Builder led(LogRecord.Led entry) {
            return encoded.setLed(WireParts.encode(entry.regency()));
        }

        @Override
        public LogRecordProto.Builder entered(LogRecord.Entered entry) {
            return entry.sync()
                    .map(sync -> encoded.setEnteredBy(WireParts.encode(sync)))
                    .orElseGet(() -> encoded.setEntered(WireParts.encode(entry.regency())));
        }

        @Override
        public LogRecordProto.Builder decided(LogRecord.Decided entry) {
            DecidedProto.Builder decided = DecidedProto.newBuilder()
                    .setCertificate(entry.batch()
                            .map(batch -> WireParts.encode(entry.decision(), batch.digest(), version))
                            .orElseGet(() -> WireParts.encode(entry.decision())));
            entry.batch().ifPresent(batch -> decided.setBatch(WireParts.encode(batch)));
            return encoded.setDecided(decided);
        }

        @Override
        public LogRecordProto.Builder executed(LogRecord.Executed entry) {
            return encoded.setExecuted(ExecutedProto.newBuilder()
                    .setSequence(entry.sequence())
                    .setPreviousHead(entry.previousHead().bytes())
                    .setChainHead(entry.chainHead().bytes()));
        }
    }
}
