package org.kingcobra.fusion.service;

import java.time.Duration;

/** The limits of the service's state, and the costs of its commands. docs/reference/limits-and-costs.md gives the totals. */
final class FusionLimits {
    private FusionLimits() {}

    /** The most sensors in a channel. */
    static final int SENSORS_PER_CHANNEL_MAX = 1_024;
    /** The most characters in the name of a channel or a sensor. */
    static final int NAME_LENGTH_MAX = 64;
    /** The most characters in the name of a unit. */
    static final int UNIT_LENGTH_MAX = 32;

    /** The most decimals of a unit, because 10^18 is the largest power of ten in a {@code long}. */
    static final int SCALE_MAX = 18;

    static final long ROUND_MAX = 1L << 62;

    /** The longest period, the longest grace period, and the most that outages add to a grace period. */
    static final Duration SPAN_MAX = Duration.ofDays(7);

    /** A round takes readings this long before it begins, because agreed time may lag so far behind a correct clock. */
    static final Duration CLOCK_LEAD = Duration.ofSeconds(5);

    /** The most readings in a channel's kept results. The open rounds of a channel with a period can hold as many. */
    static final int STORED_READINGS_PER_CHANNEL = 32_768;

    /** The most results that a channel keeps for queries. */
    static final int KEPT_RESULTS_MAX = 2_048;

    /**
     * The most readings in the kept results of one owner's channels, which share them equally. So old results do not
     * fill the storage.
     */
    static final int SHARED_STORED_READINGS = 1 << 19;

    /** The fewest results that a channel keeps, however many channels its owner has. */
    static final int KEPT_RESULTS_MIN = 16;

    /** The most retained events of all channels together. */
    static final int RETAINED_EVENTS = 100_000;

    /** The largest size of all retained events. */
    static final long RETAINED_BYTES = 64L << 20;

    /** The most readings in the open rounds of a channel without a period. One command can close them all. */
    static final int OPEN_READINGS_PER_CHANNEL = 4_096;

    /** The most open rounds of a channel. */
    static final int OPEN_ROUNDS_MAX = 256;

    /**
     * This many rounds of each channel may wait for the listener of its service, even if other accounts have filled
     * the storage.
     */
    static final int UNHEARD_ROUNDS_MIN = 256;

    /**
     * A timer or a submission closes no further round after this many readings (sensors times rounds). That leaves
     * work for accusations.
     */
    static final int READINGS_CLOSED_AT_ONCE = 1_024;

    // Steps of work beside the changes of state, as CommandCostsIT measures them.

    /** The cost of hashing, indexing and copying the rules of a channel, without its sensors. */
    static final int CHANNEL_STEPS = 3_000;

    /** The same cost for each sensor. */
    static final int RULE_STEPS = 120;

    /** The cost of looking up one reading or round of a command. */
    static final int LOOK_UP_STEPS = 200;

    /** The cost of fusing or encoding one reading of a round. */
    static final int READING_STEPS = 50;

    /** The cost of encoding and publishing a round, or of answering with a record, without the readings. */
    static final int ANSWER_STEPS = 1_000;

    /** The cost of verifying a signature. */
    static final int SIGNATURE_STEPS = 10_000;

    /** How many rounds, from the first that is not closed, take readings; fewer where there are many sensors. */
    static int openRoundsMax(int sensors) {
        return Math.min(OPEN_ROUNDS_MAX, OPEN_READINGS_PER_CHANNEL / sensors);
    }

    /**
     * How many results are kept beside those of rounds that may still be open. Results with more sensors are larger, so
     * fewer are kept. Fewer are also kept if the owner has many channels.
     */
    static int keptResultsMax(int sensors, int channels) {
        int readings = Math.min(STORED_READINGS_PER_CHANNEL, SHARED_STORED_READINGS / channels);
        return Math.clamp(readings / sensors, KEPT_RESULTS_MIN, KEPT_RESULTS_MAX);
    }

    /** How many rounds of a channel with a period its grace may cover. The storage quota limits overdue rounds. */
    static int openPeriodsMax(int sensors) {
        return Math.min(OPEN_ROUNDS_MAX, STORED_READINGS_PER_CHANNEL / sensors);
    }

    /** The cost of creating and storing a configuration. */
    static long ruleSteps(int sensors) {
        return CHANNEL_STEPS + (long) sensors * RULE_STEPS;
    }

    /** The cost of fusing a round, and of encoding it with its regions. */
    static long roundSteps(int sensors) {
        return ANSWER_STEPS + (long) sensors * READING_STEPS;
    }
}
