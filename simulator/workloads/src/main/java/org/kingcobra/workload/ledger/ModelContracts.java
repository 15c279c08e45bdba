package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.expect;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.DoubleSpend;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.GoodsReceipt;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.JointTransaction;
import org.kingcobra.mac.JointTransaction.CoinPayment;
import org.kingcobra.mac.JointTransaction.Delivery;
import org.kingcobra.mac.JointTransaction.Outcome;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.OutcomeOf;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerEvents.DoubleSpendAttempted;
import org.kingcobra.mac.LedgerQueries.HeldByKey;
import org.kingcobra.mac.LedgerQueries.KeyHoldings;
import org.kingcobra.mac.LedgerQueries.ReceiptPage;
import org.kingcobra.mac.LedgerQueries.ReceiptsOf;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Payment.Kind;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;

/** The rules of signed documents: payment slips, joint transactions and their goods receipts. */
final class ModelContracts {
    private static final int PAGE_RECEIPTS = 256;

    final Map<Digest, GoodsReceipt> receipts = new TreeMap<>();

    private final LedgerSetup setup;
    private final LedgerModel model;
    private final Set<Digest> committed = new TreeSet<>();

    ModelContracts(LedgerSetup setup, LedgerModel model) {
        this.setup = setup;
        this.model = model;
    }

    /** Only a payer that has itself signed the coin away is accused. A service's payment or a merge accuses nobody. */
    Redeemed redeem(Redeem redeem, LedgerStep step) {
        PaymentSlip slip = redeem.slip();
        Spend spend = slip.spend();
        step.require(slip.isSigned(setup.group()), LedgerStatus.SLIP_NOT_SIGNED);
        step.requireKnown(spend.receiver());
        step.require(step.client.equals(spend.receiver()), LedgerStatus.NOT_THE_RECEIVER);
        step.require(step.nowMicros < slip.deadlineMicros(), LedgerStatus.DEADLINE_PASSED);
        Optional<Hop> spent = model.trails
                .hopThatTook(spend)
                .filter(hop -> hop.payment().kind() == Kind.SENT
                        && hop.payment().from().equals(slip.signer().asId())
                        && model.retention.keeps(hop.payment()));
        if (spent.isPresent()) {
            DoubleSpend evidence = new DoubleSpend(slip, spent.get());
            Payment other = spent.get().payment();
            step.require(
                    !other.to().equals(step.client) || spent.get().change().isPresent(),
                    LedgerStatus.ALREADY_TRANSFERRED);
            step.accept();
            expect(
                    "the flaw of the evidence",
                    "",
                    evidence.reasonAgainst(setup.group(), slip.signer().asId()));
            model.notices.add(Cashier.Overheard.of(new DoubleSpendAttempted(evidence)));
            return new Redeemed.DoubleSpent(evidence);
        }
        Optional<EscrowId> reservation = model.escrows.reservationOf(spend.coin());
        if (reservation.isPresent()) {
            model.coins.requireHeld(slip.signer().asId(), spend.coin(), step);
        } else {
            step.takesStorage(setup);
            model.coins.requireFree(slip.signer().asId(), List.of(spend.coin()), step);
        }
        model.coins.requireCurrent(spend, step);
        step.accept();
        reservation.ifPresent(model.escrows::close);
        return new Redeemed.Paid(model.coins
                .transfer(Kind.SENT, slip.signer().asId(), List.of(spend), step)
                .get(0));
    }

    private JointTransaction decode(ByteString bytes, LedgerStep step) {
        JointTransaction terms = step.requirePresent(
                JointTransaction.decode(bytes).toOptional().orElse(null), CoreStatus.MALFORMED_COMMAND);
        step.require(terms.isFor(setup.group()), LedgerStatus.FOR_ANOTHER_LEDGER);
        return terms;
    }

