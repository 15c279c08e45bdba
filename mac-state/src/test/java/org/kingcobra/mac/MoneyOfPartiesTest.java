package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.spend;
import static org.kingcobra.mac.Cast.transfer;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.AuthorityCommands;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;

/** Coins survive a change of keys, and no rival or service takes them. */
class MoneyOfPartiesTest {
    private static final int TAG = 20;
    private static final Identity CLERK = ServiceHarness.identity("clerk");

    record Take(ClientId from) implements Command<Payment> {}

    record Lock() implements Command<Money.Held> {}

    private final ServiceHarness group = ServiceHarness.ofParties(
            List.of("acme", "bolt", "cedar"),
            2,
            Ledger.mount(LedgerConfiguration.defaults(ClientId.AUTHORITY, 1_000)),
            Services.mount(TAG, "taker", service -> {
                service.command(
                        Take.class,
                        (take, call) -> call.call(new Money.PayFor(take.from(), new Money.Pay(call.client(), 10))));
                service.command(Lock.class, (lock, call) -> call.call(new Money.Hold(CLERK.id(), 1)));
                return service;
            }));
    private final Client bolt = group.client("bolt");
    private final Client cedar = group.client("cedar");
    private final GroupAuthority ofCedar = new GroupAuthority(cedar);

    @BeforeEach
    void payTheClerk() {
        ofCedar.permit(CLERK);
        decide(new LedgerCommands.Mint(10, 3, CLERK.id())).orThrow();
        decide(new LedgerCommands.Mint(10, 3, bolt.id())).orThrow();
    }

    @AfterEach
    void theBooksBalance() {
        assertEquals(List.of(), group.service(LedgerService.class).audit());
    }

    private Reply decide(Command<?> command) {
        ByteString approval = AuthorityCommands.request(NamedRequest.payloadOf(command))
                .withId("decision-" + group.sequence())
                .in(new GroupAuthority(bolt).configuration().number());
        group.client("acme").execute(AuthorityCommands.TAG, approval);
        return bolt.execute(AuthorityCommands.TAG, approval);
    }

    private static void assertRefused(Enum<?> expected, Client sender, Command<?> command) {
        assertEquals(expected, sender.submit(command).join().status());
    }

    @Test
    void aPaymentToARevokedKeyIsRefused() {
        MacClient payer = new MacClient(bolt);
        bolt.call(transfer(spend(4, 0, CLERK)));
        ofCedar.revoke(CLERK.id());

        assertRefused(LedgerStatus.RECEIVER_REVOKED, bolt, new Money.Pay(CLERK.id(), 10));
        assertTrue(decide(new LedgerCommands.Mint(10, 1, CLERK.id())).is(LedgerStatus.RECEIVER_REVOKED));
        assertRefused(LedgerStatus.RECEIVER_REVOKED, bolt, transfer(spend(5, 0, CLERK)));
        assertEquals(40, payer.balance(CLERK.id()).join().orThrow());
    }

    @Test
    void onlyItsPartyCollectsFromARevokedKey() {
        Money.Collect collect = new Money.Collect(CLERK.id());
        assertRefused(LedgerStatus.NOT_COLLECTABLE, cedar, collect);
        ofCedar.revoke(CLERK.id());
        assertRefused(LedgerStatus.NOT_COLLECTABLE, bolt, collect);
        assertTrue(decide(collect).is(LedgerStatus.NOT_COLLECTABLE));
        assertEquals(30, cedar.call(collect));
        assertEquals(0, cedar.call(collect));
    }

    @Test
    void claimingAKeyGivesNoRightToItsCoins() {
        ClientId cold = ServiceHarness.identity("in a safe").id();
        bolt.call(new Money.Pay(cold, 10));
        ofCedar.permit(cold);
        ofCedar.revoke(cold);
        assertRefused(LedgerStatus.NOT_COLLECTABLE, cedar, new Money.Collect(cold));
        assertThrows(RefusedException.class, () -> ofCedar.permit(Money.account(TAG)));
    }

