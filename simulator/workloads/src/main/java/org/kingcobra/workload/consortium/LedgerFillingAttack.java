package org.kingcobra.workload.consortium;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.MergeCoins;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerQueries.HeldCoin;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Spend;
import org.kingcobra.sim.random.RandomStream;

/** A rich key of the hostile party, which fills the ledger's tables. No model follows its money. */
record LedgerFillingAttack(CommerceClients merchants, Identity key, RandomStream random) {
    private static final int ROLL_COINS = 32;

    /** Takes as many cents as the mint can issue, and leaves one in each roll. Then it opens the last rolls with change. */
    void pinRolls(ClientId victim) {
        GroupUnderTest testedGroup = merchants.testedGroup();
        long taken = testedGroup.bytesOf("coins") / Commerce.ROLL_BYTES;
        int rolls = (int) (Commerce.ROLLS * 7 / 8 - taken);
        merchants.govern(new Mint(1, rolls * ROLL_COINS, key.id()));
        List<HeldCoin> pins = pins();
        if (random.below(2) == 0) {
            for (int size = pins.size(); size > 0; size /= 2) {
                lock(pins.subList(size / 2, size));
            }
        }
        ClientId keeper = random.pick(List.of(victim, testedGroup.newKey().id()));
        giveAway(pins(), keeper);
        boolean merges = random.below(4) > 0;
        while (merges) {
            merges = merchants.send(key, new MergeCoins()).value().orElse(0) > 0;
        }
        for (int i = random.below(6); i > 0; i--) {
            merchants.send(key, new Money.Pay(key.id(), 1));
            giveAway(pins(), keeper);
        }
    }

    /** Opens escrows until the ledger refuses one. */
    void fillEscrows() {
        merchants.govern(new Mint(1, Commerce.FEW_ESCROWS, key.id()));
        Iterator<HeldCoin> cents = cents().limit(Commerce.FEW_ESCROWS).iterator();
        boolean isAdmitted = true;
        while (isAdmitted && cents.hasNext()) {
            isAdmitted = lock(List.of(cents.next()));
        }
    }

    /** Pays a cent each to more made-up keys than the ledger has places. */
    void fillParticipants() {
        merchants.govern(new Mint(1, 2 * Commerce.ROLLS, key.id()));
        ByteString transfers = LedgerCommands.transferBatch(cents().limit(2L * Commerce.ROLLS)
                .map(coin -> new Spend(
                        coin.id(),
                        coin.hop(),
                        new ClientId(
                                Digest.hasher().add(random.nextLong()).digest().bytes())))
                .toList());
        merchants.call(key, Ledger.TAG, merchants.oracle().announce(transfers, "payments to made-up keys"));
    }

    private Stream<HeldCoin> cents() {
        return merchants.testedGroup().read(new HoldingsOf(key.id(), 0)).coins().stream()
                .filter(coin -> coin.denomination() == 1);
    }

    /** One cent of each roll. */
    private List<HeldCoin> pins() {
        Map<Long, HeldCoin> byRoll = new TreeMap<>();
        cents().forEach(coin -> byRoll.put((coin.id().serial() - 1) / ROLL_COINS, coin));
        return List.copyOf(byRoll.values());
    }

    private boolean lock(List<HeldCoin> coins) {
        return merchants
                .send(
                        key,
                        new OpenEscrow(
                                spends(coins, key.id()),
                                merchants.testedGroup().state().agreedTimeMicros() + ModelSales.DAY_MICROS))
                .isDone();
    }

    private void giveAway(List<HeldCoin> coins, ClientId receiver) {
        ByteString transfer = LedgerCommands.transfer(spends(coins, receiver));
        merchants.call(
                key,
                Ledger.TAG,
                merchants.oracle().announce(transfer, new CommerceOracle.Dust(receiver, coins.size())));
    }

    private static List<Spend> spends(List<HeldCoin> coins, ClientId receiver) {
        return Lists.transform(coins, coin -> new Spend(coin.id(), coin.hop(), receiver));
    }
}
