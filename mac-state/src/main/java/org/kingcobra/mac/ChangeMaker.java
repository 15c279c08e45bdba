package org.kingcobra.mac;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.common.math.LongMath;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.mac.internal.ledger.Coins;
import org.kingcobra.mac.internal.ledger.HopHistory;
import org.kingcobra.mac.internal.ledger.HopHistory.Stamp;
import org.kingcobra.mac.internal.ledger.SpareCoins;
import org.kingcobra.mac.ledger.Hop;
import org.kingcobra.mac.ledger.HopKind;

/**
 * Exchanges a holder's coins for others of the same value: it breaks one, or merges many. No balance and no total changes. The new
 * coins inherit the moves that the old ones have made in this period, so change does not lift the limit on moves.
 */
final class ChangeMaker {
    /** The most coins in one payment, and in each part of a broken coin. */
    static final int COINS_MAX = 4_096;

    /** The cost of sorting a coin by its denomination, with a likely cache miss. */
    private static final int COIN_STEPS = 8;

    /** The coins for a payment, and those that their holder keeps as change. */
    record Selection(List<Long> coins, List<Long> change) {}

    private final LedgerState state;
    private final SpareCoins spares;
    private final long[] values;

    ChangeMaker(LedgerState state, StateSpace space) {
        this.state = state;
        spares = new SpareCoins(space);
        values = state.configuration.values();
    }

    /**
     * Selects among free coins of one holder, largest first. If they do not add up to the amount, it breaks the smallest coin that
     * covers the rest. If that fails too, the selection is worth less.
     */
    Selection select(Collection<Long> candidates, long amount, Stamp stamp) {
        List<List<Long>> sorted = byDenomination(candidates);
        List<Long> chosen = new ArrayList<>();
        long left = amount;
        long toBreak = 0;
        int chosenBefore = 0;
        for (int denomination = values.length - 1; denomination >= 0 && left > 0; denomination--) {
            List<Long> coins = sorted.get(denomination);
            int taken = (int) Math.min(Math.min(coins.size(), COINS_MAX - chosen.size()), left / values[denomination]);
            chosen.addAll(coins.subList(0, taken));
            left -= taken * values[denomination];
            if (taken < coins.size() && canBreak(values[denomination], left, COINS_MAX - chosen.size())) {
                toBreak = coins.get(taken);
                chosenBefore = chosen.size();
            }
        }
        if (left == 0 || toBreak == 0) {
            return new Selection(chosen, List.of());
        }
        chosen.subList(chosenBefore, chosen.size()).clear(); // The broken coin covers the smaller ones too.
        List<Integer> pieces = split(amount - state.value(chosen));
        int paying = pieces.size();
        pieces.addAll(split(state.value((int) toBreak) - sum(pieces)));
        List<Long> issued = exchange(List.of(toBreak), pieces, stamp);
        chosen.addAll(issued.subList(0, paying));
        return new Selection(chosen, issued.subList(paying, issued.size()));
    }

    /** Whether a coin splits into few enough pieces for a part, or for as much of it as they can make up, and the rest. */
    private boolean canBreak(long value, long part, int piecesMax) {
        List<Integer> off = split(part < value ? part : 0);
        long rest = value - sum(off);
        return !off.isEmpty() && off.size() <= piecesMax && sum(split(rest)) == rest;
    }

    /** Exchanges free coins of one holder for fewer, if it can. Returns the coins that it has left alone, and the new ones. */
    List<Long> merge(Collection<Long> coins, Stamp stamp) {
        List<List<Long>> sorted = byDenomination(coins);
        List<Long> kept = sorted.set(values.length - 1, List.of());
        long value = sorted.stream().mapToLong(state::value).sum();
        List<Integer> wanted = split(value);
        if (sum(wanted) != value || kept.size() + wanted.size() >= coins.size()) {
            return List.copyOf(coins);
        }
        List<Integer> lacking = new ArrayList<>();
        for (int denomination : wanted) {
            List<Long> equals = sorted.get(denomination);
            if (equals.isEmpty()) {
                lacking.add(denomination);
            } else {
                kept.add(equals.remove(equals.size() - 1));
            }
        }
        kept.addAll(exchange(sorted.stream().flatMap(List::stream).toList(), lacking, stamp));
        return kept;
    }

