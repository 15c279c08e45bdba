package org.kingcobra.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.sim.check.InvariantId.MONEY_IS_CONSERVED;
import static org.kingcobra.sim.check.InvariantId.NO_DOUBLE_SPEND;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Ordered.Origin;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.receipt.MerkleTree;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Reap;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Spend;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.check.SimEvent.Executed;
import org.kingcobra.sim.check.SimEvent.ReplicaState;
import org.kingcobra.sim.check.SimEvent.RunEnded;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.workload.ledger.ReferenceLedger;

/** Feeds a ledger and its model different commands, and expects the invariants to notice. */
class MoneyInvariantsTest {
    private static final Identity MINT = ServiceHarness.identity("mint");
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final ClientId BOB = ServiceHarness.identity("bob").id();
    private static final ClientId CAROL = ServiceHarness.identity("carol").id();

    private final LedgerConfiguration configuration = LedgerConfiguration.defaults(MINT.id(), 1_000);
    private final ServiceHarness harness = ServiceHarness.with(Ledger.mount(configuration));
    private final ReferenceLedger model = new ReferenceLedger(configuration, List.of(MINT, ALICE));
    private final Violations findings = new Violations();
    private final MoneyInvariants invariants = new MoneyInvariants(model, findings);

    private void order(Identity who, RequestedOperation command) {
        order(who, command, command);
    }

    /** The ledger gets one command, and the model another. */
    private void order(Identity who, RequestedOperation forLedger, RequestedOperation forModel) {
        Reply reply = harness.execute(who, forLedger.service(), forLedger.payload());
        long sequence = harness.sequence();
        Ordered command = new Ordered(
                sequence,
                0,
                new OperationId(who.id(), sequence),
                forModel.payload(),
                0,
                new Origin(ByteString.EMPTY, 0));
        Optional<Reply> expected = model.apply(forModel.service(), command);
        if (forLedger.equals(forModel)) {
            assertEquals(Optional.of(reply), expected);
        }
        BatchOutcome execution = new BatchOutcome(sequence, harness.chainHead(), List.of(), new MerkleTree(List.of()));
        invariants.on(new Executed(sequence, 2, List.of(), execution, harness.unwrap(BatchExecutor.class)));
    }

    private static RequestedOperation spend(int serial, int hop, ClientId receiver) {
        return new RequestedOperation(
                Ledger.TAG, LedgerCommands.transferBatch(List.of(new Spend(new CoinId(serial), hop, receiver))));
    }

    private static RequestedOperation retire(int serial, int hop) {
        return RequestedOperation.of(Retire.of(List.of(new Spend(new CoinId(serial), hop, BOB))));
    }

    private List<InvariantId> found() {
        invariants.on(new RunEnded(
                99, List.of(new ReplicaState(2, Optional.of(harness.unwrap(BatchExecutor.class)), true)), List.of()));
        return findings.list().stream().map(violation -> violation.invariant()).toList();
    }

    @Test
    void modelAndLedgerAgreeOnMintsSpendsDoubleSpendsRetirementsAndReaping() {
        order(MINT, RequestedOperation.of(new Mint(5, 3, ALICE.id())));
        order(ALICE, spend(1, 0, BOB));
        order(ALICE, spend(1, 0, CAROL));
        order(ALICE, spend(7, 0, CAROL));
        order(ALICE, retire(2, 0));
        order(ALICE, retire(2, 0));
        order(ALICE, RequestedOperation.of(new Reap()));
        order(ALICE, RequestedOperation.of(new Mint(5, 1, ALICE.id())));
        order(ALICE, RequestedOperation.of(new TotalSupply()));
        order(ALICE, new RequestedOperation(Ledger.TAG, ByteString.copyFromUtf8("?")));
        assertEquals(List.of(), found());
    }

    @Test
    void aCoinThatWentToTheWrongReceiverIsFound() {
        order(MINT, RequestedOperation.of(new Mint(5, 3, ALICE.id())));
        order(ALICE, spend(1, 0, CAROL), spend(1, 0, BOB));
        assertEquals(List.of(NO_DOUBLE_SPEND), found());
    }

    @Test
    void valueThatNobodyMintedIsFound() {
        order(
                MINT,
                RequestedOperation.of(new Mint(5, 3, ALICE.id())),
                RequestedOperation.of(new Mint(5, 2, ALICE.id())));
        assertEquals(List.of(MONEY_IS_CONSERVED), found());
    }

    @Test
    void aCoinThatIsGoneThoughNobodyRetiredItIsFound() {
        order(MINT, RequestedOperation.of(new Mint(5, 3, ALICE.id())));
        order(ALICE, retire(1, 0), RequestedOperation.of(new TotalSupply()));
        assertEquals(List.of(MONEY_IS_CONSERVED, NO_DOUBLE_SPEND), found());
    }

    @Test
    void aCoinThatIsReapedBeforeItsTimeIsFound() {
        order(MINT, RequestedOperation.of(new Mint(5, 3, ALICE.id())));
        order(ALICE, retire(1, 0));
        order(ALICE, RequestedOperation.of(new Reap()), RequestedOperation.of(new TotalSupply()));
        assertEquals(List.of(MONEY_IS_CONSERVED), found());
    }

    @Test
    void aPaymentOfAnotherAmountIsFound() {
        order(MINT, RequestedOperation.of(new Mint(10, 3, ALICE.id())));
        order(ALICE, RequestedOperation.of(new Money.Pay(BOB, 13, "tea")));
        order(ALICE, RequestedOperation.of(new Money.Pay(BOB, 18, "too dear")));
        order(ALICE, RequestedOperation.of(new LedgerQueries.StatementOf(ALICE.id(), 0)));
        assertEquals(List.of(), found());
        order(
                ALICE,
                RequestedOperation.of(new Money.Pay(BOB, 4, "tea")),
                RequestedOperation.of(new Money.Pay(BOB, 3, "tea")));
        assertEquals(List.of(MONEY_IS_CONSERVED), found());
    }
}
