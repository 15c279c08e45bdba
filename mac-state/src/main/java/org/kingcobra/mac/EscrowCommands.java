package org.kingcobra.mac;

import com.google.common.collect.Lists;
import com.google.common.math.LongMath;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntUnaryOperator;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.mac.LedgerCommands.CoinAt;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerEvents.EscrowRefunded;
import org.kingcobra.mac.LedgerEvents.EscrowReleased;
import org.kingcobra.mac.internal.ledger.HopHistory.Stamp;
import org.kingcobra.mac.ledger.HopKind;

/**
 * Opens, releases and refunds escrows, and checks the right to do so. Clients send commands, services above make calls,
 * and agreed time triggers the refund at the deadline.
 *
 * <p>An escrow whose payee is its payer sets coins aside for a payment slip. Until the deadline, only a slip can take
 * them out.
 */
final class EscrowCommands {
    /** The most escrows that one advance of time refunds. The others wait for the next. */
    static final int REFUNDS_PER_TICK_MAX = 64;
    /**
     * The longest time for which coins can be set aside for a slip. In two days a coin moves at most about 360,000
     * times, which bounds the search for a double spend.
     */
    static final long SLIP_MICROS_MAX = 2 * 86_400_000_000L;
    /** One advance of time begins no further refund after this many coins. */
    private static final int REFUNDED_COINS_PER_TICK_MAX = 65_536;

    private final LedgerState state;
    private final TransferRule rule;
    private final Escrows escrows;

    EscrowCommands(LedgerState state, TransferRule rule, Escrows escrows) {
        this.state = state;
        this.rule = rule;
        this.escrows = escrows;
    }

    /** Handles a payer's own command. */
    EscrowId hold(OpenEscrow hold, Invocation call) {
        call.require(hold.deadlineMicros() > call.nowMicros(), LedgerStatus.DEADLINE_NOT_IN_THE_FUTURE);
        EscrowId id = EscrowId.of(call.ordered().operation());
        List<Long> coins = Lists.transform(hold.coins(), CoinAt::serial);
        Escrow escrow =
                new Escrow(state.participants.number(call.client()), hold.payee(), coins, hold.deadlineMicros());
        require(hold(id, escrow, i -> hold.coins().get(i).hop()), escrow);
        return id;
    }

    /** Refuses the command unless an escrow was opened. */
    void require(LedgerStatus status, Escrow escrow) {
        switch (status) {
            case TOO_MANY_ESCROWS ->
                throw new RefusedException(
                        status,
                        "now an escrow locks coins worth " + escrows.leastLocked() + ", which the payer does not have");
            case DEADLINE_TOO_FAR ->
                throw new RefusedException(status, "expected one up to " + latestDeadlineMicros(escrow));
            default -> status.orRefuse();
        }
    }

    private long latestDeadlineMicros(Escrow escrow) {
        long longest = state.configuration.budget().escrowMicros();
        return LongMath.saturatedAdd(
                state.periodEndsMicros(), isForSlips(escrow) ? Math.min(longest, SLIP_MICROS_MAX) : longest);
    }

    /** Handles a service's call, which takes the coins at their newest hops. */
    LedgerStatus hold(EscrowId id, ClientId payer, ClientId payee, List<CoinId> coins, long deadlineMicros) {
        return hold(id, new Escrow(state.participants.number(payer), payee, serials(coins), deadlineMicros));
    }

    LedgerStatus hold(EscrowId id, Escrow escrow) {
        return hold(id, escrow, newestHops(escrow.coins()));
    }

    static List<Long> serials(List<CoinId> coins) {
        return coins.stream().map(CoinId::serial).toList();
    }

    private IntUnaryOperator newestHops(List<Long> coins) {
        return i -> state.exists(coins.get(i)) ? state.position(coins.get(i).intValue()) : 0;
    }

    /** Stops at the first coin that the payer may not give to the payee. The caller then undoes the others. */
    private LedgerStatus lock(int payer, ClientId payeeId, List<Long> coins, IntUnaryOperator hops) {
        int payee = state.participants.number(payeeId);
        for (int i = 0; i < coins.size(); i++) {
            LedgerStatus status = rule.check(payer, coins.get(i), hops.applyAsInt(i), payee);
            if (!status.isDone()) {
                return status;
            }
            state.coins.escrow(coins.get(i).intValue());
        }
        return LedgerStatus.DONE;
    }