    Done commit(Commit commit, LedgerStep step) {
        JointTransaction terms = decode(commit.transaction(), step);
        step.require(
                terms.parts().stream()
                        .anyMatch(part ->
                                !part.payments().isEmpty() || !part.deliveries().isEmpty()),
                LedgerStatus.COIN_COUNT_OUT_OF_RANGE);
        step.require(!committed.contains(terms.id()), LedgerStatus.ALREADY_COMMITTED);
        step.require(terms.missingSigners().isEmpty(), LedgerStatus.SIGNATURE_MISSING);
        requireNear(terms.deadlineMicros(), step);
        terms.parts().forEach(part -> requirePossible(part, step));
        step.takesStorage(setup);
        step.accept();
        committed.add(terms.id());
        int issued = 0;
        for (Part part : terms.parts()) {
            model.coins.transfer(Kind.SENT, part.signer(), Lists.transform(part.payments(), CoinPayment::spend), step);
            for (Delivery delivery : part.deliveries()) {
                boolean isNew = delivery.receipt().isEmpty();
                Digest id = isNew
                        ? Digest.hasher().add(terms.id()).add(issued++).digest()
                        : delivery.receipt().orElseThrow();
                receipts.remove(id);
                if (isNew || !delivery.receiver().equals(delivery.goods().issuer())) {
                    receipts.put(
                            id,
                            new GoodsReceipt(
                                    id, delivery.goods(), delivery.receiver(), isNew ? 0 : delivery.hop() + 1));
                }
            }
        }
        model.notices.add(new Cashier.Overheard(terms.id().bytes()));
        return Done.DONE;
    }

    private void requireNear(long micros, LedgerStep step) {
        step.require(micros - step.nowMicros <= setup.timeoutMicrosMax(), LedgerStatus.DEADLINE_TOO_FAR);
    }

    private void requirePossible(Part part, LedgerStep step) {
        step.require(step.nowMicros < part.deadlineMicros(), LedgerStatus.DEADLINE_PASSED);
        for (CoinPayment payment : part.payments()) {
            long value = model.coins.requireFree(
                    part.signer(), List.of(payment.spend().coin()), step);
            step.require(value == payment.denomination(), LedgerStatus.NOT_AS_DESCRIBED);
            model.coins.requireCurrent(payment.spend(), step);
        }
        for (Delivery delivery : part.deliveries()) {
            requireNear(delivery.goods().expiryMicros(), step);
            delivery.receipt()
                    .ifPresent(id -> step.require(
                            new GoodsReceipt(id, delivery.goods(), part.signer(), delivery.hop())
                                    .equals(receipts.get(id)),
                            receipts.containsKey(id) ? LedgerStatus.NOT_AS_DESCRIBED : LedgerStatus.RECEIPT_UNKNOWN));
        }
    }

    /** No run lasts the 30 days after which the ledger forgets an outcome. */
    Outcome outcome(OutcomeOf request, LedgerStep step) {
        JointTransaction terms = decode(request.transaction(), step);
        if (committed.contains(terms.id())) {
            return Outcome.COMMITTED;
        }
        boolean isLost = terms.parts().stream()
                .anyMatch(part -> step.nowMicros >= part.deadlineMicros()
                        || part.payments().stream().map(CoinPayment::spend).anyMatch(model.coins::hasMovedOn)
                        || part.deliveries().stream()
                                .anyMatch(delivery -> delivery.receipt()
                                        .map(receipts::get)
                                        .filter(now -> now.hop() > delivery.hop())
                                        .isPresent()));
        // In a backlog, the ledger may still know that an expired receipt had moved on.
        return isLost || (step.ledger.hasBacklog() && step.answer(request) == Outcome.ABORTED)
                ? Outcome.ABORTED
                : Outcome.PENDING;
    }

    /** In a backlog, the ledger may still list receipts that have expired. */
    ReceiptPage page(ReceiptsOf query, Supplier<ReceiptPage> actual, LedgerStep step) {
        step.requireVisible(query.holder());
        List<GoodsReceipt> later = receiptsOf(query.holder()).stream()
                .filter(receipt -> receipt.id().compareTo(query.after()) > 0)
                .toList();
        return step.ledger.hasBacklog()
                ? actual.get()
                : new ReceiptPage(
                        later.subList(0, Math.min(later.size(), PAGE_RECEIPTS)), later.size() > PAGE_RECEIPTS);
    }

    /** This workload replaces no key. */
    KeyHoldings heldByKey(HeldByKey query, LedgerStep step) {
        ClientId holder = query.key().asId();
        return new KeyHoldings(
                model.coins.free(holder),
                page(
                        new ReceiptsOf(holder, query.after()),
                        () -> step.answer(query).receipts(),
                        step));
    }

    List<GoodsReceipt> receiptsOf(ClientId holder) {
        return receipts.values().stream()
                .filter(receipt -> receipt.holder().equals(holder))
                .toList();
    }
}
