package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.CourtFixture.GOODS;
import static org.kingcobra.court.CourtFixture.PRICE;
import static org.kingcobra.court.CourtFixture.assertRefused;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.Enroll;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.PartyMarket.Accuse;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.LookUpTrade;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeTerms;

/** A party gains nothing in the market or the court by using many keys. */
class ManyKeysTest {
    private final PartyMarket market = new PartyMarket();
    private final Client buyer = member("ann");

    ManyKeysTest() {
        buyer.call(new DefineType(
                GOODS, "goods", Optional.empty(), TypeTerms.NONE.withDisputeWindowMicros(MarketLimits.HOUR_MICROS)));
    }

    private Client member(String name) {
        Client member = market.client(name);
        market.mint(member.id(), 1_000);
        member.call(new Join(name));
        return member;
    }

    private Client seller(String name, long price) {
        Client seller = member(name);
        seller.call(new RegisterOffer(GOODS, "goods", price, MarketLimits.HOUR_MICROS, Optional.empty())
                .withLossMax(Long.MAX_VALUE));
        return seller;
    }

    @Test
    void theSilentSellersOfAPartyGetOneTryAndOneSetback() {
        Client honest = seller("sam", PRICE);
        IntStream.range(0, MarketLimits.SELLERS_PER_ORDER).forEach(i -> seller("eve " + i, PRICE - 1));
        RequestId first = buyer.call(new Buy(GOODS, PRICE, "first")).request();
        market.harness.advance(Duration.ofHours(1));
        assertEquals(honest.id(), buyer.call(new LookUpTrade(first)).seller());
        assertEquals(honest.id(), buyer.call(new Buy(GOODS, PRICE, "second")).seller());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSellersOfASuspendedOrExpelledPartyGetNoOrder(boolean isExpelled) {
        Client honest = seller("sam", PRICE);
        seller("eve 1", PRICE - 1);
        Consumer<String> approve = party -> {
            GroupAuthority authority = new GroupAuthority(market.client(party));
            if (isExpelled) {
                authority.expel("eve", OptionalInt.of(3), /* mayLowerF= */ false);
            } else {
                authority.suspend("eve");
            }
        };
        List.of("ann", "bob")
                .forEach(party -> assertThrows(MoreApprovalsNeededException.class, () -> approve.accept(party)));
        approve.accept("sam");

        assertEquals(honest.id(), buyer.call(new Buy(GOODS, PRICE, "order")).seller());
    }

    @Test
    void theBuyersOfOnePartyCannotGetASellerNamed() {
        Client seller = seller("sam", PRICE);
        for (int i = 0; i < 10; i++) {
            Client rival = member("eve " + i);
            RequestId request = rival.call(new Buy(GOODS, PRICE, "defect " + i)).request();
            seller.call(new Deliver(request, "poor"));
            seller.call(new Concede(rival.call(new Dispute(request, Optional.empty()))));
        }
        market.harness.advance(Duration.ofMinutes(1));
        assertEquals(
                List.of(),
                buyer.call(new CourtCommands.LookUpMember(seller.id())).track().namedFor());
    }

    @Test
    void theKeysOfAPartyShareItsRoomForEvidence() {
        Accuse accuse = new Accuse(market.client("sam").id(), "x".repeat(CourtLimits.EVIDENCE_BYTES));
        Client first = member("eve 1");
        Client second = member("eve 2");
        fillQuota(first, accuse);

        assertRefused(CoreStatus.STORAGE_QUOTA_EXHAUSTED, second, accuse);
        buyer.call(accuse);
    }

    @Test
    void aFullShareRefusesNoClientsOnlyShortClaim() {
        Client accused = market.client("sam");
        Accuse brief = new Accuse(accused.id(), "digest");
        Client stager = member("eve 1");
        Client honest = member("eve 2");
        fillQuota(stager, new Accuse(accused.id(), "x".repeat(CourtLimits.EVIDENCE_BYTES)));
        fillQuota(stager, brief);

        long first = honest.call(brief);
        assertRefused(CoreStatus.STORAGE_QUOTA_EXHAUSTED, honest, brief);
        accused.call(new Concede(first));
        market.harness.advance(Duration.ofSeconds(1));
        honest.call(brief);
    }

    private static void fillQuota(Client claimant, Accuse accuse) {
        assertTrue(IntStream.range(0, 100)
                .anyMatch(i -> claimant.submit(accuse).join().is(CoreStatus.STORAGE_QUOTA_EXHAUSTED)));
    }

    @Test
    void concededClaimsAreChargedToTheirClaimantAndDisplaceOnlyItsOwnVerdicts() {
        Client accused = market.client("sam");
        Client stager = member("eve 1");
        long honest = buyer.call(new Accuse(accused.id(), "photo"));
        accused.call(new Concede(honest));
        for (int i = 0; i < 16; i++) {
            long number = stager.call(new Accuse(accused.id(), "x".repeat(CourtLimits.EVIDENCE_BYTES)));
            accused.call(new Contest(number));
            assertTrue(market.storedBytes(accused.id()) < CourtLimits.EVIDENCE_BYTES);
            accused.call(new Concede(number));
            market.harness.advance(Duration.ofSeconds(1));
        }
        List<Verdict> kept = accused.call(new CourtCommands.ListDecisions(Long.MAX_VALUE));
        assertEquals(List.of(8, honest), List.of(kept.size(), kept.get(7).number()));
    }

    @Test
    void arbitersSitOnlyIfTheGroupServesThemAndTheOtherSeatsStayVacant() {
        Client authority = market.client("judge");
        Client accused = market.client("sam");
        PartyMarket.ARBITERS.forEach(name -> new GroupAuthority(authority).revoke(CourtFixture.key(name)));
        assertRefused(CourtStatus.NOT_AN_ARBITER, authority, new Enroll(CourtFixture.key("without a permit")));
        authority.call(new Enroll(market.client("eve 1").id()));
        for (Client party : List.of(buyer, accused)) {
            assertThrows(MoreApprovalsNeededException.class, () -> new GroupAuthority(party).suspend("eve"));
        }
        new GroupAuthority(authority).suspend("eve");
        assertEquals(List.of(), panelAgainst(accused).ballots());

        authority.call(new Enroll(market.client("bob 1").id()));
        Panel panel = panelAgainst(accused);
        assertEquals(List.of(5, 1), List.of(panel.seats(), panel.ballots().size()));
    }

    @Test
    void revokedPermitsDoNotShrinkAPanel() {
        Client authority = market.client("judge");
        List.of("bob 1", "bob 2")
                .forEach(name -> authority.call(new Enroll(market.client(name).id())));
        long number = buyer.call(new Accuse(market.client("sam").id(), "photo"));
        market.client("sam").call(new Contest(number));
        PartyMarket.ARBITERS.forEach(name -> new GroupAuthority(authority).revoke(CourtFixture.key(name)));
        market.harness.advance(Duration.ofDays(1));
        Panel panel = buyer.call(new LookUpCase(number)).panel();
        assertEquals(
                List.of(PartyMarket.ARBITERS.size() + 2, 2),
                List.of(panel.seats(), panel.ballots().size()));
    }

    private Panel panelAgainst(Client accused) {
        long number = buyer.call(new Accuse(accused.id(), "photo"));
        accused.call(new Contest(number));
        return buyer.call(new LookUpCase(number)).panel();
    }
}
