package org.kingcobra.fusion.service;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;

/**
 * Counts the grace of a channel's rounds in running time, because no sensor can report while the group is down.
 *
 * <p>An idle channel has no timer, so it notices an outage at its next use, and assumes that the outage has just ended.
 * That can only lengthen a grace. Once the group has run for a further grace, the channel follows the calendar again.
 *
 * @param origin agreed time minus running time at the last use. Each outage moves it
 * @param outages those that still extend a grace, oldest first
 * @param firstAwaited no round waits for an empty round below this one, which is older than the channel or has expired
 */
record GraceClock(Instant origin, List<Outage> outages, long firstAwaited) {
    /** An outage postpones deadlines by its length, but not beyond the given time. */
    record Outage(Duration length, Instant until) {}

    /** A further outage is merged with the newest one. */
    private static final int OUTAGES_MAX = 8;

    static GraceClock start(CloseRule rule, Invocation call) {
        long round = rule.hasPeriod() ? rule.roundAt(call.now()) : 0;
        return new GraceClock(present(call).minus(call.runningTime()), List.of(), round);
    }

    /** The group's agreed time, also in a late timer. */
    static Instant present(Invocation call) {
        return call.now().plus(call.lateness());
    }

    /** Takes account of the outages since the last use. */
    GraceClock updated(CloseRule rule, Invocation call) {
        Duration added = Duration.between(origin, present(call).minus(call.runningTime()));
        if (firstAwaited == 0 && added.compareTo(FusionLimits.SPAN_MAX) > 0) {
            // The channel is older than the group's first clock reading, and begins with that.
            return start(rule, call).awaiting(rule.roundAt(origin.plus(added)));
        }
        List<Outage> recent = new ArrayList<>();
        for (Outage outage : outages) {
            if (outage.until.plus(added).isAfter(call.now())) {
                recent.add(new Outage(outage.length, outage.until.plus(added)));
            }
        }
        if (!added.isZero()) {
            Duration merged = recent.size() == OUTAGES_MAX ? recent.remove(OUTAGES_MAX - 1).length : Duration.ZERO;
            recent.add(new Outage(added.plus(merged), present(call).plus(rule.grace())));
        }
        return new GraceClock(origin.plus(added), recent, firstAwaited);
    }

    GraceClock awaiting(long round) {
        return new GraceClock(origin, outages, round);
    }

    /** The end of a round's grace, unless a further outage comes. */
    Instant deadline(CloseRule rule, long round) {
        Instant postponed = rule.dueAt(round);
        Instant deadline = postponed.plus(FusionLimits.SPAN_MAX);
        for (int i = outages.size() - 1; i >= 0; i--) {
            deadline = Comparators.min(deadline, Comparators.max(postponed, outages.get(i).until));
            postponed = postponed.plus(outages.get(i).length);
        }
        return Comparators.min(deadline, postponed);
    }
}
