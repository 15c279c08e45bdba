package org.kingcobra.bft.internal.message;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.kingcobra.bft.model.Digest;

/**
 * The value that one consensus instance decides: a list of signed client requests (envelopes).
 *
 * <p>The batch's digest is computed from the digests of the complete envelopes, so it also covers the clients'
 * signatures. Otherwise a replica that relays a proposal could corrupt a signature, and then accuse the leader of
 * proposing a forged request. See rule 4 in {@code docs/internals/protocol.md}.
 */
public final class Batch {
    /** The batch that fills a sequence for which no value was certified. */
    public static final Batch EMPTY = of(List.of());

    private final ImmutableList<ByteString> envelopes;
    private final ImmutableList<Digest> digests;
    private final Digest digest;
    private final long bytes;

    private Batch(ImmutableList<ByteString> envelopes, ImmutableList<Digest> digests) {
        this.envelopes = envelopes;
        this.digests = digests;
        long sum = 0;
        for (ByteString envelope : envelopes) {
            sum += envelope.size();
        }
        this.bytes = sum;
        this.digest = digestOf(digests);
    }

    /** The digest of a batch whose envelopes have these digests. */
    public static Digest digestOf(List<Digest> envelopes) {
        Digest.Hasher hasher = Digest.hasher().add(envelopes.size());
        envelopes.forEach(hasher::add);
        return hasher.digest();
    }

    public static Batch of(List<ByteString> envelopes) {
        return new Batch(
                ImmutableList.copyOf(envelopes),
                envelopes.stream().map(Digest::of).collect(ImmutableList.toImmutableList()));
    }

    /** Creates a batch of envelopes whose digests are already known. */
    public static Batch of(List<ByteString> envelopes, List<Digest> digests) {
        return new Batch(ImmutableList.copyOf(envelopes), ImmutableList.copyOf(digests));
    }

    /** The batch of those envelopes whose positions match, in the same order. */
    public Batch only(IntPredicate position) {
        List<ByteString> kept = new ArrayList<>(envelopes.size());
        List<Digest> keptDigests = new ArrayList<>(envelopes.size());
        for (int i = 0; i < envelopes.size(); i++) {
            if (position.test(i)) {
                kept.add(envelopes.get(i));
                keptDigests.add(digests.get(i));
            }
        }
        return kept.size() == envelopes.size() ? this : of(kept, keptDigests);
    }

    public List<ByteString> envelopes() {
        return envelopes;
    }

    /** The digest of each envelope. */
    public List<Digest> digests() {
        return digests;
    }

    public boolean isEmpty() {
        return envelopes.isEmpty();
    }

    /** The total size of the envelopes. */
    public long bytes() {
        return bytes;
    }

    public Digest digest() {
        return digest;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Batch batch && batch.digest.equals(digest);
    }

    @Override
    public int hashCode() {
        return digest.hashCode();
    }

    @Override
    public String toString() {
        return "batch " + digest + " of " + envelopes.size();
    }
}
