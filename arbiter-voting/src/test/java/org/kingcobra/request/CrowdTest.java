package org.kingcobra.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.request.MarketBench.AUTHORITY;
import static org.kingcobra.request.MarketBench.BELLA;
import static org.kingcobra.request.MarketBench.HAIRCUT;
import static org.kingcobra.request.MarketBench.HOUR;
import static org.kingcobra.request.MarketBench.SALLY;
import static org.kingcobra.request.MarketBench.SIMON;
import static org.kingcobra.request.MarketBench.START;
import static org.kingcobra.request.MarketBench.bytes;
import static org.kingcobra.request.MarketBench.coins;
import static org.kingcobra.request.MarketBench.done;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;

/** Crowds of keys without money fill every table, and still lock out no client with a stake. */
@Tag("nightly")
class CrowdTest {
    private final MarketBench bench = MarketBench.withSally();

    @Test
    void aClientWithAStakeCanDefineATypeInAFullMarket() {
        int each = MarketLimits.TYPES_PER_CLIENT;
        bench.crowd(MarketLimits.TYPES / each, (somebody, i) -> {
            for (int type = 0; type < each && i * each + type < MarketLimits.TYPES - 1; type++) {
                done(somebody.defineType(new TypeId(1_000 + i * each + type), "nothing"));
            }
        });
        MarketClient simon = bench.client(SIMON);
        bench.refused(MarketStatus.MARKET_FULL, () -> simon.defineType(new TypeId(8), "massage"));
        bench.stakes.put(SIMON.id(), 1L);
        done(simon.defineType(new TypeId(8), "massage"));
    }

    /**
     * A type may be displaced while it is offered. Its number then gets another definition, and perhaps the old one
     * again.
     */
    @Test
    void anOfferIsVoidWhileItsTypeHasAnotherDefinition() {
        MarketClient simon = bench.client(SIMON);
        bench.stakes.put(SIMON.id(), 1_000L);
        bench.crowd(
                MarketLimits.TYPES - 1, (somebody, i) -> done(somebody.defineType(new TypeId(1_000 + i), "nothing")));
        done(simon.defineType(new TypeId(8), "massage"));
        bench.refused(MarketStatus.TYPE_UNKNOWN, () -> simon.offers(HAIRCUT));
        done(simon.defineType(HAIRCUT, "massage"));
        assertEquals(List.of(), done(simon.offers(HAIRCUT)));
        bench.refused(
                MarketStatus.NOT_OFFERED,
                () -> bench.client(BELLA)
                        .request(new PurchaseOrder(
                                bench.nextId(BELLA),
                                HAIRCUT,
                                Optional.empty(),
                                30,
                                coins(1, 3),
                                0,
                                ByteString.EMPTY,
                                Optional.empty())));
        done(simon.deleteType(HAIRCUT));
        done(simon.defineType(HAIRCUT, "haircut"));
        assertEquals(SALLY.id(), done(simon.offers(HAIRCUT)).get(0).provider());
    }

    @Test
    void aProviderWithAStakeDisplacesOneOfACrowd() {
        int each = MarketLimits.OFFERS_PER_CLIENT;
        MarketClient authority = bench.client(AUTHORITY);
        for (int type = 1; type < each; type++) {
            done(authority.defineType(new TypeId(100 + type), "thing"));
        }
        done(bench.client(SALLY).withdrawOffer(HAIRCUT));
        bench.crowd(MarketLimits.OFFERS / each, (somebody, i) -> {
            done(somebody.offer(HAIRCUT, "cut", 0, 0));
            for (int type = 1; type < each; type++) {
                done(somebody.offer(new TypeId(100 + type), "thing", 0, 0));
            }
        });
        MarketClient simon = bench.client(SIMON);
        bench.refused(MarketStatus.MARKET_FULL, () -> simon.offer(HAIRCUT, "simons", 30, HOUR));
        bench.stakes.put(SIMON.id(), 1L);
        done(simon.offer(HAIRCUT, "simons", 30, HOUR));
        List<ServiceOffer> offers = done(simon.offers(HAIRCUT));
        assertTrue(offers.size() >= MarketLimits.OFFERS / each, () -> offers.size() + " offers");
        assertTrue(offers.stream().anyMatch(offer -> offer.provider().equals(SIMON.id())));
    }

