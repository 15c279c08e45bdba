package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.spend;
import static org.kingcobra.mac.MeteredLedger.key;

import com.google.common.collect.Lists;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.bft.state.Accounts;
import org.kingcobra.bft.state.StorageBudget;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.internal.ledger.CoinLocator;

/** Each command, repeated with ever new arguments, ends in a level state or in a refusal that the metrics announce. */
class BoundedLedgerTest {
    private static final ClientId BANK = Money.account(Listener.TAG);
    private static final long DAY_MICROS = 86_400_000_000L;
    private static final int PLACES = 24;

    /** The threshold of the alert KingCobraStoreFillsUp. */
    private static final double ALERT = 0.4;

    private static final LedgerConfiguration DEFAULT = LedgerConfiguration.defaults(MINT.id(), 1L << 40);

    /** Small pages make small tile files, so a short history reaches them. */
    private final MeteredLedger ledger = new MeteredLedger(
            new LedgerConfiguration(
                    MINT.id(),
                    DEFAULT.supplyCap(),
                    DEFAULT.denominations(),
                    new LedgerConfiguration.Budget(250, 1_000_000, PLACES, 31 * DAY_MICROS)),
            1_024);

    private final StorageBudget group = ledger.pure.journal.storage();

    @BeforeEach
    void shrinkTheGroup() {
        group.assumeHeap(512 << 10);
        group.limitTo((long) PLACES * PaymentBook.STORAGE_BYTES_PER_PAYMENT);
    }

    @AfterEach
    void theBooksBalanceAfterARestart() {
        assertEquals(List.of(), ledger.pure.restored().ledger.audit());
    }

    /** Bob is one party, and Alice and Carol are another. */
    private void foundParties() {
        group.shareAmong(new Accounts() {
            @Override
            public ClientId of(ClientId key) {
                boolean isKnown =
                        List.of(ALICE.id(), BOB.id(), CAROL.id(), MINT.id()).contains(key);
                return isKnown ? Money.account(key.equals(BOB.id()) ? 101 : key.equals(MINT.id()) ? 102 : 103) : key;
            }

            @Override
            public int partyCount() {
                return 2;
            }
        });
    }

    private void fill(String table, LedgerStatus refusal, IntFunction<Reply> command) {
        Reply reply = Reply.DONE;
        for (int i = 0; i < 10_000 && reply.isDone(); i++) {
            reply = command.apply(i);
        }
        assertEquals(refusal, LedgerStatus.of(reply));
        Usage usage = ledger.usage(table);
        assertTrue(
                usage.bytes() > ALERT * (double) usage.capacityBytes() && usage.bytes() <= usage.capacityBytes(),
                usage::toString);
    }

    private void nextDay() {
        ledger.pure.advanceTo(MINT.id(), ledger.pure.nowMicros() + DAY_MICROS);
    }

    @Test
    void turnoverLeavesOnlyTheOldCoinsInUseAndEveryTrail() {
        List<CoinId> old = new ArrayList<>();
        for (int day = 0; day < 20; day++) {
            if (day % 5 == 1) {
                old.add(new CoinId(ledger.mint(2, 1, ALICE.id())));
            }
            ledger.mint(5, 500, BANK);
            assertEquals(2_500, ledger.runAsService(MINT.id(), new Money.Burn(2_500)));
            nextDay();
        }
        assertEquals(
                (old.size() + 1L) * CoinLocator.BYTES, ledger.usage("coins").bytes());
        assertEquals(
                old,
                Lists.transform(
                        ledger.run(BOB.id(), new LedgerQueries.HoldingsOf(ALICE.id(), 1))
                                .coins(),
                        LedgerQueries.HeldCoin::id));
        ledger.transfer(ALICE.id(), Lists.transform(old, coin -> new Spend(coin, 0, BANK)))
                .orThrow();
        CoinId gone = new CoinId(1_500);
        assertEquals(
                "",
                ledger.run(BOB.id(), new LedgerQueries.TrailOf(gone, 0))
                        .reasonAgainst(gone, ledger.pure.ledger.roots()));
        assertTrue(
                ledger.transfer(BANK, List.of(new Spend(gone, 0, ALICE.id()))).is(LedgerStatus.COIN_RETIRED));
        assertTrue(ledger.send(MINT.id(), new Mint(5, 1, BANK, gone.serial())).is(LedgerStatus.SERIAL_ALREADY_MINTED));
    }

