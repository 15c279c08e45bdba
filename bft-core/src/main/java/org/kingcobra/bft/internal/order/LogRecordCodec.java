package org.kingcobra.bft.internal.order;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import org.kingcobra.bft.internal.wire.AcceptedProto;
import org.kingcobra.bft.internal.wire.DecidedProto;
import org.kingcobra.bft.internal.wire.LogRecordProto;
import org.kingcobra.bft.internal.wire.WroteProto;

/** Log records as bytes. Decoding is total: a record, or nothing. */
public final class LogRecordCodec {
    private LogRecordCodec() {}

    public static ByteString encode(LogRecord entry) {
        return entry.match(new Encoder()).build().toByteString();
    }

    public static Optional<LogRecord> decode(ByteString bytes) {
        try {
            return Optional.of(decode(LogRecordProto.parseFrom(bytes)));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static LogRecord decode(LogRecordProto entry) {
        return switch (entry.getRecordCase()) {
            case WROTE ->
                new LogRecord.Wrote(
                        WireParts.vote(entry.getWrote().getWrite()),
                        WireParts.batch(entry.getWrote().getBatch()));
            case ACCEPTED ->
                new LogRecord.Accepted(
                        WireParts.vote(entry.getAccepted().getAccept()),
                        WireParts.certificate(entry.getAccepted().getLock()));
            case STOPPED -> new LogRecord.Stopped(WireParts.vote(entry.getStopped()));
            case LED -> new LogRecord.Led(WireParts.slot(entry.getLed()));
            case ENTERED -> new LogRecord.Entered(WireParts.slot(entry.getEntered()));
            case DECIDED ->
                new LogRecord.Decided(
                        WireParts.certificate(entry.getDecided().getCertificate()),
                        entry.getDecided().hasBatch()
                                ? Optional.of(WireParts.batch(entry.getDecided().getBatch()))
                                : Optional.empty());
            case RECORD_NOT_SET -> throw new IllegalArgumentException("expected a record of the log");
        };
    }

    private static final class Encoder implements LogRecord.Cases<LogRecordProto.Builder> {
        private final LogRecordProto.Builder encoded = LogRecordProto.newBuilder();

        @Override
        public LogRecordProto.Builder wrote(LogRecord.Wrote entry) {
            return encoded.setWrote(WroteProto.newBuilder()
                    .setWrite(WireParts.encode(entry.write()))
                    .setBatch(WireParts.encode(entry.batch())));
        }

        @Override
        public LogRecordProto.Builder accepted(LogRecord.Accepted entry) {
            return encoded.setAccepted(AcceptedProto.newBuilder()
                    .setAccept(WireParts.encode(entry.accept()))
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
            return encoded.setEntered(WireParts.encode(entry.regency()));
        }

        @Override
        public LogRecordProto.Builder decided(LogRecord.Decided entry) {
            DecidedProto.Builder decided = DecidedProto.newBuilder().setCertificate(WireParts.encode(entry.decision()));
            entry.batch().ifPresent(batch -> decided.setBatch(WireParts.encode(batch)));
            return encoded.setDecided(decided);
        }
    }
}
