package org.kingcobra.mac;

import com.google.common.math.LongMath;
import com.google.common.primitives.ImmutableLongArray;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.ledger.HopHistory.Stamp;
import org.kingcobra.mac.ledger.HopKind;
import org.kingcobra.mac.wire.EscrowName;
import org.kingcobra.mac.wire.HoldReply;

/**
 * Who may put coins into escrow, release and refund them: clients by commands of their own, services mounted above by calls, the
 * deadline by agreed time. An escrow whose payee is its payer sets coins aside for payment slips: until the deadline they leave it by a
 * slip and in no other way.
 */
final class EscrowDesk {
    /** Escrows that one advance of time refunds; the others wait for the next. */
    static final int REFUNDS_PER_TICK_MAX = 64;
    /**
     * Agreed time for which coins can be set aside for slips. In two days a coin moves some 360,000 times at the most; that bounds the
     * search for one that its payer gave away.
     */
    static final long SLIP_MICROS_MAX = 2 * 86_400_000_000L;
    /** Coins that one advance of time refunds, but for those of the last escrow. */
    private static final int REFUNDED_COINS_PER_TICK_MAX = 65_536;

    private final LedgerState state;
    private final TransferRule rule;
    private final SpendColumns columns;
    private final Escrows escrows;

    EscrowDesk(LedgerState state, TransferRule rule, SpendColumns columns, Escrows escrows) {
        this.state = state;
        this.rule = rule;
        this.columns = columns;
        this.escrows = escrows;
    }

    /** A payer's own command on the columns; answers with the escrow's name. */
    Reply hold(Ordered command) {
        EscrowId id = EscrowId.of(command.operation());
        if (columns.deadlineMicros() <= command.agreedTimeMicros()) {
            return Reply.refused(LedgerStatus.DEADLINE_NOT_IN_THE_FUTURE);
        }
        Optional<ClientId> payee = new Receivers(state.participants, columns).id(0);
        if (payee.isEmpty()) {
            return Reply.refused(LedgerStatus.RECEIVER_UNKNOWN);
        }
        ImmutableLongArray coins =
                ImmutableLongArray.copyOf(IntStream.range(0, columns.count()).mapToLong(columns::coin));
        Escrow escrow =
                new Escrow(state.participants.number(command.client()), payee.get(), coins, columns.deadlineMicros());
        LedgerStatus status = hold(id, escrow, columns::hop);
        return status.isDone()
                ? Reply.done(HoldReply.newBuilder()
                        .setEscrow(name(id))
                        .setGroup(state.group(command))
                        .build()
                        .toByteString())
                : refused(status, escrow);
    }

    private Reply refused(LedgerStatus status, Escrow escrow) {
        return switch (status) {
            case TOO_MANY_ESCROWS ->
                Reply.refused(
                        status,
                        "now an escrow locks coins worth " + escrows.leastLocked() + ", which the payer does not have");
            case DEADLINE_TOO_FAR -> Reply.refused(status, "expected one up to " + latestDeadlineMicros(escrow));
            default -> Reply.refused(status);
        };
    }

    private long latestDeadlineMicros(Escrow escrow) {
        long longest = state.configuration.budget().escrowMicros();
        return LongMath.saturatedAdd(
                state.periodEndsMicros(), isForSlips(escrow) ? Math.min(longest, SLIP_MICROS_MAX) : longest);
    }

    /** A service's call: the coins at their newest hops. */
    LedgerStatus hold(EscrowId id, ClientId payer, ClientId payee, List<CoinId> coins, long deadlineMicros) {
        return hold(id, new Escrow(state.participants.number(payer), payee, serials(coins), deadlineMicros));
    }

    LedgerStatus hold(EscrowId id, Escrow escrow) {
        return hold(id, escrow, newestHops(escrow.coins()));
    }

    static ImmutableLongArray serials(List<CoinId> coins) {
        return ImmutableLongArray.copyOf(coins.stream().mapToLong(CoinId::serial));
    }

    private IntUnaryOperator newestHops(ImmutableLongArray coins) {
        return i -> state.exists(coins.get(i)) ? state.position((int) coins.get(i)) : 0;
    }

    /** Stops at the first coin that the payer may not give to the payee. The caller then undoes the others. */
    private LedgerStatus lock(int payer, ClientId payeeId, ImmutableLongArray coins, IntUnaryOperator hops) {
        int payee = state.participants.number(payeeId);
        for (int i = 0; i < coins.length(); i++) {
            LedgerStatus status = rule.check(payer, coins.get(i), hops.applyAsInt(i), payee);
            if (!status.isDone()) {
                return status;
            }
            state.coins.escrow((int) coins.get(i));
        }
        return LedgerStatus.DONE;
    }

