package org.kingcobra.bft;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.kingcobra.bft.Client.EventGap;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.internal.text.SafeText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A listener with a callback for gaps. It is a plain consumer to the clients that only pass a subscription on. */
@API(status = API.Status.INTERNAL)
public record GapListener(Consumer<TopicEvent> onEvent, Consumer<EventGap> onGap) implements Consumer<TopicEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(Client.class);

    /** Gives a listener that has no callback the default one, which logs a warning. */
    public static GapListener of(Consumer<TopicEvent> listener) {
        return listener instanceof GapListener own ? own : new GapListener(listener, GapListener::warn);
    }

    /** For the client of a harness: reports each jump in the numbers of the events as a gap. */
    public static Consumer<TopicEvent> comparingNumbers(Consumer<TopicEvent> listener) {
        AtomicLong last = new AtomicLong();
        return event -> {
            long before = last.getAndSet(event.number());
            if (before > 0 && event.number() > before + 1) {
                of(listener).onGap.accept(new EventGap(event.topic(), OptionalLong.of(event.number() - before - 1)));
            }
            listener.accept(event);
        };
    }

    public static void warn(EventGap gap) {
        LOG.warn(
                "the listener of {} has a gap: it {} events. It was too slow or disconnected, or the replicas did not send them."
                        + " Handle gaps with a callback, or use an EventFollower",
                SafeText.of(gap.topic()),
                gap.missed().isPresent() ? "has missed " + gap.missed().getAsLong() : "may have missed");
    }

    @Override
    public void accept(TopicEvent event) {
        onEvent.accept(event);
    }
}
