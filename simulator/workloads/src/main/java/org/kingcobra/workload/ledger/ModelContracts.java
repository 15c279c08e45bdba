package org.kingcobra.workload.ledger;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.RefusedException.unless;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.DoubleSpend;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Goods;
import org.kingcobra.mac.GoodsReceipt;
import org.kingcobra.mac.JointTransaction.CoinPayment;
import org.kingcobra.mac.JointTransaction.Delivery;
import org.kingcobra.mac.JointTransaction.Outcome;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerEvents.DoubleSpendAttempted;
import org.kingcobra.mac.LedgerQueries.OutcomeOf;
import org.kingcobra.mac.LedgerQueries.ReceiptPage;
import org.kingcobra.mac.LedgerQueries.ReceiptsOf;
import org.kingcobra.mac.LedgerRoots;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.ledger.Hop;
import org.kingcobra.mac.ledger.HopKind;

/** The rules for what others sign: payment slips, joint transactions, and the goods receipts that those move. */
final class ModelContracts {
    /** The most hops that the ledger reads to find the outcome of a forgotten transaction. */
    private static final int OUTCOME_HOPS_MAX = 256;

    /** The true contents of a slip. */
    record SlipFacts(ClientId payer, long escrow, List<Spend> spends, long deadlineMicros, boolean isGenuine) {
        ClientId receiver() {
            return spends.get(0).receiver();
        }
    }

    /** The true contents of a transaction, with its parts in the order of their signers. */
    record JointFacts(Digest id, List<Part> parts, boolean isForThisLedger, boolean isSigned) {
        long deadlineMicros() {
            return Collections.min(Lists.transform(parts, Part::deadlineMicros));
        }

        List<Spend> spends() {
            return parts.stream()
                    .flatMap(part -> part.payments().stream())
                    .map(CoinPayment::spend)
                    .toList();
        }

        List<Delivery> deliveries() {
            return parts.stream().flatMap(part -> part.deliveries().stream()).toList();
        }

        Digest receiptId(long index) {
            return Digest.hasher().add(id).add(index).digest();
        }
    }

    /** A returned receipt stays as long as its issue could be replayed. */
    record Issued(GoodsReceipt receipt, long issueDeadlineMicros, boolean isReturned) {
        long endMicros() {
            return isReturned ? issueDeadlineMicros : receipt.goods().expiryMicros();
        }
    }

    /** All that the workload has signed, by encoding. Any other bytes that it sends are malformed. */
    final Map<ByteString, SlipFacts> slips = new LinkedHashMap<>();

    final Map<ByteString, JointFacts> transactions = new LinkedHashMap<>();
    final NavigableMap<Digest, Issued> receipts =
            new TreeMap<>(Comparator.comparing(Digest::bytes, ByteString.unsignedLexicographicalComparator()));

    private final ModelCoins coins;
    private final ModelEscrows escrows;
    private final ModelStatements statements;

    /** The remembered transactions of each account, oldest first. */
    private final Map<String, List<JointFacts>> recent = new LinkedHashMap<>();

    private final Set<Digest> committed = new LinkedHashSet<>();
    private long forgottenMicros;

    ModelContracts(ModelCoins coins, ModelEscrows escrows, ModelStatements statements) {
        this.coins = coins;
        this.escrows = escrows;
        this.statements = statements;
    }

    private static <T> T decode(Map<ByteString, T> known, ByteString bytes) {
        unless(known.containsKey(bytes), CoreStatus.MALFORMED_COMMAND);
        return requireNonNull(known.get(bytes));
    }

    Redeemed redeem(Redeem redeem, LedgerStep step) {
        SlipFacts slip = decode(slips, redeem.slip());
        unless(slip.isGenuine(), LedgerStatus.SLIP_NOT_SIGNED);
        unless(slip.receiver().equals(step.client()), LedgerStatus.NOT_THE_RECEIVER);
        unless(slip.deadlineMicros() > coins.nowMicros(), LedgerStatus.DEADLINE_PASSED);
        unless(coins.hasRoomFor(slip.receiver(), step), LedgerStatus.LEDGER_FULL);
        Optional<ModelCoins.Movement> fraud = slip.spends().stream()
                .flatMap(spend -> coins.hopAfter(spend).stream())
                .filter(hop -> ModelCoins.isNamed(hop.kind()) || hop.kind() == HopKind.SENT)
                .filter(hop -> !hop.receiver().equals(slip.receiver())
                        && coins.hops.get(hop.previous() - 1).receiver().equals(slip.payer()))
                .reduce((first, next) -> next.number() == redeem.spentHop() ? next : first);
        if (fraud.isPresent()) {
            return checkEvidence(slip, fraud.get(), step.answer(redeem), step);
        }
        Optional.ofNullable(escrows.open.get(ModelEscrows.idOf(slip.payer(), slip.escrow())))
                .map(ModelEscrows.Locked::pledge)
                .filter(ModelEscrows.Pledge::isForSlips)
                .ifPresent(pledge -> escrows.close(pledge.id()));
        Set<CoinId> moved = new TreeSet<>();
        for (Spend spend : slip.spends()) {
            coins.judge(slip.payer(), spend).orRefuse();
            unless(moved.add(spend.coin()), LedgerStatus.COIN_NAMED_TWICE);
            coins.move(spend.coin().serial(), slip.receiver(), HopKind.TRANSFERRED, step);
        }
        statements.add(slip.payer(), slip.spends().size(), "", step);
        return new Redeemed.Paid();
    }

