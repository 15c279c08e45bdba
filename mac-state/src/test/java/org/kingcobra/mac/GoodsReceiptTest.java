package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.HOUR;
import static org.kingcobra.mac.Trades.DEADLINE;
import static org.kingcobra.mac.Trades.EXPIRY;
import static org.kingcobra.mac.Trades.RICE;
import static org.kingcobra.mac.Trades.TEA;
import static org.kingcobra.mac.Trades.handing;
import static org.kingcobra.mac.Trades.issuing;
import static org.kingcobra.mac.Trades.signed;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.JointTransaction.Delivery;
import org.kingcobra.mac.JointTransaction.Outcome;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.LedgerCommands.Commit;

class GoodsReceiptTest {
    private final Cast cast = new Cast(CONFIGURATION.withTimeoutMax(Duration.ofNanos(2_000 * EXPIRY)));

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
        cast.harness.restartReplica();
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
        JointTransaction withheld = signed(handing(held(BOB).get(0), ALICE));
        JointTransaction gift = committed(handing(held(BOB).get(0), CAROL));
        committed(handing(held(CAROL).get(0), BOB));
        refused(LedgerStatus.ALREADY_COMMITTED, gift);
        refused(LedgerStatus.NOT_AS_DESCRIBED, withheld);
        assertEquals(Outcome.ABORTED, client(BOB).outcome(withheld).join().orThrow());
        committed(handing(held(BOB).get(0), ALICE));
        assertEquals(List.of(), held(ALICE));
        cast.harness.advanceTo(DEADLINE - 1);
        refused(LedgerStatus.ALREADY_COMMITTED, issue);
        cast.harness.advance(Duration.ofDays(30));
        assertEquals(Outcome.COMMITTED, client(BOB).outcome(issue).join().orThrow());
        cast.harness.advance(HOUR);
        refused(LedgerStatus.DEADLINE_PASSED, issue);
        assertEquals(Outcome.NOT_KNOWN, client(BOB).outcome(issue).join().orThrow());
    }

    @Test
    void aReceiptEndsAtItsExpiry() {
        refused(
                LedgerStatus.DEADLINE_TOO_FAR,
                signed(issuing(new Goods(ALICE.id(), "tea", 1, 2 * EXPIRY + 1), BOB, "", 1)));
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
    void manyReceiptsComeInPages() {

        IntStream.range(0, 5).forEach(i -> committed(issuing(TEA, BOB, "lot " + i, 60), issuing(RICE, CAROL, "", 1)));
        assertEquals(300, held(BOB).stream().distinct().count());
        assertEquals(5, held(CAROL).size());
    }
}
