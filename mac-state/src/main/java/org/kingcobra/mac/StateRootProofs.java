package org.kingcobra.mac;

import com.google.common.math.LongMath;
import java.util.Optional;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.SpaceRoots;
import org.kingcobra.bft.state.StateSpace;

/**
 * Opens the root of the ledger's state for clients that ask in a command. That digests every page that changed since the last time: up
 * to 16 ms for a million coins. The client that asks pays for all pages, changed or not, so no client delays another. In a ledger too
 * large for that, it is done once a second for all clients together.
 */
final class StateRootProofs {
    /** Agreed time between two openings that are not paid for in full. */
    static final long INTERVAL_MICROS = 1_000_000;
    /** What an opening costs its client at most, in steps of work: with the longest trail, it fits a client's share of a batch. */
    static final long STEPS_MAX = 3 << 19;

    private final StateSpace space;
    private final ReplicatedCell<Long> nextMicros;

    StateRootProofs(StateSpace space) {
        this.space = space;
        nextMicros = space.cell("openings.next", Codec.LONG, 0L);
    }

    /**
     * The roots as this command leaves them, if it changes nothing else.
     *
     * @param steps what it takes to digest the whole state, of which the client has paid {@link #STEPS_MAX} at most
     * @return empty if that is not all of it, and the last time was less than {@link #INTERVAL_MICROS} ago
     */
    Optional<SpaceRoots> open(long nowMicros, long steps) {
        if (steps <= STEPS_MAX) {
            return Optional.of(space.roots());
        }
        if (nowMicros < nextMicros.get()) {
            return Optional.empty();
        }
        if (nowMicros > 0) { // before the first agreed time there is no interval to wait for
            nextMicros.set(LongMath.saturatedAdd(nowMicros, INTERVAL_MICROS));
        }
        return Optional.of(space.roots());
    }

    /** The roots as they are. */
    SpaceRoots now() {
        return space.roots();
    }
}
