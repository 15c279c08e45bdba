package org.kingcobra.bft.internal.bftsmart;

import java.util.Optional;
import java.util.function.Predicate;

/** External validity of a proposed value: every envelope in it is well-formed, rightly named, and one that this replica admits. */
final class Validity {
    private final ArtifactBatch.Limits limits;
    private final RequestPool pool;
    private final Predicate<byte[]> admits;

    Validity(ArtifactBatch.Limits limits, RequestPool pool, Predicate<byte[]> admits) {
        this.limits = limits;
        this.pool = pool;
        this.admits = admits;
    }

    boolean holdsFor(byte[] value) {
        Optional<ArtifactBatch> batch = ArtifactBatch.parse(value, limits);
        return batch.isPresent() && batch.get().slices().stream().allMatch(this::holdsFor);
    }

    private boolean holdsFor(ArtifactBatch.Slice slice) {
        return pool.knows(slice) || (slice.isNamedRightly() && (slice.isNoOp() || admits.test(slice.envelope())));
    }
}
