package org.kingcobra.fusion.service;

import org.kingcobra.bft.state.Leases;

/** What bounds everything that grows in the service's state, and what commands cost. docs/costs.md adds it up. */
final class FusionLimits {
    private FusionLimits() {}

    private static final long DAY_MICROS = 86_400_000_000L;

    /**
     * Places for channels: 256 in all, 32 an owner. A channel that nobody uses for 30 days lapses; after one day without use its place may
     * go to another owner with as much at stake.
     */
    static final Leases.Terms CHANNEL_LEASES = new Leases.Terms(256, 32, 30 * DAY_MICROS, DAY_MICROS);

    static final int SENSORS_PER_CHANNEL_MAX = 1_024;
    static final int NAME_LENGTH_MAX = 64;
    static final int UNIT_LENGTH_MAX = 32;

    /** Powers of ten that a long can hold. */
    static final int SCALE_MAX = 18;

    static final long ROUND_MAX = 1L << 62;

    /** A week: a round that waits for its last sensors longer than that is of no use, and it must end before its channel lapses. */
    static final long DEADLINE_MICROS_MAX = 7 * DAY_MICROS;

    /** Readings that the open rounds of one channel hold at most. One command can close them all. */
    static final int OPEN_READINGS_PER_CHANNEL = 4_096;

    static final int OPEN_ROUNDS_MAX = 256;

    /** One deadline begins no further round after this many sensors times rounds. That leaves work for accusations. */
    static final int READINGS_CLOSED_PER_TIMER = 1_024;

    /**
     * The other limits allow about 800 MB as the kit counts, and one client may hold half of the capacity. So no sensor is
     * refused for the bytes of others.
     */
    static final long CAPACITY_BYTES = 2L << 30;

    // Steps of work beside the changes of state, as CommandCostsIT measures them.

    /** To digest, index and copy the rules of a channel, beside its sensors. */
    static final int CHANNEL_STEPS = 3_000;

    /** The same for one sensor. */
    static final int RULE_STEPS = 120;

    /** To look up one reading or round that a command names. */
    static final int LOOK_UP_STEPS = 200;

    /** To fuse or encode one reading of a round. */
    static final int READING_STEPS = 50;

    /** To encode and publish a round, or to answer with a record, beside its readings. */
    static final int ANSWER_STEPS = 1_000;

    /** To check a signature. */
    static final int SIGNATURE_STEPS = 10_000;

    /** How many rounds, from the first that is not closed, take readings; fewer where there are many sensors. */
    static int openRoundsMax(int sensors) {
        return Math.min(OPEN_ROUNDS_MAX, OPEN_READINGS_PER_CHANNEL / sensors);
    }

    /** How many results are kept, beside those of rounds that may still be open: the more sensors, the longer each may be. */
    static int keptResultsMax(int sensors) {
        return 2 * openRoundsMax(sensors);
    }

    /** To make and keep a whole configuration. */
    static long ruleSteps(int sensors) {
        return CHANNEL_STEPS + (long) sensors * RULE_STEPS;
    }

    /** To fuse a round and to encode it with its regions. */
    static long roundSteps(int sensors) {
        return ANSWER_STEPS + (long) sensors * READING_STEPS;
    }
}
