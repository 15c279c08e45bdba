package org.kingcobra.sim.internal.group;

import org.kingcobra.bft.internal.order.OrderSettings;

/**
 * The timing of a {@link SimClient}.
 *
 * @param thinkMeanMicros the mean time from one envelope to the next
 * @param retryMicros the time before it sends an envelope again, which doubles each time
 * @param timeoutMicros the timeout of a call, or {@link #NEVER_MICROS}
 * @param envelopesInFlight the most envelopes that it awaits at a time
 * @param instances the number of instances that send its envelopes
 */
public record ClientPace(
        long thinkMeanMicros, long retryMicros, long timeoutMicros, int envelopesInFlight, int instances) {
    /** A timeout beyond the end of any run. An operation that is unanswered at the end is a violation. */
    static final long NEVER_MICROS = Long.MAX_VALUE / 4;

    /** A timeout so short that the client limits, sheds and withdraws its calls under load. */
    public ClientPace withShortTimeout() {
        return new ClientPace(thinkMeanMicros, retryMicros, 2 * retryMicros, envelopesInFlight, instances);
    }

    public ClientPace withInstances(int other) {
        return new ClientPace(thinkMeanMicros, retryMicros, timeoutMicros, envelopesInFlight, other);
    }

    /** How long it waits for the answers to a fast read before it asks again. */
    public long readMicros() {
        return retryMicros / 8;
    }

    /** A pace that leaves the group time to replace a leader before the client retries. */
    public static ClientPace of(long thinkMeanMicros, OrderSettings settings) {
        long retryMicros = 2 * settings.leaderTimeoutMicros();
        return new ClientPace(thinkMeanMicros, retryMicros, NEVER_MICROS, 2, 1);
    }
}
