package org.kingcobra.workload.ledger;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.RefusedException.unless;

import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.CoinAt;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerEvents.EscrowRefunded;
import org.kingcobra.mac.LedgerEvents.EscrowReleased;
import org.kingcobra.mac.LedgerQueries.CoinCondition;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.ledger.HopKind;

/** The expected escrows, with their deposits and deadlines. */
final class ModelEscrows {

    /** @param named the payee's coins, unless the ledger has chosen them */
    record Pledge(
            EscrowId id, ClientId payer, ClientId payee, long deadlineMicros, List<Long> named, String reference) {
        boolean isOfService() {
            return id.issuer() == LedgerCallerService.TAG;
        }

        boolean isForSlips() {
            return !isOfService() && payer.equals(payee);
        }
    }

    /** @param serials the coins of the value and of the deposit */
    record Locked(Pledge pledge, long value, List<Long> serials, String account) {}

    final Map<EscrowId, Locked> open = new TreeMap<>();

    private final ModelCoins coins;
    private final ModelPayments payments;
    private final ModelStatements statements;

    ModelEscrows(ModelCoins coins, ModelPayments payments, ModelStatements statements) {
        this.coins = coins;
        this.payments = payments;
        this.statements = statements;
    }

    static EscrowId idOf(ClientId payer, long operation) {
        return new EscrowId(Ledger.TAG, payer.key().concat(ByteString.copyFrom(Longs.toByteArray(operation))));
    }

    EscrowId openEscrow(OpenEscrow asked, LedgerStep step) {
        EscrowId id = idOf(step.client(), step.operation().number());
        lockNamed(
                new Pledge(
                        id,
                        step.client(),
                        asked.payee(),
                        asked.deadlineMicros(),
                        Lists.transform(asked.coins(), CoinAt::serial),
                        ""),
                Lists.transform(asked.coins(), coin -> new Spend(new CoinId(coin.serial()), coin.hop(), asked.payee())),
                step);
        return id;
    }

    Money.Held holdCoins(Money.HoldCoins hold, LedgerStep step) {
        List<Long> named = Lists.transform(hold.coins(), CoinId::serial);
        Pledge pledge =
                new Pledge(chosenId(hold, step), step.client(), hold.payee(), deadlineAfter(hold.timeout()), named, "");
        lockNamed(pledge, Lists.transform(named, serial -> coins.spendNow(serial, hold.payee())), step);
        return new Money.Held(pledge.id(), coins.value(named), named.size());
    }

    Money.Held hold(ClientId payer, Money.Hold hold, LedgerStep step) {
        unless(
                payments.payable(payer, hold.payee(), hold.amount(), step) == hold.amount(),
                LedgerStatus.AMOUNT_NOT_PAYABLE);
        EscrowId id = hold.name()
                .map(name -> new EscrowId(LedgerCallerService.TAG, name))
                .orElseGet(() -> chosenId(hold, step));
        Pledge pledge = new Pledge(id, payer, hold.payee(), deadlineAfter(hold.timeout()), List.of(), hold.reference());
        requireTerms(pledge, /* hasCoins= */ true);
        lock(pledge, hold.amount(), 1, LedgerStatus.TOO_MANY_ESCROWS, step);
        return new Money.Held(id, hold.amount(), step.answer(hold).coins());
    }

    private static EscrowId chosenId(Command<Money.Held> hold, LedgerStep step) {
        return new EscrowId(
                LedgerCallerService.TAG,
                step.reply().isDone() ? step.answer(hold).escrow().name() : ByteString.copyFromUtf8("refused"));
    }

    private long deadlineAfter(Duration timeout) {
        return coins.nowMicros() + TimeUnit.MICROSECONDS.convert(timeout);
    }

    private void requireTerms(Pledge pledge, boolean hasCoins) {
        unless(pledge.deadlineMicros() > coins.nowMicros(), LedgerStatus.DEADLINE_NOT_IN_THE_FUTURE);
        unless(hasCoins, LedgerStatus.COIN_COUNT_OUT_OF_RANGE);
        long ahead = pledge.deadlineMicros() - coins.periodEndsMicros();
        boolean isForSlips = pledge.isForSlips() && coins.participants.contains(pledge.payer());
        unless(
                ahead <= coins.setup.budget().escrowMicros() && (!isForSlips || ahead <= 2 * LedgerSetup.DAY_MICROS),
                LedgerStatus.DEADLINE_TOO_FAR);
    }

