package org.kingcobra.fusion.service;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.typed.StateEntry;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.HalfWidth;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.DeleteChannel;
import org.kingcobra.fusion.service.FusionRequests.ExcludeSensor;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.fusion.service.FusionRequests.GetSensors;
import org.kingcobra.fusion.service.FusionRequests.IncludeSensor;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.SetHalfWidth;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;

/** The services "fleet" and "rival" make nested calls for a carrier, whose key also signs for the probes a, b and c. */
class OwnershipTest {
    record InFleet() implements Command<Done> {}

    record InRival() implements Command<Done> {}

    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final String TRUCK = "fleet/truck";

    /** The behavior of the next command of either service. */
    private Consumer<Invocation> handler = call -> {};

    private Consumer<Invocation> onRound = call -> {};
    private final List<String> heard = new ArrayList<>();
    private final ServiceHarness group = ServiceHarness.withOnly(
            FusionService.MOUNT, service("fleet", InFleet.class), service("rival", InRival.class));
    private final Client carrier = group.client("carrier");
    private final ChannelRules rules = ChannelRules.periodic(
            new ChannelRules.Unit("Cel", 1),
            Duration.ofMinutes(1),
            HalfWidth.parse("0.5"),
            1,
            Stream.of("a", "b", "c")
                    .map(probe -> new Sensor(carrier.id(), probe, /* bridged= */ true))
                    .toList());

    private Mount service(String name, Class<? extends Command<Done>> command) {
        return Services.mount(name, service -> {
            service.action(command, (_, call) -> handler.accept(call));
            service.on(ClosedRound.class, (round, call) -> {
                heard.add(name + " " + round.channel() + " "
                        + round.value().orElseThrow().estimate());
                onRound.accept(call);
            });
            service.on(AlarmRaised.class, (alarm, call) -> {
                heard.add(name + " " + alarm.channel() + " " + alarm.sensors());
                call.call(new ExcludeSensor(alarm.channel(), alarm.sensors().get(0)));
            });
            return name;
        });
    }

    private <R> R nested(Request<Done> command, Request<R> request) {
        List<R> answers = new ArrayList<>();
        handler = call -> answers.add(call.call(request));
        carrier.call(command);
        return answers.get(0);
    }

    private <R> R inFleet(Request<R> request) {
        return nested(new InFleet(), request);
    }

    private <R> R inRival(Request<R> request) {
        return nested(new InRival(), request);
    }

    private static void assertRefused(FusionStatus status, Runnable request) {
        RefusedException refusal = assertThrows(RefusedException.class, request::run);
        assertTrue(refusal.is(status), refusal::toString);
    }

    private void send(String channel, int minute, int... values) {
        List<SensorValue> sent = new ArrayList<>();
        for (int probe = 0; probe < values.length; probe++) {
            sent.add(SensorValue.of(rules.sensors().get(probe).name(), BigDecimal.valueOf(values[probe]))
                    .at(START.plusSeconds(60L * minute)));
        }
        carrier.call(new SubmitValues(channel, sent));
    }

    @BeforeEach
    void start() {
        group.advanceTo(START);
    }

    @Test
    void aServiceHasAChannelForEachTruckOfOneCarrier() {
        for (int truck = 0; truck < 300; truck++) {
            FusionConfig config = inFleet(new CreateChannel("truck-" + truck, rules));
            assertEquals(FusionService.fullName("fleet", "truck-" + truck), config.channel());
            assertEquals(Optional.of("fleet"), config.service());
        }
    }

    @Test
    void theRefusalToExcludeNamesAWayOutThatWorks() {
        inFleet(new CreateChannel("truck", rules));
        String refusal = carrier.submit(new ExcludeSensor(TRUCK, "a")).join().explanation();
        assertTrue(
                refusal.startsWith("only the service fleet can change its channel: send a command of fleet"), refusal);
        inFleet(new ExcludeSensor(TRUCK, "a"));
        assertEquals(List.of(0), carrier.call(new GetSensors(TRUCK)).excluded());
    }

    @Test
    void neitherTheClientNorAnotherServiceChangesOrDeletesAServicesChannel() {
        FusionConfig config = inFleet(new CreateChannel("truck", rules));
        for (Request<?> attack : List.<Request<?>>of(
                new DeleteChannel(TRUCK),
                new DeleteChannel("/" + TRUCK),
                new ReconfigureChannel(TRUCK, rules),
                new SetHalfWidth(TRUCK, HalfWidth.parse("99")),
                new ExcludeSensor(TRUCK, "a"),
                new IncludeSensor(TRUCK, "a"))) {
            assertRefused(FusionStatus.NOT_THE_OWNER, () -> carrier.call(attack));
            assertRefused(FusionStatus.NOT_THE_OWNER, () -> inRival(attack));
            handler = call -> assertTrue(Services.unwrap(call, Context.class)
                    .forward(NamedRequest.TAG, NamedRequest.payloadOf(attack))
                    .is(FusionStatus.NOT_THE_OWNER));
            carrier.call(new InFleet());
        }
        assertRefused(FusionStatus.UNKNOWN_CHANNEL, () -> carrier.call(new DeleteChannel("truck")));
        assertEquals(config, carrier.call(new GetChannel(TRUCK)));
        inFleet(new DeleteChannel("truck"));
        assertThrows(IllegalArgumentException.class, () -> new CreateChannel(TRUCK, rules));
    }

