package org.kingcobra.bft.internal.execution.envelope;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.Envelope.EnvelopeReader;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;

/**
 * Checks envelopes, and caches the valid ones. A check is a pure function of the bytes, so the cache changes only the
 * cost. Not thread-safe.
 */
public final class CheckedEnvelopes implements EnvelopeReader {
    /** The most envelopes that are checked ahead together. A forgery among them wastes at most this many checks. */
    public static final int ROUND_MAX = 64;

    /** A larger envelope is not checked ahead. That bounds the memory of a round, and the bytes that a forgery wastes. */
    public static final int AHEAD_BYTES_MAX = 8 << 10;

    /** Fewer checks are not worth a change of threads. */
    public static final int ROUND_MIN = 4;

    private static final long KEPT_BYTES_MAX = 64L << 20;

    /** Other threads, which only a shell has. */
    @FunctionalInterface
    public interface ParallelChecks {
        /**
         * Begins the checks in order, until one has returned false, and waits for those that it has begun. It throws what a check throws.
         *
         * @return the duration of each check in nanoseconds, or 0 if it did not run
         */
        long[] runWhileTrue(List<BooleanSupplier> checks);
    }

    private final EnvelopeCheck check;
    private final LinkedHashMap<Digest, Envelope> valid = new LinkedHashMap<>();
    private final long keptBytesMax;
    private long keptBytes;
    private Optional<ParallelChecks> parallel = Optional.empty();

    public CheckedEnvelopes(EnvelopeCheck check) {
        this(check, KEPT_BYTES_MAX);
    }

    /** @param keptBytesMax the most memory that the cache may take */
    public CheckedEnvelopes(EnvelopeCheck check, long keptBytesMax) {
        this.check = check;
        this.keptBytesMax = keptBytesMax;
    }

    @Override
    public Decoded<Envelope> check(ByteString bytes, Digest digest) {
        Envelope known = valid.get(digest);
        return known == null ? checkAndKeep(bytes, digest) : Decoded.valid(known);
    }

    /** Enables {@link #checkAhead}. The signature check must be thread-safe. */
    public void checkAheadOn(ParallelChecks threads) {
        parallel = Optional.of(threads);
    }

    /**
     * Fills the cache in parallel, for envelopes that the caller is about to check one by one. It looks at the first {@value
     * #ROUND_MAX}, and gives up at a forgery. No verdict depends on how far it gets.
     *
     * @return the nanoseconds that other threads have spent on an envelope, by its index
     */
    public Map<Integer, Long> checkAhead(List<ByteString> envelopes, List<Digest> digests) {
        if (parallel.isEmpty() || envelopes.size() < ROUND_MIN) {
            return ImmutableMap.of();
        }
        Map<Digest, Integer> unknown = new LinkedHashMap<>();
        for (int i = 0; i < Math.min(envelopes.size(), ROUND_MAX); i++) {
            if (envelopes.get(i).size() <= AHEAD_BYTES_MAX && !valid.containsKey(digests.get(i))) {
                unknown.putIfAbsent(digests.get(i), i);
            }
        }
        if (unknown.size() < ROUND_MIN) {
            return ImmutableMap.of();
        }
        Envelope[] found = new Envelope[ROUND_MAX];
        List<BooleanSupplier> checks = new ArrayList<>();
        unknown.forEach((digest, index) -> checks.add(() -> {
            Decoded<Envelope> verdict = check.check(envelopes.get(index), digest);
            verdict.toOptional().ifPresent(envelope -> found[index] = envelope);
            return verdict.match(envelope -> true, reason -> !reason.equals(EnvelopeCheck.UNSIGNED));
        }));
        long[] nanos = parallel.get().runWhileTrue(checks);
        ImmutableMap.Builder<Integer, Long> spent = ImmutableMap.builder();
        int next = 0;
        for (int index : unknown.values()) {
            Optional.ofNullable(found[index]).ifPresent(this::keep);
            spent.put(index, nanos[next++]);
        }
        return spent.buildOrThrow();
    }

    private Decoded<Envelope> checkAndKeep(ByteString bytes, Digest digest) {
        Decoded<Envelope> found = check.check(bytes, digest);
        found.toOptional().ifPresent(this::keep);
        return found;
    }

    private void keep(Envelope envelope) {
        valid.put(envelope.digest(), envelope);
        keptBytes += envelope.memoryBytes();
        while (keptBytes > keptBytesMax) {
            keptBytes -= valid.pollFirstEntry().getValue().memoryBytes();
        }
    }

    /**
     * The reader for decided batches. It verifies no signature, because a quorum has voted for the batch, and every correct
     * voter has verified it (rule 2). An engine whose voters do not verify must execute with this object itself.
     */
    public EnvelopeReader decided() {
        return (bytes, digest) ->
                parse(bytes, digest).map(Decoded::valid).orElseGet(() -> Decoded.invalid("expected an envelope"));
    }

    /** Drops executed envelopes early, so that the collector need not copy them. */
    public void forget(List<Digest> executed, List<Digest> stillPending) {
        for (Digest digest : executed) {
            Envelope gone = stillPending.contains(digest) ? null : valid.remove(digest);
            keptBytes -= gone == null ? 0 : gone.memoryBytes();
        }
    }

    /** The memory that the cache takes. */
    public long keptBytes() {
        return keptBytes;
    }

    /** The envelope, if the bytes are one. */
    public Optional<Envelope> read(ByteString bytes, Digest digest) {
        return check(bytes, digest).toOptional();
    }

    /** Parses an envelope that was verified earlier, whether or not it is still cached. */
    public Optional<Envelope> parse(ByteString bytes, Digest digest) {
        return Optional.ofNullable(valid.get(digest)).or(() -> check.parse(bytes, digest));
    }

    public boolean isWithinSize(ByteString bytes) {
        return check.isWithinSize(bytes);
    }

    /** As {@link EnvelopeCheck#isForged}. */
    public boolean isForged(ByteString bytes, Digest digest) {
        return !valid.containsKey(digest) && check.isForged(bytes);
    }
}
