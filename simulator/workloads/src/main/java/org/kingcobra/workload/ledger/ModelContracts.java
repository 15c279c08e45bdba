package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.expect;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.DoubleSpend;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.JointTransaction;
import org.kingcobra.mac.JointTransaction.CoinPayment;
import org.kingcobra.mac.JointTransaction.Outcome;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.OutcomeOf;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerEvents.AssetDoubleSpendAttempted;
import org.kingcobra.mac.LedgerEvents.DoubleSpendAttempted;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Payment.Kind;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.workload.consortium.InvariantViolationException;

/** The rules of signed documents: payment slips and joint transactions. */
final class ModelContracts {
    private final LedgerSetup setup;
    private final LedgerModel model;
    private final Set<Digest> committed = new TreeSet<>();

    ModelContracts(LedgerSetup setup, LedgerModel model) {
        this.setup = setup;
        this.model = model;
    }

    /** Only a payer that has itself named the coin is accused. A coin that the ledger, a service or an issuer has chosen accuses nobody. */
    Redeemed redeem(Redeem redeem, LedgerStep step) {
        PaymentSlip slip = redeem.slip();
        Spend spend = slip.spend();
        ModelAccount payer = step.account(slip.signer().asId(), redeem);
        requireServed(payer.holder(), step);
        step.require(slip.isSigned(setup.group()), LedgerStatus.SLIP_NOT_SIGNED);
        step.requireKnown(spend.receiver());
        step.require(step.client.equals(spend.receiver()), LedgerStatus.NOT_THE_RECEIVER);
        step.require(step.nowMicros < slip.deadlineMicros(), LedgerStatus.DEADLINE_PASSED);
        Optional<Hop> spent = model.trails
                .hopThatTook(spend)
                .filter(hop -> model.coins.namedByPayer.contains(hop.payment().number())
                        && hop.payment().from().equals(slip.signer().asId())
                        && model.retention.keeps(hop.payment()));
        InvariantViolationException.unless(
                spent.isPresent()
                        || NamedRequest.answer(redeem, step.reply)
                                .value()
                                .map(Redeemed::isPaid)
                                .orElse(true),
                InvariantId.NO_FALSE_ACCUSATION,
                "%s is accused of spending %s twice, and has named it in no other payment",
                payer.holder(),
                spend.coin());
        if (spent.isPresent()) {
            DoubleSpend evidence = new DoubleSpend(slip, spent.get());
            Payment other = spent.get().payment();
            step.require(other.asset().equals(payer.asset()), LedgerStatus.ASSETS_DIFFER);
            step.require(!other.to().equals(step.client), LedgerStatus.ALREADY_TRANSFERRED);
            step.accept();
            expect(
                    "the flaw of the evidence",
                    "",
                    evidence.reasonAgainst(setup.group(), slip.signer().asId()));
            model.notices.add(Cashier.Overheard.of(
                    other.asset().equals(Asset.FIRST)
                            ? new DoubleSpendAttempted(evidence)
                            : new AssetDoubleSpendAttempted(evidence)));
            return new Redeemed.DoubleSpent(evidence);
        }
        step.requirePayee(spend.receiver());
        step.takesStorage(setup);
        model.coins.requireFree(payer, List.of(spend.coin()), step);
        model.coins.requireCurrent(spend, step);
        model.coins.requireUnblocked(List.of(spend), step);

        return new Redeemed.Paid(model.coins
                .transfer(Kind.SENT, slip.signer().asId(), List.of(spend), step)
                .get(0));
    }

    private static void requireServed(ClientId signer, LedgerStep step) {
        step.require(step.ledger.state().permits(signer), LedgerStatus.SIGNER_REVOKED);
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
                terms.parts().stream().anyMatch(part -> !part.payments().isEmpty()),
                LedgerStatus.COIN_COUNT_OUT_OF_RANGE);
        step.require(!committed.contains(terms.id()), LedgerStatus.ALREADY_COMMITTED);
        step.require(terms.missingSigners().isEmpty(), LedgerStatus.SIGNATURE_MISSING);
        requireNear(terms.deadlineMicros(), step);
        terms.parts().forEach(part -> requirePossible(part, step));
        model.coins.requireUnblocked(
                terms.parts().stream()
                        .flatMap(part -> part.payments().stream())
                        .map(CoinPayment::spend)
                        .toList(),
                step);
        step.takesStorage(setup);
        step.accept();
        committed.add(terms.id());

        for (Part part : terms.parts()) {
            model.coins.transfer(Kind.SENT, part.signer(), Lists.transform(part.payments(), CoinPayment::spend), step);
        }
        model.notices.add(new Cashier.Overheard(terms.id().bytes()));
        return Done.DONE;
    }

    private void requireNear(long micros, LedgerStep step) {
        step.require(micros - step.nowMicros <= setup.timeoutMicrosMax(), LedgerStatus.DEADLINE_TOO_FAR);
    }

    private void requirePossible(Part part, LedgerStep step) {
        step.require(step.nowMicros < part.deadlineMicros(), LedgerStatus.DEADLINE_PASSED);
        requireServed(part.signer(), step);
        for (CoinPayment payment : part.payments()) {
            long value = model.coins.requireFree(
                    new ModelAccount(part.signer(), payment.asset()),
                    List.of(payment.spend().coin()),
                    step);
            step.require(value == payment.denomination(), LedgerStatus.NOT_AS_DESCRIBED);
            model.coins.requireCurrent(payment.spend(), step);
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
                        || part.payments().stream().map(CoinPayment::spend).anyMatch(model.coins::hasMovedOn));
        return isLost ? Outcome.ABORTED : Outcome.PENDING;
    }
}
