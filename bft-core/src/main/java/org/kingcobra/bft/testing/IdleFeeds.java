package org.kingcobra.bft.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.events.EventFeed;

/**
 * Wakes the listeners of a harness after each {@link EventFeed#PAUSE} of agreed time, as a real client does. Others'
 * events would otherwise push the position of an idle listener out of the retention.
 */
final class IdleFeeds {
    private static final long PAUSE_MICROS = TimeUnit.MICROSECONDS.convert(EventFeed.PAUSE);

    private final List<EventFeed<?>> feeds = new ArrayList<>();
    private long wokenMicros;
    private boolean hasNewEvents;

    void add(EventFeed<?> feed) {
        feeds.add(feed);
    }

    void afterBatch(long nowMicros, boolean hasEvents) {
        hasNewEvents |= hasEvents;
        if (hasNewEvents && nowMicros - wokenMicros >= PAUSE_MICROS) {
            hasNewEvents = false;
            wokenMicros = nowMicros;
            feeds.removeIf(EventFeed::isClosed);
            List.copyOf(feeds).forEach(EventFeed::wake);
        }
    }
}
