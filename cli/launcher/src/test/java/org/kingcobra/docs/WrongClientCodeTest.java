package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.events.EventPage;
import org.kingcobra.bft.events.EventsUnavailableException;
import org.kingcobra.bft.idempotency.RequestIds;

/** The tests of docs/how-to/test-client-code.md find the typical bugs of client code. */
class WrongClientCodeTest {
    private static String assertFails(String symptom, Executable test) {
        String report = String.valueOf(assertThrows(AssertionError.class, test).getMessage());
        assertTrue(report.contains(symptom), report);
        return report;
    }

    @Test
    void aFreshIdForEachAttemptChargesTwice() {
        ClientCodeTest wrong = new ClientCodeTest() {
            @Override
            <R> R callWithRetries(Client client, String id, Command<R> command, Consumer<Duration> sleep) {
                for (int attempt = 1; ; attempt++) {
                    try {
                        return RequestIds.call(client, id + "-" + attempt, command);
                    } catch (ClientException e) {
                        sleep.accept(Duration.ofSeconds(1));
                    }
                }
            }
        };
        assertFails("expected: <30> but was", wrong::anOrderIsChargedOnce);
    }

    @Test
    void aQueryBeforeTheResendMissesADelayedRequest() {
        ClientCodeTest wrong = new ClientCodeTest() {
            @Override
            @SuppressWarnings("unchecked") // The test sends only charges.
            <R> R callWithRetries(Client client, String id, Command<R> command, Consumer<Duration> sleep) {
                return client.call(new Show(id)).charged() > 0 ? (R) Done.DONE : client.call(command);
            }
        };
        String report = assertFails("expected: <30> but was", wrong::anOrderIsChargedOnce);
        assertTrue(report.contains("Charge: request delayed"), report);
    }

    @Test
    void aSagaThatTakesATimeoutForAFailureReleasesTheGoods() {
        ClientCodeTest wrong = new ClientCodeTest() {
            @Override
            boolean checkOut(Client client, String order, long cents, Consumer<Duration> sleep) {
                callWithRetries(client, order + "/reserve", new Reserve(order), sleep);
                try {
                    callWithRetries(client, order + "/charge", new Charge(order, cents), sleep);
                    return true;
                } catch (RefusedException | ClientException e) {
                    callWithRetries(client, order + "/release", new Release(order), sleep);
                    return false;
                }
            }
        };
        assertFails("but was: <Order[reserved=0", wrong::aCheckoutCompletesOrIsCompensated);
    }

    @Test
    void aCompensationThatIsNotAwaitedLeaksAReservation() {
        ClientCodeTest wrong = new ClientCodeTest() {
            @Override
            @SuppressWarnings("unchecked") // It is the answer to a release.
            <R> R callWithRetries(Client client, String id, Command<R> command, Consumer<Duration> sleep) {
                if (command instanceof Release) {
                    var _ = client.submit(command);
                    return (R) Done.DONE;
                }
                return super.callWithRetries(client, id, command, sleep);
            }
        };
        assertFails("but was: <Order[reserved=1, charged=0]>", wrong::aCheckoutCompletesOrIsCompensated);
    }

    @Test
    void aProjectionThatJumpsAheadAfterATimeoutSkipsEvents() {
        assertFails("but was: <[", seekingAfterATimeout(EventFollower::seekToNewest)::theProjectionHoldsEachChargeOnce);
    }

    @Test
    void aProjectionThatRewindsAfterATimeoutDoublesEvents() {
        assertFails("1, 10, 11", seekingAfterATimeout(EventFollower::seekToOldest)::theProjectionHoldsEachChargeOnce);
    }

    private static ClientCodeTest seekingAfterATimeout(Consumer<EventFollower<?>> seek) {
        return new ClientCodeTest() {
            @Override
            void catchUp(Client client, Database database) throws InterruptedException {
                try (EventFollower<Charged> follower = EventFollower.of(client, "shop", Charged.class)) {
                    follower.seek(database.position);
                    EventPage<Charged> page;
                    try {
                        page = follower.poll(Duration.ofSeconds(5)).orElseThrow();
                    } catch (EventsUnavailableException e) {
                        seek.accept(follower);
                        page = follower.next();
                    }
                    page.events()
                            .forEach(event -> database.charges.add(event.value().cents()));
                    database.position = page.position();
                }
            }
        };
    }
}
