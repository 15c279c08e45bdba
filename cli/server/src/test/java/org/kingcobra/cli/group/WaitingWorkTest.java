package org.kingcobra.cli.group;

import static com.google.common.base.Preconditions.checkState;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.base.Ascii;
import com.google.common.collect.ObjectArrays;
import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.internal.execution.typed.ListLateWork;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.console.Assessment;
import org.kingcobra.console.Assessment.Topic;
import org.kingcobra.console.ConsolePage;
import org.kingcobra.console.ConsoleSnapshot;
import org.kingcobra.console.ConsoleTown;
import org.kingcobra.console.Finding;
import org.kingcobra.console.Finding.Scope;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.Disputes;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MessagingCommands.AcknowledgeItems;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.DeleteTopicSubscription;
import org.kingcobra.market.MessagingCommands.OpenTopicSubscription;
import org.kingcobra.market.MessagingCommands.SetRetention;

/** Real backlogs, failures and waiting cases, as {@code status} and the console show them. */
class WaitingWorkTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    record OpenStation(ChannelRules rules) implements Command<Done> {}

    enum Bug {
        NONE,
        THROWS,
        REFUSES,
        REFUSES_TEMPORARILY,
        EXCEEDS_THE_WORK_LIMIT
    }

    record Install(Bug bug) implements Command<Done> {}

    record Claim() implements Command<Long> {}

    record PlanPayouts(int count) implements Command<Done> {}

    record PayOut() {}

    private static final class Insurance {
        Insurance(Definition service) {
            ServiceCell<Bug> bug = service.cell("bug", Bug.class, Bug.THROWS);
            service.temporaryRefusals(Bug.REFUSES_TEMPORARILY);
            Consumer<Invocation> handler = call -> {
                checkState(bug.get() != Bug.THROWS);
                service.spend(bug.get() == Bug.EXCEEDS_THE_WORK_LIMIT ? Integer.MAX_VALUE : 1);
                call.require(bug.get() == Bug.NONE, bug.get());
            };
            Disputes<Long> claims =
                    Disputes.declare(service, "frost", Long.class, (key, verdict, call) -> handler.accept(call));
            service.command(Claim.class, (claim, call) -> claims.open(call, 1L, ConsoleTown.key("bob"), "Frost?", ""));
            service.action(OpenStation.class, (open, call) -> call.call(new CreateChannel("station", open.rules)));
            service.on(ClosedRound.class, (round, call) -> handler.accept(call));
            service.action(Install.class, (install, call) -> bug.set(install.bug));
            service.action(
                    PlanPayouts.class,
                    (plan, call) -> IntStream.range(0, plan.count)
                            .forEach(_ -> call.at(call.now().plus(MINUTE), new PayOut())));
            service.timer(PayOut.class, (payout, call) -> service.spend(500_000));
        }
    }

    private final ServiceHarness group = ServiceHarness.with(
                    ObjectArrays.concat(ConsoleTown.mounts(), Services.mount(21, "insurance", Insurance::new)))
            .expectingFailures();
    private final ConsoleTown town = new ConsoleTown(group::client, () -> now().toEpochMilli());
    private final Client alice = group.client("alice");

    @BeforeEach
    void start() {
        group.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
    }

    private Instant now() {
        return Instant.ofEpochMilli(group.agreedTimeMicros() / 1_000);
    }

    private List<Topic> topics(ConsoleSnapshot snapshot) {
        return new Assessment(snapshot, Optional.empty())
                .topics().stream()
                        .filter(topic -> topic.kind().scope() == Scope.SERVICES)
                        .toList();
    }

    private List<String> status() {
        ConsoleSnapshot snapshot = ConsoleSnapshot.read(alice, Map.of(alice.id(), "alice"), now());
        return Stream.concat(
                        StatusCommand.queues(snapshot.health()),
                        topics(snapshot).stream().flatMap(Topic::lines))
                .toList();
    }

    private void assertShown(String kind, String service, String reason) {
        Finding first = topics(ConsoleSnapshot.read(alice, Map.of(), now()))
                .getFirst()
                .findings()
                .getFirst();
        assertEquals(
                List.of(kind, service, service, "none", reason),
                List.of(
                        Ascii.toLowerCase(first.kind().name()),
                        first.subject(),
                        first.name(),
                        first.evidenceWord(),
                        first.reason()));
        assertTrue(status().get(0).contains("(" + service + ": " + reason + ")"), status()::toString);
        String page = ConsolePage.html(ConsoleSnapshot.read(alice, Map.of(alice.id(), "alice"), now()), List.of());
        assertTrue(page.contains("<li>" + service + ": " + reason + "</li>"));
    }

    private void measureWithAFailingListener() {
        List<ChannelRules.Sensor> sensors = Stream.of("door", "desk", "shelf", "window")
                .map(name -> new ChannelRules.Sensor(ConsoleTown.key(name), name))
                .toList();
        alice.call(new OpenStation(
                ChannelRules.periodic(new ChannelRules.Unit("Cel", 2), MINUTE, BigDecimal.ONE, 1, sensors)));
        for (int round = 0; round < 7; round++) {
            town.measure("insurance/station", 100, 0);
            group.advance(MINUTE);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aFailingVerdictHandlerNamesItsServiceAndNotTheCourt(Bug bug) {
        alice.call(new Install(bug));
        town.join("alice", "alice");
        town.enroll("arbiter", true);
        town.client("bob").call(new Concede(alice.call(new Claim())));
        group.advance(MINUTE);
        assertLinesMatch(List.of("1 service has a failing handler \\(insurance: court.Delivery .*"), status());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aFailingListenerNamesItsServiceAndNotTheSensorsUntilItIsRepaired(Bug bug) {
        alice.call(new Install(bug));
        measureWithAFailingListener();
        assertShown("failing_handler", "insurance", "fusion.HandOverRound has failed 9 times");
        assertEquals(1, status().size());

        alice.call(new Install(Bug.NONE));
        group.advance(MINUTE.multipliedBy(2));
        assertEquals(List.of(), status());
    }

    @Test
    void aFailingListenerHidesNoStaleChannelButIsTheFirstThingToFix() {
        measureWithAFailingListener();
        group.advance(MINUTE.multipliedBy(10));
        assertLinesMatch(
                List.of(
                        "1 service has a failing handler.*",
                        ".* stale .* First fix the failing handler of insurance.*"),
                status());
    }

    @Test
    void aBacklogIsShownFromTenSecondsUntilItEnds() {
        alice.call(new PlanPayouts(100));
        group.advanceTo(now().plusSeconds(70));
        assertEquals(List.of(), status());

        group.advanceTo(now().plusSeconds(290));
        assertShown("overdue_work", "insurance", "PayOut is 5 min late");
        var query = new ListLateWork();
        var ordered =
                NamedRequest.answer(query, untyped(alice).execute(NamedRequest.TAG, NamedRequest.payloadOf(query)));
        assertEquals(alice.call(query), ordered.orThrow());

        group.advance(MINUTE);
        assertEquals(List.of(), status());
    }

    @Test
    void casesWithoutVotesNameTheirServiceUntilTheyEnd() {
        town.openMarket();
        town.join("seller", "seller");
        town.offer("seller");
        town.enroll("arbiter", true);
        List<Long> cases = List.of(town.cheat("seller", "alice"), town.cheat("seller", "bob"));
        assertEquals(List.of(), status());

        group.advance(Duration.ofHours(6));
        assertShown("waiting_case", "market", "case 1 began to wait 4 h ago as the first of 2");

        cases.forEach(number -> town.client("seller").call(new Concede(number)));
        assertLinesMatch(List.of("1 of 1 arbiter is silent.*"), status());
    }

    @Test
    void aQueueIsShownWhileItHasItemsAndGetsAWarningOnceOneIsOld() {
        alice.call(new CreateQueue("jobs"));
        assertEquals(List.of(), status());
        alice.call(new Enqueue("jobs", ByteString.EMPTY));
        alice.call(new Enqueue("jobs", ByteString.EMPTY));
        group.advance(MINUTE.multipliedBy(14));
        assertEquals(List.of("The queue jobs has 2 items for up to 14 min and 0 dead letters."), status());
        String page = ConsolePage.html(ConsoleSnapshot.read(alice, Map.of(), now()), List.of());
        assertTrue(page.contains("<td data-label='Ready'>2</td>")
                && page.contains("<td data-label='Oldest item'>14 min</td>"));

        group.advance(MINUTE);
        assertShown("queue_backlog", "jobs", "2 items for up to 15 min and 0 dead letters");
        assertEquals(1, status().size());

        alice.call(new ClaimItems("jobs", 2, MINUTE));
        alice.call(new AcknowledgeItems("jobs", List.of(1L, 2L)));
        assertEquals(List.of(), status());
    }

    @Test
    void aSubscriptionGetsAWarningWhenHalfOfAnUnreadMessagesRetentionHasPassed() {
        String name = "orders/billing of " + alice.id().abbreviated();
        alice.call(new CreateTopic("orders"));
        alice.call(new SetRetention("orders", Duration.ofMinutes(16)));
        alice.call(new OpenTopicSubscription("orders", "billing"));
        assertEquals(List.of(), status());
        alice.call(new PublishMessage("orders", ByteString.EMPTY));
        group.advance(MINUTE.multipliedBy(8));
        assertEquals(
                List.of("The subscription " + name + " has 1 unread message, of which the first expires in 9 min."),
                status());
        assertTrue(ConsolePage.html(ConsoleSnapshot.read(alice, Map.of(), now()), List.of())
                .contains("<td data-label='Unread'>1</td>"));

        group.advance(MINUTE);
        assertShown("subscription_lag", name, "1 unread message, of which the first expires in 8 min");
        group.advance(MINUTE.multipliedBy(8));
        assertShown("subscription_lag", name, "0 unread messages, and 1 lost message");
        alice.call(new DeleteTopicSubscription("orders", "billing", Optional.empty()));
        assertEquals(List.of(), status());
    }

    @Test
    void aFullQueueGetsAWarningThatNamesTheCommand() {
        alice.call(new CreateQueue("jobs", 1));
        alice.call(new Enqueue("jobs", ByteString.EMPTY));
        group.advance(MINUTE);
        assertShown("queue_backlog", "jobs", "1 item for up to 60 s and 0 dead letters, and is full");
        String page = ConsolePage.html(ConsoleSnapshot.read(alice, Map.of(), now()), List.of());
        assertTrue(page.contains("<td data-label='Capacity'>1</td>") && page.contains("market.ConfigureQueue"));
    }
}