    @Test
    void theAuthorityFreesAFormerPartysChannelsButNotThoseOfServicesOrOtherParties() {
        ServiceHarness parties = ServiceHarness.ofParties(
                List.of("acme", "bolt", "cedar", "carrier"), 3, FusionService.MOUNT, service("fleet", InFleet.class));
        parties.advanceTo(START);
        Client former = parties.client("carrier");
        handler = call -> call.call(new CreateChannel("truck", rules));
        former.call(new InFleet());
        parties.client("acme").call(new CreateChannel("hall", rules));
        Service fusion = requireNonNull(
                parties.unwrap(BatchExecutor.class).state().activeServices().get(FusionService.NAME));
        List<StateEntry> kept = StateEntry.allOf(fusion).toList();
        for (String name : List.of("attic", "room")) {
            former.call(new CreateChannel(name, rules));
            for (int round = 0; round < 2; round++) {
                parties.advance(Duration.ofMinutes(2));
                former.call(new SubmitValues(name, List.of(SensorValue.of("a", BigDecimal.ONE))));
            }
        }

        decide(parties, authority -> authority.expel("carrier", OptionalInt.of(3), /* mayLowerF= */ true));
        assertThrows(
                RefusedException.class,
                () -> new GroupAuthority(parties.client("acme")).freeStorage("carrier", "fusion", "progress"));
        decide(parties, authority -> authority.freeStorage("carrier", "fusion", "channels"));
        parties.advance(Duration.ofSeconds(1));

        assertEquals(kept, StateEntry.allOf(fusion).toList());
    }

    private static void decide(ServiceHarness parties, Consumer<GroupAuthority> change) {
        for (String party : List.of("acme", "bolt")) {
            GroupAuthority authority = new GroupAuthority(parties.client(party));
            assertThrows(MoreApprovalsNeededException.class, () -> change.accept(authority));
        }
        change.accept(new GroupAuthority(parties.client("cedar")));
    }

    @Test
    void aServiceCannotChangeTheChannelOfItsClientButReadsIt() {
        FusionConfig config = carrier.call(new CreateChannel("room", rules));
        assertRefused(FusionStatus.NOT_THE_OWNER, () -> inFleet(new DeleteChannel("/room")));
        assertEquals(config, inFleet(new GetChannel("/room")));
    }

    @Test
    void rivalsNeitherTakeTheNextNameNorReachTheListenerWithChannelsOfThatName() {
        carrier.call(new CreateChannel("truck", rules));
        inRival(new CreateChannel("truck", rules));
        inFleet(new CreateChannel("truck", rules));
        send("truck", 0, 30, 30, 30);
        send("rival/truck", 0, 20, 20, 20);
        group.advance(Duration.ofSeconds(1));
        send(TRUCK, 0, 4, 4, 4);
        group.advance(Duration.ofSeconds(1));
        assertEquals(List.of("rival truck 20", "fleet truck 4"), heard);
    }

    @Test
    void aServicesQueryNeverReadsAClientsChannelOfTheSameName() {
        GetLatest latest = new GetLatest("truck", 1, Optional.empty());
        carrier.call(new CreateChannel("truck", rules));
        send("truck", 0, 30, 30, 30);
        assertRefused(FusionStatus.UNKNOWN_CHANNEL, () -> inFleet(latest));
        inFleet(new CreateChannel("truck", rules));
        send(TRUCK, 0, 4, 4, 4);
        ClosedRound round = inFleet(latest).get(0);
        assertEquals("truck", round.channel());
        assertEquals(
                Optional.of(new FusedValue(new BigDecimal("4"), new BigDecimal("3.5"), new BigDecimal("4.5"))),
                round.value());
    }

    @Test
    void aListenerExcludesTheSensorThatAnAlarmNames() {
        inFleet(new CreateChannel("truck", rules));
        for (int minute = 0; minute < 5; minute++) {
            send(TRUCK, minute, 4, 40, 4);
            group.advance(Duration.ofMinutes(1));
        }
        assertEquals("fleet truck [b]", heard.get(4));
        assertEquals(
                List.of(1),
                carrier.call(new GetLatest(TRUCK, 1, Optional.empty()))
                        .get(0)
                        .watch()
                        .excluded());
    }

    @Test
    void aListenerThatDeletesItsChannelHearsNoRoundThatWasStillOpen() {
        inFleet(new CreateChannel("truck", rules));
        send(TRUCK, 0, 4, 4);
        group.advance(Duration.ofMinutes(1));
        send(TRUCK, 1, 5, 5);
        onRound = call -> call.call(new DeleteChannel("truck"));
        group.advance(Duration.ofMinutes(5));
        assertEquals(List.of("fleet truck 4"), heard);
    }
}
