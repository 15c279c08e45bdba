package org.kingcobra.mac;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.internal.ledger.HopHistory.Stamp;
import org.kingcobra.mac.ledger.Hop;

/**
 * Finds a holder's coins for an amount. It lists the coins that each holder got by payments and as change, and merges them when they
 * become many. Transfers never touch the lists, so each listed coin is checked, and a scan finds the coins that no list has.
 */
final class CoinIndex {
    /** A holder's listed coins are merged when more than this many are below the largest denomination. */
    static final int SMALL_COINS_MAX = 64;

    /** A list keeps this many, the smallest first. */
    private static final int LISTED_MAX = 128;

    /** A scan pays in advance for this many coins, and ends only after them. */
    private static final int STRIDE_COINS = 256;

    /** A search leaves room in the payment for this many pieces of a broken coin. */
    private static final int PIECES = 64;

    /** The cost of checking a coin and adding it to a set. */
    private static final int COIN_STEPS = 12;

    /** The holder's own coins that a scan rejects per step. */
    private static final int REJECTED_PER_STEP = 8;

    /** @param stride where the holder's last scan has ended, and so the next one begins */
    private record ListedCoins(List<Long> coins, int stride) {
        static final ListedCoins NONE = new ListedCoins(List.of(), 0);
    }

    private final LedgerState state;
    private final ChangeMaker change;
    private final ServiceMap<Integer, ListedCoins> byHolder;

    CoinIndex(LedgerState state, ChangeMaker change, Definition service) {
        this.state = state;
        this.change = change;
        byHolder = service.map("coins.index", Integer.class, ListedCoins.class);
    }

    /**
     * Returns movable coins worth exactly the amount, which the caller must move or lock.
     *
     * @throws RefusedException if there are none; the command must then be undone, because it may have made change
     */
    List<Long> exactly(int holder, long amount, boolean toNewcomer, Stamp stamp) {
        List<Long> coins = take(new Search(holder, amount, toNewcomer, Integer.MAX_VALUE), stamp);
        long value = state.value(coins);
        if (value != amount) {
            throw new RefusedException(
                    LedgerStatus.AMOUNT_NOT_PAYABLE,
                    "the coins that may move now make up only " + value + ": "
                            + (coins.size() == ChangeMaker.COINS_MAX
                                    ? "they are too small, so call MergeCoins until it answers 0"
                                    : "try again in the next period, or pay an amount that the denominations allow"));
        }
        return coins;
    }

    /** As {@link #exactly}, but the coins may be worth less. The search also ends once it has enough coins to fill a payment. */
    List<Long> instalment(int holder, long amount, boolean toNewcomer, Stamp stamp) {
        List<Long> coins = take(new Search(holder, amount, toNewcomer, ChangeMaker.COINS_MAX), stamp);
        RefusedException.unless(!coins.isEmpty(), LedgerStatus.AMOUNT_NOT_PAYABLE);
        return coins;
    }

