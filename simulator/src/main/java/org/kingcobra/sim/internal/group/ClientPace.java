package org.kingcobra.sim.internal.group;

import org.kingcobra.bft.internal.order.OrderSettings;

/**
 * The timing of a {@link SimClient}.
 *
 * @param thinkMeanMicros the mean time from one envelope to the next
 * @param retryMicros the time before it sends an envelope again, which doubles each time
 * @param retryMaxMicros the limit of that doubling
 * @param envelopesInFlight the most envelopes that it awaits at a time
 * @param instances the number of instances that send its envelopes
 */
record ClientPace(long thinkMeanMicros, long retryMicros, long retryMaxMicros, int envelopesInFlight, int instances) {
    ClientPace withInstances(int other) {
        return new ClientPace(thinkMeanMicros, retryMicros, retryMaxMicros, envelopesInFlight, other);
    }

    /** How long it waits for the answers to a fast read before it asks again. */
    long readMicros() {
        return retryMicros / 8;
    }

    /** A pace that leaves the group time to replace a leader before the client retries. */
    static ClientPace of(long thinkMeanMicros, OrderSettings settings) {
        long retryMicros = 2 * settings.leaderTimeoutMicros();
        return new ClientPace(thinkMeanMicros, retryMicros, 8 * retryMicros, 2, 1);
    }
}
