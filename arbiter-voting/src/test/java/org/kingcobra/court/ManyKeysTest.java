package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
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
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.Join;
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
        seller.call(new RegisterOffer(GOODS, "goods", price, MarketLimits.HOUR_MICROS, Optional.empty()));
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
    void theKeysOfAPartyShareItsPlacesForDisputesAndAVerdictFreesOne() {
        Client accused = market.client("sam");
        Accuse accuse = new Accuse(accused.id());
        Client first = member("eve 1");
        Client second = member("eve 2");
        long oldest = first.call(accuse);
        IntStream.range(1, PartyMarket.MEMBERS / 2).forEach(i -> first.call(accuse));
        assertRefused(CourtStatus.COURT_FULL, second, accuse);
        buyer.call(accuse);

        accused.call(new Concede(oldest));
        market.harness.advance(Duration.ofSeconds(1));

        second.call(accuse);
        assertRefused(CourtStatus.COURT_FULL, first, accuse);
    }
}
