package org.kingcobra.mac;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import java.util.List;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.Payment.Kind;

/** Decides whose money a request may move, and makes the payments that involve no escrow. */
final class PaymentCommands {
    /** The market passes orders on, and the court takes fees, while their payers send nothing. */
    private static final ImmutableSet<Integer> GRANTED_AT_FIRST = ImmutableSet.of(4, 5);

    private final CoinBook coins;
    private final HopLog hops;
    private final ClientId mint;
    private final ServiceMap<Integer, Boolean> grants;

    PaymentCommands(Definition service, CoinBook coins, HopLog hops, ClientId mint) {
        this.coins = coins;
        this.hops = hops;
        this.mint = mint;
        grants = service.map("grants", Integer.class, Boolean.class);
    }

    void grant(Money.Grant grant, Invocation call) {
        call.withoutQuota(() -> grants.update(grant.serviceTag(), false, old -> grant.isGranted()));
    }

    /** Returns the payer, or refuses unless the calling service may take its money. */
    ClientId granted(ClientId payer, Invocation call) {
        int tag = call.caller().orElseThrow();
        call.require(
                payer.equals(call.client()) || grants.getOrDefault(tag, GRANTED_AT_FIRST.contains(tag)),
                LedgerStatus.NOT_GRANTED,
                LedgerReason.GRANT_MISSING.with(tag));
        return payer;
    }

    Payment pay(ClientId payer, Money.Pay pay, Invocation call) {
        if (pay.amount() > 0) {
            coins.admitPayee(pay.to(), call);
        }
        return payAmount(
                new CoinBook.Order(
                        kindOf(call), payer, pay.to(), pay.reference().orElse("")),
                pay.amount(),
                call);
    }

    Payment payOut(Money.Payout payout, Invocation call) {
        ClientId payee = payout.payee();
        if (payout.amount() > 0) {
            coins.requireCreditor(payee, call);
        }
        return settle(
                new CoinBook.Order(Kind.PAID, ownAccount(call), payee, payout.reference()), payout.amount(), call);
    }

    Payment burn(Money.Burn burn, Invocation call) {
        return settle(new CoinBook.Order(Kind.RETIRED, ownAccount(call), mint, ""), burn.amount(), call);
    }

    private Payment settle(CoinBook.Order order, long amount, Invocation call) {
        return call.withoutQuota(() -> payAmount(order, amount, call));
    }

    private Payment payAmount(CoinBook.Order order, long amount, Invocation call) {
        return amount == 0 && call.caller().isPresent()
                ? order.payment(0, hops.now(call), 0)
                : coins.post(
                                call,
                                posting -> posting.pay(
                                        order,
                                        amount,
                                        posting.account(order.from()).covering(amount, call.mayView(order.from()))))
                        .payment();
    }

    /** A key may have been paid before it became a party's new key. That party can transfer the coins of that account. */
    List<Payment> transfer(Transfer transfer, Invocation call) {
        CoinBook.requireFewAndDistinct(Lists.transform(transfer.spends(), Spend::coin));
        transfer.spends().forEach(spend -> coins.admitPayee(spend.receiver(), call));
        ClientId payer = coins.find(transfer.spends().get(0).coin())
                .map(CoinBook.Holding::holder)
                .filter(holder -> call.clientOf(ClientKey.of(holder)).equals(call.client()))
                .orElse(call.client());
        return coins.post(call, posting -> posting.transfer(kindOf(call), payer, transfer.spends()));
    }

    long payCoins(Money.PayCoins pay, Invocation call) {
        coins.admitPayee(pay.payee(), call);
        return payNamed(new CoinBook.Order(Kind.PAID, call.client(), pay.payee(), ""), pay.coins(), call)
                .amount();
    }

    Payment retire(Retire retire, Invocation call) {
        return payNamed(new CoinBook.Order(Kind.RETIRED, call.client(), mint, ""), retire.coins(), call);
    }

    private Payment payNamed(CoinBook.Order order, List<CoinId> ids, Invocation call) {
        List<Coin> taken = coins.spendable(order.from(), ids);
        return coins.post(call, posting -> posting.pay(order, Coin.valueOf(taken), taken))
                .payment();
    }

    private static Kind kindOf(Invocation call) {
        return call.caller().isEmpty() ? Kind.SENT : Kind.PAID;
    }

    private static ClientId ownAccount(Invocation call) {
        return Money.account(call.caller().orElseThrow());
    }
}
