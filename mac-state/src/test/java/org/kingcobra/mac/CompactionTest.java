package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.MeteredLedger.key;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Accounts;
import org.kingcobra.mac.LedgerQueries.HeldCoin;
import org.kingcobra.mac.internal.ledger.CoinLocator;

/** A hostile party tries to keep a coin alive in every roll, while another party pays it. */
class CompactionTest {
    private static final ClientId PAYER = Cast.ALICE.id();
    private static final ClientId HOSTILE = Cast.BOB.id();
    private static final long DAY_MICROS = 86_400_000_000L;

    enum Pin {
        WITH_AN_UNOWNED_KEY,
        WITH_MANY_KEYS,
        WITH_THE_PAYER,
        WITH_A_SERVICE,
        IN_ESCROW,
        ALL_COINS_WITH_MANY_KEYS
    }

    private final MeteredLedger ledger =
            new MeteredLedger(LedgerConfiguration.defaults(Cast.MINT.id(), 1L << 40), 4_096);
    private final SplittableRandom random = new SplittableRandom(5);
    private final Set<Long> pinned = new TreeSet<>();

    @Test
    void rollsPinnedWithManyKeysStopNoPayment() {
        attack(Pin.WITH_MANY_KEYS, 4, 64, 100);
    }

    @ParameterizedTest
    @EnumSource(names = "WITH_MANY_KEYS", mode = EnumSource.Mode.EXCLUDE)
    @Tag("full")
    void pinnedRollsStopNoPaymentAmongFourParties(Pin pin) {
        attack(pin, 4, 64, 100);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("nightly")
    void pinnedRollsStopNoPaymentAmongSevenParties(Pin pin) {
        attack(pin, 7, 400, 1_000);
    }

    @Test
    void timeAloneEmptiesTheSparseRollsOfACrowdedTable() {
        for (int roll = 0; roll < 48; roll++) {
            ledger.mint(1, 1, key(roll));
            ledger.mint(1, CoinLocator.COINS - 1, Money.account(Listener.TAG));
            ledger.runAsService(PAYER, new Money.Burn(CoinLocator.COINS - 1));
        }
        ledger.pure.journal.storage().assumeHeap(8L * 64 * CoinLocator.BYTES);
        ledger.pure.advanceTo(PAYER, DAY_MICROS);
        assertEquals(32L * CoinLocator.BYTES, ledger.usage("coins").bytes());
        assertEquals(List.of(), ledger.pure.restored().ledger.audit());
    }

    /** Compaction runs before the due work of a clock reading, while the coins are still locked. */
    @Test
    void theAdvanceAfterARefundEmptiesTheRollsThatItHasUnlocked() {
        for (int roll = 0; roll < 48; roll++) {
            ledger.mint(1, 1, HOSTILE);
            Spend spend = new Spend(new CoinId(CoinLocator.firstSerial(roll)), 0, PAYER);
            ledger.run(HOSTILE, new LedgerCommands.OpenEscrow(List.of(spend), ledger.pure.nowMicros() + DAY_MICROS));
            ledger.mint(1, CoinLocator.COINS - 1, Money.account(Listener.TAG));
            ledger.runAsService(PAYER, new Money.Burn(CoinLocator.COINS - 1));
        }
        ledger.pure.journal.storage().assumeHeap(8L * 64 * CoinLocator.BYTES);
        ledger.pure.advanceTo(PAYER, 2 * DAY_MICROS);
        assertEquals(48, ledger.pure.ledger.balance(HOSTILE));
        assertEquals(48L * CoinLocator.BYTES, ledger.usage("coins").bytes());
        ledger.pure.advanceTo(PAYER, 2 * DAY_MICROS + 1);
        assertEquals(32L * CoinLocator.BYTES, ledger.usage("coins").bytes());
    }

    /** Transferred coins are not listed, so the four rolls of one request rarely hold two that can be merged. */
    @Test
    @Tag("full")
    void timeAloneMakesRoomInATableThatIsFullOfTransferredDust() {
        int rolls = 256;
        int count = rolls * CoinLocator.COINS - 1;
        ledger.mint(1_000_000_000, PAYER);
        for (int i = 0; i < count; i++) {
            ledger.mint(1, 1, key(i % 400));
        }
        ledger.pure.journal.storage().assumeHeap(8L * rolls * CoinLocator.BYTES);
        Money.Pay pay = new Money.Pay(key(0), 123_456_789);
        for (int second = 1; second <= 10; second++) {
            ledger.pure.advanceTo(PAYER, DAY_MICROS + second * 1_000_000L);
        }
        ledger.run(PAYER, pay);
        assertEquals(List.of(), ledger.pure.restored().ledger.audit());
    }

    private void attack(Pin pin, int parties, int rolls, int roundsPerTick) {
        ledger.pure.journal.storage().assumeHeap(8L * rolls * CoinLocator.BYTES);
        ledger.pure.journal.storage().shareAmong(new Accounts() {
            @Override
            public ClientId of(ClientId key) {
                return key.equals(PAYER) ? Money.account(101) : key.equals(HOSTILE) ? Money.account(102) : key;
            }

            @Override
            public int partyCount() {
                return parties;
            }
        });
        ledger.mint(1L << 39, PAYER);
        for (int round = 0; pinned.size() < 2 * rolls; round++) {
            assertTrue(round < 100 * rolls, "the attack has reached only " + pinned.size() + " rolls");
            ledger.run(PAYER, new Money.Pay(HOSTILE, random.nextLong(1, 100_000_000)));
            pinNewRolls(pin, rolls);
            if (round % roundsPerTick == 0) {
                ledger.pure.advanceTo(Cast.MINT.id(), ledger.pure.nowMicros() + 120_000_000);
            }
        }
        ledger.mint(1, PAYER);
        ledger.runAsService(PAYER, new Money.Hold(HOSTILE, 1, Duration.ofDays(1)));
        assertEquals(List.of(), ledger.pure.restored().ledger.audit());
    }

    /** The hostile party's own commands may be refused. It retires its other coins, so that the payer needs new ones. */
    private void pinNewRolls(Pin pin, int rolls) {
        for (HeldCoin coin :
                ledger.run(HOSTILE, new LedgerQueries.HoldingsOf(HOSTILE, 1)).coins()) {
            ClientId receiver = switch (pin) {
                case WITH_MANY_KEYS, ALL_COINS_WITH_MANY_KEYS -> key(random.nextInt(rolls));
                case WITH_THE_PAYER -> PAYER;
                case WITH_A_SERVICE -> Money.account(Listener.TAG);
                case WITH_AN_UNOWNED_KEY, IN_ESCROW -> key(0);
            };
            List<Spend> spend = List.of(new Spend(coin.id(), coin.hop(), receiver));
            if (!pinned.add(CoinLocator.of(coin.id().serial())) && pin != Pin.ALL_COINS_WITH_MANY_KEYS) {
                ledger.send(HOSTILE, LedgerCommands.Retire.of(spend));
            } else if (pin == Pin.IN_ESCROW) {
                ledger.send(HOSTILE, new LedgerCommands.OpenEscrow(spend, ledger.pure.nowMicros() + 30 * DAY_MICROS));
            } else {
                ledger.transfer(HOSTILE, spend);
            }
        }
    }
}
