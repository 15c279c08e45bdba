package org.kingcobra.demo;

import java.util.Optional;
import org.kingcobra.court.Matter;
import org.kingcobra.court.Verdict;

/** How a member behaves. Each offender begins in the first round. */
enum MemberBehavior {
    HONEST,
    /** An honest seller that is down for some rounds. */
    OUTAGE,
    /** A buyer that signs a payment slip, and moves all its money away before the slip is redeemed. */
    DOUBLE_SPENDER(Verdict.DOUBLE_SPEND),
    /** A sensor that signs one reading for a buyer, and sends another to the group. */
    EQUIVOCATOR(Verdict.SENSOR_EQUIVOCATION),
    /** A seller that delivers wrong goods, contests each dispute, and appeals. */
    CHEAT(Matter.POOR_GOODS),
    /** One of two sellers that serve everybody but one buyer. */
    DENIER(Matter.DENIAL),
    /** A sensor that reads too high. */
    BIASED(Verdict.FALSE_READINGS),
    /** A buyer that disputes each trade with one honest seller, and appeals. */
    RIVAL(Verdict.FALSE_CLAIMS),
    /** An arbiter that always votes against the truth. */
    FALSE_VOTER(Verdict.WRONG_VOTES);

    private final Optional<String> offense;

    MemberBehavior() {
        offense = Optional.empty();
    }

    MemberBehavior(String offense) {
        this.offense = Optional.of(offense);
    }

    /** The court's name for it, if it is an offense. */
    Optional<String> offense() {
        return offense;
    }

    boolean isProvable() {
        return this == DOUBLE_SPENDER || this == EQUIVOCATOR;
    }

    boolean isCorrupt() {
        return this != HONEST && this != OUTAGE;
    }
}
