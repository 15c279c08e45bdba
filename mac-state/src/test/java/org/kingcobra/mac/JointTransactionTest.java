package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.HOUR;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.spend;
import static org.kingcobra.mac.Cast.withOneByteChanged;
import static org.kingcobra.mac.Trades.DEADLINE;
import static org.kingcobra.mac.Trades.EXPIRY;
import static org.kingcobra.mac.Trades.RICE;
import static org.kingcobra.mac.Trades.TEA;
import static org.kingcobra.mac.Trades.giving;
import static org.kingcobra.mac.Trades.paying;
import static org.kingcobra.mac.Trades.sent;
import static org.kingcobra.mac.Trades.signed;
import static org.kingcobra.mac.Trades.terms;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.JointTransaction.CoinPayment;
import org.kingcobra.mac.JointTransaction.Outcome;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money.Pay;

class JointTransactionTest {
    private static final Part ALICE_PAYS = paying(ALICE, spend(1, 0, BOB), 10);
    private static final Part BOB_PAYS = paying(BOB, spend(3, 0, ALICE), 100);
    private static final Part ALICE_GIVES_TEA = giving(ALICE, new CoinPayment(spend(4, 0, BOB), 3, TEA));
    private static final JointTransaction SWAP = signed(ALICE_PAYS, BOB_PAYS);

    private final Cast cast = Cast.withThreeCoins();
    private final MacClient alice = client(ALICE);
    private final MacClient bob = client(BOB);

    /** Alice holds coin 4 of 3 tea, and Carol coin 5 of 5 rice. */
    @BeforeEach
    void issueGoods() {
        cast.done(MINT, new DefineAsset(TEA, ALICE.id()));
        cast.done(MINT, new DefineAsset(RICE, CAROL.id()));
        cast.done(ALICE, new MintAmount(3, ALICE.id()).in(TEA));
        cast.done(CAROL, new MintAmount(5, CAROL.id()).in(RICE));
    }

    private MacClient client(Identity sender) {
        return new MacClient(cast.harness.client(sender));
    }

    private void refused(LedgerStatus status, JointTransaction transaction) {
        cast.refused(status, CAROL, new Commit(transaction));
    }

    private static MacCoin firstCoin(MacClient client) {
        return client.coins().join().orThrow().get(0);
    }

    @Test
    void paymentChangeAndGoodsAreOneCommandOnARealGroupWithACrashedReplica() {
        try (ReplicaGroup group = Replicas.embedded(4, Ledger.mount(Cast.CONFIGURATION))) {
            MacClient mint = new MacClient(group.client(MINT));
            MacClient seller = new MacClient(group.client(ALICE));
            MacClient buyer = new MacClient(group.client(BOB));
            mint.client().call(new Mint(10, 1, ALICE.id()));
            mint.client().call(new Mint(100, 1, BOB.id()));
            long tomorrow = (System.currentTimeMillis() + 86_400_000) * 1_000;
            mint.client().call(new DefineAsset(TEA, ALICE.id()));
            seller.client().call(new MintAmount(3, ALICE.id()).in(TEA));
            MacTransaction buying = buyer.transaction()
                    .pay(firstCoin(buyer), ALICE.id())
                    .expect(10)
                    .expect(3, TEA);
            MacTransaction selling = seller.transaction()
                    .pay(firstCoin(seller), BOB.id())
                    .pay(firstCoin(seller.in(TEA)), BOB.id())
                    .expect(100);
            JointTransaction terms =
                    sent(buying.propose("order 1", tomorrow)).and(selling.propose("invoice 1", tomorrow));
            JointTransaction sale = buying.sign(sent(selling.sign(terms, ALICE)), BOB);
            group.crash(3);
            assertEquals(Outcome.PENDING, seller.outcome(terms).join().orThrow());
            List.of(buyer.commit(sale), seller.commit(sent(sale)))
                    .forEach(race -> race.join().orThrow());
            assertEquals(Outcome.COMMITTED, seller.outcome(terms).join().orThrow());
            assertEquals(100, mint.balance(ALICE.id()).join().orThrow());
            assertEquals(10, mint.balance(BOB.id()).join().orThrow());
            assertEquals(3, buyer.in(TEA).balance(BOB.id()).join().orThrow());
            assertEquals(
                    List.of(BOB.id(), ALICE.id()),
                    mint.client().call(new TrailOf(new CoinId(1), 0)).holders());
        }
    }

    @Test
    void threePartiesSignInParallelAndANonSignerCommits() {
        JointTransaction one = terms(ALICE_PAYS);
        JointTransaction two = terms(paying(BOB, spend(3, 0, CAROL), 100));
        JointTransaction three = terms(giving(CAROL, new CoinPayment(spend(5, 0, ALICE), 5, RICE)));
        JointTransaction ring = one.and(two)
                .and(three)
                .signUnchecked(ALICE)
                .withSignaturesOf(three.and(two).and(one).signUnchecked(BOB));
        assertEquals(List.of(CAROL.id()), ring.missingSigners());
        refused(LedgerStatus.SIGNATURE_MISSING, ring);
        cast.done(MINT, new Commit(ring.signUnchecked(CAROL)));
        assertEquals(100, cast.ledger().balance(CAROL.id()));
    }

