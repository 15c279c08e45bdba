package org.kingcobra.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.status.BreakerStatus;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.GroupStatus.MemberStatus;
import org.kingcobra.bft.status.GroupStatus.SelfReport;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ServiceStatus;
import org.kingcobra.bft.status.Split;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.cli.group.RequestText;
import org.kingcobra.court.CourtCommands.Lift;
import org.kingcobra.court.CourtCommands.Suspend;

/** Snapshots of a harness, and their pages. */
class ConsolePageTest {
    private static final Instant NOW = Instant.parse("2027-01-15T08:00:00Z");
    private static final Map<ClientId, String> NAMES = Map.of(ConsoleTown.key("alice"), "alice");

    private final ServiceHarness harness = ServiceHarness.with(ConsoleTown.mounts());
    private final ConsoleTown town = new ConsoleTown(harness::client, () -> harness.agreedTimeMicros() / 1_000);
    private final ConsoleReader reader = new ConsoleReader(harness.client("authority"), NAMES.keySet());

    @BeforeEach
    void startTheClock() {
        harness.advanceTo(1_000 * NOW.toEpochMilli());
    }

    private String page() {
        return ConsolePage.html(reader.read(NAMES, NOW), List.of());
    }

    /** The markup from the element with one id up to that with another. */
    static String between(String page, String id, String nextId) {
        return page.substring(page.indexOf("id='" + id + "'"), page.indexOf("id='" + nextId + "'"));
    }

    static void assertHas(String markup, String... parts) {
        Arrays.stream(parts).forEach(part -> assertTrue(markup.contains(part), () -> "no " + part + " in " + markup));
    }

    static void assertLacks(String markup, String... parts) {
        Arrays.stream(parts).forEach(part -> assertFalse(markup.contains(part), () -> part + " in " + markup));
    }

    @Test
    void theThreeKindsOfEvidenceStandApart() {
        town.openMarket();
        List.of("alice", "forger", "cheat", "sloppy").forEach(name -> town.join(name, name));
        List.of("a", "b", "c").forEach(name -> town.enroll(name, true));
        List.of("cheat", "sloppy").forEach(town::offer);
        assertHas(page(), "Nobody is convicted or suspended.");

        town.prove("forger", "forgery", "it signed two deeds");
        town.cheatUntilAlarmed("cheat");
        assertHas(page(), "This alarm only flags the key.");
        town.client("authority").call(new Suspend(ConsoleTown.key("cheat")));
        town.cheat("sloppy", "alice");
        assertHas(between(page(), "cases", "verdicts"), "sloppy", "the answer of the accused");
        town.contest("sloppy");

        String page = page();
        assertHas(page, ">Proof: 1 key is suspended.</h1>");
        assertHas(between(page, "proof", "statistics"), "forger<", "it signed two deeds");
        assertLacks(between(page, "proof", "statistics"), "cheat", "sloppy");
        assertHas(between(page, "statistics", "testimony"), "cheat", "6 of the last 6 observations were bad");
        assertLacks(between(page, "statistics", "testimony"), "forger", "sloppy");
        assertLacks(between(page, "summary", "replicas"), "sloppy");
        assertHas(between(page, "testimony", "replicas"), "Decided disputes</a> make nobody a suspect.");
        assertHas(between(page, "verdicts-testimony", "tree"), "sloppy", "claim upheld", " verdicts</span></h3>");
        assertHas(
                page,
                "That bound holds only if",
                "once in 1,048,576 observations",
                "by 3 of 3 arbiters",
                "errs in at most 0.725 % of its cases");
        assertLacks(page, "<script", "/receipts/", "href='/", "<form");
    }

    @Test
    void aLiftClearsTheHeadlineAndKeepsItsReason() {
        town.prove("stranger", "forgery", "it signed two deeds");
        assertHas(page(), "Proof: 1 key is suspended.");
        town.client("authority").call(new Lift(ConsoleTown.key("stranger"), "the key was stolen"));
        assertHas(page(), "Nobody is convicted or suspended.", "the key was stolen", "badge'>lifted");
    }

    @Test
    void theSentenceOfAKeyThatIsNoMemberEndsOnThePage() {
        town.prove("stranger", "forgery", "it signed two deeds");
        assertHas(page(), "The key is suspended until");
        harness.advance(Duration.ofDays(31));
        assertHas(page(), "The key is not suspended now.", "Nobody is convicted or suspended.");
    }

    @Test
    void textsOfMembersAreInertAndCannotPassForTheOperatorsNames() {
        town.join("alice", "self-chosen");
        town.join("impostor", "alice");
        town.join("mallory", ConsoleTown.HOSTILE);
        town.prove("mallory", ConsoleTown.HOSTILE, ConsoleTown.HOSTILE + "\u0007{}");
        String page = page();
        assertLacks(page, "<img", "\u202e", "\u0007", "self-chosen");
        assertHas(page, "&lt;img", "\\u{202e}ecila", "\\u{7}{}");
        for (String name : List.of("alice", "impostor")) {
            assertHas(
                    page,
                    (name.equals("alice") ? "<b><bdi>alice</bdi></b>" : "<q><bdi title='alice'>alice</bdi></q>")
                            + " <code title='" + ConsoleTown.key(name).toHex());
        }
    }

