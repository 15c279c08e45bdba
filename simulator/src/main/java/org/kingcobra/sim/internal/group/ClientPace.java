package org.kingcobra.sim.internal.group;

import org.kingcobra.bft.internal.order.OrderSettings;

/**
     * How fast a {@link SimClient} is.
     *
     * @param thinkMeanMicros from one envelope to the next, on average
     * @param retryMicros how long it waits before it sends again; doubles each time
     * @param retryMaxMicros and goes no further
     * @param envelopesInFlight that it awaits at a time
     * @param instances that send its envelopes
     */
    record ClientPace(
            long thinkMeanMicros, long retryMicros, long retryMaxMicros, int envelopesInFlight, int instances) {
        ClientPace withInstances(int other) {
            return new ClientPace(thinkMeanMicros, retryMicros, retryMaxMicros, envelopesInFlight, other);
        }

        /** How long it waits for the answers to a fast read before it asks again. */
        long readMicros() {
            return retryMicros / 8;
        }

        /** Patient enough for a leader to be replaced before it sends again. */
        static ClientPace of(long thinkMeanMicros, OrderSettings settings) {
            long retryMicros = 2 * settings.leaderTimeoutMicros();
            return new ClientPace(thinkMeanMicros, retryMicros, 8 * retryMicros, 2, 1);
        }
    }
