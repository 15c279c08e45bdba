package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.kingcobra.court.CourtFixture.GOODS;
import static org.kingcobra.court.CourtFixture.PRICE;
import static org.kingcobra.court.CourtFixture.assertRefused;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests.AssignRole;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.Appeal;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.DecideCase;
import org.kingcobra.court.CourtCommands.Dismiss;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.ListCases;
import org.kingcobra.court.CourtCommands.ListConvictions;
import org.kingcobra.court.CourtCommands.ListDecisions;
import org.kingcobra.court.CourtCommands.ListDueReveals;
import org.kingcobra.court.CourtCommands.ListWaitingCases;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.LookUpMember;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.court.CourtCommands.TradeSettled;
import org.kingcobra.court.CourtCommands.TurnDue;
import org.kingcobra.court.PartyMarket.Accuse;
import org.kingcobra.court.PartyMarket.Convict;
import org.kingcobra.court.client.CourtReader;
import org.kingcobra.mac.Asset;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.ListOffers;
import org.kingcobra.market.MarketCommands.ListOpenRequests;
import org.kingcobra.market.MarketCommands.LookUpRequest;
import org.kingcobra.market.MarketCommands.LookUpTrade;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketEvents;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeTerms;

/** Cases and trades are private. The party {@code judge} administers the court, and permits the arbiters. */
class PrivacyTest {
    private static final List<String> SIDES = List.of("ann 1", "ann", "sam 1", "sam");
    private static final List<String> SIDES_AND_PANEL = List.of("ann 1", "ann", "sam 1", "sam", "judge 0");
    private static final List<String> READERS =
            List.of("ann 1", "ann", "sam 1", "sam", "judge 0", "judge", "ann 2", "eve", "eve 1");

    private final PartyMarket market = new PartyMarket();
    private final Client buyer = market.client("ann 1");
    private final Client seller = market.client("sam 1");
    private final Client outsider = market.client("eve 1");

    PrivacyTest() {
        List.of(buyer, seller, outsider).forEach(client -> market.mint(client.id(), 1_000));
    }

    private List<String> readers(Predicate<Client> reads) {
        return READERS.stream().filter(name -> reads.test(market.client(name))).toList();
    }

    private List<String> readersOf(Query<?> query) {
        return readers(client -> client.submit(query)
                .join()
                .value()
                .filter(found -> !found.equals(List.of()))
                .isPresent());
    }

    private List<String> listenersOf(Class<?> event, String subject) {
        List<String> heard = new ArrayList<>();
        READERS.forEach(name -> market.client(name).on(event, subject, any -> heard.add(name)));
        return heard;
    }

    private long accuse() {
        return buyer.call(new Accuse(seller.id(), "my loan is due"));
    }

    private <R> List<String> readersOfTrail(Query<R> query, Function<R, Stream<Matter>> matters) {
        return readers(client -> client.submit(query).join().value().stream()
                .flatMap(matters)
                .map(matter -> matter.money().orElseThrow())
                .anyMatch(trail -> !trail.equals(withheld())));
    }

    private MoneyTrail withheld() {
        MoneyTrail.Disputed deposit = new MoneyTrail.Disputed(
                MoneyTrail.State.IN_ESCROW, buyer.id(), seller.id(), 10, "deposit", Asset.FIRST);
        return new MoneyTrail(
                Optional.of(deposit), Optional.empty(), List.of(), Optional.empty(), MoneyTrail.End.PRIVATE);
    }

    private static Matter matterOf(Verdict verdict) {
        return ((Verdict.Decision) verdict.ground()).matter();
    }

