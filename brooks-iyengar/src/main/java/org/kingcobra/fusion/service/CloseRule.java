package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;

/**
 * What closes a round beside its channel's owner, who always may.
 *
 * @param whenComplete as soon as every sensor has reported
 * @param deadlineMicros this much agreed time after the (tau + 1)-th sensor reported, so that faulty sensors alone can let no round
 *     expire; earlier rounds that are still open close with it; 0 for no deadline
 */
public record CloseRule(boolean whenComplete, long deadlineMicros) {
    public static final CloseRule BY_OWNER = new CloseRule(false, 0);
    public static final CloseRule WHEN_COMPLETE = new CloseRule(true, 0);

    public CloseRule {
        checkArgument(
                deadlineMicros >= 0 && deadlineMicros <= FusionLimits.DEADLINE_MICROS_MAX,
                "expected a deadline from 0 to 7 days, got %s us",
                deadlineMicros);
    }

    public static CloseRule completeOrAfter(long deadlineMicros) {
        return new CloseRule(true, deadlineMicros);
    }

    boolean hasDeadline() {
        return deadlineMicros > 0;
    }
}
