package org.kingcobra.mac;

import com.google.common.math.LongMath;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.mac.internal.ledger.HopHistory.Stamp;
import org.kingcobra.mac.ledger.HopKind;

/** Handles the payments and holds of {@link Money}. */
final class ServicePayments {
    private final LedgerState state;
    private final EscrowCommands escrowCommands;
    private final ChangeMaker selection;
    private final Reaper reaper;

    ServicePayments(LedgerState state, EscrowCommands escrowCommands, ChangeMaker selection, Reaper reaper) {
        this.reaper = reaper;
        this.state = state;
        this.escrowCommands = escrowCommands;
        this.selection = selection;
    }

    List<CoinId> pay(Money.Pay pay, Invocation call) {
        requireService(call);
        if (pay.amount() == 0) {
            return List.of();
        }
        List<Long> coins = choose(payer(call), pay.payee(), pay.amount(), call);
        escrowCommands
                .pay(payer(call), pay.payee(), coins, call.ordered(), HopKind.PAID)
                .orRefuse();
        return coins.stream().map(CoinId::new).toList();
    }

    long pay(Money.PayCoins pay, Invocation call) {
        requireService(call);
        List<Long> coins = EscrowCommands.serials(pay.coins());
        escrowCommands
                .pay(payer(call), pay.payee(), coins, call.ordered(), HopKind.PAID)
                .orRefuse();
        return state.value(coins);
    }

    long payOut(Money.Payout payout, Invocation call) {
        int account = account(call);
        boolean toNewcomer = state.participants.number(payout.payee()) == 0;
        List<Long> coins = selection.instalment(account, payout.amount(), toNewcomer, stamp(call));
        escrowCommands
                .pay(account, payout.payee(), coins, call.ordered(), HopKind.PAID)
                .orRefuse();
        return state.value(coins);
    }

    long burn(Money.Burn burn, Invocation call) {
        int account = account(call);
        List<Long> coins = selection.instalment(account, burn.amount(), /* toNewcomer= */ false, stamp(call));
        long value = state.value(coins);
        coins.forEach(coin -> reaper.retire(coin.intValue()));
        state.books.debit(account, value);
        state.books.retire(value);
        return value;
    }

    Money.Held hold(Money.Hold hold, Invocation call) {
        requireService(call);
        return hold(hold.payee(), choose(payer(call), hold.payee(), hold.amount(), call), hold.timeout(), call);
    }

    Money.Held hold(Money.HoldCoins hold, Invocation call) {
        requireService(call);
        return hold(hold.payee(), EscrowCommands.serials(hold.coins()), hold.timeout(), call);
    }

    private Money.Held hold(ClientId payee, List<Long> coins, Duration timeout, Invocation call) {
        long deadlineMicros = LongMath.saturatedAdd(call.nowMicros(), TimeUnit.MICROSECONDS.convert(timeout));
        call.require(deadlineMicros > call.nowMicros(), LedgerStatus.DEADLINE_NOT_IN_THE_FUTURE);
        EscrowId id = new EscrowId(call.caller().orElseThrow(), Codec.LONG.encode(call.nextId()));
        Escrow escrow = new Escrow(payer(call), payee, coins, deadlineMicros, List.of(), /* isManaged= */ true);
        escrowCommands.require(escrowCommands.hold(id, escrow), escrow);
        return new Money.Held(id, state.value(coins));
    }

    /** A client's own payments name coin and hop, so its {@link Wallet} can repeat them, and they make no change. */
    private static void requireService(Invocation call) {
        RefusedException.unless(
                call.caller().isPresent(),
                LedgerStatus.ONLY_FOR_SERVICES,
                "expected a call from a service's handler: a client pays through MacClient");
    }

    private List<Long> choose(int payer, ClientId payee, long amount, Invocation call) {
        return selection.exactly(payer, amount, state.participants.number(payee) == 0, stamp(call));
    }

    private static Stamp stamp(Invocation call) {
        return new Stamp(call.ordered().sequence(), call.ordered().index());
    }

    private int account(Invocation call) {
        requireService(call);
        return state.participants.number(Money.account(call.caller().orElseThrow()));
    }

    private int payer(Invocation call) {
        return state.participants.number(call.client());
    }
}
