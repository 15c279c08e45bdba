package org.kingcobra.workload.ledger;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.OpenedEscrow;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;
import org.kingcobra.mac.LedgerEvents.AssetEscrowReleased;
import org.kingcobra.mac.LedgerEvents.EscrowReleased;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.EscrowPage;
import org.kingcobra.mac.LedgerQueries.EscrowState;
import org.kingcobra.mac.LedgerQueries.EscrowsOf;
import org.kingcobra.mac.LedgerQueries.EscrowsOfAccount;
import org.kingcobra.mac.LedgerQueries.Side;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Payment.Kind;
import org.kingcobra.workload.ledger.ModelPayments.Debit;

/** The rules of escrows. Only an opening may be refused for lack of storage. A blocked client neither opens nor releases its own. */
final class ModelEscrows {
    final Map<EscrowId, Escrow> open = new TreeMap<>();
    final List<EscrowId> everOpened = new ArrayList<>();
    /** The coin of each open escrow that a client has opened. */
    final Map<EscrowId, Coin> lockedCoins = new TreeMap<>();

    private final LedgerSetup setup;
    private final ModelAccounts accounts;
    private final List<Cashier.Overheard> notices;

    /**
     * @param deadlineMicros from then on the ledger refunds it. A service's escrow has none until the mint orders that
     */
    record Escrow(ClientId payer, Money.Hold terms, long deadlineMicros, long left) {
        ClientId payee() {
            return terms.payee();
        }

        ModelAccount account() {
            return new ModelAccount(payer, terms.assetName());
        }
    }

    ModelEscrows(LedgerSetup setup, ModelAccounts accounts, List<Cashier.Overheard> notices) {
        this.setup = setup;
        this.accounts = accounts;
        this.notices = notices;
    }

