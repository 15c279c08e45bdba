package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.HOUR;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.SHOP;
import static org.kingcobra.mac.Cast.key;
import static org.kingcobra.mac.Cast.transfer;
import static org.kingcobra.mac.Trades.DEADLINE;
import static org.kingcobra.mac.Trades.RICE;
import static org.kingcobra.mac.Trades.issuing;

import com.google.common.collect.Lists;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.ClientRequests.StorageOf;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.Money.Hold;
import org.kingcobra.mac.Money.Pay;
import org.kingcobra.mac.Money.Refund;
import org.kingcobra.mac.Money.Release;
import org.kingcobra.mac.Money.ReleasePart;

/** Bob's party attacks a group with little storage. */
class StorageTest {
    private static final int LIMIT_BYTES = 100_000;

    private final Cast cast = Cast.ofPartiesServingAll(CONFIGURATION);

    @BeforeEach
    void fundBothParties() {
        cast.storage().limitTo(LIMIT_BYTES);
        cast.fund(ALICE, 10_000);
        cast.fund(BOB, 10_000);
    }

    private long chargedTo(Identity party) {
        return cast.harness
                .client(party)
                .call(new StorageOf(List.of(party.id())))
                .get(0)
                .bytes();
    }

    /** Sends commands until 20 have been refused, and returns the number of the others. */
    private int fillQuota(IntFunction<Command<?>> command) {
        int count = 0;
        for (int sent = 0; sent < count + 20; sent++) {
            Reply reply = cast.harness.execute(BOB, command.apply(sent));
            assertTrue(reply.isDone() || reply.is(CoreStatus.STORAGE_QUOTA_EXHAUSTED), reply::toString);
            assertTrue(chargedTo(BOB) < LIMIT_BYTES / 2);
            count += reply.isDone() ? 1 : 0;
        }
        return count;
    }

    @Test
    void aFullQuotaRefusesNoPaymentToAnExistingAccountNoReleaseAndNoRefund() {
        cast.repeat(BOB, 3, (call, i) -> call.call(new Hold(CAROL.id(), 100)));
        int accounts = fillQuota(i -> new Pay(key(i), 1));
        cast.storage().limitTo(1);

        cast.done(BOB, new Pay(ALICE.id(), 7));
        cast.done(BOB, transfer(cast.ledger().holdings(BOB.id()).get(0).to(BOB.id())));
        cast.viaShop(BOB, new ReleasePart(new EscrowId(SHOP, 1), key(-1), 1));
        assertEquals(99, cast.viaShop(BOB, new Release(new EscrowId(SHOP, 1))));
        assertEquals(100, cast.viaShop(BOB, new Refund(new EscrowId(SHOP, 2))));
        cast.done(MINT, new RefundEscrows(SHOP, 3, 3));
        cast.assertBalances(10_007, 10_000 - 107 - accounts, 99);
    }

    @ParameterizedTest
    @ValueSource(strings = {"accounts", "escrows", "empty holds", "receipts"})
    void lastingEntriesEndInARefusalThatSparesOtherParties(String entries) {
        Digest group = cast.harness.client(BOB).groupId();
        fillQuota(i -> {
            cast.call(BOB, new Pay(BOB.id(), 1)); // A payment needs no room, and must not buy any.
            return switch (entries) {
                case "accounts" -> new Pay(key(i), 1);
                case "escrows" -> new OpenEscrow(ALICE.id(), 1, DEADLINE);
                case "empty holds" -> cast.script(call -> call.call(new Hold(ALICE.id(), 0)));
                default ->
                    new Commit(JointTransaction.of(group, List.of(issuing(RICE, ALICE, "lot " + i, 2)))
                            .signUnchecked(BOB));
            };
        });
        cast.viaShop(ALICE, new Hold(CAROL.id(), 1));
    }

    @Test
    void aSenderWithoutRoomCannotPileUpCoinsInItsAccounts() {
        fillQuota(i -> new Pay(key(i), 1));
        cast.repeat(BOB, 40, (call, i) -> call.call(new Pay(key(i % 10), 1)));
        long before = chargedTo(BOB);
        cast.repeat(BOB, 100, (call, i) -> call.call(new Pay(key(i % 10), 1)));
        assertTrue(chargedTo(BOB) < before + 1_000, () -> before + " bytes have become " + chargedTo(BOB));
    }

