package org.kingcobra.workload.ledger;

import com.google.common.collect.Lists;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.LedgerCommands.CoinAt;
import org.kingcobra.mac.Spend;
import org.kingcobra.sim.random.RandomStream;

/** Random arguments. Most are valid, and the others lie just beyond a rule. */
final class LedgerArguments {
    private final ModelCoins coins;
    private final RandomStream random;

    LedgerArguments(ModelCoins coins, RandomStream random) {
        this.coins = coins;
        this.random = random;
    }

    boolean isOneIn(int cases) {
        return random.below(cases) == 0;
    }

    /** The number, and sometimes a neighbour that is not negative. */
    long near(long number) {
        return Math.max(0, number + random.pick(List.of(-1, 0, 0, 1)));
    }

    private List<Identity> senders() {
        return coins.keys.signers.stream()
                .filter(key -> !coins.keys.isRevoked(key.id()))
                .toList();
    }

    Identity sender() {
        return random.pick(senders());
    }

    /** The key whose turn it is, and sometimes another. */
    Identity mostly(ClientId key) {
        return senders().stream()
                .filter(each -> each.id().equals(key) && !isOneIn(8))
                .findFirst()
                .orElseGet(this::sender);
    }

    ClientId signer() {
        return random.pick(coins.keys.signers).id();
    }

    ClientId receiver() {
        if (!isOneIn(10)) {
            return isOneIn(6) ? LedgerCallerService.ACCOUNT : signer();
        }
        ClientId fresh = coins.group.newKey().id();
        if (coins.keys.partyCount() > 0 && !isOneIn(4)) {
            coins.keys.claim(coins.keys.accountOf(sender().id()), fresh);
        }
        return fresh;
    }

    long amount(long available) {
        return switch (random.below(12)) {
            case 0 -> near(available);
            case 1 -> random.below(3) - 1;
            default -> 1 + random.below((int) Math.min(available / 2 + 1, random.pick(List.of(10, 100, 2_000))));
        };
    }

    CoinId coin() {
        return new CoinId(
                isOneIn(6) ? Math.max(1, near(coins.pieces.size())) : 1 + random.below(coins.pieces.size() + 1));
    }

    long deadlineMicros() {
        long longest = random.pick(List.of(coins.setup.budget().escrowMicros(), 2 * LedgerSetup.DAY_MICROS));
        return switch (random.below(20)) {
            case 0 -> near(coins.nowMicros());
            case 1 -> near(coins.periodEndsMicros() + longest);
            case 2 -> near(coins.nowMicros() + longest);
            default -> coins.nowMicros() + (1 + random.below(200)) * LedgerSetup.SECOND_MICROS;
        };
    }

    Duration timeout() {
        return Duration.of(deadlineMicros() - coins.nowMicros(), ChronoUnit.MICROS);
    }

    /** One spend or more, of which one may be stale, early, repeated or of another holder. */
    List<Spend> spends(ClientId payer, Supplier<ClientId> receivers) {
        List<ModelCoins.Piece> free = coins.free(payer);
        List<Spend> spends = new ArrayList<>();
        int count = 1 + random.below(isOneIn(8) ? 400 : 3);
        int stride = 1 + random.below(2);
        for (int at = random.below(Math.max(1, free.size() - count + 1));
                at < free.size() && spends.size() < count;
                at += stride) {
            spends.add(coins.spendNow(free.get(at).serial(), receivers.get()));
        }
        if (spends.isEmpty() || isOneIn(5)) {
            CoinId coin = spends.isEmpty() || !isOneIn(3)
                    ? coin()
                    : random.pick(spends).coin();
            Spend odd = coins.spendNow(coin.serial(), receivers.get());
            spends.add(random.below(spends.size() + 1), new Spend(coin, (int) near(odd.hop()), odd.receiver()));
        }
        return spends;
    }

    List<CoinAt> coinsAt(ClientId payer) {
        return spends(payer, () -> payer).stream()
                .map(spend -> new CoinAt(spend.coin().serial(), spend.hop()))
                .toList();
    }

    List<CoinId> coinIds(ClientId payer) {
        return isOneIn(16) ? List.of() : Lists.transform(spends(payer, () -> payer), Spend::coin);
    }

    /** Mostly one of the newest elements. */
    <T> Optional<T> recent(Collection<T> all) {
        return all.stream()
                .skip(Math.max(0, all.size() - 1 - random.below(isOneIn(3) ? 30 : 3)))
                .findFirst();
    }
}
