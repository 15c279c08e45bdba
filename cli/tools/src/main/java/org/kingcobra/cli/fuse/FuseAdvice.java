package org.kingcobra.cli.fuse;

import java.util.ArrayList;
import java.util.List;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.FusionResult.NoQuorum;

/** Counts the outcomes of rounds, and explains why some do not fuse. Memory does not grow with the rounds. */
final class FuseAdvice {
    private final FusionParameters parameters;

    private long rounds;
    private long measured;
    private long fused;
    private long withoutQuorum;
    private long notUnique;
    private int overlapMax;
    private boolean isRosterChanging;
    private String firstNotUnique = "";

    FuseAdvice(FusionParameters parameters) {
        this.parameters = parameters;
    }

    void round(RoundReadings round) {
        rounds++;
        isRosterChanging |= round.sensors().size() < parameters.sensors();
        if (!round.isLabelUnique()) {
            firstNotUnique = notUnique++ == 0 ? round.label() : firstNotUnique;
            return;
        }
        measured +=
                round.reporting().size() >= round.parameters(parameters.tau()).needed() ? 1 : 0;
    }

    void row(FusedRow row) {
        fused += row.fused().isPresent() ? 1 : 0;
        if (row.result().isPresent() && row.result().get() instanceof NoQuorum noQuorum) {
            withoutQuorum++;
            overlapMax = Math.max(overlapMax, noQuorum.maxOverlap());
        }
    }

    /** Whether most rounds have too many silent sensors to fuse. */
    boolean areSensorsApart() {
        return 2 * (measured + notUnique) < rounds;
    }

    /** Whether in nine of ten rounds enough sensors report. */
    boolean areSensorsTogether() {
        return 10 * measured >= 9 * rounds;
    }

    /** Whether some rounds were left out because their labels stand for more than one. */
    boolean isLabelAtFault() {
        return notUnique > 0;
    }

    /** Whether the intervals of some round are too far apart to fuse. */
    boolean lacksQuorum() {
        return withoutQuorum > 0;
    }

    /**
     * One line for each reason that keeps rounds from fusing.
     *
     * @param together advice that aligns sensors which report at different times; usually empty
     */
    List<String> lines(String together) {
        List<String> lines = new ArrayList<>();
        if (notUnique > 0) {
            lines.add(notUnique + " of " + rounds + " labels stand for more than one round, the first " + firstNotUnique
                    + ". Clocks were put back, labels are coarser than the readings, or files were concatenated. "
                    + "Nobody is accused; --repeated first, last or mean chooses a reading");
        }
        long silent = rounds - notUnique - measured;
        if (10 * silent > rounds) {
            String enough = isRosterChanging
                    ? "too few of the"
                    : "fewer than " + parameters.needed() + " of " + parameters.sensors();
            lines.add("in " + silent + " of " + rounds + " rounds " + enough + " sensors have a reading" + together);
        }
        if (withoutQuorum > 0) {
            String meeting = isRosterChanging
                    ? "too few intervals meet"
                    : "at most " + overlapMax + " of " + parameters.sensors() + " intervals meet, and "
                            + parameters.needed() + " have to";
            lines.add(fused + " of " + rounds + " rounds fuse: in others " + meeting);
        }
        return lines;
    }
}