    private LedgerStatus hold(EscrowId id, Escrow escrow, IntUnaryOperator hops) {
        ImmutableLongArray coins = escrow.coins();
        if (coins.isEmpty() || coins.length() > Escrows.COINS_MAX) {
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
        ImmutableLongArray deposit =
                missing > 0 && hasMissing ? escrows.lockDeposit(escrow, missing) : ImmutableLongArray.of();
        long locked =
                value + deposit.stream().map(coin -> state.value((int) coin)).sum();
        LedgerStatus admitted = escrows.admits(id, locked);
        if (admitted.isDone()) {
            escrows.open(id, escrow.with(deposit));
        } else {
            state.undoTo(mark);
        }
        return admitted;
    }

    /** A service's call. */
    LedgerStatus release(EscrowId id, Ordered cause) {
        Optional<Escrow> found = escrows.find(id);
        if (found.isEmpty()) {
            return LedgerStatus.ESCROW_UNKNOWN;
        }
        Escrow escrow = found.get();
        if (escrow.deadlineMicros() <= cause.agreedTimeMicros()) {
            return LedgerStatus.DEADLINE_PASSED;
        }
        if (!state.hasRoom(escrow.coins().length(), escrow.payee())) {
            return LedgerStatus.LEDGER_FULL;
        }
        escrows.release(id, escrow, new Stamp(cause.sequence(), cause.index()));
        return LedgerStatus.DONE;
    }

    /** A service's call. */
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
        if (count < 1 || count > escrow.coins().length()) {
            return LedgerStatus.COIN_COUNT_OUT_OF_RANGE;
        }
        int mark = state.mark();
        if (count == escrow.coins().length()) {
            escrows.refund(id, escrow);
        } else {
            escrows.shrink(id, escrow, count);
        }
        LedgerStatus status = pay(escrow.payer(), payee, escrow.coins().subArray(0, count), cause, escrow.hopKind());
        if (!status.isDone()) {
            state.undoTo(mark);
        }
        return status;
    }

    /** A service's call. */
    LedgerStatus pay(ClientId payer, ClientId payee, List<CoinId> coins, Ordered cause) {
        return pay(state.participants.number(payer), payee, serials(coins), cause, HopKind.RELEASED);
    }

    LedgerStatus pay(int payer, ClientId payee, ImmutableLongArray coins, Ordered cause, HopKind kind) {
        if (coins.isEmpty() || coins.length() > Escrows.COINS_MAX) {
            return LedgerStatus.COIN_COUNT_OUT_OF_RANGE;
        }
        if (!state.hasRoom(coins.length(), payee)) {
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

    /** A service's call. */
    LedgerStatus refund(EscrowId id) {
        Optional<Escrow> found = escrows.find(id);
        found.ifPresent(escrow -> escrows.refund(id, escrow));
        return found.isPresent() ? LedgerStatus.DONE : LedgerStatus.ESCROW_UNKNOWN;
    }

    /** The payer's own command. */
    Reply release(EscrowId id, Ordered command, Context context) {
        Optional<Escrow> found = escrows.find(id);
        if (found.filter(Escrow::isManaged).isPresent()) {
            return Reply.refused(LedgerStatus.HELD_BY_A_SERVICE);
        }
        if (found.isPresent() && !payer(found.get()).equals(command.client())) {
            return Reply.refused(LedgerStatus.NOT_THE_PAYER);
        }
        if (found.filter(this::isForSlips).isPresent()) {
            return Reply.refused(LedgerStatus.SET_ASIDE_FOR_SLIPS);
        }
        LedgerStatus status = release(id, command);
        if (!status.isDone()) {
            return Reply.refused(status);
        }
        Escrow escrow = found.orElseThrow();
        context.emit(new EscrowReleased(id, payer(escrow), escrow.payee(), escrows.value(escrow)));
        return Reply.DONE;
    }

    /** The payee's own command; from the deadline on anybody's. */
    Reply refund(EscrowId id, Ordered command, Context context) {
        Optional<Escrow> found = escrows.find(id);
        if (found.isEmpty()) {
            return Reply.refused(LedgerStatus.ESCROW_UNKNOWN);
        }
        Escrow escrow = found.get();
        boolean isDue = escrow.deadlineMicros() <= command.agreedTimeMicros();
        if (!isDue && escrow.isManaged()) {
            return Reply.refused(LedgerStatus.HELD_BY_A_SERVICE);
        }
        if (!isDue && !escrow.payee().equals(command.client())) {
            return Reply.refused(LedgerStatus.NOT_THE_PAYEE);
        }
        if (!isDue && isForSlips(escrow)) {
            return Reply.refused(LedgerStatus.SET_ASIDE_FOR_SLIPS);
        }
        refundAndTell(id, escrow, isDue, context);
        return Reply.DONE;
    }

    void onTime(long nowMicros, Context context) {
        int coins = 0;
        for (int i = 0; i < REFUNDS_PER_TICK_MAX && coins < REFUNDED_COINS_PER_TICK_MAX; i++) {
            Optional<EscrowId> due = escrows.due(nowMicros);
            if (due.isEmpty()) {
                return;
            }
            Escrow escrow = escrows.find(due.get()).orElseThrow();
            coins += escrow.lockedCount();
            refundAndTell(due.get(), escrow, true, context);
        }
    }

    private void refundAndTell(EscrowId id, Escrow escrow, boolean atDeadline, Context context) {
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

    /** The name on the wire. */
    static EscrowId id(EscrowName name) {
        return new EscrowId(name.getIssuer(), name.getName());
    }

    static EscrowName name(EscrowId id) {
        return EscrowName.newBuilder().setIssuer(id.issuer()).setName(id.name()).build();
    }
}
