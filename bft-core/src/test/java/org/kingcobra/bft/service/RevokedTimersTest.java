package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.admin.ClientRequests.AssignRole;
import org.kingcobra.bft.admin.ClientRequests.ReinstateClient;
import org.kingcobra.bft.admin.ClientRequests.RevokeClient;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.Permit.KeyRecovery;
import org.kingcobra.bft.admin.Permit.Role;
import org.kingcobra.bft.testing.ServiceHarness;

/** A thief may have set a recurring timer, so a revocation ends it for good. */
class RevokedTimersTest {
    private static final Duration DAY = Duration.ofDays(1);

    record Order(String name, boolean isOfService) implements Command<Done> {}

    record Due(String name) {}

    record Log() implements Query<String> {}

    private static final Mount ORDERS = Services.mount("orders", service -> {
        ServiceCell<String> log = service.cell("log", String.class, "");
        service.action(
                Order.class,
                (order, call) -> (order.isOfService() ? call.advanced().withoutClient() : call)
                        .every(DAY, new Due(order.name())));
        service.timer(Due.class, (due, call) -> log.update(old -> old + due.name()));
        service.on(
                TimerEnded.class,
                (ended, call) -> log.update(old -> old + "(" + ((Due) ended.value()).name() + " ended)"));
        service.query(Log.class, query -> log.get());
        return log;
    });

    private ServiceHarness group = ServiceHarness.ofParties(List.of("acme", "bolt", "cedar", "delta"), 3, ORDERS);

    private Client customer(String name) {
        Client client = group.client(name);
        new GroupAuthority(group.client("acme")).permit(ServiceHarness.identity(name), KeyRecovery.BY_PARTY);
        group.client("acme").call(new AssignRole(client.id(), Role.CUSTOMER));
        return client;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void aRevocationOfAnyLengthEndsTheTimersThatWereSetBeforeIt(int blockedHours) {
        group.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
        Client ada = customer("ada");
        ada.call(new Order("thief", /* isOfService= */ false));
        group.client("acme").call(new RevokeClient(ada.id()));
        group.advance(Duration.ofHours(blockedHours));
        group.client("acme").call(new ReinstateClient(ada.id()));
        ada.call(new Order("A", /* isOfService= */ false));
        group = group.restoredCopy();

        group.advance(DAY.multipliedBy(2));

        assertEquals("(thief ended)AA", group.client("acme").call(new Log()));
    }

    @Test
    void aServicesOwnJobOutlastsTheClientThatStartedIt() {
        group.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
        Client ada = customer("ada");
        ada.call(new Order("job", /* isOfService= */ true));
        group.client("acme").call(new RevokeClient(ada.id()));

        group.advance(DAY.multipliedBy(2));

        assertEquals("jobjob", group.client("acme").call(new Log()));
    }
}
