package org.kingcobra.fusion.service;

import java.util.Collections;
import java.util.List;
import org.apiguardian.api.API;
import org.kingcobra.bft.RefusedException;

/**
 * The reasons why a fusion request is refused, and the outcomes of individual readings and rounds. Answers encode an
 * outcome by its ordinal, so new constants must be added at the end.
 */
@API(status = API.Status.STABLE)
public enum FusionStatus {
    /** The reading counts, or the round's result is in the answer. It is never a reason to refuse. */
    ACCEPTED,

    /** No channel has this name. A client must use the full name of a service's channel. */
    UNKNOWN_CHANNEL,
    /** The namespace of the calling service, or that of all clients, already has a channel of this name. */
    CHANNEL_EXISTS,
    /** Only the service or the client that created a channel may change or delete it. */
    NOT_THE_OWNER,

    // A submission as a whole. Neither is held against the sensor.
    /** The key or the name is not that of a sensor of this channel. */
    UNKNOWN_SENSOR,
    /** The channel has other rules than those that the reading was signed under: ask for them, and sign again. */
    SIGNED_UNDER_OTHER_RULES,

    // One reading, or one round to be closed, in ascending gravity.
    /** The round takes no more readings: send values sooner, or lengthen the grace. */
    ROUND_CLOSED,
    /** The round begins over five seconds after agreed time, or too many rounds before it wait for the owner. */
    ROUND_TOO_FAR_AHEAD,
    /** The sensor has already submitted this interval. The repetition has no effect. */
    DUPLICATE,
    /** The interval breaks the channel's limits. It is the sensor's reading for the round, and does not count. */
    BEYOND_THE_LIMITS,
    /** The sensor has already submitted another interval for this round. The first one stands. */
    FIRST_READING_STANDS,

    // Queries.
    /** The round has no result yet. */
    ROUND_STILL_OPEN,
    /** The round's result is no longer kept, or the round was skipped: by new rules, or for lack of any reading. */
    ROUND_FORGOTTEN,

    // Readings that a sensor signed to a receiver.
    /** Only the receiver of a signed reading may show it. */
    SIGNED_TO_SOMEBODY_ELSE,
    /**
     * No reading of the sensor counts in the group for that round, or it is no longer kept. Show the reading again once
     * one does.
     */
    NOTHING_TO_COMPARE,
    /** The signed reading equals the one that counts in the group. */
    READINGS_AGREE,
    /** The signature is not that of the sensor's key on this reading. */
    SIGNATURE_DOES_NOT_VERIFY,

    // Channels with a period.
    /** The value has no signature, and the client does not sign for its sensor. */
    NOT_THE_SENSORS_KEY,
    /** The value names another unit than the channel's. Nothing is converted. */
    OTHER_UNIT,
    /** The channel lacks a period or a half-width: submit intervals for numbered rounds. */
    TAKES_NO_VALUES,
    /** Neither new rules nor the owner can change when the rounds of a channel end. */
    PERIOD_IS_FIXED,
    /** The value is marked as held, but its sensor is not bridged. Such a sensor must measure in each round. */
    HOLD_NEEDS_A_BRIDGE,

    // The owner's corrections.
    /** The owner has excluded the sensor, so its reading is dropped. */
    SENSOR_EXCLUDED,
    /** A channel needs at least one sensor that is not excluded. */
    NO_SENSOR_LEFT,
    /** The half-width is finer than the channel's scale, or too large for it. */
    HALF_WIDTH_OUT_OF_RANGE,

    /** The key that signed the reading was replaced or revoked, so its signature neither counts nor accuses the sensor. */
    SIGNER_REVOKED;

    /** Refuses a command, for its gravest reason, unless one of its readings or rounds has taken effect. */
    static void requireEffect(List<FusionStatus> outcomes) {
        RefusedException.unless(
                outcomes.contains(ACCEPTED) || outcomes.contains(BEYOND_THE_LIMITS), Collections.max(outcomes));
    }
}
