package org.kingcobra.court;

import com.google.common.collect.Maps;
import com.google.common.math.BigIntegerMath;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.DeterminismExemption;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.court.Panel.Ballot;

/**
 * Selects a pseudorandom panel from the enrolled arbiters, and computes the probability that its majority is wrong.
 *
 * <p>The assumed corrupt share refers to the whole roll, but a panel is drawn only from the eligible arbiters. Those
 * that cannot sit may all be honest, so the error counts every corrupt arbiter of the roll as eligible.
 */
final class Panels {
    /** The numbers that a case keeps from the roll at its opening: the fewest seats, and the assumed corrupt arbiters. */
    record Opening(int seatsMin, int corruptMax) {}

    /** The arbiters from whom a panel is drawn, and how many of them may be corrupt. */
    private record Pool(int size, int corruptMax) {
        static final Comparator<Pool> ORDER =
                Comparator.comparingInt(Pool::size).thenComparingInt(Pool::corruptMax);
    }

    private static final int STEPS_PER_ARBITER = 64;
    private static final BigInteger MILLION = BigInteger.valueOf(1_000_000);

    private final Definition service;
    private final PanelAssumptions assumptions;
    private final Members members;
    private final CaseList cases;

    /** These caches are not replicated, because they follow from their keys. The limit of the roll bounds them. */
    private final Map<Pool, Integer> appealSeatsByPool = new TreeMap<>(Pool.ORDER);

    private final Map<Pool, Map<Integer, Integer>> errorsByPoolAndSeats = new TreeMap<>(Pool.ORDER);

    Panels(Definition service, PanelAssumptions assumptions, Members members, CaseList cases) {
        this.service = service;
        this.assumptions = assumptions;
        this.members = members;
        this.cases = cases;
    }

    int rollSize(Matter matter, Invocation call) {
        return members.eligible(matter, call).size();
    }

    /**
     * Enough seats for the arbiters that can sit now, and for those of the first draw. Otherwise the first majority could
     * cancel the appeal by leaving.
     */
    int appealSeats(CourtCase open, Invocation call) {
        return Math.max(
                appealSeats(pool(open, open.panel().rollSize())),
                appealSeats(pool(open, rollSize(open.matter(), call))));
    }

    @DeterminismExemption("each entry follows from its key")
    private Map<Pool, Integer> appealSeatsByPool() {
        return appealSeatsByPool;
    }

    private int appealSeats(Pool pool) {
        return appealSeatsByPool().computeIfAbsent(pool, _ -> assumptions.appealSeats(pool.size, pool.corruptMax));
    }

    /** The corrupt count never falls during a case, because the arbiters that leave the roll may all be honest. */
    private Pool pool(CourtCase open, int size) {
        int corruptMax = Math.max(cases.origin(open.number()).roll().corruptMax, members.corruptArbitersMax());
        for (Panel earlier : open.panels()) {
            corruptMax = Math.max(corruptMax, earlier.corruptMax());
        }
        return new Pool(size, Math.min(size, corruptMax));
    }

    Opening opening(Matter matter) {
        return new Opening(seatsMin(matter), members.corruptArbitersMax());
    }

    /** The fewest seats for a case that opens now. Arbiters that cannot sit count too, because a litigant can cause that. */
    private int seatsMin(Matter matter) {
        return Math.min(CourtRules.SEATS, members.candidates(matter).size());
    }

    /** The fewest seats of a panel. Arbiters that leave do not lower it, so the last one or two cannot decide alone. */
    private int seatsMin(CourtCase open, int round) {
        int first = open.panels().isEmpty()
                ? cases.origin(open.number()).roll().seatsMin
                : open.panels().getFirst().seats();
        return round > 0 ? first + 1 : Math.max(Math.min(first, CourtRules.SEATS), seatsMin(open.matter()));
    }

    /** The case with a further panel. If the roll is too small, all of it sits. */
    CourtCase draw(CourtCase open, int seats, Invocation call) {
        List<ClientId> roll = members.eligible(open.matter(), call);
        int round = open.panels().size();
        List<Ballot> ballots = Panel.draw(roll, seats, open.seed(), round).stream()
                .map(Panels::blank)
                .toList();
        return seat(open, round, roll.size(), ballots, seatsMin(open, round));
    }

    /**
     * Unless the last panel has enough seats and a majority, seats exactly the eligible arbiters, with their seals and
     * votes. Drawing only the absent seats again would let a minority that always votes collect them one by one.
     */
    CourtCase redraw(CourtCase open, Invocation call) {
        int round = open.panels().size() - 1;
        int seatsMin = seatsMin(open, round);
        if (open.outcome().isPresent() && open.panel().seats() >= seatsMin) {
            return open;
        }
        Map<ClientId, Ballot> seated = Maps.uniqueIndex(open.panel().ballots(), Ballot::arbiter);
        List<Ballot> ballots = members.eligible(open.matter(), call).stream()
                .map(arbiter -> seated.getOrDefault(arbiter, blank(arbiter)))
                .toList();
        // A panel shrinks only with the roll. Otherwise revoked permits would turn a minority into a majority.
        int kept =
                Math.min(open.panel().seats(), members.candidates(open.matter()).size());
        return seat(open, round, ballots.size(), ballots, Math.max(seatsMin, kept));
    }

    private static Ballot blank(ClientId arbiter) {
        return new Ballot(arbiter, Optional.empty(), Optional.empty());
    }

    private CourtCase seat(CourtCase open, int round, int eligible, List<Ballot> ballots, int seatsMin) {
        service.spend((long) STEPS_PER_ARBITER * eligible);
        int seats = Math.max(ballots.size(), seatsMin);
        Pool pool = pool(open, Math.max(eligible, seats));
        return open.withPanel(
                round, new Panel(pool.size, pool.corruptMax, seats, errorMillionths(pool, seats), ballots));
    }

    @DeterminismExemption("each entry follows from its key")
    private Map<Integer, Integer> errorsBySeats(Pool pool) {
        return errorsByPoolAndSeats.computeIfAbsent(pool, _ -> new TreeMap<>());
    }

    private int errorMillionths(Pool pool, int seats) {
        return errorsBySeats(pool).computeIfAbsent(seats, _ -> {
            Rational error = assumptions.error(pool.size, pool.corruptMax, seats);
            return BigIntegerMath.divide(error.numerator().multiply(MILLION), error.denominator(), RoundingMode.CEILING)
                    .intValueExact();
        });
    }
}
