package org.kingcobra.bft.internal.message;

import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;

/**
 * The data that a replica starts from (rules 10 and 11). An incarnation lasts while the replica remembers all its
 * votes. An amnesiac replica draws a new nonce, and votes once a roster holds it.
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
