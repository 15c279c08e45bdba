package org.kingcobra.mac;

import com.google.common.math.LongMath;
import java.util.Optional;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.SpaceRoots;
import org.kingcobra.bft.state.StateSpace;

/**
 * Computes the Merkle roots of the ledger's collections when a client's command requires a proof.
 *
 * <p>The computation hashes every state page that has changed since the last computation, which takes up to 16 ms for a
 * million coins. The command's work budget is charged for all pages, changed or not, so that one client cannot delay
 * another. If the ledger is too large for that charge, all clients share a rate limit of one computation per second.
 */
final class StateRootProofs {
    /** The agreed time between two computations that are not paid for in full. */
    static final long INTERVAL_MICROS = 1_000_000;
    /**
     * The most steps that a client pays. Together with the longest trail, this fits into a client's share of a batch.
     */
    static final long STEPS_MAX = 3 << 19;

    private final StateSpace space;
    private final ReplicatedCell<Long> nextMicros;

    StateRootProofs(StateSpace space) {
        this.space = space;
        nextMicros = space.cell("openings.next", Codec.LONG, 0L);
    }

    /**
     * Returns the roots after this command, provided that it changes nothing else.
     *
     * @param steps the cost of hashing the whole state, of which the client has paid at most {@link #STEPS_MAX}
     * @return empty if the client has paid only a part, and the last computation was less than {@link #INTERVAL_MICROS}
     *     ago
     */
    Optional<SpaceRoots> open(long nowMicros, long steps) {
        if (steps <= STEPS_MAX) {
            return Optional.of(space.roots());
        }
        if (nowMicros < nextMicros.get()) {
            return Optional.empty();
        }
        if (nowMicros > 0) { // Before the first agreed time there is no interval to wait for.
            nextMicros.set(LongMath.saturatedAdd(nowMicros, INTERVAL_MICROS));
        }
        return Optional.of(space.roots());
    }

    /** The current roots. */
    SpaceRoots now() {
        return space.roots();
    }
}
