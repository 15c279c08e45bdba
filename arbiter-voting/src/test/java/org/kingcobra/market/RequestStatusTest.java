package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.market.MarketBench.AUTHORITY;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.BORIS;
import static org.kingcobra.market.MarketBench.HAIRCUT;
import static org.kingcobra.market.MarketBench.HOUR;
import static org.kingcobra.market.MarketBench.SALLY;
import static org.kingcobra.market.MarketBench.SIMON;
import static org.kingcobra.market.MarketBench.START;
import static org.kingcobra.market.MarketBench.bytes;
import static org.kingcobra.market.MarketBench.coins;
import static org.kingcobra.market.MarketBench.done;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.CoinId;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.DeleteType;
import org.kingcobra.market.MarketCommands.ListOpenRequests;
import org.kingcobra.market.MarketCommands.LookUpRequest;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketCommands.WithdrawOffer;

/** Tests each refusal once, and the precedence where two apply. A refusal changes no state. */
class RequestStatusTest {
    private static final TypeId MASSAGE = new TypeId(8);

    private final MarketBench bench = MarketBench.withSally();
    private final MarketClient bella = bench.trader(BELLA);
    private final MarketClient sally = bench.trader(SALLY);

    @Test
    void suspendedClientStillBuysButSellsNothingUntilItIsReadmitted() {
        bench.suspend(BELLA);
        ServiceRequest open = bench.published(1);
        bench.suspend(SALLY);
        bench.refused(
                MarketStatus.SERVICE_REFUSED,
                () -> sally.client().submit(new RegisterOffer(HAIRCUT, "again", 1, 0, Optional.empty())));
        bench.refused(
                MarketStatus.SERVICE_REFUSED,
                () -> sally.client().submit(new ReplyToRequest(open.id(), 30, bytes("cut"))));
        bench.readmit(SALLY);
        done(sally.client().submit(new ReplyToRequest(open.id(), 30, bytes("cut"))));
    }

    @Test
    void withoutAgreedTimeNoDeadlineCanStart() {
        MarketBench early = MarketBench.beforeTime();
        early.refused(
                MarketStatus.AGREED_TIME_UNKNOWN, () -> early.trader(BELLA).request(order(MASSAGE, 1)));
        early.refused(
                MarketStatus.AGREED_TIME_UNKNOWN, () -> early.client(BELLA).submit(new ClaimItem("work", 1)));
    }

    @Test
    void anIdThatWasUsedForSomethingElseIsRefused() {
        PurchaseOrder order = bench.haircut(1);
        done(bella.request(order));
        PurchaseOrder changed = new PurchaseOrder(
                order.message(), MASSAGE, Optional.empty(), 30, order.coins(), 0, ByteString.EMPTY, Optional.empty());
        bench.refused(MarketStatus.REQUEST_ID_ALREADY_USED, () -> bella.request(changed));
    }

    @Test
    void anUnknownTypeIsRefusedTheSameEverywhere() {
        bench.refused(MarketStatus.TYPE_UNKNOWN, () -> bella.request(order(MASSAGE, 99)));
        bench.refused(
                MarketStatus.TYPE_UNKNOWN,
                () -> sally.client().submit(new RegisterOffer(MASSAGE, "massage", 1, 0, Optional.empty())));
        bench.refused(MarketStatus.TYPE_UNKNOWN, () -> sally.client().submit(new WithdrawOffer(MASSAGE)));
        bench.refused(MarketStatus.TYPE_UNKNOWN, () -> sally.offers(MASSAGE));
    }

    @Test
    void aTypeIsDefinedOnce() {
        bench.refused(
                MarketStatus.TYPE_ALREADY_DEFINED,
                () -> sally.client().submit(new DefineType(HAIRCUT, "other", Optional.empty())));
    }

    @Test
    void aTypeWithoutOffersCannotBeBought() {
        done(sally.client().submit(new DefineType(MASSAGE, "massage", Optional.empty())));
        bench.refused(MarketStatus.NOT_OFFERED, () -> bella.request(order(MASSAGE, 99)));
        bench.refused(MarketStatus.NOT_OFFERED, () -> bella.request(to(SIMON.id(), 30, 0, coins(1, 3))));
        bench.refused(MarketStatus.NOT_OFFERED, () -> bench.client(SIMON).submit(new WithdrawOffer(HAIRCUT)));
        bench.refused(MarketStatus.NOT_OFFERED, () -> bella.request(order(HAIRCUT, 29)));
    }

    @Test
    void aRefusedProviderSellsNothingAndIsNotRoutedTo() {
        bench.suspend(SALLY);
        bench.refused(MarketStatus.PROVIDER_OUT_OF_SERVICE, () -> bella.request(to(SALLY.id(), 31, 0, coins(1, 3))));
        bench.refused(MarketStatus.NOT_OFFERED, () -> bella.request(order(HAIRCUT, 30)));
    }

    @Test
    void nobodyBuysFromHerself() {
        bench.refused(MarketStatus.BUYER_IS_THE_PROVIDER, () -> sally.request(to(SALLY.id(), 31, 0, coins(1, 3))));
    }