    private List<Long> take(Search search, Stamp stamp) {
        RefusedException.unless(search.amount > 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        long balance = search.holder == 0 ? 0 : state.participants.balance(search.holder);
        if (balance < search.amount) {
            throw new RefusedException(
                    LedgerStatus.INSUFFICIENT_FUNDS,
                    "expected free coins worth " + search.amount + ", found " + balance);
        }
        ListedCoins listed = listed(search.holder);
        int stride = search.run(listed, coin -> true);
        ChangeMaker.Selection selection = change.select(search.found, search.amount, stamp);
        Set<Long> rest = usable(search.holder, listed, selection.change());
        selection.coins().forEach(rest::remove);
        store(search.holder, listed, mergedIfMany(rest, stamp), stride);
        return selection.coins();
    }

    /** Lists coins that a payment has brought, and merges the holder's small coins if they are many. */
    void receive(int holder, List<Long> coins, Stamp stamp) {
        ListedCoins listed = listed(holder);
        store(holder, listed, mergedIfMany(usable(holder, listed, coins), stamp), listed.stride);
    }

    /** Lists coins that have come back from escrow. It adds no hop, so a refund cannot fail. */
    void restore(int holder, List<Long> coins) {
        ListedCoins listed = listed(holder);
        List<Long> first = coins.subList(0, Math.min(coins.size(), LISTED_MAX));
        store(holder, listed, usable(holder, listed, first), listed.stride);
    }

    /** Merges the next small coins of a holder, listed or not. Returns how many fewer it has. */
    int merge(int holder, Stamp stamp) {
        if (holder == 0) {
            return 0;
        }
        ListedCoins listed = listed(holder);
        Search search = new Search(holder, Long.MAX_VALUE, /* toNewcomer= */ false, ChangeMaker.COINS_MAX);
        int stride = search.run(listed, change::isSmall);
        List<Long> merged = change.merge(search.found, stamp);
        store(holder, listed, usable(holder, listed, merged), stride);
        return search.found.size() - merged.size();
    }

    private ListedCoins listed(int holder) {
        return byHolder.getOrDefault(holder, ListedCoins.NONE);
    }

    private Set<Long> usable(int holder, ListedCoins listed, List<Long> more) {
        state.work.spend((long) COIN_STEPS * (listed.coins.size() + more.size()));
        Set<Long> coins = new LinkedHashSet<>(listed.coins);
        coins.addAll(more);
        coins.removeIf(coin -> !isUsable(holder, coin.intValue()));
        return coins;
    }

    private boolean isUsable(int holder, int coin) {
        return state.coins.holder(coin) == holder
                && state.coins.isFree(coin)
                && state.position(coin) < Hop.POSITION_MAX;
    }

    private Collection<Long> mergedIfMany(Set<Long> coins, Stamp stamp) {
        return coins.stream().filter(change::isSmall).count() > SMALL_COINS_MAX ? change.merge(coins, stamp) : coins;
    }

    private void store(int holder, ListedCoins old, Collection<Long> coins, int stride) {
        List<Long> smallest = coins.stream()
                .sorted(Comparator.comparingLong(coin -> state.value(coin.intValue())))
                .limit(LISTED_MAX)
                .toList();
        ListedCoins next = new ListedCoins(smallest, stride);
        if (!next.equals(old)) {
            byHolder.put(holder, next);
        }
    }

    /** Gathers coins that may move now, until a payment of them covers the amount, or there are enough of them. */
    private final class Search {
        private final int holder;
        private final long amount;
        private final boolean toNewcomer;
        private final int enoughCoins;
        private final Set<Long> found = new LinkedHashSet<>();
        private final int[] counts = new int[state.configuration.denominations().size()];

        Search(int holder, long amount, boolean toNewcomer, int enoughCoins) {
            this.holder = holder;
            this.amount = amount;
            this.toNewcomer = toNewcomer;
            this.enoughCoins = enoughCoins;
        }

        /** Tries the listed coins, then scans at most once around all coins. Returns the stride at which it has ended. */
        int run(ListedCoins listed, LongPredicate isWanted) {
            listed.coins.forEach(coin -> offer(coin.intValue(), isWanted));
            int strides = state.coins.count() / STRIDE_COINS + 1;
            int stride = listed.stride;
            boolean isDone = hasEnough();
            for (int i = 0; i < strides && !isDone; i++) {
                stride = (listed.stride + i) % strides;
                isDone = scan(stride * STRIDE_COINS + 1, isWanted) && hasEnough();
            }
            return stride;
        }

        /** Returns whether it has found a coin. */
        private boolean scan(int from, LongPredicate isWanted) {
            state.work.spend(STRIDE_COINS / QueryHandler.PASSED_PER_STEP);
            int to = Math.min(state.coins.count() + 1, from + STRIDE_COINS);
            int before = found.size();
            int own = 0;
            for (int coin = state.coins.find(holder, from, to);
                    coin < to;
                    coin = state.coins.find(holder, coin + 1, to)) {
                offer(coin, isWanted);
                own++;
            }
            state.work.spend(own / REJECTED_PER_STEP);
            return found.size() > before;
        }

        private void offer(int coin, LongPredicate isWanted) {
            int denomination = state.coins.denomination(coin);
            if (counts[denomination] < ChangeMaker.COINS_MAX
                    && isUsable(holder, coin)
                    && isWanted.test(coin)
                    && state.mayMove(state.coins.newest(coin), toNewcomer)
                    && found.add((long) coin)) {
                state.work.spend(COIN_STEPS);
                counts[denomination]++;
            }
        }

        private boolean hasEnough() {
            state.work.spend(counts.length);
            long sum = 0;
            int left = ChangeMaker.COINS_MAX - PIECES;
            for (int denomination = counts.length - 1; denomination >= 0; denomination--) {
                int taken = Math.min(left, counts[denomination]);
                sum += taken * state.configuration.denominations().get(denomination);
                left -= taken;
            }
            return sum >= amount || found.size() >= enoughCoins;
        }
    }
}
