package org.kingcobra.bft.internal.message;

import org.kingcobra.bft.model.Digest;

/**
 * Identifies a large message without carrying its contents: a client request, a proposal, a batch or a range of
 * decisions. A replica announces such a message with HAVE, and a peer requests it with WANT. See rule 24 in
 * {@code docs/internals/protocol.md}.
 *
 * @param first its first sequence; for an envelope, the next sequence that its holder will execute
 * @param last its last sequence
 * @param digest of the envelope or the batch; zero for decisions
 */
public record MessageBodyId(Kind kind, long first, long last, Digest digest) {
    /** Timers allow for links that carry this little: 8 Mbit/s. */
    private static final long SLOWEST_BYTES_PER_MICRO = 1;

    /** The message that answers a WANT. The order is that of the wire. */
    public enum Kind {
        FORWARD,
        PROPOSE,
        FOUND_BATCH,
        DECIDED
    }

    public MessageBodyId(Kind kind, long sequence, Digest digest) {
        this(kind, sequence, sequence, digest);
    }

    public static MessageBodyId decisions(long first, long last) {
        return new MessageBodyId(Kind.DECIDED, first, last, Digest.ZERO);
    }

    /** The time in which the slowest link that timers allow for carries these bytes. */
    public static long transitMicros(long bytes) {
        return bytes / SLOWEST_BYTES_PER_MICRO;
    }

    /** Whether both name the same envelope, or share a sequence. */
    public boolean overlaps(MessageBodyId other) {
        if (kind == Kind.FORWARD || other.kind == Kind.FORWARD) {
            return kind == other.kind && digest.equals(other.digest);
        }
        return first <= other.last && other.first <= last;
    }
}
