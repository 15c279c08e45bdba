package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.spend;
import static org.kingcobra.mac.Cast.transfer;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;
import org.kingcobra.mac.LedgerQueries.HeldByKey;

/** Coins survive a change of keys, and no rival or service takes them. */
class MoneyOfPartiesTest {
    private static final HeldByKey HELD_BY_CAROL = new HeldByKey(ClientKey.of(CAROL.id()));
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
        untyped(group.client("acme")).execute(AuthorityCommands.TAG, approval);
        return untyped(bolt).execute(AuthorityCommands.TAG, approval);
    }

    private static void assertRefused(Enum<?> expected, Client sender, Command<?> command) {
        assertEquals(expected, sender.submit(command).join().status());
    }

    @Test
    void aPaymentToARevokedKeyIsRefused() {
        bolt.call(transfer(spend(4, 0, CLERK)));
        ofCedar.revoke(CLERK.id());

        assertRefused(LedgerStatus.RECEIVER_REVOKED, bolt, new Money.Pay(CLERK.id(), 10));
        assertTrue(decide(new LedgerCommands.Mint(10, 1, CLERK.id())).is(LedgerStatus.RECEIVER_REVOKED));
        assertRefused(LedgerStatus.RECEIVER_REVOKED, bolt, transfer(spend(5, 0, CLERK)));
        assertEquals(40, new MacClient(cedar).balance(CLERK.id()).join().orThrow());
    }

    @Test
    void aLostPhoneLosesNoCoins() {
        Identity lost = ServiceHarness.identity("lost phone");
        Identity next = ServiceHarness.identity("new phone");
        ofCedar.permit(lost, Permit.KeyRecovery.BY_PARTY);
        bolt.call(new Money.Pay(lost.id(), 30));
        EscrowId escrow = group.client(lost)
                .call(new OpenEscrow(CLERK.id(), 10, Trades.DEADLINE))
                .escrow();
        ofCedar.revoke(lost.id());

        cedar.call(ClientRequests.ReplaceKey.signedBy(next, cedar.groupId(), lost.id()));
        ofCedar.reinstate(lost.id());

        assertRefused(CoreStatus.CLIENT_NOT_PERMITTED, group.client(lost), new Money.Pay(bolt.id(), 20));
        assertEquals(
                lost.id(), group.client(next).call(new Money.Pay(bolt.id(), 20)).from());
        assertEquals(10, group.client(next).call(new Money.Release(escrow)));
    }

    @Test
    void aClientTakesItsCoinsAlongWhenItsPartyHasLeft() {
        assertThrows(
                MoreApprovalsNeededException.class,
                () -> ofCedar.expel("cedar", OptionalInt.empty(), /* mayLowerF= */ false));
        new GroupAuthority(bolt).expel("cedar", OptionalInt.empty(), /* mayLowerF= */ false);
        assertRefused(LedgerStatus.RECEIVER_REVOKED, bolt, new Money.Pay(cedar.id(), 10));
        new GroupAuthority(bolt).permit(CLERK);
        assertEquals(30, group.client(CLERK).call(new Money.Pay(bolt.id(), 30)).amount());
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
    void aSuspendedPartySpendsNothingThroughAnAccomplice() {
        Spend free = new Spend(new CoinId(3), 0, bolt.id());
        Redeem slip = new Redeem(PaymentSlip.sign(bolt.groupId(), CLERK, free, Trades.DEADLINE));
        assertThrows(MoreApprovalsNeededException.class, () -> new GroupAuthority(bolt).suspend("cedar"));
        new GroupAuthority(group.client("acme")).suspend("cedar");

        assertRefused(LedgerStatus.SIGNER_REVOKED, bolt, slip);
        assertRefused(
                LedgerStatus.SIGNER_REVOKED,
                bolt,
                new Commit(JointTransaction.of(bolt.groupId(), List.of(Trades.paying(CLERK, free, 10)))
                        .signUnchecked(CLERK)));
    }

    @Test
    void aRevokedKeySignsNothingAway() {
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
    }

    @Test
    void aPartyKeepsItsCoinsAndItsMintUnderANewKey() {
        ClientId acme = ServiceHarness.identity("acme").id();
        ServiceHarness owned =
                ServiceHarness.ofParties(List.of("acme"), 1, Ledger.mount(LedgerConfiguration.defaults(acme, 1_000)));
        LedgerCommands.MintAmount mint = new LedgerCommands.MintAmount(10, acme);
        Client old = owned.client("acme");
        old.call(mint);
        new GroupAuthority(old).permit(CLERK);
        Identity key = ServiceHarness.identity("renewed");
        new GroupAuthority(old)
                .transferTo(
                        Authority.ofParties(Map.of("acme", key.id()), 1), GroupAuthority.proveKey(old.groupId(), key));
        Client next = owned.client(key);

        assertRefused(CoreStatus.CLIENT_NOT_PERMITTED, old, mint);
        next.call(mint);
        PaymentSlip slip = new MacClient(next).coin(20).join().orThrow().promise(CLERK.id(), key, Trades.DEADLINE);
        assertTrue(owned.client(CLERK).call(new Redeem(slip)).isPaid());
    }

    private static void renewBob(Cast cast, Identity old, Identity key) {
        Authority next = Authority.ofParties(Map.of("mint", MINT.id(), "alice", ALICE.id(), "bob", key.id()), 2);
        Client bob = cast.harness.client(old);
        Consumer<Client> approval =
                party -> new GroupAuthority(party).transferTo(next, GroupAuthority.proveKey(bob.groupId(), key));
        assertThrows(MoreApprovalsNeededException.class, () -> approval.accept(bob));
        approval.accept(cast.harness.client(ALICE));
    }

    @Test
    void onlyAPartySpendsWhatItsLaterKeyHadReceivedBefore() {
        Cast cast = Cast.ofPartiesServingAll(Cast.CONFIGURATION);
        cast.fund(CAROL, 30);
        EscrowId owed =
                cast.done(CAROL, new OpenEscrow(ALICE.id(), 5, Trades.DEADLINE)).escrow();
        Identity third = ServiceHarness.identity("third key");
        renewBob(cast, BOB, CAROL);
        renewBob(cast, CAROL, third);
        new GroupAuthority(cast.harness.client(third)).permit(CLERK);
        Coin coin = cast.call(third, HELD_BY_CAROL).get(0);

        cast.refused(CoreStatus.NOT_A_READER, ALICE, HELD_BY_CAROL);
        cast.refused(LedgerStatus.NOT_THE_OWNER, ALICE, transfer(coin.to(ALICE.id())));
        cast.refused(LedgerStatus.NOT_THE_OWNER, CLERK, transfer(coin.to(CLERK.id())));
        cast.refused(CoreStatus.CLIENT_NOT_PERMITTED, CAROL, transfer(coin.to(ALICE.id())));
        cast.refused(LedgerStatus.NOT_THE_PAYER, CLERK, new Money.Release(owed));
        cast.done(third, transfer(coin.to(BOB.id())));
        cast.done(third, new Money.Release(owed));
        cast.assertBalances(5, 25, 25); // The third id is a key of Bob now.
        assertEquals(List.of(), cast.call(third, HELD_BY_CAROL));
    }

    @Test
    void aFreezeAfterAKeyHasBecomeAPartysKeyHoldsWhatItHadReceived() {
        Cast cast = Cast.ofPartiesServingAll(Cast.CONFIGURATION);
        cast.fund(CAROL, 30);
        Money.Release release = new Money.Release(
                cast.done(CAROL, new OpenEscrow(ALICE.id(), 5, Trades.DEADLINE)).escrow());
        renewBob(cast, BOB, CAROL);
        Command<?> transfer = transfer(cast.call(CAROL, HELD_BY_CAROL).get(0).to(ALICE.id()));

        cast.done(MINT, new Money.Freeze(CAROL.id(), true));
        cast.refused(LedgerStatus.ACCOUNT_FROZEN, CAROL, transfer);
        cast.refused(LedgerStatus.ACCOUNT_FROZEN, CAROL, release);

        cast.done(MINT, new Money.Freeze(CAROL.id(), false));
        cast.done(CAROL, transfer);
        cast.done(CAROL, release);
    }

    @Test
    void aFreezeBeforeAKeyBecomesAPartysKeyHoldsUntilTheIssuerLiftsIt() {
        Cast cast = Cast.ofPartiesServingAll(Cast.CONFIGURATION);
        cast.fund(ALICE, 5);
        EscrowId owed =
                cast.done(ALICE, new OpenEscrow(CAROL.id(), 5, Trades.DEADLINE)).escrow();
        cast.done(MINT, new Money.Freeze(CAROL.id(), true));
        renewBob(cast, BOB, CAROL);

        cast.done(ALICE, new Money.Release(owed));
        Command<?> transfer = transfer(cast.call(CAROL, HELD_BY_CAROL).get(0).to(BOB.id()));
        cast.refused(LedgerStatus.ACCOUNT_FROZEN, CAROL, transfer);

        ClientId frozen = cast.call(MINT, new LedgerQueries.FreezesOf()).get(0).holder();
        cast.done(MINT, new LedgerCommands.FreezeKey(ClientKey.of(frozen), false, Optional.empty()));
        cast.done(CAROL, transfer);
    }

    @Test
    void aOneKeyMintPassesToTheAuthorityWhenItsKeyLeavesIt() {
        Identity owner = ServiceHarness.identity("owner");
        Identity heir = ServiceHarness.identity("heir");
        Genesis plain = ServiceHarness.genesis();
        ServiceHarness owned = ServiceHarness.observed(
                new Genesis(plain.nonce(), plain.replicas(), List.of(owner.id()), 1),
                List.of(owner),
                List.of(Ledger.mount(LedgerConfiguration.defaults(owner.id(), 1_000))),
                new ServiceHarness.Observer() {});
        LedgerCommands.MintAmount mint = new LedgerCommands.MintAmount(10, CLERK.id());
        Client old = owned.client(owner);
        old.call(mint);
        new GroupAuthority(old).transferTo(Authority.of(heir.id()), GroupAuthority.proveKey(old.groupId(), heir));

        assertRefused(LedgerStatus.NOT_THE_MINT, old, mint);
        assertTrue(new MacClient(old).balance(CLERK.id()).join().is(CoreStatus.NOT_A_READER));
        new GroupAuthority(owned.client(heir)).proposeRequest(mint);
        assertEquals(
                20, new MacClient(owned.client(heir)).balance(CLERK.id()).join().orThrow());
    }
}
