package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.spend;
import static org.kingcobra.mac.Trades.DEADLINE;
import static org.kingcobra.mac.Trades.EXPIRY;
import static org.kingcobra.mac.Trades.RICE;
import static org.kingcobra.mac.Trades.TEA;
import static org.kingcobra.mac.Trades.handing;
import static org.kingcobra.mac.Trades.issuing;
import static org.kingcobra.mac.Trades.paying;
import static org.kingcobra.mac.Trades.signed;
import static org.kingcobra.mac.Trades.terms;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.JointTransaction.Delivery;
import org.kingcobra.mac.JointTransaction.Outcome;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.Mint;

/** The ledger of these tests holds four receipts, and remembers four transactions. */
class GoodsReceiptTest {
    private Cast cast = new Cast(ServiceHarness.with(Ledger.mount(new LedgerConfiguration(
            MINT.id(), 1_000, List.of(10L), new LedgerConfiguration.Budget(250, EXPIRY, 4, EXPIRY)))));

    private MacClient client(Identity sender) {
        return new MacClient(cast.harness.client(sender));
    }

    private void refused(LedgerStatus status, JointTransaction transaction) {
        cast.refused(status, CAROL, new Commit(transaction));
    }

    private JointTransaction committed(Part... parts) {
        JointTransaction transaction = signed(parts);
        cast.done(CAROL, new Commit(transaction));
        return transaction;
    }

    private List<GoodsReceipt> held(Identity sender) {
        return client(sender).receipts().join().orThrow();
    }

    private void forgetTransactions() {
        long coin =
                client(MINT).client().call(new Mint(10, 1, CAROL.id())).first().serial();
        IntStream.range(0, 4).forEach(hop -> committed(paying(CAROL, spend(coin, hop, CAROL), 10)));
    }

    @Test
    void barterSwapsBothReceiptsOrNeither() {
        committed(issuing(TEA, CAROL, "", 1), issuing(RICE, BOB, "", 1));
        GoodsReceipt tea = held(CAROL).get(0);
        GoodsReceipt rice = held(BOB).get(0);
        refused(
                LedgerStatus.NOT_AS_DESCRIBED,
                signed(handing(tea, BOB), handing(new GoodsReceipt(rice.id(), TEA, BOB.id(), 0), CAROL)));
        refused(
                LedgerStatus.NOT_AS_DESCRIBED,
                signed(handing(new GoodsReceipt(tea.id(), TEA, ALICE.id(), 0), BOB), handing(rice, ALICE)));
        cast = new Cast(cast.harness.restoredCopy());
        MacTransaction carols =
                client(CAROL).transaction().handOver(tea, BOB.id()).expect(RICE);
        MacTransaction bobs =
                client(BOB).transaction().handOver(rice, CAROL.id()).expect(TEA);
        JointTransaction swap = carols.propose("", DEADLINE).and(bobs.propose("", DEADLINE));
        client(BOB).commit(bobs.sign(carols.sign(swap, CAROL), BOB)).join().orThrow();
        assertEquals(List.of(new GoodsReceipt(tea.id(), TEA, BOB.id(), 1)), held(BOB));
        assertEquals(List.of(new GoodsReceipt(rice.id(), RICE, CAROL.id(), 1)), held(CAROL));
    }

    @Test
    void nothingIsReplayedAfterTheLedgerForgotTheTransaction() {
        JointTransaction issue = committed(issuing(TEA, BOB, "", 1));
        JointTransaction gift = committed(handing(held(BOB).get(0), CAROL));
        committed(handing(held(CAROL).get(0), BOB));
        refused(LedgerStatus.ALREADY_COMMITTED, gift);
        forgetTransactions();
        refused(LedgerStatus.NOT_AS_DESCRIBED, gift);
        committed(handing(held(BOB).get(0), ALICE));
        assertEquals(List.of(), held(ALICE));
        cast.harness.advanceTo(DEADLINE - 1);
        refused(LedgerStatus.ALREADY_COMMITTED, issue);
        cast.harness.advanceTo(DEADLINE);
        refused(LedgerStatus.DEADLINE_PASSED, issue);
        assertEquals(Outcome.NOT_KNOWN, client(BOB).outcome(issue).join().orThrow());
    }

