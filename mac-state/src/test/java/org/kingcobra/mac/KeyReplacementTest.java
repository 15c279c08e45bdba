package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.key;
import static org.kingcobra.mac.Cast.proven;
import static org.kingcobra.mac.Cast.spend;
import static org.kingcobra.mac.Cast.transfer;
import static org.kingcobra.mac.Trades.DEADLINE;

import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.admin.ClientRequests.PermitClient;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.admin.Permit.KeyRecovery;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.JointTransaction.Outcome;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OutcomeOf;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerEvents.DoubleSpendAttempted;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money.Pay;

/** Signed documents before and after a client replaces its key. */
class KeyReplacementTest {
    private static final Digest GROUP = ServiceHarness.groupId();

    private final Cast cast = Cast.withThreeCoins();

    private static Redeem slip(Identity signer, Spend promised) {
        return new Redeem(PaymentSlip.sign(GROUP, signer, promised, DEADLINE));
    }

    @Test
    void aDoubleSpendOfTheNewKeyAccusesTheClientAndNamesTheKey() {
        Identity next = cast.replaceKey(ALICE);
        assertTrue(cast.done(BOB, slip(next, spend(1, 0, BOB))).isPaid());
        Redeem second = slip(next, spend(1, 0, CAROL));

        Redeemed answer = proven(
                        second, cast.harness.client(CAROL).receipt(second).file())
                .orElseThrow();

        DoubleSpend evidence = ((Redeemed.DoubleSpent) answer).evidence();
        assertEquals(ALICE.id(), evidence.accused());
        assertEquals(next.id(), evidence.slip().signer().asId());
        assertEquals("", evidence.reasonAgainst(GROUP, ALICE.id()));
        assertEquals(List.of(new DoubleSpendAttempted(evidence)), cast.heard);
    }

    @Test
    void aLaterKeyNamesTheAccountOfItsClient() {
        Identity next = cast.replaceKey(ALICE);
        assertEquals(ALICE.id(), cast.done(BOB, new Pay(next.id(), 5)).to());

        assertEquals(
                25, cast.call(MINT, new BalancesOf(List.of(next.id()))).get(0).value());
        assertEquals(cast.call(next, new StatementOf(ALICE.id(), 0)), cast.call(next, new StatementOf(next.id(), 0)));
        cast.refused(CoreStatus.NOT_A_READER, BOB, new BalancesOf(List.of(next.id())));
    }

    @Test
    void theOldKeyNeitherPaysNorFramesItsClient() {
        cast.done(ALICE, transfer(spend(1, 0, BOB)));
        Identity next = cast.replaceKey(ALICE);
        cast.refused(LedgerStatus.SIGNER_REVOKED, CAROL, slip(ALICE, spend(1, 0, CAROL)));
        cast.refused(LedgerStatus.SIGNER_REVOKED, CAROL, slip(ALICE, spend(2, 0, CAROL)));
        assertTrue(cast.done(CAROL, slip(next, spend(2, 0, CAROL))).isPaid());
        assertEquals(List.of(), cast.heard);
    }

    @Test
    void aJointTransactionNeedsTheCurrentKeyOfEachSigner() {
        Part part = Trades.paying(ALICE, spend(1, 0, CAROL), 10);
        JointTransaction old = Trades.signed(part);
        Identity next = cast.replaceKey(ALICE);

        cast.refused(LedgerStatus.SIGNER_REVOKED, CAROL, new Commit(old));
        assertEquals(Outcome.ABORTED, cast.call(CAROL, new OutcomeOf(old)));
        assertEquals(List.of(), old.missingSigners());
        Part forged = new Part(ALICE.id(), ClientKey.of(CAROL.id()), "", DEADLINE, part.payments());
        cast.refused(
                LedgerStatus.SIGNER_REVOKED,
                CAROL,
                new Commit(Trades.terms(forged).signUnchecked(CAROL)));

        MacClient alice = new MacClient(cast.harness.client(next));
        MacTransaction again =
                alice.transaction().pay(alice.coins().join().orThrow().get(0), CAROL.id());
        cast.done(CAROL, new Commit(again.sign(again.propose("again", DEADLINE), next)));
        cast.assertBalances(10, 100, 10);
    }

    @Test
    void theMintIssuesAndAuditsWithItsNewKeyAndTrailsKeepTheIds() {
        Identity mint = cast.replaceKey(MINT);
        CoinId coin = cast.done(mint, new MintAmount(5, ALICE.id())).first();
        cast.done(cast.replaceKey(ALICE), new Pay(BOB.id(), 5));

        Trail trail = cast.call(mint, new TrailOf(coin, 0));
        assertEquals("", trail.reasonAgainst(trail.head()));
        assertEquals(List.of(BOB.id(), ALICE.id()), trail.holders());
    }

    @Test
    void aKeyThatHasReceivedCoinsCannotBecomeAnotherClientsKey() {
        cast.done(BOB, new Pay(CAROL.id(), 5));

        cast.refused(CoreStatus.PERMIT_REFUSED, ALICE, ReplaceKey.signedBy(CAROL, GROUP, ALICE.id()));
        cast.done(CAROL, new Pay(ALICE.id(), 5));
        cast.done(ALICE, new Pay(BOB.id(), 25));
    }

    @Test
    void aKeyThatHoldsAFurtherAssetCannotBecomeAnotherClientsKey() {
        cast.done(MINT, new DefineAsset(Trades.TEA, ALICE.id()));
        cast.done(ALICE, new MintAmount(1, CAROL.id()).in(Trades.TEA));

        cast.refused(CoreStatus.PERMIT_REFUSED, ALICE, ReplaceKey.signedBy(CAROL, GROUP, ALICE.id()));
    }

    @Test
    void aRecoveryVoidsTheSlipsOfAllFormerKeys() {
        Cast parties = Cast.ofParties(Cast.CONFIGURATION);
        Digest group = parties.harness.client(ALICE).groupId();
        BiFunction<Identity, Spend, Redeem> slip =
                (key, spend) -> new Redeem(PaymentSlip.sign(group, key, spend, DEADLINE));
        parties.call(ALICE, PermitClient.signedBy(CAROL, group, "alice", KeyRecovery.BY_PARTY));
        parties.fund(CAROL, 20);
        parties.fund(CAROL, 10);
        Coin open = parties.ledger().holdings(CAROL.id()).get(0);
        Coin spent = parties.ledger().holdings(CAROL.id()).get(1);
        parties.done(ALICE, slip.apply(CAROL, spent.to(ALICE.id())));
        parties.replaceKey(CAROL);
        Identity next = ServiceHarness.identity("recovered");

        parties.call(ALICE, ReplaceKey.signedBy(next, group, CAROL.id()));

        parties.refused(LedgerStatus.SIGNER_REVOKED, BOB, slip.apply(CAROL, open.to(BOB.id())));
        parties.refused(LedgerStatus.SIGNER_REVOKED, BOB, slip.apply(CAROL, spent.to(BOB.id())));
        assertTrue(parties.done(next, slip.apply(next, open.to(CAROL.id()))).isPaid());
    }
}