    @Test
    void thePricePaidMustBeTheQuote() {
        bench.refused(MarketStatus.PRICE_IS_NOT_THE_QUOTE, () -> bella.request(to(SALLY.id(), 20, 1, coins(1, 2))));
    }

    @Test
    void aBuyerCannotHurryTheProvider() {
        bench.refused(
                MarketStatus.TIME_FRAME_TOO_SHORT, () -> bella.request(to(SALLY.id(), 30, HOUR - 1, coins(1, 2))));
        ServiceRequest patient = done(bella.request(to(SALLY.id(), 30, HOUR + 1, coins(1, 3))));
        assertDeadline(START + HOUR + 1, patient);
    }

    @Test
    void theCoinsMustBeWorthThePriceExactly() {
        bench.refused(MarketStatus.PAYMENT_IS_NOT_THE_PRICE, () -> bella.request(to(SALLY.id(), 30, 0, coins(1, 2))));
        bench.refused(MarketStatus.PAYMENT_IS_NOT_THE_PRICE, () -> bella.request(to(SALLY.id(), 30, 0, coins(1, 4))));
        bench.refused(MarketStatus.PRICE_IS_NOT_THE_QUOTE, () -> bella.request(to(SALLY.id(), 29, 0, List.of())));
        bench.refused(MarketStatus.PAYMENT_NOT_HELD, () -> bella.request(to(SALLY.id(), 30, 0, coins(900, 3))));
    }

    @Test
    void coinsThatTheLedgerCannotLockBuyNothing() {
        bench.refused(MarketStatus.PAYMENT_NOT_HELD, () -> bella.request(to(SALLY.id(), 30, 0, coins(11, 3))));
        CoinId twice = new CoinId(1);
        bench.refused(
                MarketStatus.PAYMENT_NOT_HELD,
                () -> bella.request(to(SALLY.id(), 30, 0, List.of(twice, new CoinId(2), twice))));
        bench.published(1);
        bench.refused(MarketStatus.PAYMENT_NOT_HELD, () -> bella.request(to(SALLY.id(), 30, 0, coins(3, 3))));
    }

    @Test
    void oneBuyerCannotCrowdOutTheOthersAndEveryEndFreesItsQuota() {
        Client simon = bench.client(SIMON);
        done(simon.submit(new RegisterOffer(HAIRCUT, "free-cuts", 0, HOUR, Optional.empty())));
        ServiceRequest last = done(bella.request(to(SIMON.id(), 0, 0, List.of())));
        for (int i = 1; i < MarketLimits.OPEN_REQUESTS_PER_BUYER; i++) {
            last = done(bella.request(to(SIMON.id(), 0, 0, List.of())));
        }
        bench.refused(MarketStatus.QUOTA_EXHAUSTED, () -> bella.request(to(SIMON.id(), 0, 0, List.of())));
        done(bench.trader(BORIS).request(bench.haircut(BORIS, SIMON, List.of())));
        done(simon.submit(new ReplyToRequest(last.id(), 0, bytes("cut"))));
        done(bella.request(to(SIMON.id(), 0, 0, List.of())));
        bench.refused(MarketStatus.QUOTA_EXHAUSTED, () -> bella.request(to(SIMON.id(), 0, 0, List.of())));
        bench.harness.runTo(START + HOUR);
        bench.harness.runTo(START + HOUR + 1);
        for (int i = 0; i < MarketLimits.OPEN_REQUESTS_PER_BUYER; i++) {
            done(bella.request(to(SIMON.id(), 0, 0, List.of())));
        }
    }

    @Test
    void anIdFromTheFutureIsRefused() {
        long latest = (START + MarketLimits.BOOT_AHEAD_MICROS_MAX) / 1_000;
        PurchaseOrder order = new PurchaseOrder(
                new MessageId(1, latest + 1, 1),
                HAIRCUT,
                Optional.empty(),
                30,
                coins(1, 3),
                0,
                ByteString.EMPTY,
                Optional.empty());
        bench.refused(MarketStatus.REQUEST_ID_AHEAD_OF_TIME, () -> bella.request(order));
        assertEquals(Long.toString(latest), bella.request(order).join().explanation());
    }

    @Test
    void aReplyToNoRequestIsRefused() {
        RequestId unknown = new RequestId(BELLA.id(), new MessageId(1, 1, 1));
        bench.refused(
                MarketStatus.REQUEST_UNKNOWN,
                () -> sally.client().submit(new ReplyToRequest(unknown, 30, bytes("cut"))));
        bench.refused(MarketStatus.REQUEST_UNKNOWN, () -> sally.client().submit(new LookUpRequest(unknown)));
    }

    @Test
    void onlyTheProviderReplies() {
        ServiceRequest open = bench.published(1);
        bench.refused(
                MarketStatus.REQUEST_UNKNOWN,
                () -> bench.client(SIMON).submit(new ReplyToRequest(open.id(), 99, bytes("cut"))));
        bench.refused(
                MarketStatus.NOT_THE_PROVIDER,
                () -> bella.client().submit(new ReplyToRequest(open.id(), 30, bytes("cut"))));
    }