    @Test
    void aForgottenTransactionIsNeverReportedAsAborted() {
        cast.done(MINT, new Mint(10, 2, ALICE.id()));
        JointTransaction paid = committed(paying(ALICE, spend(1, 0, BOB), 10));
        forgetTransactions();
        assertEquals(Outcome.NOT_KNOWN, client(ALICE).outcome(paid).join().orThrow());
        assertEquals(
                Outcome.PENDING,
                client(ALICE)
                        .outcome(terms(paying(ALICE, spend(2, 0, BOB), 10)))
                        .join()
                        .orThrow());
    }

    @Test
    void aWithdrawalIsAbortedEvenIfLaterDeadlinesAreForgotten() {
        cast.done(MINT, new Mint(10, 1, ALICE.id()));
        JointTransaction withdrawn = terms(paying(ALICE, spend(1, 0, BOB), 10));
        forgetTransactions();
        forgetTransactions();
        committed(paying(ALICE, spend(1, 0, ALICE), 10));
        assertEquals(Outcome.ABORTED, client(ALICE).outcome(withdrawn).join().orThrow());
        committed(paying(ALICE, spend(1, 1, BOB), 10));
        assertEquals(Outcome.ABORTED, client(ALICE).outcome(withdrawn).join().orThrow());
    }

    @Test
    void aReceiptEndsAtItsExpiry() {
        refused(
                LedgerStatus.DEADLINE_TOO_FAR,
                signed(issuing(new Goods(ALICE.id(), "tea", 1, EXPIRY + 1), BOB, "", 1)));
        committed(issuing(TEA, BOB, "", 1));
        cast.harness.advanceTo(EXPIRY - 1);
        GoodsReceipt tea = held(BOB).get(0);
        cast.harness.advanceTo(EXPIRY);
        assertEquals(List.of(), held(BOB));
        refused(LedgerStatus.RECEIPT_UNKNOWN, signed(handing(tea, CAROL)));
    }

    @Test
    void nobodyIssuesInAnothersNameOrForLessTimeThanTheSignatureHolds() {
        List<Delivery> tea = issuing(TEA, BOB, "", 1).deliveries();
        assertThrows(IllegalArgumentException.class, () -> new Part(BOB.id(), "", DEADLINE, List.of(), tea));
        assertThrows(IllegalArgumentException.class, () -> new Part(ALICE.id(), "", EXPIRY + 1, List.of(), tea));
    }

    @Test
    void freeKeysFillHalfOfTheTableAndADepositComesBack() {
        cast.done(MINT, new Mint(10, 10, ALICE.id()));
        committed(issuing(RICE, BOB, "", 2));
        refused(LedgerStatus.TOO_MANY_RECEIPTS, signed(issuing(RICE, BOB, "", 1)));
        committed(issuing(TEA, CAROL, "", 1));
        assertEquals(40, cast.ledger().balance(ALICE.id()));
        GoodsReceipt tea = held(CAROL).get(0);
        EscrowId deposit = new EscrowId(Ledger.TAG, tea.id().bytes());
        cast.refused(LedgerStatus.RESERVED_FOR_SLIPS, ALICE, new Money.Refund(deposit));
        cast.refused(LedgerStatus.RESERVED_FOR_SLIPS, ALICE, new Money.Release(deposit));
        committed(handing(tea, ALICE));
        cast.harness.advanceTo(DEADLINE);
        assertEquals(100, cast.ledger().balance(ALICE.id()));
        assertEquals(List.of(), cast.ledger().audit());
    }

    @Test
    void manyReceiptsComeInPages() {
        cast = Cast.withThreeCoins();
        IntStream.range(0, 5).forEach(i -> committed(issuing(TEA, BOB, "lot " + i, 60), issuing(RICE, CAROL, "", 1)));
        assertEquals(300, held(BOB).stream().distinct().count());
        assertEquals(5, held(CAROL).size());
    }
}