    @Test
    void anyPartThatFailsLeavesTheRootUnchanged() {
        refused(LedgerStatus.NOT_THE_OWNER, signed(ALICE_PAYS, paying(BOB, spend(2, 0, CAROL), 10)));
        refused(LedgerStatus.COIN_UNKNOWN, signed(paying(ALICE, spend(9, 0, BOB), 10), BOB_PAYS));
        refused(LedgerStatus.NOT_AS_DESCRIBED, signed(paying(ALICE, spend(1, 0, BOB), 100), BOB_PAYS));
        refused(LedgerStatus.ASSETS_DIFFER, signed(paying(ALICE, spend(4, 0, BOB), 3), BOB_PAYS));
        refused(
                LedgerStatus.ASSETS_DIFFER,
                signed(giving(ALICE, new CoinPayment(spend(1, 0, BOB), 10, TEA)), BOB_PAYS));
        refused(LedgerStatus.COIN_COUNT_OUT_OF_RANGE, signed(giving(ALICE)));
        cast.listener = event -> {
            throw new RefusedException(Cast.Refusal.CHANGED_ITS_MIND);
        };
        cast.refused(Cast.Refusal.CHANGED_ITS_MIND, CAROL, new Commit(SWAP));
    }

    @Test
    void noByteOfASignedTransactionCanBeChangedOrAdded() {
        ByteString bytes = signed(ALICE_GIVES_TEA, BOB_PAYS).encode();
        withOneByteChanged(bytes)
                .forEach(changed -> assertFalse(
                        cast.harness.execute(BOB, new Commit(changed)).effective()));
        assertEquals(
                Optional.empty(),
                JointTransaction.decode(bytes.concat(ByteString.fromHex("7801")))
                        .toOptional());
    }

    @Test
    void aSignedPartCannotBeTakenOutOfItsTransaction() {
        ByteString signature = BOB.sign(SWAP.id());
        refused(
                LedgerStatus.SIGNATURE_MISSING,
                new JointTransaction(
                        JointTransaction.ledgerId(ServiceHarness.groupId(), Ledger.NAME),
                        List.of(BOB_PAYS),
                        List.of(signature)));
    }

    @Test
    void signaturesHoldForOneLedgerOfOneGroup() {
        refused(
                LedgerStatus.FOR_ANOTHER_LEDGER,
                JointTransaction.of(Digest.ZERO, List.of(BOB_PAYS)).signUnchecked(BOB));
        Digest second = JointTransaction.ledgerId(ServiceHarness.groupId(), "second");
        refused(
                LedgerStatus.FOR_ANOTHER_LEDGER,
                new JointTransaction(second, List.of(BOB_PAYS), List.of(ByteString.EMPTY)).signUnchecked(BOB));
    }

    @Test
    void theEarliestDeadlineEndsTheTransaction() {
        JointTransaction late = signed(ALICE_PAYS, new Part(BOB.id(), "", EXPIRY, BOB_PAYS.payments()));
        cast.harness.advanceTo(DEADLINE);
        refused(LedgerStatus.DEADLINE_PASSED, late);
        assertEquals(Outcome.ABORTED, alice.outcome(late).join().orThrow());
    }

    @Test
    void aSignerWhoSpendsElsewhereAbortsAndIsNotAccused() {
        firstCoin(alice).move(BOB.id()).join();
        refused(LedgerStatus.HOP_GONE_BY, SWAP);
        assertEquals(Outcome.ABORTED, bob.outcome(SWAP).join().orThrow());
        assertEquals(List.of(), cast.heard);
    }

    @Test
    void aWithheldTransactionCannotTakeACoinFromUnderALaterSlip() {
        PaymentSlip slip = alice.coin(10).join().orThrow().promise(CAROL.id(), ALICE, DEADLINE);
        bob.commit(SWAP).join().orThrow();
        assertTrue(client(CAROL).redeem(slip).join().orThrow().isPaid());
    }

    @Test
    void aCheatCannotHideADoubleSpendInAJointTransaction() {
        bob.commit(SWAP).join().orThrow();
        PaymentSlip slip = PaymentSlip.sign(ServiceHarness.groupId(), ALICE, spend(1, 0, CAROL), DEADLINE);
        DoubleSpend evidence = ((Redeemed.DoubleSpent) cast.done(CAROL, new Redeem(slip))).evidence();
        assertEquals(ALICE.id(), evidence.accused());
        assertEquals("", evidence.reasonAgainst(ServiceHarness.groupId(), ALICE.id()));
    }