    @Test
    @Tag("full")
    void turnoverNeedsNoClockAndLeavesALevelState() {
        group.assumeHeap(8 << 20);
        assertLevel(60, day -> {
            ledger.mint(5_000, 4_000, BANK);
            ledger.runAsService(MINT.id(), new Money.Burn(20_000_000));
        });
    }

    @Test
    @Tag("nightly") // The test above is its short form.
    void tenYearsOfAllCommandsAreNeverRefusedAndLeaveALevelState() {
        group.assumeHeap(8 << 20);
        SplittableRandom random = new SplittableRandom(61);
        assertLevel(3_650, day -> {
            long amount = random.nextLong(100, 1_000_000_000);
            ledger.mint(amount, ALICE.id());
            ledger.runAsService(ALICE.id(), new Money.Refund(hold(ALICE, amount / 3)));
            EscrowId escrow = hold(ALICE, amount / 2);
            ledger.runAsService(ALICE.id(), new Money.ReleasePart(escrow, BANK, amount / 7));
            ledger.runAsService(ALICE.id(), new Money.Release(escrow));
            ledger.runAsService(ALICE.id(), new Money.Payout(ALICE.id(), amount / 5));
            ledger.run(ALICE.id(), new LedgerCommands.MergeCoins());
            ledger.run(ALICE.id(), new Money.Pay(BANK, ledger.pure.ledger.balance(ALICE.id())));
            assertEquals(amount, ledger.runAsService(MINT.id(), new Money.Burn(amount)));
            tradeANamedCoin();
            nextDay();
        });
    }

    private void tradeANamedCoin() {
        long coin = ledger.mint(10, 1, BOB.id());
        long deadline = ledger.pure.nowMicros() + 1;
        ledger.transfer(BOB.id(), List.of(spend(coin, 0, CAROL))).orThrow();
        ledger.run(
                CAROL.id(),
                new Money.Release(ledger.run(CAROL.id(), new OpenEscrow(List.of(spend(coin, 1, BOB)), deadline))));
        EscrowId reservation = ledger.run(BOB.id(), new OpenEscrow(List.of(spend(coin, 2, BOB)), deadline));
        ledger.run(
                CAROL.id(),
                new Redeem(PaymentSlip.sign(
                        ServiceHarness.groupId(),
                        BOB,
                        reservation.operation(),
                        List.of(spend(coin, 2, CAROL)),
                        deadline)));
        ledger.run(CAROL.id(), Retire.of(List.of(spend(coin, 3, CAROL))));
    }

    /** The last third of the days may reach a tenth more than the second. */
    private void assertLevel(int days, IntConsumer business) {
        long[] most = new long[3];
        for (int day = 0; day < days; day++) {
            business.accept(day);
            if (day % (days / 60) == 0) {
                most[3 * day / days] = Math.max(most[3 * day / days], ledger.pure.stateBytes());
            }
        }
        assertTrue(most[2] < most[1] + most[1] / 10, Arrays.toString(most));
    }

    private EscrowId hold(Identity payer, long amount) {
        return ledger.runAsService(payer.id(), new Money.Hold(BANK, amount, Duration.ofDays(1)))
                .escrow();
    }

    @Test
    void aFullTableStopsTheMintButNoPaymentAndAMergeFreesIt() {
        ledger.mint(1_000_000, BOB.id());
        fill("coins", LedgerStatus.LEDGER_FULL, i -> ledger.send(MINT.id(), new Mint(1, 32, ALICE.id())));
        ledger.run(BOB.id(), new Money.Pay(CAROL.id(), 888_888));
        ledger.run(ALICE.id(), new LedgerCommands.MergeCoins());
        ledger.mint(1, 2_000, ALICE.id());
    }

