package org.kingcobra.bft.internal.message;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import org.kingcobra.bft.model.Digest;

/**
 * Records which {@link Incarnation} of each replica may vote on a range of sequence numbers.
 *
 * <p>The roster is part of the replicated state. A replica that has lost its log returns as a new incarnation in a
 * later roster. It therefore never votes twice on the same sequence number. See rules 11 and 17 in
 * {@code docs/internals/protocol.md}.
 *
 * @param membership the id of the membership, from 0
 * @param firstSequence the first sequence that it decides; it ends where the next one begins
 * @param incarnations the nonce for each replica id; {@link Digest#ZERO} for a first incarnation
 * @param configuredAt the first sequence of its configuration; 0 for the genesis
 * @param skipped the voters that do not lead (rule 21)
 */
public record Roster(
        long membership, long firstSequence, List<Digest> incarnations, long configuredAt, List<Integer> skipped) {
    /** The placeholder for a learner or standby that has not joined yet. No incarnation has this nonce. */
    public static final Digest NOT_JOINED = Digest.of(ByteString.copyFromUtf8("kingcobra not joined"));

    public Roster {
        incarnations = ImmutableList.copyOf(incarnations);
        skipped = ImmutableList.copyOf(skipped);
    }

    /** The roster before the first batch. */
    public static Roster genesis(int replicas) {
        return new Roster(0, 1, Collections.nCopies(replicas, Digest.ZERO), 0, List.of());
    }

    public boolean holds(int replicaId, Digest incarnation) {
        return replicaId < incarnations.size() && incarnations.get(replicaId).equals(incarnation);
    }
}
