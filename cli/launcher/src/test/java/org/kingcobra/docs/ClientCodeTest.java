package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.events.EventPage;
import org.kingcobra.bft.events.EventPosition;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.util.TestEffort;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.testing.UnreliableNetwork;
import org.kingcobra.bft.testing.UnreliableNetwork.Fault;
import org.kingcobra.testing.ShareOfTries;

/** The code of docs/how-to/test-client-code.md. {@link WrongClientCodeTest} overrides parts of it with typical bugs. */
@Tag("scaled")
class ClientCodeTest {
    private final Properties before = (Properties) System.getProperties().clone();

    @BeforeEach
    void runThisBuildsShareOfSeeds() {
        System.getProperties().putIfAbsent(TestEffort.EFFORT, Double.toString(ShareOfTries.of(100) / 100.0));
    }

    @AfterEach
    void restoreProperties() {
        System.setProperties(before);
    }

    // guide
    public record Reserve(String order) implements Command<Done> {}

    public record Release(String order) implements Command<Done> {}

    public record Charge(String order, long cents) implements Command<Done> {}

    public record Show(String order) implements Query<Order> {}

    public record Order(long reserved, long charged) {}

    public record Charged(long cents) {}

    enum Refusal {
        DECLINED
    }

    static final class Shop {
        Shop(Definition service) {
            ServiceMap<String, Long> reserved = service.map("reserved", String.class, Long.class);
            ServiceMap<String, Long> charged = service.map("charged", String.class, Long.class);
            service.event(Charged.class);
            service.retainEvents(1_000, 1 << 20);
            service.action(Reserve.class, (reserve, call) -> reserved.update(reserve.order(), 0L, old -> old + 1));
            service.action(Release.class, (release, call) -> reserved.remove(release.order()));
            service.action(Charge.class, (charge, call) -> {
                call.require(charge.cents() <= 100, Refusal.DECLINED);
                charged.update(charge.order(), 0L, old -> old + charge.cents());
                call.publish(new Charged(charge.cents()));
            });
            service.query(
                    Show.class,
                    show -> new Order(reserved.getOrDefault(show.order(), 0L), charged.getOrDefault(show.order(), 0L)));
        }
    }

    static final Mount SHOP = Services.mount(Shop::new);
    // end

    // guide
    <R> R callWithRetries(Client client, String id, Command<R> command, Consumer<Duration> sleep) {
        for (int attempt = 1; ; attempt++) {
            try {
                return RequestIds.call(client, id, command);
            } catch (IndeterminateOutcomeException | NotSentException e) {
                if (attempt == 3) {
                    throw e; // The outcome is still unknown.
                }
                sleep.accept(Duration.ofSeconds(attempt));
            }
        }
    }
    // end

    // guide
    static <T> T withRestarts(UnreliableNetwork network, Function<Client, T> job) {
        while (true) {
            try (Client client = network.client("shop")) {
                return job.apply(client);
            } catch (IndeterminateOutcomeException | NotSentException e) {
                network.advance(Duration.ofSeconds(1));
            }
        }
    }

    @Test
    void anOrderIsChargedOnce() {
        UnreliableNetwork.forEachSeed(100, () -> ServiceHarness.with(SHOP), network -> {
            List<String> orders = List.of("a", "b", "c");
            for (String id : orders) {
                withRestarts(network, client -> callWithRetries(client, id, new Charge(id, 30), network::advance));
            }

            network.settle();
            Client reliable = network.harness().client("shop");
            orders.forEach(id -> assertEquals(30, reliable.call(new Show(id)).charged()));
        });
    }
    // end

    // guide
    boolean checkOut(Client client, String order, long cents, Consumer<Duration> sleep) {
        callWithRetries(client, order + "/reserve", new Reserve(order), sleep);
        try {
            callWithRetries(client, order + "/charge", new Charge(order, cents), sleep);
            return true;
        } catch (RefusedException e) {
            if (!e.is(Refusal.DECLINED)) {
                throw e;
            }
            callWithRetries(client, order + "/release", new Release(order), sleep);
            return false;
        }
    }

    @Test
    void aCheckoutCompletesOrIsCompensated() {
        UnreliableNetwork.forEachSeed(100, () -> ServiceHarness.with(SHOP), network -> {
            boolean soldA = withRestarts(network, client -> checkOut(client, "a", 30, network::advance));
            boolean soldB = withRestarts(network, client -> checkOut(client, "b", 500, network::advance));

            network.settle();
            Client reliable = network.harness().client("shop");
            assertEquals(new Order(1, 30), reliable.call(new Show("a")));
            assertEquals(new Order(0, 0), reliable.call(new Show("b")));
            assertTrue(soldA);
            assertFalse(soldB);
        });
    }
    // end

    // guide
    static final class Database {
        final List<Long> charges = new ArrayList<>();
        EventPosition position = EventPosition.START;
    }

    void catchUp(Client client, Database database) throws InterruptedException {
        try (EventFollower<Charged> follower = EventFollower.of(client, "shop", Charged.class)) {
            follower.seek(database.position);
            EventPage<Charged> page;
            do {
                page = follower.next();
                page.events()
                        .forEach(event -> database.charges.add(event.value().cents()));
                database.position = page.position(); // in the same transaction
            } while (!page.isCaughtUp());
        }
    }

    @Test
    void theProjectionHoldsEachChargeOnce() {
        UnreliableNetwork.forEachSeed(50, () -> ServiceHarness.with(SHOP), network -> {
            Client reliable = network.harness().client("shop");
            Database database = new Database();
            for (long cents = 10; cents <= 30; cents += 10) {
                reliable.call(new Charge("a", cents)); // while the projection is down
                reliable.call(new Charge("b", cents + 1));
                try (Client client = network.client("projection")) {
                    catchUp(client, database);
                }
            }
            assertEquals(List.of(10L, 11L, 20L, 21L, 30L, 31L), database.charges);
        });
    }
    // end

    // guide
    @Test
    void aDelayedChargeExecutesAfterAQueryHasMissedIt() {
        UnreliableNetwork network =
                ServiceHarness.with(SHOP).unreliableNetwork(1).faultRate(0);
        Client client = network.client("shop");

        network.inject(Fault.DELAY_REQUEST);
        assertThrows(IndeterminateOutcomeException.class, () -> client.call(new Charge("a", 30)));
        assertEquals(0, client.call(new Show("a")).charged());

        network.settle();
        assertEquals(30, client.call(new Show("a")).charged());
    }
    // end

    @Test
    void theGuideShowsThisCode() throws IOException {
        assertShowsCode(Files.readString(Path.of("../../docs/how-to/test-client-code.md")), ClientCodeTest.class);
    }

    /** The Java blocks of the page must be the marked parts of the test's source. */
    static void assertShowsCode(String markdown, Class<?> test) throws IOException {
        Path source = Path.of("src/test/java/" + test.getName().replace('.', '/') + ".java");
        assertEquals(
                blocks(Files.readString(source), "(?ms)^ +// guide\n(.*?)\n +// end$"),
                blocks(markdown, "(?ms)^```java\n(.*?)\n```$"));
    }

    private static List<String> blocks(String text, String regex) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(block -> block.group(1).stripIndent())
                .toList();
    }
}
