package org.kingcobra.bft.internal.order;

import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;

/**
 * Records, for each membership, which regencies (views) this replica has entered, led or promised to leave.
 *
 * <p>A replica that forgot these commitments could vote in an old regency (view) or propose twice, and so behave like a
 * Byzantine one. They therefore remain binding after a restart, and after the replica's state is reset to an earlier
 * checkpoint. See rule 10 in {@code docs/internals/protocol.md}.
 */
final class RegencyHistory {
    private final TreeMap<Long, Vote> stops = new TreeMap<>();
    private final TreeMap<Long, Long> regencies = new TreeMap<>();
    private final TreeMap<Long, Long> led = new TreeMap<>();

    private long newestMembership = -1;

    /** Whether this incarnation has voted in any membership, or entered one. */
    boolean hasAny() {
        return newestMembership >= 0;
    }

    /** Whether this incarnation has entered a later membership than this one. */
    boolean hasLeft(long membership) {
        return newestMembership > membership;
    }

    /** Forgets the promises of earlier memberships, in which this incarnation never votes again. */
    void forgetBefore(long membership) {
        stops.headMap(membership).clear();
        regencies.headMap(membership).clear();
        led.headMap(membership).clear();
    }

    Optional<Vote> stop(long membership) {
        return Optional.ofNullable(stops.get(membership));
    }

    /** The highest regency that this incarnation has entered. */
    long regency(long membership) {
        return regencies.getOrDefault(membership, 0L);
    }

    boolean hasLed(long membership, long regency) {
        Long lastLed = led.get(membership);
        return lastLed != null && lastLed >= regency;
    }

    /** Takes the promise that a log record holds. Decisions and answers hold none. */
    void add(LogRecord entry) {
        switch (entry) {
            case LogRecord.Wrote wrote -> enter(wrote.write().slot());
            case LogRecord.Accepted accepted -> enter(accepted.accept().slot());
            case LogRecord.Stopped(var stop) -> {
                newestMembership = Math.max(newestMembership, stop.slot().membership());
                stops.merge(stop.slot().membership(), stop, RegencyHistory::later);
            }
            case LogRecord.Led(var slot) -> {
                enter(slot);
                led.merge(slot.membership(), slot.regency(), Math::max);
            }
            case LogRecord.Entered entered -> enter(entered.regency());
            case LogRecord.Decided _, LogRecord.Executed _ -> {}
        }
    }

    private void enter(Slot slot) {
        newestMembership = Math.max(newestMembership, slot.membership());
        regencies.merge(slot.membership(), slot.regency(), Math::max);
    }

    private static Vote later(Vote first, Vote second) {
        return first.slot().regency() >= second.slot().regency() ? first : second;
    }
}
