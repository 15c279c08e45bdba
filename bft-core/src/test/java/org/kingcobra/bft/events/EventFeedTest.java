package org.kingcobra.bft.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.events.Diary.Write;
import org.kingcobra.bft.events.Diary.Written;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

class EventFeedTest {
    private static final Mount PLAIN = Diary.mount(service -> {});

    private final List<String> heard = new ArrayList<>();
    private final List<RuntimeException> failures = new ArrayList<>();

    /** The listener answers "start" with a burst, which it hears only after it has returned. */
    private Client.Subscription listen(Client client, List<String> burst) {
        Client.Subscription subscription = client.on(Written.class, event -> {
            if (event.text().equals("start")) {
                burst.forEach(text -> client.call(new Write(text)));
            }
            heard.add(event.text());
        });
        subscription.onFailure(failures::add);
        return subscription;
    }

    @Test
    void aSlowListenerCatchesUpOverSeveralPagesFromTheDefaultRetention() {
        Client client = ServiceHarness.with(PLAIN).client("alice");
        List<String> burst =
                IntStream.range(0, 5).mapToObj(i -> i + "x".repeat(10_000)).toList();
        client.call(new Write("earlier"));
        Client.Subscription subscription = listen(client, burst);
        client.call(new Write("start"));
        subscription.close();
        client.call(new Write("later"));

        assertEquals("start", heard.get(0));
        assertEquals(burst, heard.subList(1, heard.size()));
        assertEquals(List.of(), failures);
    }

    @Test
    void aListenerBeyondTheRetentionIsToldAndContinuesWithTheOldestEvent() {
        Client client = ServiceHarness.with(Diary.retaining(2)).client("alice");
        listen(client, List.of("a", "b", "c"));
        client.call(new Write("start"));
        client.call(new Write("d"));
        client.close();

        assertEquals(List.of("start", "b", "c", "d"), heard);
        assertEquals(2, failures.size());
        assertInstanceOf(PositionLostException.class, failures.get(0));
        assertInstanceOf(GroupClosedException.class, failures.get(1));
    }

    @Test
    void anIdleListenerKeepsUpWithTheEventsOfOtherSubjects() {
        ServiceHarness group = ServiceHarness.with(Diary.retaining(2));
        Client client = group.client("alice");
        client.on(Written.class, "rare", event -> heard.add(event.text())).onFailure(failures::add);
        for (int i = 0; i < 5; i++) {
            client.call(new Diary.WriteAbout("busy", "other"));
            group.advance(EventFeed.PAUSE);
        }
        client.call(new Diary.WriteAbout("rare", "own"));

        assertEquals(List.of("own"), heard);
        assertEquals(List.of(), failures);
    }

    @Test
    void aListenerWithoutACallbackEndsAtAGap() {
        Client client = ServiceHarness.with(Diary.retaining(2)).client("alice");
        Client.Subscription subscription = client.on(Written.class, event -> {
            heard.add(event.text());
            if (event.text().equals("start")) {
                List.of("a", "b", "c").forEach(text -> client.call(new Write(text)));
            }
        });
        client.call(new Write("start"));
        client.call(new Write("d"));
        subscription.onFailure(failures::add);

        assertEquals(List.of("start"), heard);
        assertInstanceOf(PositionLostException.class, failures.get(0));
    }

    @Test
    void aTypeNeedsExactlyOnePublisher() {
        Mount rival = Services.mount("rival", service -> {
            service.event(Written.class);
            return new Object();
        });
        assertRefused("found 0", ServiceHarness.with());
        assertRefused("found 2", ServiceHarness.with(PLAIN, rival));
    }

    private void assertRefused(String reason, ServiceHarness group) {
        RefusedException refusal = assertThrows(RefusedException.class, () -> listen(group.client("a"), List.of()));
        assertTrue(String.valueOf(refusal.getMessage()).contains(reason), refusal::toString);
    }
}
