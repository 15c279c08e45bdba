package org.kingcobra.mac;

import com.google.common.math.LongMath;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.mac.CoinBook.Posting;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.OpenedEscrow;
import org.kingcobra.mac.LedgerEvents.EscrowRefunded;
import org.kingcobra.mac.LedgerEvents.EscrowReleased;
import org.kingcobra.mac.Payment.Kind;

/**
 * Opens, releases and refunds escrows.
 *
 * <p>An escrow is an obligation, so nothing may prevent its settlement. It locks one coin of exactly its amount,
 * whichever coins the payer had. Its storage and the payee's account are charged when it opens, and no quota applies
 * afterwards. An escrow that is still open at its deadline is refunded.
 *
 * <p>A client's escrow for itself reserves the coin for a {@link PaymentSlip}. Only a slip or the deadline ends it.
 */
final class EscrowBook {
    /** @param coin empty if the escrow holds no money */
    private record Escrow(ClientId payer, ClientId payee, Optional<Coin> coin, String reference, TimerId deadline) {
        long value() {
            return coin.map(Coin::value).orElse(0L);
        }

        CoinBook.Order orderTo(ClientId receiver) {
            return new CoinBook.Order(Kind.PAID, payer, receiver, reference);
        }
    }

    /** @param amount the value that was locked at first */
    private record Deadline(EscrowId id, long amount) {}

    /** Listeners hear of a refund at the deadline in a later step, so none of them can keep the money locked. */
    private record RefundNotice(EscrowRefunded event) {}

    private final CoinBook coins;
    private final HopLog hops;
    private final LedgerConfiguration configuration;
    private final ServiceMap<EscrowId, Escrow> escrows;
    /** Each issuer's ranges of used numbers, from the id before the first to the last. A recovery starts a range. */
    private final ServiceMap<EscrowId, Long> usedNumbers;

    EscrowBook(Definition service, CoinBook coins, HopLog hops, LedgerConfiguration configuration) {
        this.coins = coins;
        this.hops = hops;
        this.configuration = configuration;
        escrows = service.map("escrows", EscrowId.class, Escrow.class);
        usedNumbers = service.map("escrows.numbers", EscrowId.class, Long.class);
        service.timer(Deadline.class, this::expire);
        service.timer(RefundNotice.class, (notice, call) -> call.broadcast(notice.event));
    }

    /** The coin is always new, so a slip for a reservation that a recovery has lost can accuse nobody. */
    OpenedEscrow open(OpenEscrow open, Invocation call) {
        ClientId payer = call.client();
        Duration timeout =
                Duration.of(LongMath.saturatedSubtract(open.deadlineMicros(), call.nowMicros()), ChronoUnit.MICROS);
        EscrowId id = nextId(Ledger.TAG, call);
        Coin coin = coins.post(call, posting -> {
            Coin made = posting.exchange(
                    payer, open.amount(), posting.account(payer).covering(open.amount()));
            posting.lock(made, id);
            return made;
        });
        store(id, payer, new Money.Hold(open.payee(), open.amount(), timeout), Optional.of(coin), call);
        return new OpenedEscrow(id, coin);
    }

    Money.Held hold(ClientId payer, Money.Hold hold, Invocation call) {
        return hold(
                payer,
                hold,
                hold.amount() == 0 ? List.of() : coins.account(payer).covering(hold.amount()),
                call);
    }

    Money.Held hold(Money.HoldCoins hold, Invocation call) {
        List<Coin> taken = coins.spendable(call.client(), hold.coins());
        return hold(call.client(), new Money.Hold(hold.payee(), Coin.valueOf(taken), hold.timeout()), taken, call);
    }

    private Money.Held hold(ClientId payer, Money.Hold hold, List<Coin> taken, Invocation call) {
        EscrowId id = nextId(call.caller().orElseThrow(), call);
        Optional<Coin> coin = taken.stream()
                .findFirst()
                .map(first -> coins.post(call, posting -> {
                    Coin exact = first.value() == hold.amount() ? first : posting.exchange(payer, hold.amount(), taken);
                    posting.lock(exact, id);
                    return exact;
                }));
        store(id, payer, hold, coin, call);
        return new Money.Held(id, hold.amount());
    }

    private EscrowId nextId(int issuer, Invocation call) {
        long floor = call.idFloor();
        return new EscrowId(
                issuer,
                call.withoutQuota(() -> usedNumbers.update(new EscrowId(issuer, floor), floor, last -> last + 1)));
    }

    private void store(EscrowId id, ClientId payer, Money.Hold hold, Optional<Coin> coin, Invocation call) {
        call.require(TimeUnit.MICROSECONDS.convert(hold.timeout()) > 0, LedgerStatus.DEADLINE_NOT_IN_THE_FUTURE);
        configuration.requireTimeout(hold.timeout());
        if (coin.isPresent()) {
            coins.open(hold.payee(), call);
        }
        hops.withRoom(call, () -> {
            TimerId deadline = call.at(call.now().plus(hold.timeout()), new Deadline(id, hold.amount()));
            escrows.put(id, new Escrow(payer, hold.payee(), coin, hold.reference(), deadline));
        });
    }

