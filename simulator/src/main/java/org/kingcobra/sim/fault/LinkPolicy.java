package org.kingcobra.sim.fault;

import static com.google.common.base.Preconditions.checkArgument;

/**
 * The delays and faults of all links. Probabilities are in parts per million.
 *
 * @param delayLeastMicros the least delay of a message
 * @param delayMeanMicros the mean of an exponential delay that is added to the least one
 */
public record LinkPolicy(
        long delayLeastMicros, long delayMeanMicros, int lossPpm, int duplicationPpm, int corruptionPpm) {
    public static final int MILLION = 1_000_000;

    /** The limit for both delays, one minute. A random delay is at most 64 times the mean. */
    public static final long DELAY_MAX_MICROS = 60_000_000;

    public static final LinkPolicy RELIABLE = new LinkPolicy(200, 300, 0, 0, 0);

    public LinkPolicy {
        checkDelay(delayLeastMicros);
        checkDelay(delayMeanMicros);
        checkProbability(lossPpm);
        checkProbability(duplicationPpm);
        checkProbability(corruptionPpm);
    }

    /** The policy that has the worse value of the two in each field. */
    public LinkPolicy and(LinkPolicy other) {
        return new LinkPolicy(
                Math.max(delayLeastMicros, other.delayLeastMicros),
                Math.max(delayMeanMicros, other.delayMeanMicros),
                Math.max(lossPpm, other.lossPpm),
                Math.max(duplicationPpm, other.duplicationPpm),
                Math.max(corruptionPpm, other.corruptionPpm));
    }

    private static void checkDelay(long micros) {
        checkArgument(
                micros >= 0 && micros <= DELAY_MAX_MICROS,
                "expected a delay of 0 to %s us, got %s",
                DELAY_MAX_MICROS,
                micros);
    }

    private static void checkProbability(int ppm) {
        checkArgument(ppm >= 0 && ppm <= MILLION, "expected 0 to %s parts of a million, got %s", MILLION, ppm);
    }
}
