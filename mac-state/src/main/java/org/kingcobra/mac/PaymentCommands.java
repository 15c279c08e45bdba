package org.kingcobra.mac;

import static org.kingcobra.mac.LedgerState.stamp;

import com.google.common.collect.ImmutableSet;
import com.google.common.math.LongMath;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.mac.internal.ledger.TableQuota;

/** Handles the payments and holds of {@link Money}. */
final class PaymentCommands {
    /** The market passes orders on, and the court takes fees, while their payers send nothing. */
    private static final ImmutableSet<Integer> GRANTED_AT_FIRST = ImmutableSet.of(4, 5);

    private final ServiceMap<Integer, Boolean> grants;
    private final LedgerState state;
    private final EscrowCommands escrowCommands;
    private final CoinIndex index;
    private final ChangeMaker change;
    private final CoinReaper reaper;

    PaymentCommands(
            LedgerState state,
            EscrowCommands escrowCommands,
            CoinIndex index,
            ChangeMaker change,
            CoinReaper reaper,
            Definition service) {
        this.grants = service.map("grants", Integer.class, Boolean.class);
        this.state = state;
        this.escrowCommands = escrowCommands;
        this.index = index;
        this.change = change;
        this.reaper = reaper;
    }

    Payment pay(Money.Pay pay, Invocation call) {
        return pay(call.client(), pay, call);
    }

    private Payment pay(ClientId from, Money.Pay pay, Invocation call) {
        String reference = pay.reference().orElse("");
        if (pay.amount() == 0 && call.caller().isPresent()) {
            return new Payment(0, call.now(), from, pay.to(), 0, Optional.of(reference), 0, 0, /* minted= */ false);
        }
        LedgerState.requireInUse(pay.to(), call);
        int payer = state.participants.number(from);
        return escrowCommands.pay(payer, pay.to(), choose(payer, pay.to(), pay.amount(), call), reference, call);
    }

    long pay(Money.PayCoins pay, Invocation call) {
        LedgerState.requireInUse(pay.payee(), call);
        return escrowCommands
                .pay(payer(call), pay.payee(), EscrowCommands.serials(pay.coins()), "", call)
                .amount();
    }

    Payment payFor(Money.PayFor order, Invocation call) {
        requireRightTo(order.payer(), call);
        return pay(order.payer(), order.pay(), call);
    }

    Money.Held holdFor(Money.HoldFor order, Invocation call) {
        requireRightTo(order.payer(), call);
        int payer = state.participants.number(order.payer());
        return hold(
                payer,
                order.hold(),
                choose(payer, order.hold().payee(), order.hold().amount(), call),
                call);
    }

    private void requireRightTo(ClientId payer, Invocation call) {
        int tag = call.caller().orElseThrow();
        call.require(
                payer.equals(call.client()) || grants.getOrDefault(tag, GRANTED_AT_FIRST.contains(tag)),
                LedgerStatus.NOT_GRANTED,
                LedgerReason.GRANT_MISSING.with(tag));
    }

    void grant(Money.Grant grant) {
        grants.put(grant.serviceTag(), grant.isGranted());
    }

    long collect(Money.Collect collect, Invocation call) {
        ClientId key = collect.formerKey();
        call.require(call.context().isRevoked(key), LedgerStatus.NOT_COLLECTABLE, LedgerReason.KEY_NOT_REVOKED.with());
        String party = call.context()
                .ownerOf(key)
                .orElseThrow(() ->
                        new RefusedException(LedgerStatus.NOT_COLLECTABLE, LedgerReason.KEY_WITHOUT_CONSENT.with()));
        call.require(
                call.parties().getOrDefault(party, ClientId.AUTHORITY).equals(call.client()),
                LedgerStatus.NOT_COLLECTABLE,
                LedgerReason.NOT_THE_PARTY_KEY.with(party));
        int holder = state.participants.number(key);
        long balance = holder == 0 ? 0 : state.participants.balance(holder);
        return balance == 0
                ? 0
                : escrowCommands
                        .pay(
                                holder,
                                call.client(),
                                index.instalment(holder, balance, payer(call) == 0, stamp(call)),
                                "collected",
                                call)
                        .amount();
    }

    long payOut(Money.Payout payout, Invocation call) {
        int account = account(call);
        boolean toNewcomer = state.participants.number(payout.payee()) == 0;
        List<Long> coins = index.instalment(account, payout.amount(), toNewcomer, stamp(call));
        return escrowCommands
                .pay(account, payout.payee(), coins, payout.reference(), call)
                .amount();
    }

    Payment releasePart(Money.ReleasePart part, Invocation call) {
        call.require(part.amount() > 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        index.compact(stamp(call));
        return escrowCommands.releasePart(part, coins -> change.select(coins, part.amount(), stamp(call)), call);
    }

    int merge(Invocation call) {
        return index.merge(payer(call), stamp(call));
    }

    long burn(Money.Burn burn, Invocation call) {
        int account = account(call);
        List<Long> coins = index.instalment(account, burn.amount(), /* toNewcomer= */ false, stamp(call));
        return reaper.burn(account, coins);
    }

    Money.Held hold(Money.Hold hold, Invocation call) {
        return holdFor(new Money.HoldFor(call.client(), hold), call);
    }

    Money.Held hold(Money.HoldCoins hold, Invocation call) {
        return hold(
                payer(call),
                new Money.Hold(hold.payee(), 0, hold.timeout()),
                EscrowCommands.serials(hold.coins()),
                call);
    }

    private Money.Held hold(int payer, Money.Hold terms, List<Long> coins, Invocation call) {
        long deadlineMicros = LongMath.saturatedAdd(call.nowMicros(), TimeUnit.MICROSECONDS.convert(terms.timeout()));
        call.require(deadlineMicros > call.nowMicros(), LedgerStatus.DEADLINE_NOT_IN_THE_FUTURE);
        EscrowId id = new EscrowId(
                call.caller().orElseThrow(), terms.name().orElseGet(() -> Codec.LONG.encode(call.nextId())));
        Escrow escrow = new Escrow(
                payer,
                terms.payee(),
                coins,
                deadlineMicros,
                List.of(),
                /* isManaged= */ true,
                terms.reference(),
                TableQuota.NO_PARTY);
        escrowCommands.require(escrowCommands.hold(id, escrow, stamp(call)), escrow);
        return new Money.Held(id, state.value(coins), coins.size());
    }

    private List<Long> choose(int payer, ClientId payee, long amount, Invocation call) {
        return index.exactly(payer, amount, state.participants.number(payee) == 0, stamp(call));
    }

    private int account(Invocation call) {
        return state.participants.number(Money.account(call.caller().orElseThrow()));
    }

    private int payer(Invocation call) {
        return state.participants.number(call.client());
    }
}
