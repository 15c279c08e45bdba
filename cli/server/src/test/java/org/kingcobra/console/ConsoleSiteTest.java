package org.kingcobra.console;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.console.ConsolePageTest.assertHas;
import static org.kingcobra.console.ConsolePageTest.assertLacks;
import static org.kingcobra.console.ConsolePageTest.between;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.math.BigDecimal;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.LookUpMember;
import org.kingcobra.court.CourtLimits;
import org.kingcobra.fusion.Drift;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.SensorValue;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.market.MarketCommands.CreateQueue;

/** The live pages and the warnings of a harness. The default reader is the mint, which sees every account and case. */
class ConsoleSiteTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Map<ClientId, String> NAMES =
            Map.of(ConsoleTown.key("alice"), "alice", ConsoleTown.key("authority"), "authority");

    private final ServiceHarness harness = ServiceHarness.with(ConsoleTown.mounts());
    private final ConsoleTown town = new ConsoleTown(harness::client, () -> now().toEpochMilli());
    private final AtomicInteger queries = new AtomicInteger();
    private Client reader = ConsoleTown.counting(harness.client("authority"), queries);

    @BeforeEach
    void start() {
        harness.advanceTo(1_000 * Instant.parse("2027-01-15T08:00:00Z").toEpochMilli());
        town.join("alice", "alice");
        town.join("mallory", ConsoleTown.HOSTILE);
    }

    private Instant now() {
        return Instant.ofEpochMilli(harness.agreedTimeMicros() / 1_000);
    }

    private ConsoleSite site() {
        return new ConsoleSite(
                reader, ConsoleSnapshot.read(reader, NAMES, now()), GroupActivity.NONE, Optional.empty());
    }

    /** Each page keeps its bound, and makes no markup of a client's text. */
    private String open(ConsoleSite site, String address, ConsoleSite.Outcome expected) {
        QueryStringDecoder parts = new QueryStringDecoder(address);
        queries.set(0);
        ConsoleSite.Page page =
                site.page(parts.rawPath(), Maps.transformValues(parts.parameters(), values -> values.get(0)));
        assertEquals(expected, page.outcome(), address);
        // A chart of a sensor reads each of its rounds.
        assertTrue(
                queries.get()
                        <= 10 + (page.html().contains("id='readings'") ? SensorErrors.SHOWN * SensorErrors.ROUNDS : 0),
                address);
        assertLacks(page.html(), "<img", "\u202e");
        return between(page.html(), "top", "legend");
    }

    private String open(String address) {
        return open(site(), address, ConsoleSite.Outcome.FOUND);
    }

    private String search(String text) {
        return open("/search?q=" + URLEncoder.encode(text, StandardCharsets.UTF_8));
    }

    private static String path(String name) {
        return KeyNames.path(ConsoleTown.key(name));
    }

    private static List<String> links(String page, String before) {
        return Pattern.compile(before + " href='(/(?!receipts)[^'#]*)")
                .matcher(page)
                .results()
                .map(found -> found.group(1).replace("&amp;", "&"))
                .toList();
    }

    private List<String> warnings() {
        return ServiceHealth.read(reader::call, NAMES, now()).warnings().stream()
                .map(warning -> (warning.owner() == Finding.Owner.NAMED ? "" : "other ") + warning.name() + ": "
                        + warning.reason())
                .toList();
    }

    @Test
    void eachLinkLeadsToAPageAndNoTextOfAClientActs() {
        town.openMarket();
        town.offer("mallory");
        town.enroll("arbiter", true);
        town.cheat("mallory", "alice");
        town.pay("mallory", "authority", 30, ConsoleTown.HOSTILE);
        town.openChannel("mallory", "..", "'><img>\u202e", MINUTE);
        town.measure("..", 2_100, 0);
        town.prove("forger", ConsoleTown.HOSTILE, ConsoleTown.HOSTILE);
        ConsoleSite site = site();
        List<String> addresses = new ArrayList<>(List.of("/"));
        Set<String> escaping = new TreeSet<>();
        for (int i = 0; i < addresses.size(); i++) {
            String page = open(site, addresses.get(i), ConsoleSite.Outcome.FOUND);
            links(page, "").stream().filter(link -> !addresses.contains(link)).forEachOrdered(addresses::add);
            if (page.contains("&lt;img")) {
                escaping.add(addresses.get(i).replaceFirst("(/[a-z]*).*", "$1"));
            }
        }
        assertEquals(Set.of("/", "/case", "/channel", "/coin", "/key", "/payment"), escaping);
    }

    @Test
    void casePageShowsTheMoneyAndKeepsItsTrailFromTheSeller() {
        town.openMarket();
        town.offer("mallory");
        long number = town.cheat("mallory", "alice");
        assertHas(open("/case/" + number), "In escrow when the case opened", "minted by");

        harness.client("mallory").call(new Concede(number));
        assertHas(open("/case/" + number), "In escrow when the case opened", "minted by");

        reader = harness.client("mallory");
        assertHas(open("/case/" + number), "In escrow when the case opened", "Only the panel");
        assertLacks(open("/case/" + number), "minted by");
    }

    @Test
    void wrongAddressesAreNotFound() {
        ConsoleSite site = site();
        Stream.of(
                        "/x",
                        "/key/12",
                        "/coin/0",
                        "/coin/" + "9".repeat(18),
                        "/coin/1?before=999999",
                        "/coin/1?before=x",
                        "/payment/999",
                        "/payment/" + "9".repeat(19),
                        "/case/1",
                        "/channel",
                        "/channel?name=<img>",
                        "/channel?name=" + "x".repeat(4_000))
                .forEach(address -> open(site, address, ConsoleSite.Outcome.NOT_FOUND));
    }

    @Test
    void searchFindsNamesKeysAndNumbersAndPutsTheOperatorsNamesFirst() {
        town.join("impostor", "Alice");
        town.openChannel("mallory", "alice", "°C", MINUTE);
        town.prove("forger", "forgery", "deed");
        Map.of(
                        " ALI ",
                        List.of(path("alice"), "/channel?name=alice", path("impostor")),
                        "#1",
                        List.of("/payment/1", "/coin/1", "/case/1"),
                        "coin 2",
                        List.of("/coin/2"),
                        "verdict 2",
                        List.of(),
                        ConsoleTown.HOSTILE,
                        List.of(path("mallory")),
                        ConsoleTown.key("impostor").abbreviated(),
                        List.of(path("impostor")))
                .forEach((text, hits) -> assertEquals(hits, links(search(text), "'hit'"), text));
        assertHas(search(ConsoleTown.key("stranger").toHex()), "The group does not know this key");
    }

    @Test
    void aReferenceIsShownOnlyToItsParties() {
        long own = town.pay("alice", "bob", 30, "invoice 17");
        assertHas(open("/payment/" + town.pay("mallory", "bob", 5, "invoice 18")), "Only payer and payee");
        assertHas(open(path("alice")), "<b>270</b><small>balance", "−30");
        assertHas(open(path("bob")), "<b>35</b><small>balance", "+30");
        assertLacks(open(path("bob")), "invoice 18", "Partial view");
        reader = harness.client("alice");
        assertHas(open("/payment/" + own), "paid 30 to", "invoice 17");
    }

    @Test
    void aPartialViewSaysSoOnEachPage() {
        long own = town.pay("alice", "bob", 30, "");
        long other = town.pay("mallory", "bob", 5, "");
        reader = harness.client("alice");

        assertHas(open("/"), "Partial view", "/payment/" + own);
        assertHas(open(path("bob")), "Partial view", "<b>private</b>");
        assertHas(open(site(), "/payment/" + other, ConsoleSite.Outcome.NOT_FOUND), "hides it from this key");
        String coin = requireNonNull(Iterables.getLast(links(open("/payment/" + own), "")));
        assertHas(open(coin), "Its present holder is private");
        reader = harness.client("bob");
        assertHas(open(coin), "Older payments are private");
    }

    @Test
    void aLaterKeyAndItsNameLeadToTheClient() {
        Identity phone = ServiceHarness.identity("phone");
        ClientId alice = ConsoleTown.key("alice");
        town.client("alice").call(ClientRequests.ReplaceKey.signedBy(phone, reader.groupId(), alice));

        assertHas(search(phone.id().toHex()), "<code>" + alice.toHex(), "<b>300</b><small>balance");
        assertEquals(Map.of(alice, "phone"), ConsoleSnapshot.byClient(reader::call, Map.of(phone.id(), "phone")));
    }

    @Test
    @Tag("nightly")
    void aCaseKeepsItsAddressAndAWrongArbiterIsNamed() {
        town.openMarket();
        List.of("a", "b", "c").forEach(name -> town.enroll(name, !name.equals("c")));
        town.offer("mallory");
        String address = CasePage.path(town.cheat("mallory", "alice"));
        assertHas(open(address), "aria-current='step'>answer", "lorem ipsum");
        town.contest("mallory");
        assertHas(open(address), "claim upheld by 2 of 3 arbiters", "/receipts/verdict/");
        assertHas(open(path("c")), "0 with the verdict, 1 against it");
        assertHas(open(path("alice")), "1 won, 0 lost");
        for (int i = 0;
                i < 40
                        && reader.call(new LookUpMember(ConsoleTown.key("c")))
                                .track()
                                .namedFor()
                                .isEmpty();
                i++) {
            town.join("seller " + i, "seller");
            town.join("buyer " + i, "buyer");
            town.offer("seller " + i);
            town.cheat("seller " + i, "buyer " + i);
            town.contest("seller " + i);
        }
        harness.advance(MINUTE); // A timer passes the verdict.
        assertHas(open("/"), "<b>0</b> convicted", "Statistics: 1 alarm is raised against members.");
        assertHas(open(path("c")), "flagged for wrong votes", "This alarm only flags the key.");
    }

    @Test
    @Tag("full")
    void longListsArePagedOrCut() {
        IntStream.range(0, 60).forEach(i -> town.pay("alice", "bob", 1, ""));
        IntStream.range(0, 300).forEach(i -> town.join("member " + i, "member " + i));
        IntStream.range(0, 20).forEach(i -> town.openChannel("mallory", "c" + i, "", MINUTE));
        ConsoleSnapshot snapshot = ConsoleSnapshot.read(reader, NAMES, now());
        assertEquals(ConsoleReader.CHANNELS_MAX, snapshot.channels().size());
        int shown = snapshot.court().orElseThrow().members().size();
        assertTrue(shown <= CourtLimits.LISTED_MEMBERS + NAMES.size(), () -> shown + " members");
        assertHas(open("/"), "This page shows " + shown + " of 302 members", "All channels <span>20");
        assertEquals(50, links(search("member"), "'hit'").size());
        String newest = open(path("bob"));
        String older = open(links(newest, "'next'").get(0));
        assertEquals(List.of(), links(older, "'next'"));
        assertEquals(
                60,
                links(newest + older, "").stream()
                        .filter(link -> link.startsWith("/payment/"))
                        .count());
    }

    @Test
    void aChannelIsStaleAfterThreeRoundsWithoutAValue() {
        town.openChannel("alice", "hall", "°C", MINUTE);
        town.openChannel("mallory", "cellar", "°C", MINUTE);
        town.measure("hall", 2_150, 0);
        harness.advance(Duration.ofSeconds(255));
        assertEquals(List.of(), warnings());
        harness.advance(Duration.ofSeconds(1));
        assertEquals(List.of("hall: last value 4 min ago", "other cellar: no value yet"), warnings());
        assertHas(open("/"), "2 of 2 channels are stale");
        assertHas(
                open("/channel?name=hall"),
                "This channel is stale",
                "<b>21.5</b>",
                "4 min ago; bounds 21.1 to 21.9",
                "4 of 4");
        town.measure("hall", 2_150, 0);
        assertEquals(List.of("other cellar: no value yet"), warnings());
    }

    @Test
    void aSensorsPageSaysInWhichDirectionItErrsAndByHowMuch() {
        List<String> channels = List.of("a", "b", "c", "d", "e");
        channels.forEach(channel -> town.openChannel("authority", channel, "°C", MINUTE));
        for (int round = 0; round < 5; round++) {
            channels.forEach(channel -> town.measure(channel, 3_000, channel.equals("a") ? -2_500 : 1_500));
            harness.advance(MINUTE);
        }
        String low = "<b>25</b> °C too low in 5 of 5 rounds";
        assertHas(open("/channel?name=a"), low);
        assertHas(open(path("window")), low, "<b>15</b> °C too high in 5 of 5 rounds");
        assertHas(between(open("/"), "statistics", "testimony"), "a/window", "e/window", "<b>1</b> suspected");

        Pattern probability = Pattern.compile("probability of at most [\\d.]+ %");
        String both = open("/channel?name=a") + open("/case/1");
        List<String> premises =
                probability.matcher(both).results().map(MatchResult::group).toList();
        assertEquals(List.of(premises.getFirst(), premises.getFirst()), premises);
    }

    @Test
    void aDriftingAndASilentSensorAreOnTheOverviewAndInTheirChannel() {
        Client bridge = town.client("alice");
        List<String> probes = List.of("a", "b", "c", "d", "e", "f", "warm", "mute");
        List<Sensor> sensors = Lists.transform(probes, name -> new Sensor(bridge.id(), name, /* bridged= */ true));
        bridge.call(new CreateChannel(
                "hall", ChannelRules.periodic(new ChannelRules.Unit("", 2), MINUTE, BigDecimal.ONE, 1, sensors)));
        for (int round = 0; round <= Drift.LASTING_ROUNDS; round++) {
            List<SensorValue> values = probes.stream()
                    .limit(7)
                    .map(name -> SensorValue.of(name, new BigDecimal(name.equals("warm") ? "21.1" : "20.1"))
                            .at(now()))
                    .toList();
            bridge.call(new SubmitValues("hall", values));
            harness.advance(MINUTE);
        }
        assertHas(open("/"), ">1 sensor is silent.</h1>", "hall/mute", "hall/warm</a>: it reads too high");
        assertHas(open("/channel?name=hall"), ">drifting<", ">silent<", "too high in 16 of 16 rounds");
        assertEquals(List.of(KeyNames.path(sensors.get(6).id())), links(search("warm"), "'hit'"));
    }

    @Test
    void aTypeNeedsASellerInGoodStanding() {
        town.openMarket();
        assertEquals(List.of("forecast: no offer"), warnings());
        town.offer("mallory");
        assertEquals(List.of(), warnings());
        town.prove("mallory", "forgery", "deed");
        String suspended = "other " + ConsoleTown.key("mallory").abbreviated() + ": forgery";
        assertEquals(List.of("forecast: 1 offer, but no seller in good standing", suspended), warnings());
        town.offer("alice");
        assertEquals(List.of(suspended), warnings());
    }

    @Test
    void anArbiterIsSilentAfterThreeHours() {
        town.enroll("alice", true);
        assertEquals(List.of(), warnings());
        harness.advance(Duration.ofHours(3));
        assertEquals(List.of("alice: last seen 3 h ago"), warnings());
    }

    @Test
    void anIssuerFindsItsCustomerInItsOwnAsset() {
        reader = harness.client("bank");
        town.client("authority").call(new DefineAsset(new Asset("EUR", reader.id(), 2, 1_000_000)));
        reader.call(new MintAmount(950, ConsoleTown.key("alice")).in("EUR"));

        assertHas(open(path("alice")), "<b>9.50 EUR</b><small>balance", "Payments in EUR", "+9.50 EUR");
    }

    @Test
    void noiseIsNoErrorOfASensor() {
        town.openChannel("alice", "hall", "°C", MINUTE);
        for (int round = 1; round <= SensorErrors.ROUNDS; round++) {
            town.measure("hall", 2_000, round % 5 == 0 ? 800 : round % 2 == 0 ? 4 : -4);
            harness.advance(MINUTE);
        }
        String page = open(path("window") + "?channel=hall");
        assertHas(page, "<b>8</b> °C too high in 3 of 16 rounds");
        assertLacks(page, "too low", "<small>balance");
        assertLacks(open(path("door") + "?channel=hall"), "too high", "too low");
    }

    @Test
    void searchFindsWhatThePagesPrint() {
        town.openChannel("mallory", "hall", "°C", MINUTE);
        town.client("authority").call(new CreateQueue("invoices", 1));
        town.join("bob", "Bob");
        Map.of(
                        "hall/door",
                        path("door") + "?channel=hall",
                        "alice " + ConsoleTown.key("alice").abbreviated(),
                        path("alice"),
                        "“Bob” " + ConsoleTown.key("bob").abbreviated(),
                        path("bob"))
                .forEach((text, hit) -> assertEquals(List.of(hit), links(search(text), "'hit'"), text));
        assertHas(search("invoices"), "href='/#queues'");
        List.of("hall/roof", "conviction 1").forEach(text -> assertHas(search(text), "Nothing matches."));
    }
}
