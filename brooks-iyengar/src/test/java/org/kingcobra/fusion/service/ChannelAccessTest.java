package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.admin.ClientRequests.AssignRole;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.Permit.KeyRecovery;
import org.kingcobra.bft.admin.Permit.Role;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.DeleteChannel;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.fusion.service.FusionRequests.GetSensors;
import org.kingcobra.fusion.service.FusionRequests.SetPublic;

class ChannelAccessTest {
    private final ServiceHarness group =
            ServiceHarness.ofParties(List.of("acme", "bolt", "cedar", "delta"), 3, FusionService.MOUNT);

    private Client customer(String name) {
        Client client = group.client(name);
        new GroupAuthority(group.client("acme")).permit(ServiceHarness.identity(name), KeyRecovery.BY_PARTY);
        group.client("acme").call(new AssignRole(client.id(), Role.CUSTOMER));
        return client;
    }

    /** Each query and event must agree. */
    private Set<Boolean> accessOf(Client reader) {
        Stream<Boolean> queries = Stream.<Query<?>>of(
                        new GetChannel("hall"), new GetSensors("hall"), new GetLatest("hall", 1, Optional.empty()))
                .map(query -> reader.submit(query).join().isDone());
        Stream<Boolean> events = Stream.of(ClosedRound.class, AlarmRaised.class)
                .map(type -> group.unwrap(BatchExecutor.class)
                        .state()
                        .mayRead(reader.id(), NamedRequest.topic(type, "hall")));
        return Stream.concat(queries, events).collect(Collectors.toSet());
    }

    @Test
    void aCustomerReadsAnotherChannelOnlyWhileItIsPublic() {
        group.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
        Client owner = customer("owner");
        Client sensor = customer("sensor");
        Client other = customer("other");
        CreateChannel create = new CreateChannel(
                "hall",
                ChannelRules.periodic(
                        new ChannelRules.Unit("Cel", 2),
                        Duration.ofMinutes(1),
                        BigDecimal.ONE,
                        0,
                        List.of(new ChannelRules.Sensor(sensor.id(), "door"))));
        owner.call(create);
        List.of(owner, sensor, group.client("bolt")).forEach(reader -> assertEquals(Set.of(true), accessOf(reader)));
        assertEquals(Set.of(false), accessOf(other));
        assertTrue(other.submit(new SetPublic("hall", true)).join().is(FusionStatus.NOT_THE_OWNER));

        owner.call(new SetPublic("hall", true));
        assertEquals(Set.of(true), accessOf(other));

        owner.call(new DeleteChannel("hall"));
        owner.call(create);
        assertEquals(Set.of(false), accessOf(other));
    }
}
