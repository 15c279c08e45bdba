package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** An account's coins equal a sorted set, and keep the bytes that all releases have stored. */
class FreeCoinsProperties {
    @Property(tries = 200)
    void theCoinsEqualASortedSetAlsoAfterPacking(@ForAll Random random) {
        TreeSet<Coin> model =
                new TreeSet<>(Comparator.comparingLong(Coin::value).thenComparingLong(Coin::serial));
        FreeCoins coins = FreeCoins.NONE;
        for (int step = 0; step < 100; step++) {
            Coin coin = new Coin(1L << random.nextInt(63), 1, 1L + (random.nextLong(3) << (50 * random.nextInt(2))));
            FreeCoins before = coins;
            assertEquals(model.contains(coin), coins.has(coin));
            if (model.add(coin)) {
                assertThrows(IllegalStateException.class, () -> before.without(coin));
                coins = coins.with(coin);
            } else {
                assertThrows(IllegalStateException.class, () -> before.with(coin));
                model.remove(coin);
                coins = coins.without(coin);
            }
            assertFalse(coins.has(new Coin(coin.serial(), 2, coin.value())));
            for (FreeCoins each : List.of(coins, FreeCoins.unpack(coins.pack()))) {
                assertEquals(List.copyOf(model), each);
                assertEquals(Coin.valueOf(List.copyOf(model)), each.value());
            }
        }
    }

    @Example
    void eachCoinIsThreeVarints() {
        FreeCoins coins = FreeCoins.NONE.with(new Coin(7, 1, 300)).with(new Coin(128, 0, 5));

        assertEquals(ByteString.fromHex("800100050701ac02"), coins.pack());
    }
}