    private Redeemed checkEvidence(SlipFacts slip, ModelCoins.Movement fraud, Redeemed answer, LedgerStep step) {
        step.check(!answer.isPaid(), "overlooks a double spend");
        Redeemed.DoubleSpent spent = (Redeemed.DoubleSpent) answer;
        DoubleSpend proof = spent.evidence();
        Digest group = coins.group.groupId();
        step.expect("the flaw of the evidence", "", proof.reasonAgainst(group, Ed25519.fastest()));
        step.expect(
                "the hop of the evidence",
                (long) fraud.number(),
                Hop.of(proof.spent()).number());
        step.check(
                Stream.of(
                                        new DoubleSpend(
                                                proof.slip(),
                                                proof.spent(),
                                                proof.owned(),
                                                proof.receiver(),
                                                proof.payer(),
                                                proof.roots()),
                                        new DoubleSpend(
                                                proof.slip(),
                                                proof.owned(),
                                                proof.spent(),
                                                proof.payer(),
                                                proof.receiver(),
                                                new LedgerRoots(
                                                        group, proof.roots().participants())))
                                .noneMatch(forged -> forged.reasonAgainst(group, Ed25519.fastest())
                                        .isEmpty())
                        && !proof.reasonAgainst(Digest.ZERO, Ed25519.fastest()).isEmpty(),
                "gives evidence that can be altered");
        coins.journal.add(
                coins.events,
                LedgerCallerService.Overheard.of(new DoubleSpendAttempted(
                        slip.payer(), slip.receiver(), new CoinId(fraud.serial()), spent.bytes())));
        return answer;
    }

    Done commit(Commit commit, LedgerStep step) {
        JointFacts joint = decode(transactions, commit.transaction());
        unless(joint.isForThisLedger(), LedgerStatus.FOR_ANOTHER_LEDGER);
        unless(joint.spends().size() + joint.deliveries().size() > 0, LedgerStatus.COIN_COUNT_OUT_OF_RANGE);
        unless(!isRemembered(joint), LedgerStatus.ALREADY_COMMITTED);
        unless(joint.deadlineMicros() > coins.nowMicros(), LedgerStatus.DEADLINE_PASSED);
        unless(joint.isSigned(), LedgerStatus.SIGNATURE_MISSING);
        joint.spends()
                .forEach(spend -> coins.keys.statusAsReceiver(spend.receiver()).orRefuse());
        joint.parts().forEach(part -> part.payments().forEach(payment -> pay(part.signer(), payment, step)));
        int issued = 0;
        for (Part part : joint.parts()) {
            for (Delivery delivery : part.deliveries()) {
                if (delivery.receipt().isPresent()) {
                    handOver(
                            new GoodsReceipt(delivery.receipt().get(), delivery.goods(), part.signer(), delivery.hop()),
                            delivery.receiver());
                } else {
                    issue(
                            new GoodsReceipt(joint.receiptId(issued++), delivery.goods(), delivery.receiver(), 0),
                            joint,
                            step);
                }
            }
        }
        step.check(committed.add(joint.id()), "executes twice");
        remember(joint, coins.keys.accountOf(step.client()));
        coins.journal.add(
                coins.events, new LedgerCallerService.Overheard(joint.id().bytes()));
        return Done.DONE;
    }

    private void pay(ClientId payer, CoinPayment payment, LedgerStep step) {
        Spend spend = payment.spend();
        LedgerStatus status = coins.judge(payer, spend);
        unless(status != LedgerStatus.ALREADY_TRANSFERRED, LedgerStatus.HOP_GONE_BY);
        status.orRefuse();
        unless(coins.piece(spend.coin().serial()).value() == payment.denomination(), LedgerStatus.NOT_AS_DESCRIBED);
        unless(coins.hasRoomFor(spend.receiver(), step), LedgerStatus.LEDGER_FULL);
        coins.move(spend.coin().serial(), spend.receiver(), HopKind.TRANSFERRED, step);
    }

