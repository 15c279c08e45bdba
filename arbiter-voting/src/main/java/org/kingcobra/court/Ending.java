package org.kingcobra.court;

import java.util.Optional;
import org.kingcobra.court.CourtCommands.DecideCase;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.Verdict.Outcome;

/**
 * How a case ends.
 *
 * @param countsAs decides the fees, the warranty and the records. It differs from the outcome only for a split
 * @param reason the authority's explanation, if it has decided
 */
record Ending(Outcome outcome, int claimantPercent, Outcome countsAs, Optional<String> reason) {
    static final int WHOLE = 100;

    static Ending of(Outcome outcome) {
        return new Ending(outcome, outcome.isForClaimant() ? WHOLE : 0, outcome, Optional.empty());
    }

    /** A litigant must not escape a defeat by a split. It has seen the votes and has agreed, so this frames nobody. */
    static Ending agreed(CourtCase open, int claimantPercent) {
        Outcome countsAs = Outcome.SPLIT;
        if (2 * claimantPercent > WHOLE
                || open.panels().stream().anyMatch(panel -> lead(panel) > 0 || open.isWonByClaimant(panel))) {
            countsAs = Outcome.CONCEDED;
        } else if (open.panels().stream().anyMatch(panel -> lead(panel) < 0)) {
            countsAs = Outcome.ABANDONED;
        }
        return new Ending(Outcome.SPLIT, claimantPercent, countsAs, Optional.empty());
    }

    private static int lead(Panel panel) {
        return panel.count(Vote.UPHOLD) - panel.count(Vote.REJECT);
    }

    static Ending ordered(DecideCase order) {
        int percent = order.claimantPercent();
        Outcome outcome = switch (percent) {
            case 0 -> Outcome.DISMISSED;
            case WHOLE -> Outcome.AWARDED;
            default -> Outcome.SPLIT;
        };
        Outcome countsAs = 2 * percent > WHOLE ? Outcome.AWARDED : outcome;
        return new Ending(outcome, percent, countsAs, Optional.of(order.reason()));
    }

    /** A percentage of an amount, rounded down. It cannot overflow. */
    static long share(long amount, int percent) {
        return amount / WHOLE * percent + amount % WHOLE * percent / WHOLE;
    }
}
