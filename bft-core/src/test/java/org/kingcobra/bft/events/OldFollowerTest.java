package org.kingcobra.bft.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.schema.Since;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

/** A follower of an earlier release reads the events of a later version. */
class OldFollowerTest {
    interface Old {
        enum Means {
            CASH
        }

        sealed interface Booking {}

        record Paid(Old.Means means) implements Old.Booking {}
    }

    enum Means {
        CASH,
        @Since(2)
        CARD
    }

    sealed interface Booking {}

    record Paid(Means means) implements Booking {}

    @Since(2)
    record Refunded() implements Booking {}

    record Unrelated() {}

    record Publish() implements Command<Answer.Done> {}

    interface Plain {
        record Paid(Old.Means means) {}
    }

    interface Marked {
        @Since(2)
        sealed interface Booking {}

        record Paid(Old.Means means) implements Marked.Booking {}
    }

    private static Mount till(List<Class<?>> types) {
        return Services.mount("till", service -> {
            service.retainEvents(100, 1 << 20);
            service.event(Unrelated.class);
            types.forEach(type -> service.event(type, (subject, reader) -> !subject.equals("secret")));
            service.action(Publish.class, (publish, call) -> {
                call.publish("ann", new Unrelated());
                call.publish("secret", new Refunded());
                call.publish("ann", new Paid(Means.CASH));
                call.publish("ann", new Refunded());
                call.publish("ann", new Paid(Means.CARD));
                call.publish("ann", new Paid(Means.CASH));
            });
            return service;
        });
    }

    private static List<Long> numbers(EventPage<?> page) {
        return page.events().stream().map(event -> event.position().number()).toList();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void itStopsAtEachEventThatItCannotRead(boolean declaresInterface, boolean readsAllSubjects)
            throws InterruptedException {
        Client client = ServiceHarness.with(
                        till(declaresInterface ? List.of(Booking.class) : List.of(Paid.class, Refunded.class)))
                .client("ann");
        client.call(new Publish());
        EventFollower<Old.Booking> follower = readsAllSubjects
                ? EventFollower.ofAllSubjects(client, "till", Old.Booking.class)
                : EventFollower.of(client, "till", "ann", Old.Booking.class);

        EventPage<Old.Booking> before = follower.next();
        assertEquals(List.of(3L), numbers(before));
        assertEquals(3, before.position().number());
        assertFalse(before.isCaughtUp());
        for (String event : List.of("event 4 (Refunded)", "event 5 (Paid)")) {
            assertThrows(UnreadableEventException.class, () -> follower.poll(Duration.ZERO));
            var again = assertThrows(UnreadableEventException.class, () -> follower.poll(Duration.ZERO));
            assertTrue(again.toString().contains(event), again::toString);
            follower.seek(again.position());
        }
        assertEquals(List.of(6L), numbers(follower.next()));
    }

    @Test
    void aNewInterfaceOfARetainedEventNeedsANewVersion() {
        Mount first = till(List.of(Plain.Paid.class));
        ServiceHarness group = ServiceHarness.with(first);
        group.switchTo(first.tag(), 1);

        String message = assertThrows(RuntimeException.class, () -> group.restoredCopy(till(List.of(Old.Paid.class))))
                .toString();
        assertTrue(message.contains("Paid implements Booking"), message);
        Mount second = till(List.of(Marked.Paid.class));
        group.restoredCopy(second).switchTo(second.tag(), 2);
    }
}
