package org.kingcobra.console;

import java.util.List;
import java.util.Optional;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MessagingCommands.QueueBacklog;

/** The work queues that the reader may see, with those first that most need attention. */
record QueueSection(List<QueueHealth> queues, KeyNames names) {
    private static final int SHOWN = 10;
    private static final List<String> COLUMNS =
            List.of("Queue", "Owner", "Ready", "Claimed", "Capacity", "Oldest item", "Dead letters");

    Optional<Section> section() {
        String lead = "An item stays in its queue until a worker acknowledges it."
                + (queues.size() < MarketLimits.LISTED_QUEUES ? "" : " Further queues may exist.");
        return Section.of(
                queues, "queues", "Queues", lead, Html.table("queues-more", COLUMNS, queues, SHOWN, this::cells));
    }

    private List<Object> cells(QueueHealth queue) {
        QueueBacklog backlog = queue.backlog();
        return List.of(
                backlog.queue(),
                names.of(backlog.owner()),
                Html.number(backlog.ready()),
                Html.number(backlog.claimed()),
                backlog.capacity() == MarketLimits.QUEUE_ITEMS ? "no limit" : Html.number(backlog.capacity()),
                queue.age().map(Html::span).orElse(backlog.depth() == 0 ? "none" : "unknown"),
                Html.number(backlog.deadLetters()));
    }
}
