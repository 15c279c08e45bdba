package org.kingcobra.market;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketService.MarketCourt;
import org.kingcobra.market.ServiceRequest.RequestTerms;

/**
 * Locks the price of an order in escrow. If the request type allows disputes, the dispute fee is locked too, so that
 * the buyer can always afford to dispute the delivery.
 */
final class Payments {
    /** An amount of 0 has no escrow, which saves its storage and its timer. */
    private record HeldMoney(Optional<EscrowId> price, Optional<EscrowId> fee) {}

    /** The court's command to pay it the fee. The ledger lets only the market close its escrows. */
    record PayFee(RequestId request) implements Command<Done> {}

    /** The court's command to end a trade. It answers whether the seller was paid. */
    record SettleTrade(RequestId request, boolean toSeller) implements Command<Boolean> {}

    private final ServiceMap<RequestId, HeldMoney> escrows;

    Payments(Definition service) {
        escrows = service.map("escrows", RequestId.class, HeldMoney.class);
        Definition forCourt = service.guardedBy(call -> call.require(
                call.caller().equals(OptionalInt.of(MarketCourt.COURT_TAG)), MarketStatus.ONLY_FOR_THE_COURT));
        forCourt.action(
                PayFee.class,
                (fee, call) ->
                        escrows.get(fee.request).orElseThrow().fee.ifPresent(id -> call.call(new Money.Release(id))));
        forCourt.command(SettleTrade.class, this::settle);
    }

    Optional<EscrowId> escrow(RequestId id) {
        return escrows.get(id).flatMap(HeldMoney::price);
    }

    /** Holds price and fee, or refuses and holds neither. Named coins must be worth exactly the price. */
    void hold(ServiceRequest request, List<CoinId> coins, Invocation call) {
        RequestTerms terms = request.terms();
        Optional<EscrowId> price = coins.isEmpty()
                ? holdAmount(request, terms.provider(), terms.price(), call)
                : Optional.of(holdCoins(terms, coins, call));
        long fee = terms.typeTerms().isDisputable()
                ? call.service(MarketCourt.class).disputeFee()
                : 0;
        try {
            escrows.put(
                    request.id(),
                    new HeldMoney(price, holdAmount(request, Money.account(MarketCourt.COURT_TAG), fee, call)));
        } catch (RefusedException refusal) {
            close(price, call);
            throw refusal.is(LedgerStatus.INSUFFICIENT_FUNDS)
                    ? new RefusedException(LedgerStatus.INSUFFICIENT_FUNDS, MarketReason.DISPUTE_FEE_HELD.with(fee))
                    : refusal;
        }
    }

    private static Optional<EscrowId> holdAmount(ServiceRequest request, ClientId payee, long amount, Invocation call) {
        if (amount == 0) {
            return Optional.empty();
        }
        Money.Hold hold = new Money.Hold(
                payee,
                amount,
                timeout(request.terms(), call),
                "order " + request.id().message());
        return Optional.of(call.call(new Money.HoldFor(request.buyer(), hold)).escrow());
    }

    private static EscrowId holdCoins(RequestTerms terms, List<CoinId> coins, Invocation call) {
        Money.Held held;
        try {
            held = call.call(new Money.HoldCoins(terms.provider(), coins, timeout(terms, call)));
        } catch (RefusedException refusal) {
            throw new RefusedException(
                    MarketStatus.PAYMENT_NOT_HELD, refusal.reply().statusName());
        }
        call.require(
                held.value() == terms.price(),
                MarketStatus.PAYMENT_IS_NOT_THE_PRICE,
                MarketReason.COINS_VALUE.with(held.value()));
        return held.escrow();
    }

    private static Duration timeout(RequestTerms terms, Invocation call) {
        return Duration.of(terms.escrowEndMicros() - call.nowMicros(), ChronoUnit.MICROS);
    }

    /** Pays the provider and returns the fee. Answers false if the escrow has expired, which a reply never finds. */
    boolean release(RequestId id, Invocation call) {
        HeldMoney held = escrows.remove(id).orElseThrow();
        close(held.fee, call);
        return held.price.isEmpty() || MarketService.releaseUnlessExpired(held.price.get(), call) > 0;
    }

    /** Returns price and fee to the buyer. */
    void refund(RequestId id, Invocation call) {
        HeldMoney held = escrows.remove(id).orElseThrow();
        close(held.price, call);
        close(held.fee, call);
    }

    private boolean settle(SettleTrade trade, Invocation call) {
        if (trade.toSeller) {
            return release(trade.request, call);
        }
        refund(trade.request, call);
        return false;
    }

    private static void close(Optional<EscrowId> escrow, Invocation call) {
        escrow.ifPresent(id -> call.call(new Money.Refund(id)));
    }
}
