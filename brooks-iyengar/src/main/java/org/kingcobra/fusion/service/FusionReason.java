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
            + " probability of at most 0.27 % in each measurement, whatever came before"),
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
    public static final class Catalogue implements Statuses.Catalogue {
        @Override
        public List<Reason> reasons() {
            return List.of(values());
        }
    }
}
