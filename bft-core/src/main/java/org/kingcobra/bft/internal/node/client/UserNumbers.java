package org.kingcobra.bft.internal.node.client;

import java.util.TreeSet;
import org.kingcobra.bft.model.Limits;

/**
 * Numbers the commands of all users of one portal. Users sign at their own pace, so their commands leave in any order. The floor
 * therefore stays at the oldest unanswered one, as far as the session's window allows. It is thread-safe.
 */
public final class UserNumbers {
    /** The group may forget the numbers below the floor, and refuses them from then on. */
    public record Ticket(long number, long floor) {}

    private final TreeSet<Long> open = new TreeSet<>();
    private long next = 1;

    /** The first number since the last skip. */
    private long first;

    /** While no command is open, it skips to the fresh number, which is valid even if the group has forgotten the session. */
    public synchronized Ticket take(long fresh) {
        if (open.isEmpty()) {
            next = Math.max(next, fresh);
            first = next;
        }
        long number = next++;
        open.add(number);
        open.headSet(next - Limits.WINDOW_OPERATIONS).clear();
        return new Ticket(number, open.first());
    }

    /** The call has ended in any way. */
    public synchronized void release(Ticket ticket) {
        open.remove(ticket.number());
    }

    /** The group may have forgotten the session, so the next number is fresh. The numbers that this skip expires cause no further skip. */
    public synchronized void expired(Ticket ticket) {
        if (ticket.number() >= first) {
            open.clear();
        }
    }
}