    @Test
    void newPayeesEndInARefusalThatSparesTheMintAndKnownKeys() {
        long coin = ledger.mint(1, 1, BOB.id());
        ledger.mint(1_000_000, ALICE.id());
        fill("participants", LedgerStatus.LEDGER_FULL, i -> ledger.send(ALICE.id(), new Money.Pay(key(i), 1)));
        List<Spend> toNewcomer = List.of(spend(coin, 0, CAROL));
        assertTrue(ledger.transfer(BOB.id(), toNewcomer).is(LedgerStatus.LEDGER_FULL));
        assertTrue(ledger.send(BOB.id(), new Commit(Trades.signed(Trades.paying(BOB, toNewcomer.get(0), 1))))
                .is(LedgerStatus.LEDGER_FULL));
        assertTrue(ledger.send(BOB.id(), new Money.Release(ledger.run(BOB.id(), new OpenEscrow(toNewcomer, 1))))
                .is(LedgerStatus.LEDGER_FULL));
        ledger.mint(1, CAROL.id());
        fill("participants", LedgerStatus.LEDGER_FULL, i -> ledger.send(MINT.id(), new MintAmount(1, key(-i))));
        ledger.run(ALICE.id(), new Money.Pay(BOB.id(), 1));
    }

    @Test
    void aPartyKeepsItsShareOfParticipantsAndItsStatements() {
        foundParties();
        ledger.mint(1_000, ALICE.id());
        ledger.mint(1_000, BOB.id());
        Payment early = ledger.run(BOB.id(), new Money.Pay(ALICE.id(), 1));
        fill("participants", LedgerStatus.LEDGER_FULL, i -> ledger.send(ALICE.id(), new Money.Pay(key(i), 1)));
        ledger.run(BOB.id(), new Money.Pay(key(-1), 1));
        ledger.run(ALICE.id(), new Money.Pay(CAROL.id(), 1)); // The key of a party needs no share.
        assertEquals(early, ledger.run(BOB.id(), new LedgerQueries.PaymentOf(early.number())));
    }

    @Test
    void aPartyThatSplitsItsMoneyLeavesTheOthersRoomForChange() {
        foundParties();
        ledger.mint(1L << 39, ALICE.id());
        ledger.mint(1_000_000_000, BOB.id());
        IntStream.range(0, 300).forEach(i -> ledger.send(ALICE.id(), new Money.Pay(key(i % 70), 888_888_888)));
        IntStream.range(0, 5).forEach(i -> ledger.run(BOB.id(), new Money.Pay(key(-i), 88_888_888)));
    }

    @Test
    void aPartyNeedsNoDepositWithinItsShareOfEscrowsAndReceipts() {
        foundParties();
        ledger.mint(1_000_000, ALICE.id());
        ledger.mint(1, BOB.id());
        ledger.mint(100_000_000, CAROL.id());
        JointTransaction early = Trades.signed(Trades.paying(BOB, spend(2, 0, BOB), 1));
        ledger.run(BOB.id(), new Commit(early));
        fill(
                "escrows",
                LedgerStatus.TOO_MANY_ESCROWS,
                i -> ledger.sendAsService(ALICE.id(), new Money.Hold(BANK, 1, Duration.ofDays(1))));
        fill(
                "receipts",
                LedgerStatus.TOO_MANY_RECEIPTS,
                i -> ledger.send(
                        ALICE.id(), new Commit(Trades.signed(Trades.issuing(Trades.TEA, CAROL, "lot " + i, 1)))));
        hold(BOB, 1);
        ledger.run(
                BOB.id(),
                new Commit(Trades.signed(Trades.issuing(new Goods(BOB.id(), "salt", 1, Trades.EXPIRY), CAROL, "", 1))));
        long coin = ledger.mint(1, 1, ALICE.id());
        IntStream.range(0, PLACES)
                .forEach(hop -> ledger.run(
                        ALICE.id(), new Commit(Trades.signed(Trades.paying(ALICE, spend(coin, hop, ALICE), 1)))));
        assertEquals(JointTransaction.Outcome.COMMITTED, ledger.run(BOB.id(), new LedgerQueries.OutcomeOf(early)));
    }

    @Test
    void aDepositBreaksALargeCoinInsteadOfLockingIt() {
        ledger.mint(1, PLACES / 2, BOB.id());
        IntStream.range(0, PLACES / 2).forEach(i -> hold(BOB, 1));
        ledger.mint(1_000_001, ALICE.id());
        hold(ALICE, 1);
        assertEquals(1_000_001 - (1_000_013 / 12 + 1), ledger.pure.ledger.balance(ALICE.id()));
    }
}