    private LedgerStatus hold(EscrowId id, Escrow escrow, IntUnaryOperator hops) {
        List<Long> coins = escrow.coins();
        if (coins.isEmpty() || coins.size() > Escrows.COINS_MAX) {
            return LedgerStatus.COIN_COUNT_OUT_OF_RANGE;
        }
        if (escrow.deadlineMicros() > latestDeadlineMicros(escrow)) {
            return LedgerStatus.DEADLINE_TOO_FAR;
        }
        int mark = state.mark();
        LedgerStatus status = lock(escrow.payer(), escrow.payee(), coins, hops);
        if (!status.isDone()) {
            state.undoTo(mark);
            return status;
        }
        long value = escrows.value(escrow);
        long missing = escrows.leastLocked() - value;
        boolean hasMissing = missing <= state.participants.balance(escrow.payer()) - value;
        List<Long> deposit = missing > 0 && hasMissing ? escrows.lockDeposit(escrow, missing) : List.of();
        long locked = value + state.value(deposit);
        LedgerStatus admitted = escrows.admits(id, locked);
        if (admitted.isDone()) {
            escrows.open(id, escrow.with(deposit));
        } else {
            state.undoTo(mark);
        }
        return admitted;
    }

    /** Handles a service's call. */
    LedgerStatus release(EscrowId id, Ordered cause) {
        Optional<Escrow> found = escrows.find(id);
        if (found.isEmpty()) {
            return LedgerStatus.ESCROW_UNKNOWN;
        }
        Escrow escrow = found.get();
        if (escrow.deadlineMicros() <= cause.agreedTimeMicros()) {
            return LedgerStatus.DEADLINE_PASSED;
        }
        if (!state.hasCapacity(escrow.coins().size(), escrow.payee())) {
            return LedgerStatus.LEDGER_FULL;
        }
        escrows.release(id, escrow, new Stamp(cause.sequence(), cause.index()));
        return LedgerStatus.DONE;
    }

    /** Handles a service's call. */
    LedgerStatus releasePart(EscrowId id, ClientId payee, int count, Ordered cause) {
        Escrow escrow = escrows.find(id).orElse(null);
        if (escrow == null) {
            return LedgerStatus.ESCROW_UNKNOWN;
        }
        if (escrow.deadlineMicros() <= cause.agreedTimeMicros()) {
            return LedgerStatus.DEADLINE_PASSED;
        }
        if (isForSlips(escrow)) {
            return LedgerStatus.SET_ASIDE_FOR_SLIPS;
        }
        if (count < 1 || count > escrow.coins().size()) {
            return LedgerStatus.COIN_COUNT_OUT_OF_RANGE;
        }
        int mark = state.mark();
        if (count == escrow.coins().size()) {
            escrows.refund(id, escrow);
        } else {
            escrows.shrink(id, escrow, count);
        }
        LedgerStatus status = pay(escrow.payer(), payee, escrow.coins().subList(0, count), cause, escrow.hopKind());
        if (!status.isDone()) {
            state.undoTo(mark);
        }
        return status;
    }

    /** Handles a service's call. */
    LedgerStatus pay(ClientId payer, ClientId payee, List<CoinId> coins, Ordered cause) {
        return pay(state.participants.number(payer), payee, serials(coins), cause, HopKind.RELEASED);
    }

    LedgerStatus pay(int payer, ClientId payee, List<Long> coins, Ordered cause, HopKind kind) {
        if (coins.isEmpty() || coins.size() > Escrows.COINS_MAX) {
            return LedgerStatus.COIN_COUNT_OUT_OF_RANGE;
        }
        if (!state.hasCapacity(coins.size(), payee)) {
            return LedgerStatus.LEDGER_FULL;
        }
        int mark = state.mark();
        LedgerStatus status = lock(payer, payee, coins, newestHops(coins)); // It finds a coin that is named twice.
        state.undoTo(mark);
        if (status.isDone()) {
            escrows.pay(payer, payee, coins, new Stamp(cause.sequence(), cause.index()), kind);
        }
        return status;
    }