    @Test
    void trailIsVisibleToThePayerItsPartyAndThePanelButNotToThePayee() {
        long number = seller.call(new Deposits.ClaimEscrow(buyer.id(), buyer.call(new Deposits.Lock(seller.id(), 10))));
        buyer.call(new Contest(number));
        List<String> expected = List.of("ann 1", "ann", "judge 0");
        assertEquals(expected, readersOfTrail(new LookUpCase(number), open -> Stream.of(open.matter())));
        assertEquals(
                expected,
                readersOfTrail(
                        new ListCases(Optional.empty(), 0),
                        page -> page.stream().map(CourtCase::matter)));

        List<Optional<MoneyTrail>> heard = new ArrayList<>();
        String subject =
                CourtCommands.subject(seller.call(new LookUpCase(number)).matter());
        seller.on(Verdict.class, subject, verdict -> heard.add(matterOf(verdict).money()));
        buyer.call(new Concede(number));
        assertEquals(List.of(Optional.of(withheld())), heard);
        assertEquals(expected, readersOfTrail(new LookUpVerdict(number), verdict -> Stream.of(matterOf(verdict))));
        assertEquals(
                expected,
                readersOfTrail(
                        new ListDecisions(Long.MAX_VALUE), page -> page.stream().map(PrivacyTest::matterOf)));
    }

    @Test
    void aViewerListsTheCasesOfItsParty() {
        accuse();
        market.mint(market.client("sam").id(), 1_000);
        market.client("sam").call(new Accuse(outsider.id(), "a case of the party itself"));
        for (String party : List.of("ann", "sam", "bob")) {
            Client viewer = market.client(party + " desk");
            market.client(party).call(new AssignRole(viewer.id(), Permit.Role.VIEWER));
            ListCases all = new ListCases(Optional.empty(), 0);
            assertEquals(market.client(party).call(all), viewer.call(all));
        }
        assertEquals(
                2,
                market.client("sam desk")
                        .call(new ListCases(Optional.empty(), 0))
                        .size());
    }

    @Test
    void caseIsVisibleToItsSidesTheirPartiesAndItsPanel() {
        List<String> turns = listenersOf(TurnDue.class, CourtCommands.subject(seller.id()));
        long number = accuse();
        assertEquals(List.of("sam 1", "sam"), turns);
        assertEquals(turns, readersOf(new ListCases(Optional.of(seller.id()), 0)));
        assertEquals(SIDES, readersOf(new LookUpCase(number)));
        assertEquals(SIDES, readersOf(new ListCases(Optional.empty(), 0)));

        seller.call(new Contest(number));
        assertEquals(List.of(), readersOf(new ListCases(Optional.of(seller.id()), 0)));
        assertEquals(SIDES_AND_PANEL, readersOf(new LookUpCase(number)));
        assertEquals(SIDES_AND_PANEL, readersOf(new ListCases(Optional.empty(), 0)));

        Matter matter = buyer.call(new LookUpCase(number)).matter();
        List<String> verdicts = listenersOf(Verdict.class, CourtCommands.subject(matter));
        List<String> publicVerdicts = listenersOf(Verdict.class, "");
        seller.call(new Concede(number));
        assertEquals(List.of(SIDES, List.of()), List.of(verdicts, publicVerdicts));
        assertEquals(SIDES_AND_PANEL, readersOf(new LookUpVerdict(number)));
        assertEquals(SIDES_AND_PANEL, readersOf(new ListDecisions(Long.MAX_VALUE)));
    }

    @Test
    void partyDoesNotReadCasesThroughItsArbiter() {
        long number = accuse();
        seller.call(new Contest(number));
        ClientId arbiter = market.client("judge 0").id();
        assertEquals(List.of("judge 0"), readersOf(new ListCases(Optional.of(arbiter), 0)));
        PartyMarket.ARBITERS.forEach(name -> market.client(name).call(new SealVote(number, 0, Digest.ZERO)));
        assertEquals(List.of("judge 0"), readersOf(new ListDueReveals(arbiter, 0)));
    }

    @Test
    void refusalsDoNotRevealThePhaseOfACase() {
        long number = accuse();
        for (Request<?> probe : List.<Request<?>>of(new Appeal(number), new Contest(number), new Concede(number))) {
            assertRefused(CourtStatus.CASE_UNKNOWN, outsider, probe);
        }
    }

