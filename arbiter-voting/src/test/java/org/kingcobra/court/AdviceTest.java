package org.kingcobra.court;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.court.CourtFixture.FRAME;
import static org.kingcobra.court.CourtFixture.GOOD;
import static org.kingcobra.court.CourtFixture.GOODS;
import static org.kingcobra.court.CourtFixture.POOR;
import static org.kingcobra.court.CourtFixture.PRICE;
import static org.kingcobra.court.CourtFixture.assertRefused;
import static org.kingcobra.court.CourtFixture.key;
import static org.kingcobra.court.CourtFixture.withRoll;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.CourtCommands.ChildReported;
import org.kingcobra.court.CourtCommands.Cite;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.LookUpTree;
import org.kingcobra.court.CourtCommands.StoredCitation;
import org.kingcobra.court.CourtFixture.Trader;
import org.kingcobra.court.MemberRecord.Note;
import org.kingcobra.court.client.CourtReader;
import org.kingcobra.market.MarketCommands.DeclineRequest;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/** Routing, the reporting tree, citations and notes. None of them touches a member's standing. */
class AdviceTest {
    private static final TypeId APPRAISED = new TypeId(2);

    private final CourtFixture court = withRoll(0, 0, Services.mount("police", PartyMarket::declareConvict));
    private final Trader buyer = court.trader("buyer", 500);

    @Test
    void routerPrefersTheBestQosForEachOpenRequest() {
        Trader senior = court.seller("senior", 500);
        Trader junior = court.seller("junior", 500);
        buyer.order(senior);
        court.pass(FRAME);
        List<ClientId> chosen = Stream.generate(
                        () -> buyer.order(GOODS, Optional.empty(), PRICE).provider())
                .limit(3)
                .toList();
        assertEquals(List.of(junior.key, senior.key, junior.key), chosen);
    }

    /** A broken seller declines at once. It has no open requests, so it would otherwise get every order. */
    @Test
    void routerAvoidsASellerFromItsDeclineUntilItsNextReply() {
        Trader senior = court.seller("senior", 500);
        Trader junior = court.seller("junior", 500);
        IntStream.range(0, 3).forEach(order -> senior.client.call(new DeclineRequest(buyer.order(senior), "broken")));
        ServiceRequest avoiding = buyer.order(GOODS, Optional.empty(), PRICE);
        assertEquals(junior.key, avoiding.provider());
        junior.reply(avoiding.id(), GOOD);
        buyer.buy(senior, GOOD);
        assertEquals(senior.key, buyer.order(GOODS, Optional.empty(), PRICE).provider());
    }

    @Test
    void reliableMemberRisesToTheTopAndHearsOfItsChildren() {
        Trader idle = court.seller("idle", 100);
        Trader reliable = court.seller("reliable", 1_000, 200);
        List<ChildReported> heard = new ArrayList<>();
        reliable.client.on(ChildReported.class, CourtCommands.subject(reliable.key), heard::add);
        IntStream.range(0, 10).forEach(trade -> buyer.buy(reliable, GOOD));
        court.pass(Duration.ofDays(1));
        assertEquals(List.of(idle.key, reliable.key), buyer.client.call(new LookUpTree()), "it is within the margin");

        IntStream.range(0, 10).forEach(trade -> buyer.buy(reliable, GOOD));
        court.pass(Duration.ofDays(1));
        assertEquals(List.of(reliable.key, idle.key), buyer.client.call(new LookUpTree()));

        court.enrollHonest(0);
        long number = court.trader("buyer", 100).dispute(buyer.buy(idle, POOR));
        idle.client.call(new Concede(number));
        assertEquals(List.of(), heard, "a case is private");
        buyer.client.call(new PartyMarket.Convict(idle.key, buyer.key));
        assertEquals(List.of(new ChildReported(idle.key, number + 1, "theft", EvidenceClass.PROOF)), heard);
    }

    @Test
    void memberCitesALimitedNumberOfKeysAndCanWithdraw() {
        Trader member = court.seller("member", 0);
        assertRefused(CourtStatus.NOT_A_MEMBER, buyer.client, new Cite(member.key, 1));
        assertRefused(CourtStatus.CITES_ITSELF, member.client, new Cite(member.key, 10));
        IntFunction<ClientId> outsider =
                i -> new ClientId(Digest.hasher().add(i).digest().bytes());
        IntStream.range(0, CourtLimits.CITATIONS_PER_MEMBER)
                .forEach(i -> member.client.call(new Cite(outsider.apply(i), 1)));
        assertRefused(CourtStatus.TOO_MANY_CITATIONS, member.client, new Cite(buyer.key, -3));
        member.client.call(new Cite(outsider.apply(0), 0));
        member.client.call(new Cite(buyer.key, -3));
        assertEquals(
                CourtLimits.CITATIONS_PER_MEMBER - 4,
                new CourtReader(buyer.client)
                        .citations().stream().mapToInt(StoredCitation::rating).sum());
    }

    @Test
    void priceParityAndCycleAreNotedAfterTwelveDaysWithoutAnAuditor() {
        court.authority.call(new DefineType(
                APPRAISED,
                "appraised",
                Optional.empty(),
                new TypeTerms(
                        TypeTerms.NONE.disputeWindowMicros(),
                        TypeTerms.NONE.defectPermille(),
                        /* priceMax= */ 100,
                        /* value= */ 45)));
        Map<String, Long> prices =
                ImmutableMap.of("fair", 20L, "ring a", 50L, "ring b", 50L, "supplier", 50L, "dear", 100L);
        Map<String, Trader> sellers = Maps.toMap(prices.keySet(), name -> court.seller(name, 0));
        Function<String, Trader> named = name -> requireNonNull(sellers.get(name));
        prices.forEach((name, price) ->
                named.apply(name).client.call(new RegisterOffer(APPRAISED, "goods", price, 0, Optional.empty())));
        assertRefused(
                MarketStatus.PRICE_ABOVE_THE_LIMIT,
                named.apply("dear").client,
                new RegisterOffer(APPRAISED, "goods", 101, 0, Optional.empty()));
        Map<String, String> customers = Map.of("ring a", "ring b", "ring b", "ring a", "supplier", "ring a");

        for (int day = 0; day < 12; day++) {
            assertEquals(List.of(), named.apply("dear").record().notes());
            prices.forEach((name, price) -> {
                Trader customer = customers.containsKey(name) ? named.apply(customers.get(name)) : buyer;
                RequestId request =
                        customer.order(APPRAISED, Optional.of(key(name)), price).id();
                named.apply(name).client.call(new ReplyToRequest(request, price, GOOD));
            });
            court.pass(Duration.ofDays(1));
        }
        assertEquals(
                Map.of(
                        "fair",
                        List.of(),
                        "ring a",
                        List.of(Note.CYCLE),
                        "ring b",
                        List.of(Note.CYCLE),
                        "supplier",
                        List.of(),
                        "dear",
                        List.of(Note.PARITY, Note.PRICE)),
                Maps.transformValues(
                        sellers,
                        seller ->
                                seller.record().notes().stream().map(Note::kind).toList()));
        assertEquals(List.of(), court.verdicts());
    }

    @Test
    void disputeWindowNeedsACourt() {
        ServiceHarness market = ServiceHarness.with(MarketService.mount(key("authority")));
        assertRefused(
                MarketStatus.NO_COURT,
                market.client("seller"),
                new DefineType(GOODS, "goods", Optional.empty(), TypeTerms.NONE.withDisputeWindowMicros(1)));
    }
}
