package org.kingcobra.mac;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.mac.internal.ledger.Coins;
import org.kingcobra.mac.internal.ledger.HopHistory;
import org.kingcobra.mac.internal.ledger.HopHistory.Stamp;
import org.kingcobra.mac.ledger.Hop;
import org.kingcobra.mac.ledger.HopKind;

/**
 * Chooses a holder's free coins for an amount. Large coins go first. If no coin fits the remainder, one is broken into
 * change: it is retired, and its holder gets smaller coins of the same value, whose trails lead back to it.
 */
final class ChangeMaker {
    /** The most coins in one selection, and in each part of a broken coin. */
    static final int COINS_MAX = 4_096;

    /** The search pays in advance for this many coins. */
    private static final int COINS_PER_CHARGE = 4_096;
    /** The cost of looking up one coin of the holder. */
    private static final int HELD_COIN_STEPS = 8;

    private final LedgerState state;
    private final Reaper reaper;

    ChangeMaker(LedgerState state, Reaper reaper) {
        this.state = state;
        this.reaper = reaper;
    }

    /**
     * Returns movable coins worth exactly the amount. The search is charged, and ends once it has found enough.
     *
     * @throws RefusedException if there are none; the command must then be undone, because it may have made change
     */
    List<Long> exactly(int holder, long amount, boolean toNewcomer, Stamp stamp) {
        List<Integer> chosen = collect(search(holder, amount, toNewcomer, Integer.MAX_VALUE), amount, stamp);
        RefusedException.unless(
                chosen.size() <= COINS_MAX
                        && chosen.stream().mapToLong(coin -> state.value(coin)).sum() == amount,
                LedgerStatus.AMOUNT_NOT_PAYABLE);
        return chosen.stream().map(Integer::longValue).toList();
    }

    /** As {@link #exactly}, but the coins may be worth less. The search also ends once it has found {@link #COINS_MAX}. */
    List<Long> instalment(int holder, long amount, boolean toNewcomer, Stamp stamp) {
        List<Integer> chosen = collect(search(holder, amount, toNewcomer, COINS_MAX), amount, stamp);
        RefusedException.unless(!chosen.isEmpty(), LedgerStatus.AMOUNT_NOT_PAYABLE);
        return chosen.stream().limit(COINS_MAX).map(Integer::longValue).toList();
    }

    /** Lists coins that may move now by denomination, until they are worth the amount or there are enough of them. */
    private List<List<Integer>> search(int holder, long amount, boolean toNewcomer, int enoughCoins) {
        RefusedException.unless(amount > 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        long balance = holder == 0 ? 0 : state.participants.balance(holder);
        if (balance < amount) {
            throw new RefusedException(
                    LedgerStatus.INSUFFICIENT_FUNDS, "expected free coins worth " + amount + ", found " + balance);
        }
        List<List<Integer>> movable = byDenomination();
        int end = state.coins.count() + 1;
        for (int from = 1; from < end && largestSum(movable) < amount; from += COINS_PER_CHARGE) {
            addMovable(movable, holder, from, Math.min(end, from + COINS_PER_CHARGE), toNewcomer);
            if (movable.stream().mapToInt(List::size).sum() >= enoughCoins) {
                break;
            }
        }
        return movable;
    }

    private void addMovable(List<List<Integer>> movable, int holder, int from, int to, boolean toNewcomer) {
        state.work.spend((to - from) / QueryHandler.PASSED_PER_STEP + movable.size());
        for (int coin = state.coins.find(holder, from, to); coin < to; coin = state.coins.find(holder, coin + 1, to)) {
            state.work.spend(HELD_COIN_STEPS);
            List<Integer> equals = movable.get(state.coins.denomination(coin));
            if (equals.size() < COINS_MAX && isFree(coin) && state.mayMove(state.coins.newest(coin), toNewcomer)) {
                equals.add(coin);
            }
        }
    }

    /** The value of the largest {@link #COINS_MAX} coins. */
    private long largestSum(List<List<Integer>> coins) {
        long sum = 0;
        int left = COINS_MAX;
        for (int denomination = coins.size() - 1; denomination >= 0; denomination--) {
            int taken = Math.min(left, coins.get(denomination).size());
            sum += taken * valueOf(denomination);
            left -= taken;
        }
        return sum;
    }

    private boolean isFree(int coin) {
        return state.coins.isFree(coin) && state.position(coin) < Hop.POSITION_MAX;
    }

    private List<List<Integer>> byDenomination() {
        List<List<Integer>> lists = new ArrayList<>();
        state.configuration.denominations().forEach(value -> lists.add(new ArrayList<>()));
        return lists;
    }

    /** Returns coins worth at most the amount, out of lists by denomination. */
    private List<Integer> collect(List<List<Integer>> free, long amount, Stamp stamp) {
        List<Integer> chosen = new ArrayList<>();
        long left = amount;
        int smallestLeft = 0;
        for (int denomination = free.size() - 1; denomination >= 0; denomination--) {
            List<Integer> coins = free.get(denomination);
            long value = state.configuration.denominations().get(denomination);
            int taken = (int) Math.min(Math.min(coins.size(), COINS_MAX - chosen.size()), left / value);
            chosen.addAll(coins.subList(0, taken));
            left -= taken * value;
            smallestLeft = taken < coins.size() ? coins.get(taken) : smallestLeft;
        }
        if (left > 0 && smallestLeft != 0 && state.value(smallestLeft) > left) {
            chosen.addAll(breakOff(smallestLeft, left, stamp));
        }
        return chosen;
    }

    /** Breaks a coin; returns coins worth the part, or as much less as the denominations allow. */
    private List<Integer> breakOff(int coin, long part, Stamp stamp) {
        long value = state.value(coin);
        List<Integer> off = denominations(part);
        long offValue = off.stream().mapToLong(this::valueOf).sum();
        List<Integer> rest = denominations(value - offValue);
        boolean isWhole = offValue + rest.stream().mapToLong(this::valueOf).sum() == value;
        boolean hasCapacity = state.coins.count() <= Coins.COINS_MAX - off.size() - rest.size()
                && state.books.supply().minted() <= Long.MAX_VALUE - value;
        if (off.isEmpty() || !isWhole || !hasCapacity) {
            return List.of();
        }
        int holder = state.coins.holder(coin);
        reaper.retire(coin);
        state.books.retire(value);
        state.books.mint(value);
        List<Integer> pieces = new ArrayList<>(off);
        pieces.addAll(rest);
        int first = state.coins.count() + 1;
        HopHistory.Link link = new HopHistory.Link(Coins.hop(state.coins.newest(coin)), 0, HopKind.CHANGED);
        for (int i = 0; i < pieces.size(); i++) {
            long hop = state.hops.append(first + i, holder, stamp, i, link);
            int serial = state.coins.mint(pieces.get(i), holder, hop);
            check(serial == first + i, "piece %s of coin %s is coin %s", i, coin, serial);
        }
        return IntStream.range(first, first + off.size()).boxed().toList();
    }

    /** Splits an amount into denominations, largest first. The sum is smaller if no denomination fits the remainder. */
    private List<Integer> denominations(long amount) {
        List<Integer> coins = new ArrayList<>();
        long left = amount;
        for (int denomination = state.configuration.denominations().size() - 1; denomination >= 0; denomination--) {
            for (; valueOf(denomination) <= left && coins.size() < COINS_MAX; left -= valueOf(denomination)) {
                coins.add(denomination);
            }
        }
        return coins;
    }

    private long valueOf(int denomination) {
        return state.configuration.denominations().get(denomination);
    }
}