    /** Whether a larger denomination exists. */
    boolean isSmall(long coin) {
        return state.coins.denomination((int) coin) < values.length - 1;
    }

    private List<Long> exchange(List<Long> old, List<Integer> pieces, Stamp stamp) {
        long value = state.value(old);
        check(value == sum(pieces), "coins worth %s are exchanged for %s", value, sum(pieces));
        RefusedException.unless(
                pieces.size() <= Coins.COINS_MAX - state.coins.count()
                        && pieces.size() <= state.hops.remaining() - old.size(),
                LedgerStatus.LEDGER_FULL);
        int holder = state.coins.holder(old.get(0).intValue());
        long movedValue = 0;
        for (int i = 0; i < old.size(); i++) {
            int coin = old.get(i).intValue();
            check(state.coins.holder(coin) == holder, "coin %s is not with participant %s", coin, holder);
            movedValue =
                    LongMath.saturatedAdd(movedValue, state.value(coin) * state.movesSoFar(state.coins.newest(coin)));
            state.move(coin, holder, stamp, i, HopKind.EXCHANGED);
            state.coins.handIn(coin);
            if (state.position(coin) < Hop.POSITION_MAX / 2) { // Nobody gets change that soon wears out.
                spares.add(state.coins.denomination(coin), coin);
            }
        }
        long source = state.hops.size();
        List<Long> issued = new ArrayList<>();
        for (int denomination : pieces) {
            int coin = issue(denomination, holder, stamp, issued.size(), source);
            state.coins.addMoves(coin, (int) LongMath.divide(movedValue, value, RoundingMode.CEILING));
            issued.add((long) coin);
        }
        return issued;
    }

    /** A spare coin goes on counting its hops, so no old spend of it becomes valid again. */
    private int issue(int denomination, int holder, Stamp stamp, int element, long sourceHop) {
        int spare = spares.take(denomination);
        if (spare == 0) {
            HopHistory.Link link = new HopHistory.Link(sourceHop, 0, HopKind.CHANGED);
            return state.coins.mint(
                    denomination, holder, state.hops.append(state.coins.count() + 1, holder, stamp, element, link));
        }
        HopHistory.Link link =
                new HopHistory.Link(Coins.hop(state.coins.newest(spare)), state.position(spare) + 1, HopKind.CHANGED);
        state.coins.reissue(spare, holder, state.hops.append(spare, holder, stamp, element, link));
        return spare;
    }

    private List<List<Long>> byDenomination(Collection<Long> coins) {
        state.work.spend(values.length + (long) COIN_STEPS * coins.size());
        List<List<Long>> lists = new ArrayList<>();
        state.configuration.denominations().forEach(value -> lists.add(new ArrayList<>()));
        coins.forEach(
                coin -> lists.get(state.coins.denomination(coin.intValue())).add(coin));
        return lists;
    }

    /** Splits an amount into denominations, largest first. The sum is smaller if no denomination fits the remainder. */
    private List<Integer> split(long amount) {
        List<Integer> pieces = new ArrayList<>();
        long left = amount;
        for (int denomination = values.length - 1; denomination >= 0; denomination--) {
            for (; values[denomination] <= left && pieces.size() < COINS_MAX; left -= values[denomination]) {
                pieces.add(denomination);
            }
        }
        state.work.spend((long) values.length + pieces.size());
        return pieces;
    }

    private long sum(List<Integer> denominations) {
        return denominations.stream()
                .mapToLong(denomination -> values[denomination])
                .sum();
    }
}