    @Test
    void aPartySignsOnceAndOnlyWhatItProposedAndDemanded() {
        MacTransaction buying =
                bob.transaction().pay(firstCoin(bob), ALICE.id()).expect(10).expect(3, TEA);
        assertThrows(IllegalStateException.class, buying::submit);
        Part own = buying.propose("", DEADLINE).parts().get(0);
        Part fair = giving(
                ALICE, ALICE_PAYS.payments().get(0), ALICE_GIVES_TEA.payments().get(0));
        for (JointTransaction unfair : List.of(
                terms(own, ALICE_PAYS),
                terms(own, ALICE_GIVES_TEA),
                terms(own, ALICE_PAYS, giving(CAROL, new CoinPayment(spend(5, 0, BOB), 5, RICE))),
                terms(new Part(BOB.id(), "", EXPIRY, own.payments()), fair),
                JointTransaction.of(Digest.ZERO, List.of(own, fair)))) {
            assertThrows(IllegalArgumentException.class, () -> buying.sign(unfair, BOB));
        }
        assertEquals(List.of(ALICE.id()), buying.sign(terms(own, fair), BOB).missingSigners());
        assertThrows(IllegalStateException.class, () -> buying.sign(terms(own, fair), BOB));
        assertThrows(IllegalStateException.class, buying::cancel);
    }

    @Test
    void aCoinOrASignerCannotOccurTwice() {
        assertThrows(IllegalArgumentException.class, () -> terms(ALICE_PAYS, paying(BOB, spend(1, 1, CAROL), 10)));
        assertThrows(IllegalArgumentException.class, () -> terms(ALICE_PAYS, ALICE_GIVES_TEA));
    }

    @Test
    void theSenderPaysForSignaturesThatFail() {
        List<Reply> replies = cast.harness.executeTogether(
                CAROL,
                NamedRequest.TAG,
                Collections.nCopies(200, NamedRequest.payloadOf(new Commit(terms(ALICE_PAYS, BOB_PAYS)))));
        assertTrue(replies.get(0).is(LedgerStatus.SIGNATURE_MISSING));
        assertTrue(replies.get(128).is(CoreStatus.AHEAD));
    }

    @Test
    void theLargestTransactionCommits() {
        cast.done(ALICE, new Pay(BOB.id(), 20));
        cast.done(MINT, new Mint(1, JointTransaction.COINS_MAX, ALICE.id()));
        List<CoinPayment> payments = IntStream.range(6, 6 + JointTransaction.COINS_MAX)
                .mapToObj(coin -> new CoinPayment(spend(coin, 0, CAROL), 1))
                .toList();
        cast.done(BOB, new Commit(signed(new Part(ALICE.id(), "", DEADLINE, payments))));
        assertEquals(JointTransaction.COINS_MAX, cast.ledger().balance(CAROL.id()));
    }

    @Test
    void aSaleIsExportedAsHyperLedgerText() {
        JointTransaction sale = sent(signed(ALICE_GIVES_TEA, BOB_PAYS));
        var entries = HyperLedgerText.entriesOf(sale, MINT.id(), party -> party.equals(BOB.id()) ? "bob" : "alice");
        String text = "tea:buy:#" + new CoinId(3).uuid(MINT.id()) + ":100 - bob,alice - (bob,alice)#\n";
        assertEquals(text, HyperLedgerText.format(entries));
        assertEquals(entries, HyperLedgerText.parseStrictly(text).entries());
        assertEquals(Map.of(TEA, 3L), sale.valuesFor(BOB.id()));
    }

    @Test
    void theSignedBytesNeverChange() {
        assertEquals(
                "46009f25",
                JointTransaction.of(Digest.ZERO, List.of(ALICE_GIVES_TEA, BOB_PAYS))
                        .id()
                        .abbreviated());
    }

    @Test
    void barterSwapsBothGoodsOrNeither() {
        MacClient tea = alice.in(TEA);
        MacClient rice = client(CAROL).in(RICE);
        MacTransaction alices =
                tea.transaction().pay(tea.coin(2).join().orThrow(), CAROL.id()).expect(4, RICE);
        MacTransaction carols = rice.transaction()
                .pay(rice.coin(4).join().orThrow(), ALICE.id())
                .expect(2, TEA);
        JointTransaction terms = alices.propose("", DEADLINE).and(carols.propose("", DEADLINE));
        JointTransaction swap = carols.sign(alices.sign(terms, ALICE), CAROL);
        cast.done(CAROL, new Money.Freeze(CAROL.id(), true).in(RICE));
        refused(LedgerStatus.ACCOUNT_FROZEN, swap);
        cast.done(CAROL, new Money.Freeze(CAROL.id(), false).in(RICE));
        cast.harness.restartReplica();

        cast.done(BOB, new Commit(swap));

        assertEquals(2, cast.ledger().balance(CAROL.id(), TEA).value());
        assertEquals(4, cast.ledger().balance(ALICE.id(), RICE).value());
    }

    @Test
    void nothingIsReplayedAfterTheLedgerForgotTheTransaction() {
        cast.done(BOB, new Commit(SWAP));
        cast.harness.advanceTo(DEADLINE - 1);
        refused(LedgerStatus.ALREADY_COMMITTED, SWAP);
        cast.harness.advance(Duration.ofDays(30));
        assertEquals(Outcome.COMMITTED, bob.outcome(SWAP).join().orThrow());
        cast.harness.advance(HOUR);
        refused(LedgerStatus.DEADLINE_PASSED, SWAP);
        assertEquals(Outcome.NOT_KNOWN, bob.outcome(SWAP).join().orThrow());
    }
}