    @Test
    void authorityFindsAndDecidesAWaitingCase() {
        seller.call(new Contest(accuse()));
        market.harness.advance(Duration.ofDays(1));
        Client authority = market.client("judge");
        long number = authority.call(new ListWaitingCases()).get(0).oldestCase();
        authority.call(new Dismiss(market.client("judge 0").id()));
        market.harness.advance(Duration.ofSeconds(1));
        assertEquals(SIDES, readersOf(new LookUpCase(number)));
        assertEquals(
                number, market.harness.govern(new LookUpCase(number)).orThrow().number());
        authority.call(new DecideCase(number, 100, "no arbiter votes"));
        assertEquals(SIDES, readersOf(new LookUpVerdict(number)));
    }

    @Test
    void casesOfOthersDoNotEndAListing() {
        List<Long> own = new ArrayList<>(List.of(accuse()));
        for (int i = 0; i <= CourtLimits.LISTED_CASES; i++) {
            outsider.call(new Accuse(seller.id(), "noise"));
        }
        own.add(accuse());
        CourtReader party = new CourtReader(market.client("ann"));
        assertEquals(own, party.openCases(100).stream().map(CourtCase::number).toList());
        new CourtReader(seller).openCases(100).forEach(open -> seller.call(new Concede(open.number())));
        assertEquals(
                own, party.decisions(100).stream().map(Verdict::number).sorted().toList());
    }

    @Test
    void convictionIsPublicWithoutItsVictimAndEvidence() {
        List<Verdict> heard = new ArrayList<>();
        outsider.on(Verdict.class, heard::add);
        buyer.call(new Convict(seller.id(), buyer.id()));
        assertEquals(heard, outsider.call(new ListConvictions(Long.MAX_VALUE)));
        assertFalse(heard.toString().contains("secret"), heard::toString);
        LookUpVerdict verdict = new LookUpVerdict(heard.get(0).number());
        assertEquals(SIDES, readers(client -> client.call(verdict).victim().isPresent()));
        LookUpMember member = new LookUpMember(seller.id());
        assertEquals(
                SIDES,
                readers(client -> client.call(member)
                        .integrity()
                        .sentence()
                        .orElseThrow()
                        .victim()
                        .isPresent()));
    }

    @Test
    void tradeIsVisibleToItsSidesAndTheirParties() {
        seller.call(new Join("seller"));
        seller.call(new DefineType(
                GOODS, "goods", Optional.empty(), TypeTerms.NONE.withDisputeWindowMicros(MarketLimits.HOUR_MICROS)));
        seller.call(new RegisterOffer(GOODS, "goods", PRICE, 0, Optional.empty()).withLossMax(Long.MAX_VALUE));
        assertEquals(READERS, readersOf(new ListOffers(GOODS, Optional.empty())));
        List<String> opened =
                listenersOf(MarketEvents.RequestOpened.class, seller.id().toHex());
        List<String> settled = listenersOf(TradeSettled.class, seller.id().toHex());
        List<String> closed =
                listenersOf(MarketEvents.RequestClosed.class, buyer.id().toHex());
        RequestId request = buyer.call(new Buy(GOODS, PRICE, "order")).request();
        assertEquals(List.of("sam 1", "sam"), opened);
        assertEquals(opened, readersOf(new ListOpenRequests(GOODS, seller.id())));
        assertEquals(SIDES, readersOf(new LookUpRequest(request)));
        assertRefused(MarketStatus.REQUEST_UNKNOWN, outsider, new Deliver(request, "goods"));

        seller.call(new Deliver(request, "goods"));
        buyer.call(new AcceptGoods(request));
        assertEquals(SIDES, readersOf(new LookUpTrade(request)));
        assertEquals(List.of(opened, List.of("ann 1", "ann")), List.of(settled, closed));
    }
}
