package org.kingcobra.mac.economy.flow;

import com.google.common.math.LongMath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds gaps in the trails of coins. A coin that leaves another party than the one that last got it has moved unseen:
 * that is hidden money. A removed last hop of a coin leaves no gap. Memory grows with the coins, not with the hops. It
 * is not thread-safe.
 */
public final class TrailAudit<P> {
    /** The most gaps that are listed. All are counted. */
    public static final int LISTED_MAX = 100;

    /** A hop that does not follow from the coin's previous hop. */
    public record Gap<P>(long coin, long position, P payer, long amount) {}

    private record Holding<P>(long position, P holder) {}

    private final Map<Long, Holding<P>> coins = new TreeMap<>();
    private final List<Gap<P>> listed = new ArrayList<>();
    private long gaps;
    private long hiddenAmount;

    /**
     * Adds a coin's next hop.
     *
     * @param position the hop's position in the coin's trail, 0 for its issue
     */
    public void add(long coin, long position, P payer, P payee, long amount) {
        Holding<P> last = coins.put(coin, new Holding<>(position, payee));
        boolean follows = last == null ? position == 0 : position == last.position + 1 && payer.equals(last.holder);
        if (!follows) {
            gaps++;
            hiddenAmount = LongMath.saturatedAdd(hiddenAmount, amount);
            if (listed.size() < LISTED_MAX) {
                listed.add(new Gap<>(coin, position, payer, amount));
            }
        }
    }

    /** Adds the hop by which a party got a coin as change. Any party may have handed that coin in, so only its position must follow. */
    public void addChange(long coin, long position, P payee, long amount) {
        Holding<P> last = coins.get(coin);
        add(coin, position, last == null ? payee : last.holder, payee, amount);
    }

    /** The number of coins seen so far. */
    public int coins() {
        return coins.size();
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
