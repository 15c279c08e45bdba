package org.kingcobra.console;

import java.util.List;
import java.util.Optional;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MessagingCommands.SubscriptionLag;

/** The subscriptions that the reader may see, with those first that most need attention. */
record SubscriptionSection(List<SubscriptionHealth> subscriptions, KeyNames names) {
    private static final int SHOWN = 10;
    private static final List<String> COLUMNS =
            List.of("Topic", "Subscription", "Subscriber", "Unread", "First expiry in", "Lost");

    Optional<Section> section() {
        String lead = "A message expires after its topic's retention, whether it was read or not."
                + (subscriptions.size() < MarketLimits.LISTED_SUBSCRIPTIONS ? "" : " Further subscriptions may exist.");
        return Section.of(
                subscriptions,
                "subscriptions",
                "Subscriptions",
                lead,
                Html.table("subscriptions-more", COLUMNS, subscriptions, SHOWN, this::cells));
    }

    private List<Object> cells(SubscriptionHealth subscription) {
        SubscriptionLag lag = subscription.lag();
        return List.of(
                lag.topic(),
                lag.subscription().isEmpty() ? "(no name)" : lag.subscription(),
                names.of(lag.subscriber()),
                Html.number(lag.unread()),
                subscription.timeLeft().map(Html::span).orElse("none"),
                Html.number(lag.lost()));
    }
}