    @Test
    void aSecondReplyIsRefusedAlsoAfterTheDeadline() {
        ServiceRequest open = bench.published(1);
        done(sally.client().submit(new ReplyToRequest(open.id(), 30, bytes("cut"))));
        bench.refused(
                MarketStatus.ALREADY_REPLIED,
                () -> sally.client().submit(new ReplyToRequest(open.id(), 30, bytes("cut"))));
        bench.harness.runTo(START + HOUR);
        bench.refused(
                MarketStatus.ALREADY_REPLIED,
                () -> sally.client().submit(new ReplyToRequest(open.id(), 99, bytes("other"))));
    }

    @Test
    void aLateReplyIsRefusedAndPaysNothing() {
        ServiceRequest open = bench.published(1);
        bench.harness.runTo(START + HOUR);
        bench.refused(
                MarketStatus.DEADLINE_PASSED,
                () -> sally.client().submit(new ReplyToRequest(open.id(), 99, bytes("cut"))));
    }

    @Test
    void aReplyUnderThePriceIsRefused() {
        ServiceRequest open = bench.published(1);
        bench.refused(
                MarketStatus.CHARGE_BELOW_THE_PRICE_AGREED,
                () -> sally.client().submit(new ReplyToRequest(open.id(), 29, bytes("cut"))));
    }

    @Test
    @Tag("full")
    void theOrdersOfOthersFillNoProvider() {
        done(bench.client(SIMON).submit(new RegisterOffer(HAIRCUT, "free-cuts", 0, 0, Optional.empty())));
        for (int i = 0; i < MarketLimits.LISTED_REQUESTS; i++) {
            var buyer = ServiceHarness.identity("buyer " + i / 250);
            done(bench.trader(buyer).request(bench.haircut(buyer, SIMON, List.of())));
        }
        ServiceRequest newest = done(bella.request(to(SIMON.id(), 0, 0, List.of())));
        List<RequestId> listed = done(bench.client(SIMON)
                .submit(new ListOpenRequests(HAIRCUT, bench.client(SIMON).id())));
        assertEquals(
                List.of(MarketLimits.LISTED_REQUESTS, false), List.of(listed.size(), listed.contains(newest.id())));
    }

    @Test
    void aProviderOffersABoundedNumberOfServicesAndAClientDefinesABoundedNumberOfTypes() {
        for (int i = 0; i < MarketLimits.TYPES_PER_CLIENT; i++) {
            done(bella.client().submit(new DefineType(new TypeId(100 + i), "t", Optional.empty())));
            done(bella.client().submit(new RegisterOffer(new TypeId(100 + i), "s", 0, 0, Optional.empty())));
        }
        bench.refused(
                MarketStatus.QUOTA_EXHAUSTED,
                () -> bella.client().submit(new DefineType(MASSAGE, "massage", Optional.empty())));
        bench.refused(
                MarketStatus.QUOTA_EXHAUSTED,
                () -> bella.client().submit(new RegisterOffer(HAIRCUT, "cut", 0, 0, Optional.empty())));
        done(bella.client().submit(new WithdrawOffer(new TypeId(100))));
        done(bella.client().submit(new RegisterOffer(HAIRCUT, "cut", 0, 0, Optional.empty())));
        done(bench.client(AUTHORITY).submit(new DefineType(MASSAGE, "massage", Optional.empty())));
    }

    @Test
    void itsDefinerDeletesATypeThatNobodyOffers() {
        Client authority = bench.client(AUTHORITY);
        bench.refused(MarketStatus.TYPE_UNKNOWN, () -> bella.client().submit(new DeleteType(MASSAGE)));
        bench.refused(MarketStatus.NOT_THE_OWNER, () -> sally.client().submit(new DeleteType(HAIRCUT)));
        bench.refused(MarketStatus.TYPE_IS_OFFERED, () -> authority.submit(new DeleteType(HAIRCUT)));
        done(sally.client().submit(new WithdrawOffer(HAIRCUT)));
        done(authority.submit(new DeleteType(HAIRCUT)));
        bench.refused(
                MarketStatus.TYPE_UNKNOWN,
                () -> sally.client().submit(new RegisterOffer(HAIRCUT, "sallys-salon", 30, HOUR, Optional.empty())));
    }

    private static void assertDeadline(long expected, ServiceRequest request) {
        assertEquals(expected, request.terms().deadlineMicros());
    }

    private PurchaseOrder order(TypeId type, long price) {
        return new PurchaseOrder(
                bench.nextId(BELLA), type, Optional.empty(), price, List.of(), 0, ByteString.EMPTY, Optional.empty());
    }

    private PurchaseOrder to(ClientId provider, long price, long timeFrame, List<CoinId> coins) {
        return new PurchaseOrder(
                bench.nextId(BELLA),
                HAIRCUT,
                Optional.of(provider),
                price,
                coins,
                timeFrame,
                ByteString.EMPTY,
                Optional.empty());
    }
}