    @Test
    void keysThatBeginAlikeShowMoreDigits() {
        ClientId one = new ClientId(ByteString.fromHex("0123456789a" + "0".repeat(53)));
        ClientId other = new ClientId(ByteString.fromHex("0123456789b" + "0".repeat(53)));
        KeyNames names = new KeyNames(ConsoleSnapshot.read(harness.client("authority"), Map.of(one, "x"), NOW), false);
        assertEquals("0123456789b000", names.text(other));
    }

    @Test
    void aLaterReadEqualsAFreshOneAndOrdersNothing() {
        town.join("alice", "alice");
        town.openMarket();
        town.offer("alice");
        town.buy("bob", "alice");
        town.prove("first", "forgery", "deed");
        page();
        IntStream.range(0, 25).forEach(i -> town.prove("forger " + i, "forgery", "deed"));
        town.buy("bob", "alice");
        town.openChannel("authority", "hall", "°C", Duration.ofMinutes(1));
        for (int round = 0; round < 8; round++) {
            town.measure("hall", 2_100, round < 4 ? 0 : 500);
            harness.advance(Duration.ofMinutes(1));
        }
        long sequence = harness.sequence();
        String page = page();
        assertEquals(ConsolePage.html(ConsoleSnapshot.read(harness.client("authority"), NAMES, NOW), List.of()), page);
        assertHas(between(page, "proof", "statistics"), "26 keys are suspended");
        // The false sensor is also suspended, and counts once.
        assertHas(
                between(page, "statistics", "testimony"),
                "1 key is suspended",
                "1 sensor is alarmed",
                "<b>1</b> suspected");
        assertHas(page, "This is a demo.", "<title>Demo: ");
        assertHas(between(page, "money", "legend"), "<b>630</b><small>minted", "data-label='Amount'>10<");
        assertHas(between(page, "sensors", "tree"), "statistics'>alarm", "missed 4 of 8");
        assertEquals(sequence, harness.sequence());
    }

    @Test
    void aQuietGroupCostsTwentyTwoQueries() {
        IntStream.range(0, 25).forEach(i -> town.prove("forger " + i, "forgery", "deed"));

        AtomicInteger queries = new AtomicInteger();
        Client counting = ConsoleTown.counting(harness.client("authority"), queries);
        ConsoleReader counted = new ConsoleReader(counting, NAMES.keySet());
        counted.read(NAMES, NOW);
        queries.set(0);
        counted.read(NAMES, NOW.plusSeconds(2));
        assertEquals(22, queries.get());
    }

    @Test
    void aGroupWithoutCourtLedgerAndFusionStillHasAPage() {
        Client client = ServiceHarness.with(Mounts.of(1, "echo", space -> (command, context) -> Reply.done("")))
                .client("reader");
        ConsolePage.Section extra =
                new ConsolePage.Section("x", "Extra", "", Html.table(List.of("a"), List.of(List.of("<b>"))));
        String page = ConsolePage.html(ConsoleSnapshot.read(client, NAMES, NOW), List.of(extra));
        assertHas(page, "id='replica-0'", "no court, no fusion service, no ledger", "Extra", ">&lt;b&gt;</td>");
        assertLacks(page, "id='members'", "id='money'", "id='sensors'");
    }

    @Test
    void aGroupThatHasNotAnsweredIsNotCalledClean() {
        ConsoleSite site = new ConsoleSite(
                harness.client("authority"),
                ConsoleSnapshot.unread(Digest.ZERO),
                GroupActivity.NONE,
                Optional.of(Finding.ofFailure(new NotSentException("no quorum"))));
        assertEquals(
                ConsoleSite.Outcome.UNAVAILABLE, site.page("/coin/1", Map.of()).outcome());
        String page = site.page("/", Map.of()).html();
        assertHas(page, "class='stale'", "The group does not answer.", "no quorum");
        assertLacks(page, "Nobody is convicted", "no court");
    }

    /** Replica 0 makes up its batch and its leader. */
    static GroupStatus status(long... envelopes) {
        return new GroupStatus(IntStream.range(0, 4)
                .mapToObj(id -> new MemberStatus(
                        id,
                        ConsoleTown.key("replica " + id),
                        "",
                        "host",
                        true,
                        false,
                        Optional.of(ReplicaMetrics.Health.READY),
                        Optional.of(new SelfReport(
                                id == 0 ? 999 : 7,
                                Digest.ZERO,
                                id == 0 ? 0 : 2,
                                3,
                                NOW,
                                Optional.empty(),
                                List.of(),
                                List.of(),
                                List.of(),
                                0,
                                0,
                                envelopes[id],
                                Collections.nCopies(
                                        2,
                                        new ServiceStatus(2_000, id == 0 ? "invented" : "shop", 1, 1, 1, 1, List.of())),
                                new TreeMap<>(Map.of("shop", new Usage(id == 0 ? 0 : 2_048, 1 << 20))),
                                new TreeMap<>(),
                                Map.of(),
                                Split.Trace.NONE,
                                Optional.empty(),
                                BreakerStatus.NONE,
                                2)),
                        ""))
                .toList());
    }

