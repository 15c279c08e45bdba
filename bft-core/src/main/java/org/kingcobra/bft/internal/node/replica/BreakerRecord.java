package org.kingcobra.bft.internal.node.replica;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.Breaker;

/**
 * What a replica keeps on disk about circuit breakers. It is no part of the log, because another thread must write it while a
 * handler blocks the replica's own.
 *
 * @param vote the ruling without which this replica does not execute that batch
 * @param unlimited the latest slow batches that it may have answered, and on which it therefore never votes
 * @param declined the queries that it no longer runs outside a batch
 */
public record BreakerRecord(
        Digest historyId,
        List<Ruling.Signed> rulings,
        Optional<Ruling> vote,
        List<Long> unlimited,
        List<Declined> declined) {
    /** The name of its file in a replica's folder. */
    public static final String FILE = "breakers";

    /** A query that has hung, and the agreed time at which it gets another chance. */
    public record Declined(Breaker query, long untilMicros) {}

    static BreakerRecord empty(Digest historyId) {
        return new BreakerRecord(historyId, List.of(), Optional.empty(), List.of(), List.of());
    }

    /** The content of its file, which ends with a SHA-256 of the rest. */
    ByteString toFile() {
        ByteString body = RecordCodec.of(BreakerRecord.class).encode(this);
        return body.concat(Digest.of(body).bytes());
    }

    /** Empty if the file is damaged or missing. */
    public static Optional<BreakerRecord> fromFile(ByteString bytes) {
        ByteString body = bytes.substring(0, Math.max(0, bytes.size() - Digest.BYTES));
        return bytes.endsWith(Digest.of(body).bytes())
                ? RecordCodec.of(BreakerRecord.class).tryDecode(body)
                : Optional.empty();
    }
}
