package org.kingcobra.bft.internal.node.replica;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import org.kingcobra.bft.model.ClientId;

/**
 * The work that a party has had beyond its rate, in steps, by the client that has caused it.
 *
 * <p>If the whole party waited for its debt, one client could stop all the others. So only the debtors wait, and each
 * repayment is divided equally among them (processor sharing). A party can bring new keys without end, so the caller lets
 * all its clients wait while the {@link #total} exceeds an overdraft. This class is not thread-safe.
 */
final class PartyDebt {
    /** @param end the value of {@link #repaidEach} at which the client owes nothing */
    private record Debtor(ClientId client, long end) {}

    private final Map<ClientId, Debtor> byClient = new LinkedHashMap<>();
    private final TreeSet<Debtor> byEnd =
            new TreeSet<>(Comparator.comparingLong(Debtor::end).thenComparing(Debtor::client));

    /** The amount that a client would have been repaid if it had always been in debt. */
    private long repaidEach;

    /** The repaid steps that were too few to be divided. */
    private long undivided;

    private long total;

    void charge(ClientId client, long steps) {
        if (steps > 0) {
            Debtor next = new Debtor(client, repaidEach + of(client) + steps);
            Debtor before = byClient.put(client, next);
            if (before != null) {
                byEnd.remove(before);
            }
            byEnd.add(next);
            total += steps;
        }
    }

    void repay(long steps) {
        long left = undivided + Math.min(steps, total);
        total -= Math.min(steps, total);
        while (!byEnd.isEmpty() && (byEnd.first().end() - repaidEach) * byEnd.size() <= left) {
            Debtor first = byEnd.first();
            left -= (first.end() - repaidEach) * byEnd.size();
            repaidEach = first.end();
            byEnd.remove(first);
            byClient.remove(first.client());
        }
        int debtors = Math.max(1, debtors());
        repaidEach += left / debtors;
        undivided = left % debtors;
    }

    /** The debt of one client. */
    long of(ClientId client) {
        Debtor debtor = byClient.get(client);
        return debtor == null ? 0 : debtor.end() - repaidEach;
    }

    int debtors() {
        return byEnd.size();
    }

    long total() {
        return total;
    }
}