    @Test
    void oneReplicaCannotMakeUpTheRate() {
        GroupActivity first = GroupActivity.NONE.withStatus(NOW, status(100, 200, 300, 400));
        Instant later = NOW.plusSeconds(5);
        for (long claim : List.of(Long.MIN_VALUE, 0L, 100L, Long.MAX_VALUE)) {
            assertHas(
                    first.withStatus(later, status(claim, 250, 350, 450)).html().toString(), "<b>10.0</b>");
        }
        // Two voters have restarted, or the console has not watched.
        assertLacks(first.withStatus(later, status(9_999, 250, 0, 0)).html().toString(), "<svg");
        assertLacks(
                first.withStatus(NOW.plusSeconds(60), status(150, 250, 350, 450))
                        .html()
                        .toString(),
                "<svg");
    }

    @Test
    void oneReplicaCannotMakeUpTheHeadOrTheLeader() {
        String page = ConsolePage.html(
                ConsoleSnapshot.unread(Digest.ZERO).withStatus(status(0, 0, 0, 0), Optional.empty()), List.of());
        String agreed = between(page, "replicas", "replica-0");
        assertHas(agreed, "follows replica 2", "at batch 7 is confirmed by 3 voters");
        assertLacks(agreed, "999");
        assertHas(between(page, "replica-0", "replica-1"), "own claim", "batch 999");
    }

    @Test
    void aReplicaShowsItsAvailabilityOnceAnIntervalHasEnded() {
        assertLacks(page(), "heard in");
        IntStream.range(0, 11).forEach(minute -> harness.advance(Duration.ofMinutes(1)));
        assertHas(between(page(), "replica-0", "legend"), "heard in 2 of 2 intervals of 5 min");
    }

    @Test
    void oneReplicaCannotMakeUpAServiceOrItsStorage() {
        String page = ConsolePage.html(
                ConsoleSnapshot.unread(Digest.ZERO).withStatus(status(0, 0, 0, 0), Optional.empty()), List.of());
        assertHas(between(page, "services", "legend"), "shop", "2.0 KiB of 1.0 MiB");
        assertLacks(page, "invented");
    }

    @Test
    void emptySectionsAreHidden() {
        String page = page();
        assertEquals(
                List.of("summary", "replicas"),
                Pattern.compile("<section id='(\\w+)")
                        .matcher(page)
                        .results()
                        .map(found -> found.group(1))
                        .toList());
        assertLacks(page, "0 members", "#cases'", "id='proof'");
    }

    @Test
    void aRivalsProposalIsInertAndItsValuesAreShownOnlyOnRequest() {
        ServiceHarness group = ServiceHarness.ofParties(
                List.of("acme", "bolt", "cedar"),
                2,
                Services.mount("shop", service -> service.groupSetting("shop.motto", "", text -> text)));
        Client acme = group.client("acme");
        new GroupAuthority(acme).permit(ServiceHarness.identity("clerk"));
        untyped(group.client("bolt"))
                .execute(NamedRequest.TAG, new ChangeSetting("shop.motto", ConsoleTown.HOSTILE).requestTo("shop"));

        String page = partyPage(acme);
        assertHas(between(page, "proposals", "parties"), "shop.motto", "&lt;img", "1 of 2", "bolt");
        assertHas(between(page, "parties", "legend"), "acme", "cedar", ">1<");
        assertLacks(page, "<img", "\u202e");
        assertHas(partyPage(group.client("clerk")), "cedar", "own key");
        assertLacks(partyPage(group.client("clerk")), "ChangeSetting");
    }

    @Test
    void aProposedBanNamesItsClient() {
        ServiceHarness group =
                ServiceHarness.ofParties(List.of("acme", "bolt", "cedar"), 2, IdempotencyService.mount());
        Identity clerk = ServiceHarness.identity("clerk");
        new GroupAuthority(group.client("acme")).permit(clerk);
        group.client("bolt").submit(new ClientRequests.RevokeClient(clerk.id())).join();

        assertHas(
                partyPage(group.client("cedar")),
                "clients.RevokeClient {",
                clerk.id().toHex());
    }

    @Test
    void aViewerSeesTheProposalsOfItsParty() {
        ServiceHarness group = ServiceHarness.ofParties(List.of("acme", "bolt", "cedar"), 2);
        Identity desk = ServiceHarness.identity("desk");
        new GroupAuthority(group.client("acme")).permit(desk);
        group.client("acme").call(new ClientRequests.AssignRole(desk.id(), Permit.Role.VIEWER));
        group.client("bolt").submit(new ClientRequests.RevokeClient(desk.id())).join();

        assertHas(partyPage(group.client(desk)), "clients.RevokeClient {");
    }

    private static String partyPage(Client client) {
        PartyState parties = PartyState.read(client, new RequestText(client)::describe);
        return ConsolePage.html(ConsoleSnapshot.read(client, NAMES, NOW).withParties(parties), List.of());
    }
}
