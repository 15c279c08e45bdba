package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.CourtFixture.GOODS;
import static org.kingcobra.court.CourtFixture.PRICE;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketLimits;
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
        seller.call(new Join("sam"));
        seller.call(new DefineType(
                GOODS, "goods", Optional.empty(), TypeTerms.NONE.withDisputeWindowMicros(MarketLimits.HOUR_MICROS)));
        seller.call(new RegisterOffer(GOODS, "goods", price, 0, Optional.empty()));
        RequestId request = buyer.call(new Buy(GOODS, price, "order")).request();
        seller.call(new Deliver(request, "poor"));
        return request;
    }

    private RequestId fundedTrade() {
        market.mint(seller.id(), 1_000);
        mint.call(new MintAmount(PRICE + 5, buyer.id()));
        return trade(PRICE);
    }

    /** Old payments make room for new accounts, so each client opens accounts until it is refused. */
    private void exhaustQuotas(Client... clients) {
        market.mint(mint.id(), 1);
        Iterator<ClientId> payees = IntStream.range(0, 100)
                .mapToObj(i -> market.client("eve " + i).id())
                .toList()
                .iterator();
        market.storage.limitTo(1);
        for (Client client : clients) {
            RefusedException refusal = assertThrows(RefusedException.class, () -> {
                while (payees.hasNext()) {
                    market.mint(client.id(), 1);
                    client.call(new Money.Pay(payees.next(), 1));
                }
            });
            assertTrue(refusal.is(CoreStatus.STORAGE_QUOTA_EXHAUSTED), refusal::toString);
            client.call(new Money.Pay(mint.id(), 1));
        }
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
        exhaustQuotas(buyer, seller);

        buyer.call(new CourtCommands.AcceptGoods(request));

        assertEquals(List.of(5L, 931 + PRICE), List.of(ledger.balance(buyer.id()), ledger.balance(seller.id())));
    }

    @Test
    void aFullQuotaBlocksNeitherADisputeNorThePaymentsOfItsVerdict() {
        RequestId request = fundedTrade();
        sendCents(buyer.id(), 31);
        exhaustQuotas(buyer, seller);

        seller.call(new Concede(buyer.call(new Dispute(request, Optional.empty()))));
        market.harness.advance(Duration.ofSeconds(1));

        assertEquals(
                List.of(31 + PRICE + 5, 2 * PRICE),
                List.of(ledger.balance(buyer.id()), ledger.supply().retired()));
    }

    @Test
    void aFullQuotaBlocksNeitherTheFirstBondNorItsReturn() {
        sendCents(seller.id(), 100);
        exhaustQuotas(seller);

        seller.call(new Join("sam"));
        assertEquals(0, ledger.balance(seller.id()));
        seller.call(new CourtCommands.Leave());
        market.harness.advance(CourtRules.NOTICE.plusDays(1));

        assertEquals(100, ledger.balance(seller.id()));
    }

    @Test
    void unknownVictimLeavesNoUnpayableDebt() {
        market.mint(seller.id(), 100);
        seller.call(new Join("sam"));
        buyer.call(new PartyMarket.Convict(seller.id(), CourtFixture.key("mistyped")));
        market.harness.advance(Duration.ofDays(60));
        assertEquals(0, market.harness.service(CourtService.class).liabilities());
    }
}
