package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.HOUR;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.SHOP;
import static org.kingcobra.mac.Cast.key;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;
import org.kingcobra.mac.Money.Grant;
import org.kingcobra.mac.Money.Hold;
import org.kingcobra.mac.Money.Pay;
import org.kingcobra.mac.Money.PayFor;
import org.kingcobra.mac.Money.Release;

class LargeLedgerTest {
    private final Cast cast = new Cast(CONFIGURATION);

    @Test
    void paymentsAreNeverRefusedAndTheStateStopsGrowing() {
        payAtRandom(600, 5);
    }

    @Test
    @Tag("nightly")
    void aMillionPaymentsAreNeverRefusedAndTheStateStopsGrowing() {
        payAtRandom(1_000_000, 1_000);
    }

    @Test
    void aSmallHoldLocksOnlyItsAmountAmongOpenHolds() {
        holdAtOnce(300);
    }

    @Test
    @Tag("nightly")
    void twoHundredThousandHoldsAreOpenAtOnce() {
        holdAtOnce(200_000);
    }

    private void payAtRandom(int payments, int accounts) {
        long limit = accounts * (16L << 10);
        cast.storage().limitTo(limit);
        cast.done(MINT, new Grant(SHOP, true));
        IntStream.range(0, accounts).forEach(i -> cast.call(MINT, new MintAmount(1_000_000, key(i))));
        Random random = new Random(1);
        List<Long> bytes = new ArrayList<>();
        for (int third = 0; third < 3; third++) {
            cast.repeat(
                    ALICE,
                    payments / 3 + 1,
                    (call, i) -> call.call(new PayFor(
                            key(random.nextInt(accounts)),
                            new Pay(key(random.nextInt(accounts)), 1 + random.nextInt(1_000)))));
            bytes.add(cast.storage().usedBytes());
        }
        assertTrue(Collections.max(bytes) < Math.min(limit, bytes.get(0) + limit / 20), bytes::toString);
    }

    private void holdAtOnce(int holds) {
        cast.fund(ALICE, holds);
        cast.fund(BOB, 30_000);
        cast.repeat(ALICE, holds, (call, i) -> call.call(new Hold(CAROL.id(), 1)));
        cast.viaShop(BOB, new Hold(CAROL.id(), 10));
        cast.assertBalances(0, 29_990, 0);

        cast.repeat(CAROL, holds / 2, (call, i) -> call.call(new Release(new EscrowId(SHOP, 2L * i + 1))));
        cast.done(MINT, new RefundEscrows(SHOP, 1, Long.MAX_VALUE));
        cast.harness.advance(HOUR.plus(HOUR));
        cast.assertBalances(holds / 2, 30_000, holds / 2);
    }
}
