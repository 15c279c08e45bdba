package org.kingcobra.bft.internal.message;

import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;

/**
 * The voting identity and the recovered protocol state with which a replica starts.
 *
 * <p>A replica remains the same <i>incarnation</i> across restarts for as long as it remembers all its votes. A replica
 * that has lost its log (an <i>amnesiac</i> replica) could contradict those votes. It therefore generates a new random
 * nonce, and votes again only after the group has added that nonce to the {@link Roster}. See rules 10 and 11 in
 * {@code docs/internals/protocol.md}.
 *
 * @param nonce {@link Digest#ZERO} for the first incarnation
 * @param roster the roster that decides the next sequence
 * @param stable the checkpoint of its state; empty for the genesis
 * @param records the log records since that checkpoint, in any order
 */
public record Incarnation(
        Digest nonce,
        Roster roster,
        Optional<Roster> nextRoster,
        Optional<Certificate> stable,
        List<LogRecord> records) {
    public Incarnation {
        records = ImmutableList.copyOf(records);
    }

    /** The incarnation of a replica's first start. */
    public static Incarnation first(int replicas) {
        return new Incarnation(Digest.ZERO, Roster.genesis(replicas), Optional.empty(), Optional.empty(), List.of());
    }

    /** A start without the votes of an earlier incarnation. */
    public static Incarnation amnesiac(int replicas, Digest nonce) {
        return new Incarnation(nonce, Roster.genesis(replicas), Optional.empty(), Optional.empty(), List.of());
    }
}
