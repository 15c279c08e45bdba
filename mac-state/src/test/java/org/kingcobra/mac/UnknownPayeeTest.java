package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.SHOP;
import static org.kingcobra.mac.Cast.transfer;
import static org.kingcobra.mac.Trades.DEADLINE;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.Money.Pay;

class UnknownPayeeTest {
    private final Cast cast = Cast.ofParties(CONFIGURATION);

    @BeforeEach
    void fundAliceAndTheShop() {
        cast.done(MINT, new Mint(10, 3, ALICE.id()));
        cast.done(MINT, new MintAmount(10, Money.account(SHOP)));
    }

    private void assertNoJointTransactionReaches(ClientId payee, Coin coin) {
        Digest group = cast.harness.client(ALICE).groupId();
        Part part = Trades.paying(ALICE, coin.to(payee), 10);
        cast.refused(
                LedgerStatus.PAYEE_UNKNOWN,
                BOB,
                new Commit(JointTransaction.of(group, List.of(part)).signUnchecked(ALICE)));
    }

    private void assertNothingReaches(ClientId payee) {
        EscrowId escrow = cast.viaShop(ALICE, new Money.Hold(BOB.id(), 10)).escrow();
        Coin coin = cast.ledger().holdings(ALICE.id()).get(0);
        Digest group = cast.harness.client(ALICE).groupId();
        assertNoJointTransactionReaches(payee, coin);
        cast.refused(LedgerStatus.PAYEE_UNKNOWN, MINT, new MintAmount(1, payee));
        for (Request<?> request : List.<Request<?>>of(
                new Pay(payee, 1),
                transfer(coin.to(payee)),
                new OpenEscrow(payee, 1, DEADLINE),
                new Redeem(PaymentSlip.sign(group, ALICE, coin.to(payee), DEADLINE)),
                new Money.PayCoins(payee, List.of(coin.id())),
                new Money.PayFor(ALICE.id(), new Pay(payee, 1)),
                new Money.Hold(payee, 1),
                new Money.HoldCoins(payee, List.of(coin.id())),
                new Money.HoldFor(ALICE.id(), new Money.Hold(payee, 1)),
                new Money.Payout(payee, 1),
                new Money.ReleasePart(escrow, payee, 1))) {
            cast.refusedViaShop(LedgerStatus.PAYEE_UNKNOWN, ALICE, request);
        }
    }

    @Test
    void anIdWithoutAPermitGetsNothing() {
        assertNothingReaches(CAROL.id());
    }

    @Test
    void theAccountOfAServiceThatIsNotMountedGetsNothing() {
        assertNothingReaches(Money.account(SHOP + 1));
    }

    @Test
    void signedTermsCannotNameALaterKeyAndTheRefusalNamesItsClient() {
        cast.decide(authority -> authority.serve(ClientPolicy.OPEN));
        Identity later = cast.replaceKey(CAROL);
        Coin coin = cast.ledger().holdings(ALICE.id()).get(0);
        Digest group = cast.harness.client(ALICE).groupId();
        assertNoJointTransactionReaches(later.id(), coin);

        Answer<?> answer = cast.harness
                .client(later)
                .submit(new Redeem(PaymentSlip.sign(group, ALICE, coin.to(later.id()), DEADLINE)))
                .join();
        assertTrue(answer.is(CoreStatus.MALFORMED_COMMAND), answer::toString);
        assertTrue(answer.explanation().contains(CAROL.id().toHex()));
    }

    @Test
    void obligationsAreSettledAfterTheGroupHasBegunToListItsClients() {
        cast.decide(authority -> authority.serve(ClientPolicy.OPEN));
        EscrowId escrow = cast.viaShop(ALICE, new Money.Hold(CAROL.id(), 10)).escrow();
        cast.decide(authority -> authority.serve(ClientPolicy.LISTED));

        cast.refused(LedgerStatus.PAYEE_UNKNOWN, ALICE, new Pay(CAROL.id(), 1));
        cast.viaShop(ALICE, new Money.ReleasePart(escrow, CAROL.id(), 1));
        cast.viaShop(ALICE, new Money.Release(escrow));
        cast.viaShop(ALICE, new Money.Payout(CAROL.id(), 5));
        assertEquals(15, cast.ledger().balance(CAROL.id()));
    }
}