    @Test
    void giftsUseNoneOfTheReceiversQuotaAndLeaveItsLargeCoinAlone() {
        cast.repeat(BOB, 100, (call, i) -> call.call(new Pay(ALICE.id(), 1)));
        assertEquals(0, chargedTo(ALICE));
        assertEquals(Optional.of(ALICE.id()), cast.ledger().owner(new CoinId(1)));
        cast.done(ALICE, new Pay(CAROL.id(), 10_100));
    }

    @Test
    void aFloodErasesOnlyItsSendersPayments() {
        List<Payment> honest = Stream.of(BOB, CAROL, BOB)
                .map(payee -> cast.done(ALICE, new Pay(payee.id(), 5)))
                .toList();
        cast.repeat(BOB, 200, (call, i) -> call.call(new Pay(ALICE.id(), 1)));
        cast.done(ALICE, new Pay(CAROL.id(), 1));

        Statement statement = cast.call(ALICE, new StatementOf(ALICE.id(), 1));
        assertEquals(
                honest,
                Lists.transform(statement.lines(), StatementLine::payment).subList(0, 3));
        assertTrue(statement.hasGap());
        assertTrue(cast.storage().usedBytes() < LIMIT_BYTES);
    }

    @Test
    void largeHopsBuyNoRoomForCoins() {
        cast.repeat(BOB, 11, (call, i) -> call.call(new Pay(BOB.id(), 100 + i)));
        fillQuota(i -> new Pay(key(i), 1));
        for (int i = 0; i < 20; i++) {
            cast.call(BOB, new Pay(BOB.id(), cast.ledger().balance(BOB.id())));
            cast.call(BOB, new Pay(BOB.id(), cast.ledger().balance(BOB.id())));
            cast.call(BOB, new Pay(key(0), 1));
        }
        assertEquals(2, cast.ledger().holdings(key(0)).size());
    }

    @Test
    void aPayeeCannotEraseThePaymentsThatItHasCollected() {
        Spend promised = cast.done(ALICE, new OpenEscrow(ALICE.id(), 700, DEADLINE))
                .coin()
                .to(BOB.id());
        cast.done(BOB, new Redeem(PaymentSlip.sign(cast.harness.client(BOB).groupId(), ALICE, promised, DEADLINE)));
        cast.viaShop(BOB, new Release(cast.viaShop(ALICE, new Hold(BOB.id(), 5)).escrow()));
        cast.repeat(BOB, 200, (call, i) -> call.call(new Pay(CAROL.id(), 1)));
        assertEquals(3, cast.call(ALICE, new StatementOf(ALICE.id(), 0)).lines().size());
    }

    @Test
    void freeingAFormerPartysStorageRemovesItsPaymentsButNoMoney() {
        long number = cast.done(BOB, new Pay(CAROL.id(), 5)).number();
        EscrowId escrow = cast.viaShop(BOB, new Hold(CAROL.id(), 7)).escrow();
        cast.done(BOB, new OpenEscrow(CAROL.id(), 100, cast.harness.agreedTimeMicros() + 60_000_000));
        cast.decide(authority -> authority.expel("bob", OptionalInt.empty(), /* mayLowerF= */ false));
        GroupAuthority alice = new GroupAuthority(cast.harness.client(ALICE));
        for (String map : List.of("coins", "accounts", "escrows", "lines", "receipts", "transactions")) {
            assertTrue(assertThrows(RefusedException.class, () -> alice.freeStorage("bob", Ledger.NAME, map))
                    .explanation()
                    .contains("payments"));
        }

        cast.decide(authority -> authority.freeStorage("bob", Ledger.NAME, "payments"));
        cast.harness.advance(Duration.ofSeconds(5));

        cast.refused(LedgerStatus.PAYMENT_UNKNOWN, ALICE, new PaymentOf(number));
        assertEquals(new Statement(List.of(), 1, 5, true), cast.call(CAROL, new StatementOf(CAROL.id(), 0)));
        cast.viaShop(ALICE, new Release(escrow));
        cast.harness.advance(HOUR);
        cast.assertBalances(10_000, 9_988, 12);
    }
}