    private void lockNamed(Pledge pledge, List<Spend> spends, LedgerStep step) {
        requireTerms(pledge, !spends.isEmpty());
        for (Spend spend : spends) {
            coins.judge(pledge.payer(), spend).orRefuse();
            coins.set(spend.coin().serial(), CoinCondition.IN_ESCROW);
        }
        lock(pledge, coins.value(pledge.named()), 1, LedgerStatus.TOO_MANY_ESCROWS, step);
    }

    /** All money together cannot lock this value for each place in half of a table. */
    long scarcityDeposit() {
        return coins.sum(ModelCoins.Piece::isAlive) / (coins.setup.budget().escrows() / 2) + 1;
    }

    /** Opens an escrow that locks at least a value, and more if places are scarce. */
    void lock(Pledge pledge, long value, long lockedMin, LedgerStatus refusal, LedgerStep step) {
        ClientId payer = pledge.payer();
        String account = coins.keys.accountOf(step.client());
        int capacity = coins.setup.budget().escrows();
        long own = open.values().stream()
                .filter(each -> each.account().equals(account))
                .count();
        boolean isSure = coins.keys.isWithinShare(account, own + 1, capacity);
        long deposit = Math.max(0, (isSure || open.size() < capacity / 2 ? lockedMin : scarcityDeposit()) - value);
        step.mayRefuse(deposit > 0 && coins.mayLackChange(), LedgerStatus.LEDGER_FULL);
        unless(!open.containsKey(pledge.id()), LedgerStatus.ESCROW_ALREADY_OPEN);
        step.mayRefuse(mayLockTooManyRolls(pledge, deposit), value == 0 ? refusal : LedgerStatus.LEDGER_FULL);
        unless(isSure || open.size() < capacity, refusal);
        if (deposit > 0) {
            unless(value == 0 || account.equals(coins.keys.accountOf(payer)), refusal);
            unless(value - coins.value(pledge.named()) + deposit <= coins.balance(payer), refusal);
            step.mayRefuse(coins.movable(payer, payer) < coins.balance(payer), refusal);
        }
        List<Long> serials = new ArrayList<>(pledge.named());
        if (step.reply().isDone()) {
            coins.followChange(List.of(payer), step);
            serials.addAll(coins.followLocks(payer, CoinCondition.IN_ESCROW));
            long extra = coins.value(serials) - value;
            step.check(extra >= deposit && extra <= 2 * deposit, "locks " + extra + " for a deposit of " + deposit);
        }
        coins.journal.put(open, pledge.id(), new Locked(pledge, value, serials, account));
    }

    /** In a crowded table, the escrows of all parties may lock a quarter of the rolls without regard to shares. */
    private boolean mayLockTooManyRolls(Pledge pledge, long deposit) {
        long rolls = ModelCoins.rolls(pledge.named());
        if (pledge.named().isEmpty() || deposit > 0) {
            rolls += 2 * (2 + ModelCoins.rolls(Lists.transform(coins.free(pledge.payer()), ModelCoins.Piece::serial)));
        }
        for (Locked each : open.values()) {
            rolls += ModelCoins.rolls(each.serials()) * (coins.value(each.serials()) > each.value() ? 2 : 1);
        }
        return coins.keys.partyCount() > 0 && coins.isCrowded() && rolls > coins.rollsMax(0) / 4;
    }

    /** Frees the coins of an escrow, if it is open. */
    void close(EscrowId id) {
        Optional.ofNullable(open.get(id))
                .ifPresent(locked -> locked.serials().forEach(serial -> coins.set(serial, CoinCondition.FREE)));
        coins.journal.remove(open, id);
    }

    private Locked take(EscrowId id) {
        Locked locked = open.get(id);
        unless(locked != null, LedgerStatus.ESCROW_UNKNOWN);
        close(id);
        return requireNonNull(locked);
    }

