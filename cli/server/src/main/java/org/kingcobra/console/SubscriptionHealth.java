package org.kingcobra.console;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.Finding.Kind;
import org.kingcobra.console.Finding.Owner;
import org.kingcobra.market.MessagingCommands.SubscriptionLag;

/**
 * The state of one subscription, as an operator sees it.
 *
 * @param timeLeft until its oldest unread message expires; empty if it has none
 */
public record SubscriptionHealth(SubscriptionLag lag, Owner owner, Optional<Duration> timeLeft) {
    static SubscriptionHealth of(SubscriptionLag lag, Map<ClientId, String> names, Instant now) {
        return new SubscriptionHealth(
                lag,
                lag.isOfStaff() ? Owner.NAMED : Owner.of(lag.subscriber(), names),
                lag.expiry().map(expiry -> Duration.between(now, Comparators.max(expiry, now))));
    }

    /** The topic, the subscription's own name if it has one, and the subscriber. It is the same for all readers. */
    public String name() {
        return lag.topic() + (lag.subscription().isEmpty() ? "" : "/" + lag.subscription()) + " of "
                + lag.subscriber().abbreviated();
    }

    /** It is present if an unread message is lost, or has used up half of its retention. */
    public Optional<Finding> warning() {
        boolean isLate = timeLeft.filter(left -> left.compareTo(lag.retention().dividedBy(2)) <= 0)
                .isPresent();
        return isLate || lag.lost() > 0
                ? Optional.of(Finding.about(Kind.SUBSCRIPTION_LAG, name(), owner, contents()))
                : Optional.empty();
    }

    /** The lag in words. */
    public String contents() {
        return Html.count(lag.unread(), "unread message")
                + timeLeft.map(left -> ", of which the first expires in " + Html.span(left))
                        .orElse("")
                + (lag.lost() > 0 ? ", and " + Html.count(lag.lost(), "lost message") : "");
    }
}
