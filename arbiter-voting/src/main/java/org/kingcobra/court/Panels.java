package org.kingcobra.court;

import com.google.common.collect.Maps;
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
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.court.Panel.Ballot;

/** Selects a pseudorandom panel from the enrolled arbiters, and computes the probability that its majority is wrong. */
final class Panels {
    private static final int STEPS_PER_ARBITER = 64;
    private static final BigInteger MILLION = BigInteger.valueOf(1_000_000);

    private final Definition service;
    private final PanelAssumptions assumptions;
    private final Members members;
    private final CaseList cases;

    /** These caches are not replicated, because they follow from their keys. The limit of the roll bounds them. */
    private final Map<Integer, Integer> appealSeatsByRoll = new TreeMap<>();

    private final Table<Integer, Integer, Integer> errorsByRollAndSeats = TreeBasedTable.create();

    Panels(Definition service, PanelAssumptions assumptions, Members members, CaseList cases) {
        this.service = service;
        this.assumptions = assumptions;
        this.members = members;
        this.cases = cases;
    }

    int rollSize(Matter matter, Invocation call) {
        return members.eligible(matter, call).size();
    }

    /** Arbiters that have left since the first draw still count. Otherwise its majority could cancel the appeal by leaving. */
    int appealSeats(CourtCase open, Invocation call) {
        int rollSize = Math.max(open.panel().rollSize(), rollSize(open.matter(), call));
        return appealSeatsByRoll.computeIfAbsent(rollSize, assumptions::appealSeats);
    }

    /** The fewest seats for a case that opens now. Arbiters that cannot sit count too, because a party can cause that. */
    int seatsMin(Matter matter, Invocation call) {
        return Math.min(CourtRules.SEATS, members.candidates(matter, call).size());
    }

    /** The fewest seats of a panel. Arbiters that leave do not lower it, so the last one or two cannot decide alone. */
    private int seatsMin(CourtCase open, int round, Invocation call) {
        int first = open.panels().isEmpty()
                ? cases.origin(open.number()).seatsMin()
                : open.panels().get(0).seats();
        return round > 0 ? first + 1 : Math.max(Math.min(first, CourtRules.SEATS), seatsMin(open.matter(), call));
    }

    /** The case with a further panel. If the roll is too small, all of it sits. */
    CourtCase draw(CourtCase open, int seats, Invocation call) {
        List<ClientId> roll = members.eligible(open.matter(), call);
        int round = open.panels().size();
        List<Ballot> ballots = Panel.draw(roll, seats, open.seed(), round).stream()
                .map(Panels::blank)
                .toList();
        return seat(open, round, roll.size(), ballots, seatsMin(open, round, call));
    }

    /**
     * Unless the last panel has enough seats and a majority, seats exactly the eligible arbiters, with their seals and
     * votes. Drawing only the absent seats again would let a minority that always votes collect them one by one.
     */
    CourtCase redraw(CourtCase open, Invocation call) {
        int round = open.panels().size() - 1;
        int seatsMin = seatsMin(open, round, call);
        if (open.outcome().isPresent() && open.panel().seats() >= seatsMin) {
            return open;
        }
        Map<ClientId, Ballot> seated = Maps.uniqueIndex(open.panel().ballots(), Ballot::arbiter);
        List<Ballot> ballots = members.eligible(open.matter(), call).stream()
                .map(arbiter -> seated.getOrDefault(arbiter, blank(arbiter)))
                .toList();
        // A panel shrinks only with the roll. Otherwise revoked permits would turn a minority into a majority.
        int kept = Math.min(
                open.panel().seats(), members.candidates(open.matter(), call).size());
        return seat(open, round, ballots.size(), ballots, Math.max(seatsMin, kept));
    }

    private static Ballot blank(ClientId arbiter) {
        return new Ballot(arbiter, Optional.empty(), Optional.empty());
    }

    private CourtCase seat(CourtCase open, int round, int eligible, List<Ballot> ballots, int seatsMin) {
        service.spend((long) STEPS_PER_ARBITER * eligible);
        int seats = Math.max(ballots.size(), seatsMin);
        int rollSize = Math.max(eligible, seats);
        return open.withPanel(round, new Panel(rollSize, seats, errorMillionths(rollSize, seats), ballots));
    }

    private int errorMillionths(int rollSize, int seats) {
        return errorsByRollAndSeats.row(rollSize).computeIfAbsent(seats, unused -> {
            Rational error = assumptions.error(rollSize, seats);
            return BigIntegerMath.divide(error.numerator().multiply(MILLION), error.denominator(), RoundingMode.CEILING)
                    .intValueExact();
        });
    }
}