    @Test
    void theAuthorityCollectsFromAPartyThatHasLeft() {
        assertThrows(
                MoreApprovalsNeededException.class,
                () -> ofCedar.expel("cedar", OptionalInt.empty(), /* mayLowerF= */ false));
        new GroupAuthority(bolt).expel("cedar", OptionalInt.empty(), /* mayLowerF= */ false);
        assertRefused(LedgerStatus.RECEIVER_REVOKED, bolt, new Money.Pay(cedar.id(), 10));
        decide(new Money.Collect(CLERK.id())).orThrow();
        assertEquals(30, group.service(LedgerService.class).balance(ClientId.AUTHORITY));
    }

    @Test
    void thePartiesRefundAnyNumberOfEscrowsWithOneDecision() {
        IntStream.range(0, 30).forEach(i -> bolt.call(new Lock()));
        RefundEscrows all = new RefundEscrows(TAG, 1, 30);
        assertRefused(CoreStatus.NOT_THE_AUTHORITY, group.client(CLERK), all);
        decide(all).orThrow();
        group.advance(Duration.ofSeconds(1));
        assertEquals(30, group.service(LedgerService.class).balance(bolt.id()));
    }

    @Test
    void aServiceTakesAnotherKeysMoneyOnlyWithAGrant() {
        assertRefused(LedgerStatus.NOT_GRANTED, bolt, new Take(CLERK.id()));
        decide(new Money.Grant(TAG, true)).orThrow();
        assertEquals(10, bolt.call(new Take(CLERK.id())).amount());
        decide(new Money.Grant(TAG, false)).orThrow();
        assertRefused(LedgerStatus.NOT_GRANTED, bolt, new Take(CLERK.id()));
    }

    @Test
    void aRevokedKeySignsAwayOnlyTheCoinsThatItHasReserved() {
        Spend reserved = group.client(CLERK)
                .call(new OpenEscrow(CLERK.id(), 10, Trades.DEADLINE))
                .coin()
                .to(bolt.id());
        Spend free = new Spend(new CoinId(3), 0, bolt.id());
        ofCedar.revoke(CLERK.id());

        assertRefused(
                LedgerStatus.SIGNER_REVOKED,
                bolt,
                new Redeem(PaymentSlip.sign(bolt.groupId(), CLERK, free, Trades.DEADLINE)));
        assertRefused(
                LedgerStatus.SIGNER_REVOKED,
                bolt,
                new Commit(JointTransaction.of(bolt.groupId(), List.of(Trades.paying(CLERK, free, 10)))
                        .signUnchecked(CLERK)));
        assertTrue(bolt.call(new Redeem(PaymentSlip.sign(bolt.groupId(), CLERK, reserved, Trades.DEADLINE)))
                .isPaid());
    }

    @Test
    void aOneKeyMintPassesToTheAuthorityWhenItsKeyLeavesIt() {
        ServiceHarness owned = ServiceHarness.ofParties(
                List.of("acme"),
                1,
                Ledger.mount(LedgerConfiguration.defaults(
                        ServiceHarness.identity("acme").id(), 1_000)));
        LedgerCommands.MintAmount mint = new LedgerCommands.MintAmount(10, CLERK.id());
        Client old = owned.client("acme");
        Client next = owned.client("renewed");
        old.call(mint);
        new GroupAuthority(old).serve(ClientPolicy.OPEN);
        new GroupAuthority(old)
                .transferTo(
                        Authority.ofParties(Map.of("acme", next.id()), 1),
                        GroupAuthority.proveKey(old.groupId(), ServiceHarness.identity("renewed")));
        assertRefused(LedgerStatus.NOT_THE_MINT, old, mint);
        new GroupAuthority(next).proposeRequest(NamedRequest.payloadOf(mint));
        assertEquals(20, owned.service(LedgerService.class).balance(CLERK.id()));
    }
}
