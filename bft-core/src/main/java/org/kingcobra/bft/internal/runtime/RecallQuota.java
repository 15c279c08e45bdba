package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.client.Notice;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;

/** Limits the answers that each client gets from memory. A request of 200 bytes can ask for 4 MiB again and again. */
final class RecallQuota {
    private static final long PERIOD_MICROS = 1_000_000;
    /** A smaller answer costs less than the signature check of its request. */
    private static final int FREE_BYTES = 16 << 10;

    private final Map<ClientId, Integer> recalledBytes = new TreeMap<>();
    private long sinceMicros;

    /** The answer, unless the envelope's client has had a full one in this second. That client repeats its request later. */
    Optional<ByteString> within(ByteString envelope, long nowMicros, Supplier<Optional<ByteString>> answer) {
        if (nowMicros - sinceMicros >= PERIOD_MICROS) {
            sinceMicros = nowMicros;
            recalledBytes.clear();
        }
        if (!recalledBytes.isEmpty()
                && recalledBytes.getOrDefault(clientOf(envelope), 0) >= Limits.ENVELOPE_RESULT_BYTES_MAX) {
            return Optional.empty();
        }
        Optional<ByteString> leaf = answer.get();
        leaf.filter(bytes -> bytes.size() > FREE_BYTES)
                .ifPresent(bytes -> recalledBytes.merge(clientOf(envelope), bytes.size(), Integer::sum));
        return leaf;
    }

    /** Padded envelopes share one quota. */
    private static ClientId clientOf(ByteString envelope) {
        return Notice.Busy.of(envelope, "")
                .map(busy -> busy.client().client())
                .orElse(new ClientId(Digest.ZERO.bytes()));
    }
}
