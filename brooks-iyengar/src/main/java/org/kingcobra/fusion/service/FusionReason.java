package org.kingcobra.fusion.service;

import java.util.List;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.Reason;

/**
 * The explanatory messages of the fusion service. The wording may change freely. The constants' names and arguments are
 * part of signed replies, and must never change.
 */
enum FusionReason implements Reason {
    PERIOD_FIXED("the period cannot be changed, because round numbers depend on it: delete the channel, and create it"
            + " again"),
    ROUNDS_CLOSE_BY_TIME("the rounds of this channel close automatically"),
    ALARM_PREMISE("at most {0} of the sensors may be faulty, and an honest one misses the true value with a"
            + " probability of at most 0.34 % in each measurement, whatever came before"),
    CHANNEL_NOT_PUBLIC("customers cannot read this channel: its owner can allow that with SetPublic"),
    NO_SUCH_CHANNEL("no channel has this name: create it first, or use the full name SERVICE/NAME for a service's"
            + " channel. A service must write /NAME for a client's channel"),
    CHANNEL_OF_SERVICE("only the service {0} can change its channel: send a command of {0} that makes this call."
            + " If it has none, add a governed command in a new version, as docs/explanation/fusion.md shows"),
    ALL_EXCLUDED("all sensors would be excluded: include another one first, or delete the channel"),
    HALF_WIDTH_RANGE("expected a half-width from {0} to {1}, got {2}"),
    ROUNDS_UNHEARD(
            "rounds that the service {0} has not heard fill its storage quota: send the reading again later, and check its listener if this lasts"),
    ;

    private final String sentence;

    FusionReason(String sentence) {
        this.sentence = sentence;
    }

    @Override
    public String sentence() {
        return sentence;
    }

    /** Registers these reasons with {@link Statuses}. */
    public static final class Catalog implements Statuses.Catalog {
        @Override
        public List<Reason> reasons() {
            return List.of(values());
        }
    }
}
