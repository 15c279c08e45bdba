package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.CourtFixture.GOODS;
import static org.kingcobra.court.CourtFixture.PRICE;
import static org.kingcobra.court.CourtFixture.assertRefused;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.court.CourtCommands.Appeal;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.RevealNonce;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.court.PartyMarket.Accuse;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DeclineRequest;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeTerms;

/** Neither small coins nor a full storage quota can block a bond, a dispute or a settlement. */
class StrainedLedgerTest {
    private final PartyMarket market = new PartyMarket();
    private final Client mint = market.client("judge");
    private final Client buyer = market.client("ann");
    private final Client seller = market.client("sam");
    private final LedgerService ledger = market.harness.service(LedgerService.class);

    private RequestId trade(long price) {
        RequestId request = order(price);
        seller.call(new Deliver(request, "poor"));
        return request;
    }

    private RequestId order(long price) {
        seller.call(new Join("sam"));
        seller.call(new DefineType(
                GOODS, "goods", Optional.empty(), TypeTerms.NONE.withDisputeWindowMicros(MarketLimits.HOUR_MICROS)));
        seller.call(new RegisterOffer(GOODS, "goods", price, 0, Optional.empty()).withLossMax(Long.MAX_VALUE));
        return buyer.call(new Buy(GOODS, price, "order")).request();
    }

    private RequestId fundedTrade() {
        market.mint(seller.id(), 1_000);
        mint.call(new MintAmount(PRICE + 5, buyer.id()));
        return trade(PRICE);
    }

    /** Every party's share becomes 0 bytes. */
    private void exhaustQuotas() {
        market.mint(mint.id(), 1);
        market.storage.limitTo(1);
        assertRefused(CoreStatus.STORAGE_QUOTA_EXHAUSTED, mint, new Money.Pay(buyer.id(), 1));
    }

    private void sendCents(ClientId receiver, int count) {
        for (int left = count; left > 0; left -= Ledger.COINS_MAX) {
            mint.call(new Mint(1, Math.min(left, Ledger.COINS_MAX), receiver));
        }
    }

    @AfterEach
    void theBooksAreRight() {
        assertEquals(List.of(), ledger.audit());
        assertEquals(
                market.harness.service(CourtService.class).liabilities(), ledger.balance(Money.account(Court.TAG)));
    }

    @Test
    void aSellerIsPaidAlthoughItsBuyerHasReceivedFourThousandSingleCents() {
        market.storage.limitTo(8 * PartyMarket.STORAGE_BYTES);
        market.mint(seller.id(), 200_100);
        sendCents(buyer.id(), 4_000);
        market.mint(buyer.id(), 46_005);
        trade(50_000);

        market.harness.advance(Duration.ofHours(2));

        assertEquals(List.of(5L, 250_000L), List.of(ledger.stake(buyer.id()), ledger.balance(seller.id())));
    }

    @Test
    void aFullQuotaBlocksNoSettlement() {
        RequestId request = fundedTrade();
        sendCents(seller.id(), 31);
        exhaustQuotas();

        buyer.call(new CourtCommands.AcceptGoods(request));

        assertEquals(List.of(5L, 931 + PRICE), List.of(ledger.balance(buyer.id()), ledger.balance(seller.id())));
    }

    @Test
    void aFullQuotaBlocksNeitherADisputeNorThePaymentsOfItsVerdict() {
        RequestId request = fundedTrade();
        sendCents(buyer.id(), 31);
        exhaustQuotas();

        seller.call(new Concede(buyer.call(new Dispute(request, Optional.empty()))));
        market.harness.advance(Duration.ofSeconds(1));

        assertEquals(
                List.of(31 + PRICE + 5, 2 * PRICE),
                List.of(ledger.balance(buyer.id()), ledger.supply().retired()));
    }

    @Test
    void aFullQuotaBlocksNeitherTheFirstBondNorItsReturn() {
        sendCents(seller.id(), 100);
        exhaustQuotas();

        seller.call(new Join("sam"));
        assertEquals(0, ledger.balance(seller.id()));
        seller.call(new CourtCommands.Leave());
        market.harness.advance(CourtRules.NOTICE.plusDays(1));

        assertEquals(100, ledger.balance(seller.id()));
    }

