package org.kingcobra.bft.internal.order;

import com.google.common.collect.ImmutableSortedMap;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.StopDataBody;

/**
 * Determines which batches must be proposed again after a leader change, like the set O in PBFT's NEW-VIEW message.
 *
 * <p>The choice is a pure function of a quorum of STOPDATA (view change) messages, so every replica recomputes it
 * instead of trusting the leader. For each sequence number it selects the decided batch, or else the lock (prepared
 * certificate) of the highest regency, or else an empty batch. Any two quorums share a correct replica, so no batch
 * that may have been decided is missed.
 *
 * <p>Source: Castro and Liskov, OSDI 1999, section 4.4. See rule 5 in {@code docs/internals/protocol.md}.
 *
 * @param executed the highest sequence number that any sender has executed; the choice starts after it
 * @param values the chosen certificate for each later sequence; empty stands for the empty batch
 */
record ReproposalChoice(long executed, SortedMap<Long, Optional<Certificate>> values) {
    ReproposalChoice {
        values = ImmutableSortedMap.copyOfSorted(values);
    }

    static ReproposalChoice of(List<StopDataBody> bodies) {
        long executed = executedBy(bodies);
        TreeMap<Long, Optional<Certificate>> values = new TreeMap<>();
        for (StopDataBody body : bodies) {
            for (Certificate known : body.undecided()) {
                if (known.sequence() > executed) {
                    values.merge(known.sequence(), Optional.of(known), ReproposalChoice::stronger);
                }
            }
        }
        long highest = values.isEmpty() ? executed : values.lastKey();
        for (long sequence = executed + 1; sequence < highest; sequence++) {
            values.putIfAbsent(sequence, Optional.empty());
        }
        return new ReproposalChoice(executed, values);
    }

    /** The highest sequence that any of the senders has executed. */
    static long executedBy(List<StopDataBody> bodies) {
        return bodies.stream().mapToLong(StopDataBody::executedSequence).max().orElse(0);
    }

    /** A decision wins over any lock. Among locks, the highest regency wins. */
    private static Optional<Certificate> stronger(Optional<Certificate> first, Optional<Certificate> second) {
        return rank(first) >= rank(second) ? first : second;
    }

    private static long rank(Optional<Certificate> certificate) {
        return certificate
                .map(known -> known.kind() == SignedKind.ACCEPT
                        ? Long.MAX_VALUE
                        : known.slot().regency())
                .orElse(-1L);
    }

    /** The last chosen sequence. The leader proposes freely after it. */
    long last() {
        return values.isEmpty() ? executed : values.lastKey();
    }
}