    /** The work of choosing among them must fit into one command. The offers fill several pages, too. */
    @Test
    void aCrowdThatTakesAllOffersForOneTypeKeepsNobodyFromOrderingIt() {
        bench.crowd(MarketLimits.OFFERS - 1, (somebody, i) -> done(somebody.offer(HAIRCUT, "cut", 30, 0)));
        MarketClient bella = bench.client(BELLA);
        PurchaseOrder order = new PurchaseOrder(
                bench.nextId(BELLA), HAIRCUT, Optional.empty(), 30, coins(1, 3), 0, ByteString.EMPTY, Optional.empty());
        assertEquals(SALLY.id(), done(bella.request(order)).provider());
        assertEquals(
                MarketLimits.OFFERS,
                done(bella.offers(HAIRCUT)).stream().distinct().count());
    }

    /** Other nodes may share the floor: a new boot is above it. */
    @Test
    void anIdBelowTheFloorIsNewAgainAfterANewBoot() {
        PurchaseOrder order = bench.haircut(1);
        ServiceRequest request = done(bench.client(BELLA).request(order));
        done(bench.client(SALLY).reply(request.id(), 30, bytes("cut")));
        bench.harness.advanceTo(START + MarketLimits.CLOSED_REQUEST_MICROS);
        Answer<ServiceRequest> old = bench.client(BELLA).request(order).join();
        assertEquals(Statuses.of(MarketStatus.REQUEST_ID_TOO_OLD), old.status());
        MessageIds ids = new MessageIds(order.message().node(), Long.parseLong(old.explanation()), () -> 0);
        done(bench.client(BELLA)
                .request(new PurchaseOrder(
                        ids.next(),
                        HAIRCUT,
                        Optional.empty(),
                        30,
                        coins(4, 3),
                        0,
                        ByteString.EMPTY,
                        Optional.empty())));
    }

    /** The floor goes up with each request that is forgotten. It may do so before the first request of the new boot arrives. */
    @Test
    void aNodeThatSharesTheFloorCannotRaiseItAboveANewBoot() {
        Identity provider = ServiceHarness.identity("seller 0");
        done(bench.client(provider).offer(HAIRCUT, "free-cuts", 0, 0));
        long boot = START / 1_000;
        for (int i = 1; i <= 10; i++) {
            bench.harness.advanceTo(START + i);
            closeForFree(provider, new MessageId(1, boot + i, 1));
        }
        bench.harness.advanceTo(START + MarketLimits.CLOSED_REQUEST_MICROS + 2);
        Answer<ServiceRequest> refused = bench.client(BELLA)
                .request(free(provider, new MessageId(1, boot, 1)))
                .join();
        assertEquals(Statuses.of(MarketStatus.REQUEST_ID_TOO_OLD), refused.status());
        bench.harness.advanceTo(START + MarketLimits.CLOSED_REQUEST_MICROS + 10);
        MessageIds ids = new MessageIds(1, Long.parseLong(refused.explanation()), () -> boot);
        done(bench.client(BELLA).request(free(provider, ids.next())));
    }

    private void closeForFree(Identity provider, MessageId id) {
        ServiceRequest request = done(bench.client(BELLA).request(free(provider, id)));
        done(bench.client(provider).reply(request.id(), 0, bytes("cut")));
    }

    private static PurchaseOrder free(Identity provider, MessageId id) {
        return new PurchaseOrder(
                id, HAIRCUT, Optional.of(provider.id()), 0, List.of(), 0, ByteString.EMPTY, Optional.empty());
    }
}