    private void issue(GoodsReceipt receipt, JointFacts joint, LedgerStep step) {
        Goods goods = receipt.goods();
        unless(
                goods.expiryMicros() <= coins.nowMicros() + coins.setup.budget().escrowMicros(),
                LedgerStatus.DEADLINE_TOO_FAR);
        String account = coins.keys.accountOf(goods.issuer());
        int capacity = coins.setup.budget().escrows();
        long own = receipts.values().stream()
                .filter(each ->
                        coins.keys.accountOf(each.receipt().goods().issuer()).equals(account))
                .count();
        if (!coins.keys.isWithinShare(account, own + 1, capacity) && receipts.size() >= capacity / 2) {
            unless(receipts.size() < capacity, LedgerStatus.TOO_MANY_RECEIPTS);
            escrows.lock(
                    new ModelEscrows.Pledge(
                            new EscrowId(Ledger.TAG, receipt.id().bytes()),
                            goods.issuer(),
                            goods.issuer(),
                            goods.expiryMicros(),
                            List.of(),
                            ""),
                    0,
                    escrows.scarcityDeposit(),
                    LedgerStatus.TOO_MANY_RECEIPTS,
                    step);
        }
        coins.journal.put(receipts, receipt.id(), new Issued(receipt, joint.deadlineMicros(), /* isReturned= */ false));
    }

    private void handOver(GoodsReceipt described, ClientId receiver) {
        Issued old = receipts.get(described.id());
        if (old == null || old.isReturned()) {
            throw new RefusedException(LedgerStatus.RECEIPT_UNKNOWN);
        }
        unless(old.receipt().equals(described), LedgerStatus.NOT_AS_DESCRIBED);
        GoodsReceipt moved = new GoodsReceipt(described.id(), described.goods(), receiver, described.hop() + 1);
        coins.journal.put(
                receipts,
                moved.id(),
                new Issued(
                        moved,
                        old.issueDeadlineMicros(),
                        receiver.equals(moved.goods().issuer())));
    }

    private void remember(JointFacts joint, String account) {
        recent.computeIfAbsent(account, any -> new ArrayList<>()).add(joint);
        if (recent.values().stream().mapToInt(List::size).sum()
                > coins.setup.budget().escrows()) {
            List<JointFacts> longest = recent.values().stream()
                    .reduce((best, next) -> next.size() > best.size() ? next : best)
                    .orElseThrow();
            forgottenMicros = Math.max(forgottenMicros, longest.remove(0).deadlineMicros());
        }
    }

    private boolean isRemembered(JointFacts joint) {
        return receipts.containsKey(joint.receiptId(0))
                || recent.values().stream()
                        .flatMap(List::stream)
                        .anyMatch(each -> each.id().equals(joint.id()));
    }

    /** The ledger may fail to know the outcome only if each of its traces fits a forgotten transaction. */
    Outcome outcome(OutcomeOf query, LedgerStep step) {
        JointFacts joint = decode(transactions, query.transaction());
        boolean isLate = coins.nowMicros() >= joint.deadlineMicros();
        if (isRemembered(joint)) {
            return Outcome.COMMITTED;
        } else if (joint.deadlineMicros() <= forgottenMicros
                && mayHavePaid(joint)
                && joint.deliveries().stream()
                        .allMatch(each -> each.receipt().isEmpty()
                                ? isLate
                                : hasMoved(each).orElse(true))) {
            return Outcome.NOT_KNOWN;
        }
        step.check(!committed.contains(joint.id()), "denies a committed transaction");
        return isLate
                        || joint.spends().stream()
                                .anyMatch(spend -> coins.hopAfter(spend).isPresent())
                        || joint.deliveries().stream()
                                .anyMatch(each -> hasMoved(each).orElse(false))
                ? Outcome.ABORTED
                : Outcome.PENDING;
    }

    /** Whether each coin has left its signed hop, and has gone to its receiver as far as the ledger looks back. */
    private boolean mayHavePaid(JointFacts joint) {
        int hopsLeft = OUTCOME_HOPS_MAX;
        for (Spend spend : joint.spends()) {
            Optional<ModelCoins.Movement> next = coins.hopAfter(spend);
            if (next.isEmpty()) {
                return false;
            }
            int hops = coins.piece(spend.coin().serial()).newest().position() - spend.hop();
            if (hops <= hopsLeft) {
                hopsLeft -= hops;
                if (!next.get().receiver().equals(spend.receiver())) {
                    return false;
                }
            }
        }
        return true;
    }

    private Optional<Boolean> hasMoved(Delivery delivery) {
        return delivery.receipt()
                .map(receipts::get)
                .map(issued -> issued.receipt().hop() > delivery.hop());
    }

    ReceiptPage page(ReceiptsOf query) {
        return new ReceiptPage(
                receipts.tailMap(query.after(), false).values().stream()
                        .filter(each ->
                                !each.isReturned() && each.receipt().holder().equals(query.holder()))
                        .map(Issued::receipt)
                        .toList(),
                /* hasMore= */ false);
    }

    long nextDueMicros() {
        return receipts.values().stream().mapToLong(Issued::endMicros).min().orElse(Long.MAX_VALUE);
    }

    void onTime() {
        for (Issued each : List.copyOf(receipts.values())) {
            if (each.endMicros() <= coins.nowMicros()) {
                receipts.remove(each.receipt().id());
                escrows.close(new EscrowId(Ledger.TAG, each.receipt().id().bytes()));
            }
        }
    }
}
