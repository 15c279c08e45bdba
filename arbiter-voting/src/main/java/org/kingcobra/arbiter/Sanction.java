package org.kingcobra.arbiter;

import org.kingcobra.bft.model.ClientId;

/**
 * What was done to somebody.
 *
 * @param amount of money that was taken, for a fine
 * @param untilMicros agreed time at which a refusal ends by itself; {@link OpenCase#CLOCK_UNKNOWN} if there was none yet
 */
public record Sanction(ClientId target, Kind kind, long amount, long untilMicros) {
    /** The kinds, in the order in which they are carried out. */
    public enum Kind {
        /** Money is taken, and nobody gets it. */
        FINE,
        /** Commands to the market and joint transactions are refused, for a term. */
        REFUSAL,
        /** No arbiter any more, unless the authority enrols them again. */
        STRIKE_OFF,
        /** Made known, and nothing else: a faulty replica is repaired, not punished. */
        REPORTED_FAULTY
    }

    public static Sanction fine(ClientId target, long amount) {
        return new Sanction(target, Kind.FINE, amount, 0);
    }

    public static Sanction refusal(ClientId target, long untilMicros) {
        return new Sanction(target, Kind.REFUSAL, 0, untilMicros);
    }

    public static Sanction of(Kind kind, ClientId target) {
        return new Sanction(target, kind, 0, 0);
    }
}