    /** Handles a service's call. */
    LedgerStatus refund(EscrowId id) {
        Optional<Escrow> found = escrows.find(id);
        found.ifPresent(escrow -> escrows.refund(id, escrow));
        return found.isPresent() ? LedgerStatus.DONE : LedgerStatus.ESCROW_UNKNOWN;
    }

    /** Handles a release by the payer, or by the service that opened the escrow. */
    Done release(Money.Release release, Invocation call) {
        EscrowId id = release.escrow();
        if (isIssuer(id, call)) {
            release(id, call.ordered()).orRefuse();
            return Done.DONE;
        }
        Escrow escrow = escrows.all().require(id, LedgerStatus.ESCROW_UNKNOWN);
        call.require(!escrow.isManaged(), LedgerStatus.HELD_BY_A_SERVICE);
        call.require(payer(escrow).equals(call.client()), LedgerStatus.NOT_THE_PAYER);
        call.require(!isForSlips(escrow), LedgerStatus.SET_ASIDE_FOR_SLIPS);
        release(id, call.ordered()).orRefuse();
        call.emit(new EscrowReleased(id, payer(escrow), escrow.payee(), escrows.value(escrow)));
        return Done.DONE;
    }

    /**
     * Handles a refund by the payee, or by the service that opened the escrow. From the deadline on, any client may
     * send it.
     */
    Done refund(Money.Refund refund, Invocation call) {
        EscrowId id = refund.escrow();
        if (isIssuer(id, call)) {
            refund(id);
            return Done.DONE;
        }
        Escrow escrow = escrows.all().require(id, LedgerStatus.ESCROW_UNKNOWN);
        boolean isDue = escrow.deadlineMicros() <= call.nowMicros();
        call.require(isDue || !escrow.isManaged(), LedgerStatus.HELD_BY_A_SERVICE);
        call.require(isDue || escrow.payee().equals(call.client()), LedgerStatus.NOT_THE_PAYEE);
        call.require(isDue || !isForSlips(escrow), LedgerStatus.SET_ASIDE_FOR_SLIPS);
        refundAndEmit(id, escrow, isDue, call.context());
        return Done.DONE;
    }

    private static boolean isIssuer(EscrowId escrow, Invocation call) {
        return call.caller().equals(OptionalInt.of(escrow.issuer()));
    }

    long nextDueMicros() {
        return escrows.nextDeadlineMicros();
    }

    void onTime(Ordered reading, Context context) {
        int coins = 0;
        for (int i = 0; i < REFUNDS_PER_TICK_MAX && coins < REFUNDED_COINS_PER_TICK_MAX; i++) {
            Optional<EscrowId> due = escrows.due(reading.agreedTimeMicros());
            if (due.isEmpty()) {
                return;
            }
            Escrow escrow = escrows.find(due.get()).orElseThrow();
            coins += escrow.lockedCount();
            refundAtDeadline(due.get(), escrow, reading, context);
        }
    }

    /** If a listener refuses or throws, the refund stands without its event. So no listener can keep any coins locked. */
    private void refundAtDeadline(EscrowId id, Escrow escrow, Ordered reading, Context context) {
        state.books.balance();
        Reply outcome = context.attempt(reading, () -> "the refund of " + id, own -> {
            refundAndEmit(id, escrow, true, own);
            state.books.balance();
            return Reply.DONE;
        });
        if (!outcome.effective()) {
            state.books.undone();
            var unusedValue = escrows.refund(id, escrow);
        }
    }

    private void refundAndEmit(EscrowId id, Escrow escrow, boolean atDeadline, Context context) {
        long value = escrows.refund(id, escrow);
        context.emit(new EscrowRefunded(id, payer(escrow), escrow.payee(), value, atDeadline));
    }

    private boolean isForSlips(Escrow escrow) {
        return !escrow.isManaged()
                && escrow.payer() != 0
                && escrow.payer() == state.participants.number(escrow.payee());
    }

    private ClientId payer(Escrow escrow) {
        return state.participants.id(escrow.payer());
    }
}
