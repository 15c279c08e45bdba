package org.kingcobra.court;

import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import com.google.common.math.BigIntegerMath;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Rational;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.court.Panel.Ballot;

/** Selects a pseudorandom panel from the enrolled arbiters, and computes the probability that its majority is wrong. */
final class Panels {
    private static final int STEPS_PER_ARBITER = 64;
    private static final BigInteger MILLION = BigInteger.valueOf(1_000_000);

    private final Definition service;
    private final PanelAssumptions assumptions;
    private final Members members;

    /** These caches are not replicated, because they follow from their keys. The limit of the roll bounds them. */
    private final Map<Integer, Integer> appealSeatsByRoll = new TreeMap<>();

    private final Table<Integer, Integer, Integer> errorsByRollAndSeats = TreeBasedTable.create();

    Panels(Definition service, PanelAssumptions assumptions, Members members) {
        this.service = service;
        this.assumptions = assumptions;
        this.members = members;
    }

    int rollSize(Matter matter) {
        return members.eligible(matter).size();
    }

    int appealSeats(Matter matter) {
        return appealSeatsByRoll.computeIfAbsent(rollSize(matter), assumptions::appealSeats);
    }

    /** The case with a further panel. If the roll is too small, all of it sits. */
    CourtCase draw(CourtCase open, int seats) {
        List<ClientId> roll = members.eligible(open.matter());
        service.spend((long) STEPS_PER_ARBITER * roll.size());
        int round = open.panels().size();
        List<Ballot> ballots = Panel.draw(roll, seats, open.seed(), round).stream()
                .map(arbiter -> new Ballot(arbiter, Optional.empty(), Optional.empty()))
                .toList();
        return open.withPanel(round, new Panel(roll.size(), errorMillionths(roll.size(), ballots.size()), ballots));
    }

    private int errorMillionths(int rollSize, int seats) {
        return errorsByRollAndSeats.row(rollSize).computeIfAbsent(seats, unused -> {
            Rational error = assumptions.error(rollSize, seats);
            return BigIntegerMath.divide(error.numerator().multiply(MILLION), error.denominator(), RoundingMode.CEILING)
                    .intValueExact();
        });
    }
}
