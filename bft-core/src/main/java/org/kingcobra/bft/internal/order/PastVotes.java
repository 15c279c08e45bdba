package org.kingcobra.bft.internal.order;

import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;

/**
 * This incarnation's promises in each membership: the regencies that it entered, stopped and led. They bind it after a
 * restart, and after its state was set back (rule 10).
 */
final class PastVotes implements LogRecord.Cases<Boolean> {
    private final TreeMap<Long, Vote> stops = new TreeMap<>();
    private final TreeMap<Long, Long> regencies = new TreeMap<>();
    private final TreeMap<Long, Long> led = new TreeMap<>();

    private long newestMembership = -1;

    /** Whether it has voted in any membership, or entered one. */
    boolean hasAny() {
        return newestMembership >= 0;
    }

    /** Whether it has entered a later membership than this one. */
    boolean hasLeft(long membership) {
        return newestMembership > membership;
    }

    /** Of memberships that it never votes in again. */
    void forgetBefore(long membership) {
        stops.headMap(membership).clear();
        regencies.headMap(membership).clear();
        led.headMap(membership).clear();
    }

    Optional<Vote> stop(long membership) {
        return Optional.ofNullable(stops.get(membership));
    }

    /** The highest regency that it was in. */
    long regency(long membership) {
        return regencies.getOrDefault(membership, 0L);
    }

    boolean hasLed(long membership, long regency) {
        Long lastLed = led.get(membership);
        return lastLed != null && lastLed >= regency;
    }

    @Override
    public Boolean wrote(LogRecord.Wrote entry) {
        entered(entry.write().slot());
        return true;
    }

    @Override
    public Boolean accepted(LogRecord.Accepted entry) {
        entered(entry.accept().slot());
        return true;
    }

    @Override
    public Boolean stopped(LogRecord.Stopped entry) {
        newestMembership = Math.max(newestMembership, entry.stop().slot().membership());
        stops.merge(entry.stop().slot().membership(), entry.stop(), PastVotes::later);
        return true;
    }

    @Override
    public Boolean led(LogRecord.Led entry) {
        entered(entry.regency());
        led.merge(entry.regency().membership(), entry.regency().regency(), Math::max);
        return true;
    }

    @Override
    public Boolean entered(LogRecord.Entered entry) {
        entered(entry.regency());
        return true;
    }

    @Override
    public Boolean decided(LogRecord.Decided entry) {
        return true; // no promise
    }

    @Override
    public Boolean executed(LogRecord.Executed entry) {
        return true; // no promise
    }

    private void entered(Slot slot) {
        newestMembership = Math.max(newestMembership, slot.membership());
        regencies.merge(slot.membership(), slot.regency(), Math::max);
    }

    private static Vote later(Vote first, Vote second) {
        return first.slot().regency() >= second.slot().regency() ? first : second;
    }

    /** Puts the logged votes and decisions back into the instances. */
    static final class RecalledVotes implements LogRecord.Cases<Boolean> {
        private final Instances instances;

        RecalledVotes(Instances instances) {
            this.instances = instances;
        }

        @Override
        public Boolean wrote(LogRecord.Wrote entry) {
            instances.remembered(entry.write().slot().sequence()).ifPresent(instance -> {
                instance.hold(entry.batch());
                instance.recallWrite(entry.write());
            });
            return true;
        }

        @Override
        public Boolean accepted(LogRecord.Accepted entry) {
            instances
                    .remembered(entry.accept().slot().sequence())
                    .ifPresent(instance -> instance.recallAccept(entry.accept(), entry.lock()));
            return true;
        }

        @Override
        public Boolean stopped(LogRecord.Stopped entry) {
            return true; // no instance's business
        }

        @Override
        public Boolean led(LogRecord.Led entry) {
            return true; // no instance's business
        }

        @Override
        public Boolean entered(LogRecord.Entered entry) {
            return true; // no instance's business
        }

        @Override
        public Boolean decided(LogRecord.Decided entry) {
            instances.remembered(entry.decision().sequence()).ifPresent(instance -> {
                entry.batch().ifPresent(instance::hold);
                instance.decide(entry.decision());
                instance.logged();
            });
            return true;
        }

        @Override
        public Boolean executed(LogRecord.Executed entry) {
            return true; // no instance's business
        }
    }
}
