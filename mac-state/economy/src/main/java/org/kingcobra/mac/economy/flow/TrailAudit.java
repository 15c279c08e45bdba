package org.kingcobra.mac.economy.flow;

import com.google.common.math.LongMath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds gaps in the trails of coins. A coin that leaves another party than the one that last got it has moved unseen:
 * that is hidden money. A removed payment leaves no gap until one of its coins is spent. Memory grows with the living
 * coins, not with the payments. It is not thread-safe.
 */
public final class TrailAudit<P> {
    /** The most gaps that are listed. All are counted. */
    public static final int LISTED_MAX = 100;

    /** A coin that its payer has spent without having got it. */
    public record Gap<P>(long coin, long position, P payer, long amount) {}

    private record Holding<P>(long position, P holder) {}

    private final Map<Long, Holding<P>> coins = new TreeMap<>();
    private final List<Gap<P>> listed = new ArrayList<>();
    private long seen;
    private long gaps;
    private long hiddenAmount;

    /**
     * Adds a coin that a payment took from its payer. Add these before the coins that the payment gave.
     *
     * @param position how often the coin had moved before this payment
     */
    public void take(long coin, long position, P payer, long amount) {
        Holding<P> last = coins.remove(coin);
        seen += last == null ? 1 : 0;
        if (!new Holding<>(position, payer).equals(last)) {
            gaps++;
            hiddenAmount = LongMath.saturatedAdd(hiddenAmount, amount);
            if (listed.size() < LISTED_MAX) {
                listed.add(new Gap<>(coin, position, payer, amount));
            }
        }
    }

    /**
     * Adds a coin that a payment gave to its payee, or to its payer as change.
     *
     * @param position how often the coin has moved, 0 at its issue
     */
    public void give(long coin, long position, P holder) {
        coins.put(coin, new Holding<>(position, holder));
        seen += position == 0 ? 1 : 0;
    }

    /** The number of coins seen so far. */
    public long coins() {
        return seen;
    }

    /** The number of gaps found so far. */
    public long gaps() {
        return gaps;
    }

    /** The coins' values, summed over all gaps. */
    public long hiddenAmount() {
        return hiddenAmount;
    }

    /** The earliest gaps, up to the limit of the list. */
    public List<Gap<P>> firstGaps() {
        return List.copyOf(listed);
    }
}