    long release(Money.Release release, Invocation call) {
        EscrowId id = release.escrow();
        Escrow escrow = escrows.require(id, LedgerStatus.ESCROW_UNKNOWN);
        if (!isIssuer(id, call)) {
            requireClient(id, escrow, escrow.payer, LedgerStatus.NOT_THE_PAYER, call);
            call.broadcast(new EscrowReleased(id, escrow.payer, escrow.payee, escrow.value()));
        }
        requireInTime(escrow, call);
        return coins.post(call, posting -> {
            close(id, posting, call);
            escrow.coin.ifPresent(coin -> posting.handOver(escrow.orderTo(escrow.payee), List.of(coin)));
            return escrow.value();
        });
    }

    Payment releasePart(Money.ReleasePart part, Invocation call) {
        EscrowId id = part.escrow();
        Escrow escrow = escrows.require(id, LedgerStatus.ESCROW_UNKNOWN);
        call.require(isIssuer(id, call), LedgerStatus.HELD_BY_A_SERVICE);
        requireInTime(escrow, call);
        call.require(part.amount() >= 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        call.require(
                part.amount() <= escrow.value(),
                LedgerStatus.INSUFFICIENT_FUNDS,
                LedgerReason.ESCROW_VALUE.with(escrow.value()));
        if (part.amount() == 0) {
            return escrow.orderTo(part.to()).payment(0, hops.now(call), 0);
        }
        return coins.post(call, posting -> {
            Coin coin = escrow.coin.orElseThrow();
            posting.unlock(coin);
            Hop hop = posting.pay(escrow.orderTo(part.to()), part.amount(), List.of(coin));
            hop.change().ifPresent(rest -> posting.lock(rest, id));
            escrows.put(id, new Escrow(escrow.payer, escrow.payee, hop.change(), escrow.reference, escrow.deadline));
            return hop.payment();
        });
    }

    /** The payer cannot refund even after the deadline, because it could overtake an overdue timer that releases. */
    long refund(Money.Refund refund, Invocation call) {
        EscrowId id = refund.escrow();
        if (isIssuer(id, call) && !escrows.contains(id) && hasExisted(id)) {
            return 0;
        }
        Escrow escrow = escrows.require(id, LedgerStatus.ESCROW_UNKNOWN);
        if (!isIssuer(id, call)) {
            requireClient(id, escrow, escrow.payee, LedgerStatus.NOT_THE_PAYEE, call);
            call.broadcast(new EscrowRefunded(id, escrow.payer, escrow.payee, escrow.value(), /* atDeadline= */ false));
        }
        return coins.post(call, posting -> close(id, posting, call)).value();
    }

    /** An escrow that was paid out in parts has nothing to refund, so it ends without a notice. */
    private void expire(Deadline due, Invocation call) {
        Escrow escrow = coins.post(call, posting -> close(due.id, posting, call));
        if (escrow.value() > 0 || due.amount == 0) {
            call.at(
                    call.now(),
                    new RefundNotice(new EscrowRefunded(
                            due.id, escrow.payer, escrow.payee, escrow.value(), /* atDeadline= */ true)));
        }
    }

    /** Unlocks a coin if it is reserved for a slip, and returns whether it was. */
    boolean endReservation(CoinId coin, Posting posting, Invocation call) {
        Optional<EscrowId> reservation = coins.find(coin)
                .flatMap(CoinBook.Holding::escrow)
                .filter(id -> isReservation(id, escrows.get(id).orElseThrow()));
        reservation.ifPresent(id -> close(id, posting, call));
        return reservation.isPresent();
    }

    private Escrow close(EscrowId id, Posting posting, Invocation call) {
        Escrow escrow = escrows.remove(id).orElseThrow();
        call.cancel(escrow.deadline);
        escrow.coin.ifPresent(posting::unlock);
        return escrow;
    }

    private boolean hasExisted(EscrowId id) {
        return usedNumbers
                .withPrefix(id.issuer())
                .before(id)
                .last()
                .filter(range -> id.number() <= range.getValue())
                .isPresent();
    }

    private static void requireInTime(Escrow escrow, Invocation call) {
        call.require(call.nowMicros() < escrow.deadline.dueMicros(), LedgerStatus.DEADLINE_PASSED);
    }

    private static void requireClient(
            EscrowId id, Escrow escrow, ClientId entitled, LedgerStatus otherwise, Invocation call) {
        call.require(id.issuer() == Ledger.TAG, LedgerStatus.HELD_BY_A_SERVICE);
        call.require(entitled.equals(call.client()), otherwise);
        call.require(!isReservation(id, escrow), LedgerStatus.RESERVED_FOR_SLIPS);
    }

    private static boolean isReservation(EscrowId id, Escrow escrow) {
        return id.issuer() == Ledger.TAG && escrow.payer.equals(escrow.payee);
    }

    private static boolean isIssuer(EscrowId id, Invocation call) {
        return call.caller().equals(OptionalInt.of(id.issuer()));
    }

    /** Reports locked money that no escrow would return, and escrows without their money. */
    void audit(Consumer<String> findings) {
        long value = escrows.values().mapToLong(Escrow::value).sum();
        if (value != coins.supply().escrowed()) {
            findings.accept("the escrows hold " + value + ", against " + coins.supply());
        }
    }
}
