package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.spend;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Reap;
import org.kingcobra.mac.LedgerCommands.Retire;

class MintTest {
    private final Cast cast = Cast.withThreeCoins();

    @Test
    void serialNumbersAreConsecutive() {
        assertEquals(3, cast.ledger().supply().minted() / 40);
        cast.done(MINT, new Mint(1, 5, BOB.id(), 4));
        assertEquals(1, cast.ledger().value(new CoinId(8)));
        assertEquals(0, cast.ledger().value(new CoinId(9)));
    }

    @Test
    void onlyTheMintMints() {
        cast.refused(LedgerStatus.NOT_THE_MINT, ALICE, new Mint(7, 0, ALICE.id(), 99));
    }

    @Test
    void noCoinsOrTooManyAreRefused() {
        cast.refused(LedgerStatus.COIN_COUNT_OUT_OF_RANGE, MINT, new Mint(7, 0, ALICE.id()));
        cast.refused(LedgerStatus.COIN_COUNT_OUT_OF_RANGE, MINT, new Mint(1, Minting.COINS_MAX + 1, ALICE.id()));
    }

    @Test
    void aDenominationThatTheLedgerWasNotBootstrappedWithIsRefused() {
        cast.refused(LedgerStatus.DENOMINATION_UNKNOWN, MINT, new Mint(7, 1, ALICE.id(), 1));
    }

    @Test
    void aSerialNumberIsNeverGivenTwiceNotEvenThatOfAReapedCoin() {
        cast.done(ALICE, Retire.of(List.of(spend(1, 0, ALICE))));
        cast.done(BOB, new Reap());
        cast.refused(LedgerStatus.SERIAL_ALREADY_MINTED, MINT, new Mint(10, 1, ALICE.id(), 1));
    }

    @Test
    void theReaperRunsAutomaticallyWithinItsInterval() {
        cast.harness.advanceTo(1);
        cast.done(ALICE, Retire.of(List.of(Cast.spend(1, 0, ALICE))));
        assertEquals(0, cast.ledger().supply().reaped());
        cast.harness.advanceTo(1 + CoinReaper.INTERVAL_MICROS);
        assertEquals(10, cast.ledger().supply().reaped());
    }

    @Test
    void serialNumbersCannotBeSkipped() {
        cast.refused(LedgerStatus.SERIAL_NOT_NEXT, MINT, new Mint(10, 1, ALICE.id(), 5));
    }

    @Test
    void aCapBelowTheSupplyStopsTheMintAndTakesNoCoin() {
        Cast small = new Cast(ServiceHarness.with(Ledger.mount(new LedgerConfiguration(MINT.id(), 20, List.of(10L)))));
        setSupplyCap(small, "30");
        small.done(MINT, new Mint(10, 3, ALICE.id()));
        setSupplyCap(small, "20");
        assertEquals(new Supply(30, 30, 30, 0, 0, 0), small.ledger().supply());
        assertEquals(List.of(), small.ledger().audit());
        small.done(ALICE, Retire.of(List.of(spend(2, 0, ALICE))));
        small.refused(LedgerStatus.SUPPLY_CAP_EXCEEDED, MINT, new Mint(10, 1, ALICE.id()));
        small.done(ALICE, Retire.of(List.of(spend(3, 0, ALICE))));
        small.done(MINT, new Mint(10, 1, ALICE.id()));
    }

    private static void setSupplyCap(Cast cast, String cap) {
        cast.harness
                .execute(
                        ServiceHarness.identity("replica 0"),
                        CoreCommands.TAG,
                        CoreCommands.changeSetting("supplyCap", cap))
                .orThrow();
    }

    @Test
    void theSupplyCapHoldsUntilCoinsAreRetired() {
        LedgerConfiguration capped = new LedgerConfiguration(MINT.id(), 30, List.of(10L));
        Cast small = new Cast(ServiceHarness.with(Ledger.mount(capped)));
        small.done(MINT, new Mint(10, 3, ALICE.id()));
        small.refused(LedgerStatus.SUPPLY_CAP_EXCEEDED, MINT, new Mint(10, 1, ALICE.id()));
        small.done(ALICE, Retire.of(List.of(spend(2, 0, ALICE))));
        small.done(MINT, new Mint(10, 1, ALICE.id(), 4));
    }

    @Test
    void aSupplyThatWouldOverflowIsRefused() {
        long most = LedgerConfiguration.DENOMINATION_MAX;
        LedgerConfiguration huge = new LedgerConfiguration(MINT.id(), Long.MAX_VALUE, List.of(most));
        Cast rich = new Cast(ServiceHarness.with(Ledger.mount(huge)));
        rich.refused(
                LedgerStatus.SUPPLY_CAP_EXCEEDED, MINT, new Mint(most, JointTransaction.COINS_MAX + 1, ALICE.id()));
        rich.done(MINT, new Mint(most, JointTransaction.COINS_MAX, ALICE.id()));
    }

    @Test
    void invalidConfigurationsAreRejected() {
        assertThrows(IllegalArgumentException.class, () -> new LedgerConfiguration(MINT.id(), 0, List.of(1L)));
        assertThrows(IllegalArgumentException.class, () -> new LedgerConfiguration(MINT.id(), 1, List.of()));
        assertThrows(IllegalArgumentException.class, () -> new LedgerConfiguration(MINT.id(), 1, List.of(0L)));
        assertThrows(IllegalArgumentException.class, () -> new LedgerConfiguration(MINT.id(), 1, List.of(2L, 2L)));
        List<Long> tooLarge = List.of(1L, LedgerConfiguration.DENOMINATION_MAX + 1);
        assertThrows(IllegalArgumentException.class, () -> new LedgerConfiguration(MINT.id(), 1, tooLarge));
    }

    @Test
    void differentConfigurationsGiveDifferentRoots() {
        var other = ServiceHarness.with(Ledger.mount(new LedgerConfiguration(BOB.id(), 30, List.of(10L))));
        var one = ServiceHarness.with(Ledger.mount(new LedgerConfiguration(MINT.id(), 30, List.of(10L))));
        assertEquals(false, one.stateRoots().equals(other.stateRoots()));
    }

    @Test
    void theUuidLeadsBackToTheCoin() {
        UUID uuid = new CoinId(5).uuid(MINT.id());
        assertEquals(8, uuid.version());
        assertEquals(2, uuid.variant());
        assertEquals(new CoinId(5), CoinId.of(uuid, MINT.id()));
        assertThrows(IllegalArgumentException.class, () -> CoinId.of(uuid, BOB.id()));
    }
}