    OpenedEscrow openEscrow(OpenEscrow request, LedgerStep step) {
        step.require(request.amount() > 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        long micros = request.deadlineMicros() - step.nowMicros;
        step.require(micros > 0, LedgerStatus.DEADLINE_NOT_IN_THE_FUTURE);
        step.require(micros <= setup.timeoutMicrosMax(), LedgerStatus.DEADLINE_TOO_FAR);
        Money.Hold terms = new Money.Hold(request.payee(), request.amount()).in(request.assetName());
        EscrowId id = lock(Ledger.TAG, Debit.ofSender(request, step), terms, request.deadlineMicros(), step);
        Coin chosen = step.answer(request).coin(); // A coin of exactly that value is locked as it is.
        Coin coin = new Coin(chosen.serial(), chosen.hop(), request.amount());
        lockedCoins.put(id, coin);
        return new OpenedEscrow(id, coin);
    }

    Money.Held hold(Debit debit, Money.Hold hold, LedgerStep step) {
        return new Money.Held(lock(Cashier.TAG, debit, hold, Long.MAX_VALUE, step), hold.amount());
    }

    private EscrowId lock(int issuer, Debit debit, Money.Hold hold, long deadlineMicros, LedgerStep step) {
        ModelAccount payer = debit.account();
        accounts.requireFunds(payer, hold.amount(), step);
        accounts.requireUnblocked(payer, hold.amount(), debit.taker(), step);
        step.takesStorage(setup);
        Optional<ClientId> payee = Optional.of(hold.payee()).filter(any -> hold.amount() > 0);
        payee.ifPresent(step::requireKnown);
        step.accept();
        payee.map(payer::of).ifPresent(accounts::open);
        EscrowId id = new EscrowId(
                issuer,
                everOpened.stream().filter(old -> old.issuer() == issuer).count() + 1);
        everOpened.add(id);
        open.put(id, new Escrow(payer.holder(), hold, deadlineMicros, hold.amount()));
        accounts.lock(payer, hold.amount());
        return id;
    }

    long release(Money.Release release, LedgerStep step) {
        EscrowId id = release.escrow();
        Escrow escrow = requireOpen(id, step);
        step.require(id.issuer() != Ledger.TAG || step.client.equals(escrow.payer), LedgerStatus.NOT_THE_PAYER);
        step.require(!hasExpired(id, escrow, step), LedgerStatus.DEADLINE_PASSED);
        if (id.issuer() == Ledger.TAG) {
            accounts.requireUnblocked(escrow.account(), escrow.left, Optional.empty(), step);
        }
        step.accept();
        close(id);
        if (id.issuer() == Ledger.TAG) {
            String asset = escrow.terms.assetName();
            notices.add(Cashier.Overheard.of(
                    asset.equals(Asset.FIRST)
                            ? new EscrowReleased(id, escrow.payer, escrow.payee(), escrow.left, asset)
                            : new AssetEscrowReleased(id, escrow.payer, escrow.payee(), escrow.left, asset)));
        }
        return accounts.pay(
                        Kind.PAID,
                        escrow.account(),
                        new Money.Pay(escrow.payee(), escrow.left, escrow.terms.reference()),
                        step)
                .amount();
    }

    Payment releasePart(Money.ReleasePart part, LedgerStep step) {
        Escrow escrow = requireOpen(part.escrow(), step);
        step.require(part.escrow().issuer() == Cashier.TAG, LedgerStatus.HELD_BY_A_SERVICE);
        step.require(part.amount() >= 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        step.require(part.amount() <= escrow.left, LedgerStatus.INSUFFICIENT_FUNDS);
        accounts.requireCreditor(part.to(), part.amount(), step);
        step.accept();
        open.put(
                part.escrow(),
                new Escrow(escrow.payer, escrow.terms, escrow.deadlineMicros, escrow.left - part.amount()));
        accounts.lock(escrow.account(), -part.amount());
        return accounts.pay(
                Kind.PAID, escrow.account(), new Money.Pay(part.to(), part.amount(), escrow.terms.reference()), step);
    }

    long refund(Money.Refund refund, LedgerStep step) {
        EscrowId id = refund.escrow();
        if (step.isOfService && id.issuer() == Cashier.TAG && everOpened.contains(id) && !open.containsKey(id)) {
            return 0;
        }
        Escrow escrow = step.requirePresent(open.get(id), LedgerStatus.ESCROW_UNKNOWN);
        if (!hasExpired(id, escrow, step) || !step.client.equals(escrow.payer)) {
            ClientId payee = requireOpen(id, step).payee();
            step.require(id.issuer() != Ledger.TAG || step.client.equals(payee), LedgerStatus.NOT_THE_PAYEE);
        }
        step.accept();
        close(id);
        return escrow.left;
    }

    Done refundAll(RefundEscrows order, LedgerStep step) {
        Map<EscrowId, Escrow> named = new TreeMap<>(Maps.filterKeys(
                open,
                id -> id.issuer() == order.serviceTag()
                        && id.number() >= order.first()
                        && id.number() <= order.last()));
        step.require(step.client.equals(setup.configuration().mint()), LedgerStatus.NOT_THE_MINT);
        step.require(order.serviceTag() != Ledger.TAG, LedgerStatus.NOT_THE_PAYEE);
        step.require(!named.isEmpty(), LedgerStatus.ESCROW_UNKNOWN);
        step.accept();
        named.forEach((id, old) -> open.put(id, new Escrow(old.payer, old.terms, step.nowMicros, old.left)));
        return Done.DONE;
    }

    /** A client's deadline counts against the present, also in a late timer. */
    private static boolean hasExpired(EscrowId id, Escrow escrow, LedgerStep step) {
        return id.issuer() == Ledger.TAG
                && escrow.deadlineMicros <= step.ledger.state().agreedTimeMicros();
    }

    private Escrow requireOpen(EscrowId id, LedgerStep step) {
        Escrow escrow = step.requirePresent(open.get(id), LedgerStatus.ESCROW_UNKNOWN);
        step.require(id.issuer() == Ledger.TAG || step.isOfService, LedgerStatus.HELD_BY_A_SERVICE);

        return escrow;
    }

    void close(EscrowId id) {
        Escrow escrow = requireNonNull(open.remove(id));
        lockedCoins.remove(id);
        accounts.lock(escrow.account(), -escrow.left);
    }

    EscrowPage page(EscrowsOf query, LedgerStep step) {
        String asset = step.asset(query);
        List<EscrowState> page = page(
                (id, escrow) -> id.issuer() == query.serviceTag()
                        && id.number() > query.after()
                        && escrow.terms.assetName().equals(asset)
                        && (step.reader.sees(escrow.payer, asset) || step.reader.sees(escrow.payee(), asset)),
                step.reader);
        return new EscrowPage(
                page, ModelAccounts.lastIfFull(page).map(last -> last.id().number()));
    }

    List<EscrowState> pageOfAccount(EscrowsOfAccount query, LedgerStep step) {
        ModelAccount account = step.requireVisible(step.account(query.account(), query));
        return page(
                (id, escrow) -> account.equals(
                                escrow.account().of(query.side() == Side.PAYER ? escrow.payer : escrow.payee()))
                        && query.after().map(after -> id.compareTo(after) > 0).orElse(true),
                step.reader);
    }

    private List<EscrowState> page(BiPredicate<EscrowId, Escrow> belongs, ModelReader reader) {
        return open.entrySet().stream()
                .filter(entry -> belongs.test(entry.getKey(), entry.getValue()))
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .map(entry -> stateOf(
                        entry.getKey(),
                        entry.getValue(),
                        reader.seesInFull(entry.getValue().payer)
                                || reader.seesInFull(entry.getValue().payee())))
                .toList();
    }

    private static EscrowState stateOf(EscrowId id, Escrow escrow, boolean showsReference) {
        return new EscrowState(
                id,
                escrow.payer,
                escrow.payee(),
                escrow.left,
                showsReference ? Optional.of(escrow.terms.reference()) : Optional.empty(),
                id.issuer() == Ledger.TAG
                        ? Optional.of(Instant.EPOCH.plus(escrow.deadlineMicros, ChronoUnit.MICROS))
                        : Optional.empty(),
                escrow.terms.assetName());
    }

    /**
     * Compares the open escrows. One whose deadline has come may have been refunded.
     *
     * @param nextDueMicros all due work before this time has run
     */
    void follow(List<EscrowState> actual, long nowMicros, long nextDueMicros) {
        List<EscrowState> expected = new ArrayList<>();
        new TreeMap<>(open).forEach((id, escrow) -> {
            EscrowState state = stateOf(id, escrow, /* showsReference= */ true);
            if (escrow.deadlineMicros <= nowMicros
                    && (escrow.deadlineMicros < nextDueMicros || !actual.contains(state))) {
                close(id);
            } else {
                expected.add(state);
            }
        });
        LedgerStep.expect("the escrows", expected, actual);
    }
}
