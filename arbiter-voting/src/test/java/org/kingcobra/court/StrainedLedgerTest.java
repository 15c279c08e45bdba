package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.CourtFixture.GOODS;
import static org.kingcobra.court.CourtFixture.PRICE;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration.Budget;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeTerms;

/** Disputes and settlements while the ledger has no room for change or escrows. */
class StrainedLedgerTest {
    private static final int ESCROWS = 120;

    private final PartyMarket market = new PartyMarket(new Budget(
            Budget.DEFAULT.coinMoves(), Budget.DEFAULT.periodMicros(), ESCROWS, Budget.DEFAULT.escrowMicros()));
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

    private RequestId tradeInWholeCoins() {
        market.mint(seller.id(), 1_000);
        mint.call(new MintAmount(PRICE + 5, buyer.id()));
        return trade(PRICE);
    }

    /** No party can fill the table of coins, so the table shrinks instead. */
    private void leaveNoRoomForCoins() {
        market.mint(mint.id(), 1_000);
        market.storage.assumeHeap(0);
        Answer<?> answer = mint.submit(new Money.Pay(buyer.id(), 1)).join();
        assertTrue(answer.explanation().contains("no room for more coins"), answer::toString);
    }

    /** Gifts of small coins make the ledger merge the next coin that their receiver gets. */
    private void sendDust(ClientId receiver, int coins) {
        IntStream.range(0, coins).forEach(coin -> mint.call(new MintAmount(5, receiver)));
    }

    @Test
    void aDisputeNeedsNoChange() {
        RequestId request = tradeInWholeCoins();
        sendDust(buyer.id(), 31);
        mint.call(new MintAmount(10, buyer.id()));
        leaveNoRoomForCoins();
        buyer.call(new Dispute(request, Optional.empty()));
        assertEquals(
                List.of(165L, 105L), List.of(ledger.balance(buyer.id()), ledger.balance(Money.account(Court.TAG))));
    }

    @Test
    void theCourtPaysItsDebtsOnceThereIsRoomForCoins() {
        long number = buyer.call(new Dispute(tradeInWholeCoins(), Optional.empty()));
        sendDust(Money.account(Court.TAG), 31);
        leaveNoRoomForCoins();
        seller.call(new Concede(number));
        market.storage.assumeHeap(Long.MAX_VALUE);
        market.harness.advance(Duration.ofHours(1));
        assertEquals(
                List.of(PRICE + 5, 2 * PRICE),
                List.of(ledger.balance(buyer.id()), ledger.supply().retired()));
    }

    @Test
    void aBuyerUsesUpNeitherTheEscrowsOfASellerNorItsCoinsForDeposits() {
        buyer.call(new CourtCommands.AcceptGoods(tradeInWholeCoins()));
        Client rival = market.client("eve");
        market.mint(rival.id(), 20_000);
        market.mint(buyer.id(), PRICE);
        List<RequestId> orders = IntStream.range(0, 24)
                .mapToObj(i -> rival.call(new Buy(GOODS, PRICE, "order")).request())
                .toList();
        long before = ledger.balance(seller.id());
        long delivered = orders.stream()
                .filter(order ->
                        seller.submit(new Deliver(order, "good")).join().isDone())
                .count();
        seller.call(new Deliver(buyer.call(new Buy(GOODS, PRICE, "order")).request(), "good"));
        assertEquals(ESCROWS / 2 - 2 * orders.size(), delivered);
        assertEquals(before - (delivered + 1) * 2 * PRICE, ledger.balance(seller.id()));
    }
}
