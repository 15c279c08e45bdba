package org.kingcobra.bft.internal.execution;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.List;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.Breaker;

/**
 * The batch that the group has decided for one sequence. Its envelopes are exactly as their clients signed them.
 *
 * @param sequence from 1, without gaps
 * @param envelopes encoded {@code SignedEnvelope}s
 * @param digests the digest of each envelope
 * @param breakers the circuit breakers that open before the first envelope runs
 */
public record DecidedBatch(long sequence, List<ByteString> envelopes, List<Digest> digests, List<Breaker> breakers) {
    public DecidedBatch {
        checkArgument(sequence >= 1, "expected a sequence of at least 1, got %s", sequence);
        checkArgument(
                digests.size() == envelopes.size(),
                "expected a digest for each of %s envelopes, got %s",
                envelopes.size(),
                digests.size());
        envelopes = List.copyOf(envelopes);
        digests = List.copyOf(digests);
        breakers = List.copyOf(breakers);
    }

    public DecidedBatch(long sequence, List<ByteString> envelopes, List<Digest> digests) {
        this(sequence, envelopes, digests, List.of());
    }

    public DecidedBatch(long sequence, List<ByteString> envelopes) {
        this(sequence, envelopes, envelopes.stream().map(Digest::of).toList());
    }

    /** The digest of the envelope at a position. */
    public Digest digest(int position) {
        return digests.get(position);
    }

    /**
     * A batch of arrays.
     *
     * @param envelopes that nobody changes any more
     */
    public static DecidedBatch wrapping(long sequence, List<byte[]> envelopes) {
        return new DecidedBatch(
                sequence,
                envelopes.stream().map(UnsafeByteOperations::unsafeWrap).toList());
    }
}
