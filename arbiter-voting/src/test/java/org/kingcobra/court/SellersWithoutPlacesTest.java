package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.CourtCommands.ChildReported;
import org.kingcobra.court.CourtCommands.Enroll;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.LookUpTree;
import org.kingcobra.court.CourtCommands.SummarizeMembers;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.MakeSuggestion;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.TypeId;

/** Only the storage quota limits the members, types, offers and suggestions of clients with a permit. */
class SellersWithoutPlacesTest {
    private final PartyMarket group = new PartyMarket();

    private Client member(String name) {
        Client client = group.client(name);
        group.mint(client.id(), 100);
        client.call(new Join(name));
        return client;
    }

    private static void define(Client client, int type) {
        client.call(new DefineType(new TypeId(1 + type), "goods", Optional.empty()));
    }

    private static void offer(Client client, int type) {
        client.call(new RegisterOffer(new TypeId(1 + type), "goods", 0, 0, Optional.empty()));
    }

    private static void assertOnlyTheQuotaEnds(int formerLimit, IntConsumer add) {
        IntStream.rangeClosed(0, formerLimit).forEach(add);
        RefusedException refusal = assertThrows(
                RefusedException.class,
                () -> IntStream.range(formerLimit + 1, 10_000).forEach(add));
        assertTrue(refusal.is(CoreStatus.STORAGE_QUOTA_EXHAUSTED), refusal::toString);
    }

    @Test
    void onePartyHasMoreMembersThanAnOpenCourtAndKeepsNobodyOut() {
        group.storage.limitTo(1L << 30);
        int shops = 2 * PartyMarket.MEMBERS + 1;
        IntStream.range(0, shops).forEach(shop -> member("eve " + shop));

        member("ann shop");
        group.client("judge").call(new Enroll(group.client("bob arbiter").id()));

        assertEquals(
                shops + 2 + PartyMarket.ARBITERS.size(),
                group.client("ann").call(new SummarizeMembers()).count());
    }

    @Test
    void aLargeCourtAdmitsNoMemberOfAPartyWithoutRoom() {
        IntStream.range(0, PartyMarket.MEMBERS).forEach(shop -> member((shop % 2 == 0 ? "ann " : "bob ") + shop));
        Client late = group.client("eve late");
        group.mint(late.id(), 100);
        assertOnlyTheQuotaEnds(0, type -> define(group.client("eve"), type));

        assertTrue(late.submit(new Join("late")).join().is(CoreStatus.STORAGE_QUOTA_EXHAUSTED));
        member("sam shop");
    }

    @Test
    void onlyTheQuotaLimitsTheTypesOfAClient() {
        assertOnlyTheQuotaEnds(MarketLimits.TYPES_PER_CLIENT, type -> define(group.client("eve"), type));
        define(group.client("ann"), 20_000);
    }

    @Test
    void onlyTheQuotaLimitsTheOffersOfAClient() {
        Client eve = member("eve shop");
        assertOnlyTheQuotaEnds(MarketLimits.OFFERS_PER_CLIENT, type -> {
            define(group.client("ann"), type);
            offer(eve, type);
        });
        offer(member("bob shop"), 0);
    }

    @Test
    void onlyTheQuotaLimitsTheSuggestionsOfAClient() {
        MakeSuggestion suggestion = new MakeSuggestion("x".repeat(1_000));
        assertOnlyTheQuotaEnds(
                MarketLimits.OPEN_SUGGESTIONS_PER_CLIENT,
                _ -> group.client("eve").call(suggestion));
        group.client("ann").call(suggestion);
    }

    @Test
    @Tag("full")
    void aMemberOutsideTheRankingHasAParentAndCanEarnAPosition() {
        group.storage.limitTo(1L << 30);
        IntStream.range(0, CourtLimits.RANKED_MEMBERS).forEach(shop -> member("eve " + shop));
        Client reliable = member("ann reliable");
        Client thief = member("ann thief");
        Client buyer = group.client("bob");
        List<ClientId> ranked = buyer.call(new LookUpTree());
        assertEquals(CourtLimits.RANKED_MEMBERS, ranked.size());
        assertFalse(ranked.contains(reliable.id()));

        buyer.call(new PartyMarket.Convict(thief.id(), buyer.id()));
        List<String> topics = Lists.transform(group.harness.events(), ServiceHarness.TopicEvent::topic);
        assertEquals(
                1,
                ranked.stream()
                        .map(parent -> NamedRequest.topic(ChildReported.class, CourtCommands.subject(parent)))
                        .filter(topics::contains)
                        .count());

        define(reliable, 0);
        offer(reliable, 0);
        for (int trade = 0; trade < 30; trade++) {
            reliable.call(
                    new Deliver(buyer.call(new Buy(new TypeId(1), 0, "order")).request(), "good"));
            group.harness.advance(Duration.ofHours(4));
        }
        ranked = buyer.call(new LookUpTree());
        assertEquals(List.of(reliable.id(), CourtLimits.RANKED_MEMBERS), List.of(ranked.get(0), ranked.size()));
    }
}