    Done release(Money.Release release, LedgerStep step) {
        Locked locked = take(release.escrow());
        Pledge pledge = locked.pledge();
        unless(step.isOfService() || !pledge.isOfService(), LedgerStatus.HELD_BY_A_SERVICE);
        unless(pledge.isOfService() || pledge.payer().equals(step.client()), LedgerStatus.NOT_THE_PAYER);
        unless(!pledge.isForSlips(), LedgerStatus.RESERVED_FOR_SLIPS);
        unless(!isDue(locked), LedgerStatus.DEADLINE_PASSED);
        unless(coins.hasRoomFor(pledge.payee(), step), LedgerStatus.LEDGER_FULL);
        step.requireDone();
        List<Long> paid = Lists.transform(
                coins.followPayment(
                        pledge.payer(), pledge.payee(), pledge.isOfService() ? HopKind.PAID : HopKind.RELEASED, step),
                ModelCoins.Piece::serial);
        step.check(
                pledge.isOfService()
                        ? locked.serials().containsAll(paid)
                        : pledge.named().equals(paid),
                "pays other coins");
        step.expect(
                "the amount",
                locked.value(),
                statements
                        .add(pledge.payer(), paid.size(), pledge.reference(), step)
                        .amount());
        if (pledge.isOfService()) {
            coins.followChange(List.of(pledge.payee()), step);
        } else {
            coins.journal.add(
                    coins.events,
                    LedgerCallerService.Overheard.of(
                            new EscrowReleased(pledge.id(), pledge.payer(), pledge.payee(), locked.value())));
        }
        return Done.DONE;
    }

    Payment releasePart(Money.ReleasePart part, LedgerStep step) {
        unless(part.amount() > 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        Locked locked = take(part.escrow());
        Pledge pledge = locked.pledge();
        unless(pledge.isOfService(), LedgerStatus.HELD_BY_A_SERVICE);
        unless(!isDue(locked), LedgerStatus.DEADLINE_PASSED);
        unless(part.amount() <= locked.value(), LedgerStatus.INSUFFICIENT_FUNDS);
        step.mayRefuse(coins.mayLackChange(), LedgerStatus.LEDGER_FULL);
        step.mayRefuse(
                locked.serials().stream().anyMatch(serial -> !coins.mayMove(coins.piece(serial), part.to())),
                LedgerStatus.COIN_MOVED_TOO_OFTEN);
        Payment payment = payments.follow(pledge.payer(), part.to(), part.amount(), pledge.reference(), step);
        if (part.amount() < locked.value()) {
            List<Long> rest = coins.followLocks(pledge.payer(), CoinCondition.IN_ESCROW);
            step.expect("the locked rest", coins.value(locked.serials()) - part.amount(), coins.value(rest));
            coins.journal.put(
                    open, pledge.id(), new Locked(pledge, locked.value() - part.amount(), rest, locked.account()));
        }
        return payment;
    }

    Done refund(Money.Refund refund, LedgerStep step) {
        boolean isByIssuer = step.isOfService() && refund.escrow().issuer() == LedgerCallerService.TAG;
        if (isByIssuer && !open.containsKey(refund.escrow())) {
            return Done.DONE;
        }
        Locked locked = take(refund.escrow());
        Pledge pledge = locked.pledge();
        if (!isByIssuer) {
            unless(!pledge.isOfService(), LedgerStatus.HELD_BY_A_SERVICE);
            unless(pledge.payee().equals(step.client()), LedgerStatus.NOT_THE_PAYEE);
            unless(!pledge.isForSlips(), LedgerStatus.RESERVED_FOR_SLIPS);
        }
        unless(isByIssuer || announceRefund(locked), LedgerCallerService.Objection.UNLUCKY_REFUND);
        coins.followChange(pledge.isOfService() ? List.of(pledge.payer()) : List.of(), step);
        return Done.DONE;
    }

    private boolean isDue(Locked locked) {
        return locked.pledge().deadlineMicros() <= coins.nowMicros();
    }

    /** Returns whether the listener has accepted the event. */
    private boolean announceRefund(Locked locked) {
        Pledge pledge = locked.pledge();
        EscrowRefunded event =
                new EscrowRefunded(pledge.id(), pledge.payer(), pledge.payee(), locked.value(), isDue(locked));
        if (LedgerCallerService.accepts(event)) {
            coins.journal.add(coins.events, LedgerCallerService.Overheard.of(event));
        }
        return LedgerCallerService.accepts(event);
    }

    long nextDueMicros() {
        return open.values().stream()
                .mapToLong(each -> each.pledge().deadlineMicros())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    void onTime(LedgerStep step) {
        List<Pledge> due = open.values().stream()
                .filter(this::isDue)
                .map(Locked::pledge)
                .sorted(Comparator.comparingLong(Pledge::deadlineMicros))
                .toList();
        due.forEach(pledge -> announceRefund(take(pledge.id())));
        coins.followChange(
                due.stream().filter(Pledge::isOfService).map(Pledge::payer).toList(), step);
    }
}
