package org.kingcobra.cli.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.internal.execution.typed.ListLateWork.LateWork;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.console.ConsoleTown;
import org.kingcobra.console.Finding;
import org.kingcobra.console.QueueHealth;
import org.kingcobra.console.ServiceHealth;
import org.kingcobra.console.SubscriptionHealth;
import org.kingcobra.console.WaitingWork;
import org.kingcobra.court.CourtCommands.Enroll;
import org.kingcobra.court.CourtCommands.WaitingCases;
import org.kingcobra.fusion.Drift;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.ExcludeSensor;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.SensorValue;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ConfigureQueue;
import org.kingcobra.market.MessagingCommands.OpenTopicSubscription;
import org.kingcobra.market.MessagingCommands.QueueBacklog;
import org.kingcobra.market.MessagingCommands.SubscriptionLag;

/** Real detections of a harness, as a replica's metrics report them. */
class ServiceMetersTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final ServiceHarness harness = ServiceHarness.with(ConsoleTown.mounts());
    private final ConsoleTown town = new ConsoleTown(harness::client, () -> now().toEpochMilli());
    private final Map<ClientId, String> names = new HashMap<>(Map.of(ConsoleTown.key("alice"), "alice"));

    @BeforeEach
    void start() {
        harness.advanceTo(1_000 * Instant.parse("2027-01-15T08:00:00Z").toEpochMilli());
    }

    private Instant now() {
        return Instant.ofEpochMilli(harness.agreedTimeMicros() / 1_000);
    }

    static ServiceHealth withWarnings(Finding.Kind... kinds) {
        List<Finding> warnings =
                Stream.of(kinds).map(kind -> Finding.about(kind, "x", "")).toList();
        return ServiceHealth.of(WaitingWork.NONE, warnings);
    }

    /** Each of the services has two overdue timers, of which one fails, and a waiting case. A queue has an item. */
    static ServiceHealth withWaitingWork(String... services) {
        List<LateWork> late = new ArrayList<>();
        List<WaitingCases> cases = new ArrayList<>();
        for (String service : services) {
            late.add(new LateWork(service, "Pay", MINUTE.multipliedBy(2), 0));
            late.add(new LateWork(service, "Remind", MINUTE, 3));
            cases.add(new WaitingCases(service, 1, 1, Instant.EPOCH));
        }
        WaitingWork waiting = new WaitingWork(
                late,
                cases,
                List.of(new QueueHealth(
                        new QueueBacklog(
                                "jobs",
                                ClientId.AUTHORITY,
                                /* isOfStaff= */ true,
                                1,
                                0,
                                0,
                                Optional.empty(),
                                MarketLimits.QUEUE_ITEMS),
                        Finding.Owner.NAMED,
                        Optional.empty())),
                List.of(new SubscriptionHealth(
                        new SubscriptionLag(
                                "news", "", ClientId.AUTHORITY, /* isOfStaff= */ true, 1, 0, Optional.empty(), MINUTE),
                        Finding.Owner.NAMED,
                        Optional.of(MINUTE))));
        return ServiceHealth.of(waiting, List.of());
    }

    static String scrape(Supplier<ServiceHealth> health) {
        try (ServiceMeters meters = new ServiceMeters()) {
            meters.refresh(0, Health.READY, 0, health);
            return meters.scrape();
        }
    }

    /** The label values and the value of each series that has a subject. */
    private List<String> subjects() {
        return scrape(() -> ServiceHealth.read(harness.client("reader")::call, names, now()))
                .lines()
                .filter(line -> line.startsWith("kingcobra_service_warning_subjects"))
                .map(line -> line.replaceAll(".*\\{|replica=\"0\",|\\w+=|[\"}]", ""))
                .toList();
    }

    private void measure(String channel, int rounds, long error) {
        for (int round = 0; round < rounds; round++) {
            town.measure(channel, 2_100, error);
            harness.advance(MINUTE);
        }
    }

    @Test
    void aServiceReportsTheAgeOfItsOldestOverdueWork() {
        String text = scrape(() -> withWaitingWork("shop"));
        assertTrue(text.contains("kingcobra_overdue_work_seconds{replica=\"0\",service=\"shop\"} 120.0"), text);
    }

    @Test
    void aSubscriptionReportsItsLagUnlessItsClientIsUnknown() {
        Client alice = town.client("alice");
        alice.call(new CreateTopic("orders"));
        alice.call(new OpenTopicSubscription("orders", "billing"));
        town.client("mallory").call(new OpenTopicSubscription("orders", "spam"));
        alice.call(new PublishMessage("orders", ByteString.EMPTY));

        assertLinesMatch(
                List.of(
                        "kingcobra_subscription_expiry_seconds.*subscription=.billing.,topic=.orders.} 604860.0",
                        "kingcobra_subscription_lost_messages.* 0.0",
                        "kingcobra_subscription_unread_messages.* 1.0"),
                scrape(() -> ServiceHealth.read(harness.client("reader")::call, names, now()))
                        .lines()
                        .filter(line -> line.startsWith("kingcobra_subscription"))
                        .toList());
    }

    @Test
    void aQueueReportsItsDepthItsAgeAndItsDeadLettersUnlessItsOwnerIsUnknown() {
        Client alice = town.client("alice");
        alice.call(new CreateQueue("jobs"));
        alice.call(new ConfigureQueue("jobs", Optional.empty(), Optional.of(1)));
        IntStream.range(0, 3).forEach(i -> alice.call(new Enqueue("jobs", ByteString.EMPTY)));
        alice.call(new ClaimItems("jobs", 1, MINUTE));
        town.client("mallory").call(new CreateQueue("spam"));
        harness.advance(MINUTE.multipliedBy(2));

        assertEquals(
                List.of(
                        "kingcobra_queue_dead_letters{queue=\"jobs\",replica=\"0\"} 1.0",
                        "kingcobra_queue_items{queue=\"jobs\",replica=\"0\"} 2.0",
                        "kingcobra_queue_oldest_seconds{queue=\"jobs\",replica=\"0\"} 120.0"),
                scrape(() -> ServiceHealth.read(harness.client("reader")::call, names, now()))
                        .lines()
                        .filter(line -> line.startsWith("kingcobra_queue"))
                        .toList());
        assertEquals(List.of("none,queue_backlog,,named,jobs 1.0"), subjects());
    }

    @Test
    void aFalseSensorIsNamedEvenAmongManyChannelsOfAnUnknownClient() {
        IntStream.range(0, 20).forEach(i -> town.openChannel("mallory", "c" + i, "", Duration.ofDays(1)));
        town.openChannel("alice", "hall", "", MINUTE);
        measure("hall", 1, 0);
        assertEquals(List.of(), subjects());
        measure("hall", 4, 900);
        assertEquals(List.of("statistics,alarmed_sensor,false readings,named,hall/window 1.0"), subjects());
        names.clear();
        assertEquals(List.of("statistics,alarmed_sensor,,other,(see kingcobra status) 1.0"), subjects());
    }

    @Test
    void aChannelWithTooFewSensorsSaysThatDetectionIsOff() {
        town.openChannel("alice", "hall", "", MINUTE);
        town.client("alice").call(new ExcludeSensor("hall", "door"));
        assertEquals(List.of(), subjects());
        town.client("alice").call(new ExcludeSensor("hall", "desk"));
        assertEquals(List.of("none,detection_off,,named,hall 1.0"), subjects());
    }

    @Test
    void aSensorIsSilentAfterFiveRoundsUntilItReports() {
        town.openChannel("alice", "hall", "", MINUTE);
        for (int round = 0; round < 5; round++) {
            assertEquals(List.of(), subjects());
            for (String sensor : List.of("door", "desk", "shelf")) {
                town.client(sensor)
                        .call(new SubmitValues(
                                "hall",
                                List.of(SensorValue.of(sensor, BigDecimal.TEN).at(now()))));
            }
            harness.advance(MINUTE.multipliedBy(2));
        }
        assertEquals(List.of("none,silent_sensor,,named,hall/window 1.0"), subjects());
        measure("hall", 1, 0);
        assertEquals(List.of(), subjects());
    }

    @Test
    void arbitersThatHaveNeverRunCountOnlyOnceTheCourtIsUsed() {
        town.client("authority").call(new Enroll(ConsoleTown.key("alice")));
        assertEquals(List.of(), subjects());
        town.join("seller", "seller");
        assertEquals(List.of("none,silent_arbiter,,named,alice 1.0"), subjects());
    }

    @Test
    void aSmallBiasAccusesNobody() {
        Client bridge = town.client("alice");
        List<Sensor> sensors = Stream.of("a", "b", "c", "d", "e", "f", "window")
                .map(name -> new Sensor(bridge.id(), name, /* bridged= */ true))
                .toList();
        bridge.call(new CreateChannel(
                "hall", ChannelRules.periodic(new ChannelRules.Unit("", 2), MINUTE, BigDecimal.ONE, 1, sensors)));
        for (int round = 0; round < Drift.LASTING_ROUNDS; round++) {
            List<SensorValue> values = sensors.stream()
                    .map(Sensor::name)
                    .map(name -> SensorValue.of(name, new BigDecimal(name.equals("window") ? "21.1" : "20.1"))
                            .at(now()))
                    .toList();
            bridge.call(new SubmitValues("hall", values));
            harness.advance(MINUTE);
        }
        assertEquals(List.of("none,drifting_sensor,,named,hall/window 1.0"), subjects());
    }

    @Test
    void aCheatingSellerIsNamedByItsKeyAndProofStaysApartFromStatistics() {
        town.openMarket();
        town.join("mallory", "alice");
        town.offer("mallory");
        town.enroll("arbiter", true);
        town.cheatUntilAlarmed("mallory");
        String who = ",bonded," + ConsoleTown.key("mallory").abbreviated() + " 1.0";
        String alarm = "statistics,alarmed_member,poor goods" + who;
        assertEquals(List.of(alarm), subjects());
        town.prove("mallory", "forgery", "deed");
        assertTrue(subjects().containsAll(List.of(alarm, "proof,suspended_key,forgery" + who)));
    }

    @Test
    @Tag("full")
    void aFloodOfSuspendedKeysHidesNoNamedKeyAndAddsFewSeries() {
        List<String> keys = IntStream.range(0, 300).mapToObj(i -> "key " + i).toList();
        String last = Collections.max(keys, Comparator.comparing(ConsoleTown::key));
        names.put(ConsoleTown.key(last), "bob");
        keys.stream()
                .filter(key -> !key.equals(last))
                .limit(ServiceMeters.SUBJECTS_MAX + 3)
                .forEach(key -> town.join(key, key));
        keys.forEach(key -> town.prove(key, "forgery", "deed"));
        List<String> subjects = subjects();
        assertEquals(ServiceMeters.SUBJECTS_MAX + 3, subjects.size());
        assertTrue(subjects.contains("proof,suspended_key,forgery,named,bob 1.0"));
        assertTrue(subjects.contains("proof,suspended_key,,bonded,(see kingcobra status) 3.0"));
    }

    @ParameterizedTest
    @CsvSource({"LAGGING, 0", "SLOW_DISK, 100"})
    void aReplicaThatLagsOrHasAHungDiskKeepsItsLastFindings(Health health, long pendingSyncSeconds) {
        try (ServiceMeters meters = new ServiceMeters()) {
            meters.refresh(0, Health.SLOW_DISK, 0, () -> withWarnings(Finding.Kind.ALARMED_SENSOR));
            String before = meters.scrape();
            assertTrue(before.contains("alarmed_sensor"));
            meters.refresh(0, health, pendingSyncSeconds, () -> withWarnings(Finding.Kind.STALE_CHANNEL));
            assertEquals(before.replace("readable{replica=\"0\"} 1", "readable{replica=\"0\"} 0"), meters.scrape());
        }
    }
}