    @Test
    void aFullQuotaBlocksNeitherTheNextSellerOfAnOrderNorItsWarranty() {
        Client next = market.client("bob");
        List.of(buyer, seller, next).forEach(client -> market.mint(client.id(), 1_000));
        RequestId request = order(PRICE);
        next.call(new Join("bob"));
        next.call(new RegisterOffer(GOODS, "goods", PRICE, 0, Optional.empty()).withLossMax(Long.MAX_VALUE));
        exhaustQuotas();

        seller.call(new DeclineRequest(request, "busy"));
        next.call(new Deliver(request, "good"));
        market.harness.advance(Duration.ofHours(2));
        assertEquals(900 + PRICE, ledger.balance(next.id()));
    }

    @Test
    void aFullQuotaBlocksNoDisputeWhoseFeeTheAuthorityHasRefunded() {
        RequestId request = fundedTrade();
        mint.call(new RefundEscrows(MarketService.TAG, 1, Long.MAX_VALUE));
        exhaustQuotas();

        buyer.call(new Dispute(request));
        assertEquals(PRICE, ledger.balance(buyer.id()));
    }

    @Test
    void aFullQuotaBlocksNoAppealAndTheLastVoterIsNotChargedForTheVerdictsPayments() {
        market.mint(buyer.id(), 100);
        long number = buyer.call(new Accuse(seller.id(), "photo"));
        exhaustQuotas();
        seller.call(new Contest(number, CourtCase.commitment(Digest.ZERO), /* appealIfAbsent= */ false));
        buyer.call(new RevealNonce(number, Digest.ZERO));
        seller.call(new RevealNonce(number, Digest.ZERO));
        rejectByAll(number, 0);
        buyer.call(new Appeal(number));
        rejectByAll(number, 1);

        long before = market.storedBytes(mint.id());
        market.harness.advance(Duration.ofSeconds(1));
        assertEquals(0, market.harness.service(CourtService.class).liabilities());
        assertTrue(market.storedBytes(mint.id()) <= before, () -> before + " -> " + market.storedBytes(mint.id()));
    }

    private void rejectByAll(long number, int round) {
        List<ClientId> seated = buyer.call(new LookUpCase(number)).awaited();
        List<Client> panel = PartyMarket.ARBITERS.stream()
                .map(market::client)
                .filter(arbiter -> seated.contains(arbiter.id()))
                .toList();
        panel.forEach(arbiter ->
                arbiter.call(new SealVote(number, round, Panel.seal(arbiter.id(), Panel.Vote.REJECT, Digest.ZERO))));
        panel.forEach(arbiter -> arbiter.call(new RevealVote(number, Panel.Vote.REJECT, Digest.ZERO)));
    }

    @Test
    void aFullQuotaRefusesTheGrowthOfABondBeyondTheMinimum() {
        market.mint(seller.id(), 1_000);
        exhaustQuotas();

        seller.call(new Join("sam", Optional.of(200L)));
        assertRefused(CoreStatus.STORAGE_QUOTA_EXHAUSTED, seller, new Join("sam", Optional.of(201L)));
        seller.call(new Join("Sam"));
    }

    @Test
    void aFullQuotaAdmitsOnlyAFewClaimsAMonthEvenIfEachIsConcededAtOnce() {
        market.mint(buyer.id(), 5);
        exhaustQuotas();
        Accuse brief = new Accuse(seller.id(), "digest");
        for (int i = 0; i < CourtLimits.CLAIMS_WITHOUT_ROOM; i++) {
            seller.call(new Concede(buyer.call(brief)));
            market.harness.advance(Duration.ofSeconds(1));
        }

        assertRefused(CoreStatus.STORAGE_QUOTA_EXHAUSTED, buyer, brief);
        market.harness.advance(CourtRules.MEMORY);
        buyer.call(brief);
    }

    @Test
    void unknownVictimLeavesNoUnpayableDebt() {
        market.mint(seller.id(), 100);
        seller.call(new Join("sam"));
        buyer.call(new PartyMarket.ConvictFor(seller.id(), ClientKey.of(CourtFixture.key("mistyped"))));
        market.harness.advance(Duration.ofDays(60));
        assertEquals(0, market.harness.service(CourtService.class).liabilities());
    }
}
