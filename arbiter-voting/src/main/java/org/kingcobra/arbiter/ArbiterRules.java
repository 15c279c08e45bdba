package org.kingcobra.arbiter;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.arbiter.tally.PanelSize;
import org.kingcobra.arbiter.tally.Standards;
import org.kingcobra.bft.model.ClientId;

/**
 * How a group's arbiters work; the same on every replica.
 *
 * @param authority keeps the roll, and lifts sentences
 * @param openComplaintsMax cases that one complainant may have open
 */
public record ArbiterRules(
        ClientId authority, Standards standards, Windows windows, Fines fines, int openComplaintsMax) {
    private static final long MINUTE_MICROS = 60_000_000;
    private static final long MONTH_MICROS = 30 * 24 * 60 * MINUTE_MICROS;

    public ArbiterRules {
        checkArgument(openComplaintsMax >= 1, "expected a quota of at least 1, got %s", openComplaintsMax);
    }

    /**
     * Panels that withstand {@code corrupt} arbiters, a minute for evidence and ten seconds for every other step; who is refused service is
     * served again after 30 days.
     */
    public static ArbiterRules usual(ClientId authority, int corrupt) {
        return new ArbiterRules(
                authority,
                Standards.usual(new PanelSize(corrupt)),
                new Windows(MINUTE_MICROS, MINUTE_MICROS / 6, MINUTE_MICROS / 6, 60 * MINUTE_MICROS),
                new Fines(10, 5, 3),
                4);
    }

    public ArbiterRules with(Windows other) {
        return new ArbiterRules(authority, standards, other, fines, openComplaintsMax);
    }

    public ArbiterRules with(Fines other) {
        return new ArbiterRules(authority, standards, windows, other, openComplaintsMax);
    }

    public PanelSize panel() {
        return standards.panel();
    }

    /**
     * How long things take, in agreed time.
     *
     * @param lotteryMicros for each of its two steps
     * @param votingMicros for each of its two steps
     * @param reopenMicros after a verdict that convicted nobody, before the same charge is heard again; evidence that services find
     *     meanwhile is kept for then
     * @param refusalMicros how long a convicted client is refused service, and how long alarms count that are too few for a case
     */
    public record Windows(
            long gatheringMicros, long lotteryMicros, long votingMicros, long reopenMicros, long refusalMicros) {
        public Windows {
            checkArgument(
                    gatheringMicros > 0
                            && lotteryMicros > 0
                            && votingMicros > 0
                            && reopenMicros > 0
                            && refusalMicros > 0,
                    "expected windows of at least one microsecond");
        }

        /** With sentences of 30 days. */
        public Windows(long gatheringMicros, long lotteryMicros, long votingMicros, long reopenMicros) {
            this(gatheringMicros, lotteryMicros, votingMicros, reopenMicros, MONTH_MICROS);
        }

        long after(CaseStage stage) {
            return switch (stage) {
                case GATHERING -> gatheringMicros;
                case SEALING_CONTRIBUTIONS, OPENING_CONTRIBUTIONS -> lotteryMicros;
                case SEALING_VOTES, OPENING_VOTES -> votingMicros;
            };
        }
    }

    /** The most money that each kind of conviction costs. Nobody gets it. */
    public record Fines(long onProof, long onTestimony, long onSlander) {
        public Fines {
            checkArgument(onProof >= 0 && onTestimony >= 0 && onSlander >= 0, "expected fines of at least 0");
        }
    }
}
