package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.spend;
import static org.kingcobra.mac.MeteredLedger.key;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;

/** The cost of a payment depends on the digits of its amount, and on nobody else's coins. */
class AnyAmountTest {
    private static final long CAP = 1_000_000_000_000L;
    private static final ClientId PAYER = key(1);
    private static final ClientId PAYEE = key(2);

    private MeteredLedger ledger = withCap(CAP);

    private static MeteredLedger withCap(long cap) {
        return new MeteredLedger(LedgerConfiguration.defaults(MINT.id(), cap), Journal.PAGE_BYTES);
    }

    private void pay(ClientId from, ClientId to, long amount) {
        long before = ledger.hops();
        ledger.run(from, new Money.Pay(to, amount));
        long hops = ledger.hops() - before;
        assertTrue(hops <= 100, () -> amount + " took " + hops + " hops");
    }

    private long balance(ClientId key) {
        return ledger.pure.ledger.balance(key);
    }

    @Test
    void theWholeSupplyIsMintedHeldAndPaid() {
        for (long cap : new long[] {9_999, 100_000_000, CAP, CAP - 1, 1L << 53}) {
            ledger = withCap(cap);
            assertTrue(ledger.send(PAYER, new MintAmount(1, PAYER)).is(LedgerStatus.NOT_THE_MINT));
            assertTrue(ledger.send(MINT.id(), new MintAmount(0, PAYER)).is(LedgerStatus.AMOUNT_NOT_POSITIVE));
            ledger.mint(cap, PAYER);
            assertTrue(ledger.send(MINT.id(), new MintAmount(1, PAYER)).is(LedgerStatus.SUPPLY_CAP_EXCEEDED));
            pay(PAYER, PAYEE, cap / 9 * 8);
            pay(PAYER, PAYEE, balance(PAYER));
            Money.Held held = ledger.runAsService(PAYEE, new Money.Hold(PAYER, cap, Duration.ofDays(1)));
            ledger.runAsService(PAYEE, new Money.Release(held.escrow()));
            pay(PAYER, PAYEE, cap);
            assertEquals(List.of(), ledger.pure.ledger.audit());
        }
    }

    @Test
    void theLargestSupplyOverflowsNoSum() {
        ledger = withCap(Long.MAX_VALUE);
        ledger.mint(Long.MAX_VALUE, PAYER);
        ledger.transfer(
                        PAYER,
                        IntStream.range(0, 2_000)
                                .mapToObj(i -> new Spend(new CoinId(1L + i % 1_000), i / 1_000, PAYER))
                                .toList())
                .orThrow();
        ledger.run(PAYER, new Money.Pay(PAYEE, Long.MAX_VALUE - 1));
        assertEquals(List.of(), ledger.pure.ledger.audit());
    }

    @Test
    void aMintByAmountAvoidsNeitherProofOfWorkNorTheDenominations() {
        LedgerConfiguration tens = new LedgerConfiguration(MINT.id(), CAP, List.of(10L));
        assertTrue(new PureLedger(tens, TransferRule::new)
                .execute(MINT.id(), new MintAmount(15, PAYER))
                .is(LedgerStatus.DENOMINATION_UNKNOWN));
        assertTrue(new PureLedger(tens.with(new ProofOfWork(1)), TransferRule::new)
                .execute(MINT.id(), new MintAmount(10, PAYER))
                .is(LedgerStatus.WORK_NOT_PROVED));
    }

    @Test
    void noPaymentWritesMoreThanAHundredHops() {
        trade(200);
    }

    @Test
    @Tag("nightly")
    void noPaymentOfALongTradeWritesMoreThanAHundredHops() {
        trade(20_000);
    }

    private void trade(int payments) {
        SplittableRandom random = new SplittableRandom(61);
        long each = CAP / payments / 9 * 8;
        IntStream.range(0, payments).forEach(i -> ledger.mint(each, PAYER));
        IntStream.range(1, payments).forEach(i -> pay(PAYER, PAYEE, each));
        List<Money.Held> holds = IntStream.range(0, 50)
                .mapToObj(i -> ledger.runAsService(PAYEE, new Money.Hold(PAYER, each, Duration.ofDays(1))))
                .toList();
        holds.forEach(held -> ledger.runAsService(PAYEE, new Money.Refund(held.escrow())));
        pay(PAYEE, PAYER, balance(PAYEE) - 1);
        for (int i = 0; i < payments; i++) {
            ledger.pure.advanceTo(MINT.id(), i * 10_000_000L);
            ClientId from = key(random.nextInt(4));
            if (balance(from) > 0) {
                pay(from, key(random.nextInt(4)), 1 + random.nextLong(balance(from)));
            }
        }
        assertEquals(List.of(), ledger.pure.ledger.audit());
    }

    @Test
    void noPaymentScansTheCoinsOfOthers() {
        assertEquals(stepsAmong(300), stepsAmong(10_000), 200.0, "a scan of the further coins takes 12,000 steps");
    }

    /** The payer's coins come from the mint, by transfer, by release and by refund, with others between them. */
    private double stepsAmong(int others) {
        ledger = withCap(CAP);
        for (int i = 0; i < 40; i++) {
            List<Spend> spend = List.of(new Spend(new CoinId(ledger.mint(1, others, PAYEE)), 0, PAYER));
            switch (i % 4) {
                case 0 -> ledger.mint(1, 1, PAYER);
                case 1 -> ledger.transfer(PAYEE, spend).orThrow();
                case 2 -> ledger.run(PAYEE, new Money.Release(ledger.run(PAYEE, new OpenEscrow(spend, 1))));
                default -> {
                    Spend own = new Spend(new CoinId(ledger.mint(1, 1, PAYER)), 0, PAYEE);
                    ledger.run(PAYEE, new Money.Refund(ledger.run(PAYER, new OpenEscrow(List.of(own), 1))));
                }
            }
        }
        ledger.run(PAYER, new Money.Pay(key(3), 40));
        return (double) ledger.steps;
    }

    @Test
    void hundredsOfScatteredCoinsAreAllFound() {
        ledger.mint(1, 3_000, PAYEE);
        List<Spend> spends = IntStream.range(0, 1_000)
                .mapToObj(i -> new Spend(new CoinId(1L + i * 7 % 1_000 * 3L), 0, PAYER))
                .toList();
        ledger.transfer(PAYEE, spends.subList(0, 500)).orThrow();
        ledger.run(PAYER, new Money.Pay(key(3), 500));
        spends.subList(500, 1_000)
                .forEach(spend -> ledger.transfer(PAYEE, List.of(spend)).orThrow());
        for (int i = 0; i < 5; i++) {
            assertEquals(List.of(), ledger.pure.ledger.audit());
            ledger.run(PAYER, new Money.Pay(key(3), 100));
        }
    }
}
