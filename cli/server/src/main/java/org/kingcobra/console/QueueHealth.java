package org.kingcobra.console;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.Finding.Kind;
import org.kingcobra.console.Finding.Owner;
import org.kingcobra.market.MessagingCommands.QueueBacklog;

/**
 * The state of one work queue, as an operator sees it.
 *
 * @param age the time since its oldest item has arrived; empty if it has none, or if that time is unknown
 */
public record QueueHealth(QueueBacklog backlog, Owner owner, Optional<Duration> age) {
    /** A queue gets a warning when its oldest item has this age. */
    private static final Duration AGE_MAX = Duration.ofMinutes(15);

    static QueueHealth of(QueueBacklog backlog, Map<ClientId, String> names, Instant now) {
        return new QueueHealth(
                backlog,
                backlog.isOfStaff() ? Owner.NAMED : Owner.of(backlog.owner(), names),
                backlog.oldest().map(arrival -> Duration.between(arrival, Comparators.max(arrival, now))));
    }

    /** It is present if the queue is full, or has a dead letter or an old item. */
    public Optional<Finding> warning() {
        boolean isLate = age.filter(waited -> waited.compareTo(AGE_MAX) >= 0).isPresent();
        return isLate || isFull() || backlog.deadLetters() > 0
                ? Optional.of(Finding.about(Kind.QUEUE_BACKLOG, backlog.queue(), owner, contents()))
                : Optional.empty();
    }

    /** The depth, the age and the dead letters in words. */
    public String contents() {
        return Html.count(backlog.depth(), "item")
                + age.map(waited -> " for up to " + Html.span(waited)).orElse("")
                + " and " + Html.count(backlog.deadLetters(), "dead letter")
                + (isFull() ? ", and is full" : "");
    }

    /** The group of an earlier release reports no capacity. */
    private boolean isFull() {
        return backlog.capacity() > 0 && backlog.depth() >= backlog.capacity();
    }
}
