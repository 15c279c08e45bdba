package org.kingcobra.fusion.service;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.Status;
import org.kingcobra.bft.Statuses;

/**
 * How a fusion command, or one reading or round of it, ended. Refusals of a whole command stand in the order in which they
 * are tested; for single readings see {@link Readings}. Codes are stable on the wire.
 */
public enum FusionStatus implements Status {
    /** The reading counts, the round was closed, the channel exists. */
    ACCEPTED(HostStatus.DONE.code()),

    UNKNOWN_CHANNEL(200),
    CHANNEL_EXISTS(201),
    NOT_THE_OWNER(202),
    /** The owner has as many channels as one may have: delete one. */
    TOO_MANY_CHANNELS(203),
    /** All places are taken by owners who have no less at stake. */
    NO_PLACE_FOR_A_CHANNEL(204),

    // what may be wrong with the rules of a channel
    /** A channel's or sensor's name is not 1 to 64 characters of {@code A-Z a-z 0-9 _ . : -}, or the unit no short text. */
    NAME_IS_ILLEGAL(210),
    SCALE_OUT_OF_RANGE(211),
    NUMBER_OF_SENSORS_OUT_OF_RANGE(212),
    /** Two sensors share a key or a name. */
    SENSOR_LISTED_TWICE(213),
    /** With {@code 2 * tau >= N} the fused bounds would promise nothing (FUSION 4). */
    TAU_NOT_BELOW_HALF_OF_SENSORS(214),
    /** Range or widths are inverted, or no reading could satisfy both. */
    LIMITS_CONTRADICT_EACH_OTHER(215),
    DEADLINE_OUT_OF_RANGE(216),
    FIRST_ROUND_OUT_OF_RANGE(217),

    // submissions as a whole: never held against the sensor
    UNKNOWN_SENSOR(220),
    /** The channel has other rules than those that the reading was signed under: ask for them, and sign again. */
    SIGNED_UNDER_OTHER_RULES(221),

    // one reading, or one round to be closed: the gravest, which stands last, speaks for a command of many
    ROUND_CLOSED(230),
    ROUND_TOO_FAR_AHEAD(231),
    /** The same interval again: no effect. */
    DUPLICATE(232),
    /** The interval breaks the channel's limits: it does not count in the round. */
    BEYOND_THE_LIMITS(233),
    /** The sensor reported something else for this round before. That stands, and this has no effect. */
    FIRST_READING_STANDS(234),

    // questions
    ROUND_STILL_OPEN(240),
    /** Closed so long ago that its result is no longer kept, or skipped by a reconfiguration. */
    ROUND_FORGOTTEN(241),
    /** Closed and kept, but the answer has no room for it: ask again, for fewer rounds. */
    ROUND_LEFT_OUT(242),

    // readings that a sensor signed to a receiver
    SIGNED_TO_SOMEBODY_ELSE(250),
    /** No reading of the sensor counts in the order for that round, or it is no longer kept. Show the reading again once one does. */
    NOTHING_TO_COMPARE(251),
    /** The sensor told the order the same. */
    READINGS_AGREE(252),
    SIGNATURE_DOES_NOT_VERIFY(253);

    /** Names these statuses to {@link Statuses}. */
    public static final class Catalogue implements Statuses.Catalogue {
        @Override
        public List<Status> statuses() {
            return List.of(values());
        }
    }

    private static final ImmutableMap<Integer, FusionStatus> BY_CODE =
            Maps.uniqueIndex(Arrays.asList(values()), FusionStatus::code);

    private final int code;

    FusionStatus(int code) {
        this.code = code;
    }

    /** Empty for a code that is the host's own or of a later version. */
    public static Optional<FusionStatus> of(int code) {
        return Optional.ofNullable(BY_CODE.get(code));
    }

    /** Whether a reading that ended so leaves no trace. */
    public boolean isRejection() {
        return this != ACCEPTED && this != DUPLICATE && this != BEYOND_THE_LIMITS;
    }

    @Override
    public int code() {
        return code;
    }
}
