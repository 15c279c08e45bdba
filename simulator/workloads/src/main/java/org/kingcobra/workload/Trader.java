package org.kingcobra.workload;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Reap;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Spend;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.workload.Size;

/**
 * A client that pays amounts, gives coins away and retires some. Sometimes it spends a coin that it no longer has. The mint issues
 * new coins.
 */
final class Trader extends ServiceUser {
    private static final int MINT = 0;
    private static final int FIRST_COINS = 3;

    /** Enough hops for one tile file of a simulated replica. */
    private static final int RESERVE_COINS = 64;

    /** Holds coins that never move. They push the others' hops into the tile store. */
    private static final ClientId RESERVE = new ClientId(Digest.ZERO.bytes());

    private static final List<Long> DENOMINATIONS = List.of(1L, 2L, 5L, 10L);

    private final ArrayDeque<Spend> coins = new ArrayDeque<>();
    private final List<Spend> spent = new ArrayList<>();
    private final List<Spend> toRetire = new ArrayList<>();
    private boolean waits;

    Trader(int me, List<ClientId> all, Size size, RandomStream random) {
        super(me, all, size, random);
    }

    @Override
    public List<RequestedOperation> next() {
        List<RequestedOperation> envelope = new ArrayList<>();
        if (waits || isDone()) {
            return envelope;
        }
        if (me == MINT && hasNotBegun()) {
            all.forEach(client -> add(envelope, mint(client, FIRST_COINS)));
            add(envelope, mint(RESERVE, 2 * RESERVE_COINS));
        }
        int count = 1 + random.below(size.together());
        while (envelope.size() < count && !isDone() && !waits) {
            if (me == MINT && random.below(12) == 0) {
                turnOver(envelope);
            } else {
                add(envelope, draw());
            }
        }
        return envelope;
    }

    /** Mints enough coins to fill a roll, and retires them next. The roll then leaves the heap, and later coins take its place. */
    private void turnOver(List<RequestedOperation> envelope) {
        Mint mint = new Mint(1, RESERVE_COINS, all.get(me));
        waits = true;
        ask(envelope, RequestedOperation.of(mint), reply -> {
            waits = false;
            NamedRequest.answer(mint, reply).value().ifPresent(minted -> {
                for (int i = 0; i < minted.count(); i++) {
                    toRetire.add(new Spend(new CoinId(minted.first().serial() + i), 0, all.get(me)));
                }
            });
        });
    }

    private void add(List<RequestedOperation> envelope, RequestedOperation command) {
        ask(envelope, command, waits ? this::readHoldings : reply -> {});
    }

    private RequestedOperation draw() {
        if (!toRetire.isEmpty()) {
            Retire retire = Retire.of(toRetire);
            spent.add(random.pick(toRetire));
            toRetire.clear();
            return RequestedOperation.of(retire);
        }
        int what = random.below(22);
        if (what >= 16) {
            return byAmount();
        }
        if (what == 0 && !spent.isEmpty()) { // an attempt to spend a coin twice, or a coin that now has another holder
            Spend gone = random.pick(spent);
            return spend(gone.coin(), gone.hop() + random.below(2));
        }
        if (what == 1) {
            return RequestedOperation.of(new Reap());
        }
        if (what == 2) {
            return RequestedOperation.of(
                    spent.isEmpty()
                            ? new TotalSupply()
                            : new TrailOf(random.pick(spent).coin(), 0));
        }
        if (what <= 4 && me == MINT) {
            return what == 3 ? mint(RESERVE, RESERVE_COINS) : mint(random.pick(all), 1);
        }
        if (coins.isEmpty()) {
            waits = true;
            return RequestedOperation.of(holdings());
        }
        Spend coin = coins.remove();
        return what <= 6 ? RequestedOperation.of(Retire.of(List.of(coin))) : spend(coin.coin(), coin.hop());
    }

    private RequestedOperation byAmount() {
        return switch (random.below(6)) {
            case 0 -> RequestedOperation.of(new LedgerQueries.StatementOf(all.get(me), random.below(8)));
            case 1 -> RequestedOperation.of(new LedgerCommands.MergeCoins());
            case 2 ->
                RequestedOperation.of(
                        me == MINT
                                ? new LedgerCommands.MintAmount(1L + random.below(1 << 30), random.pick(all))
                                : new Money.Pay(random.pick(all), 1L + random.below(1 << 28)));
            default ->
                RequestedOperation.of(
                        new Money.Pay(random.pick(all), 1L + random.below(9), "bill " + random.below(100)));
        };
    }

    private RequestedOperation mint(ClientId receiver, int count) {
        return RequestedOperation.of(new Mint(random.pick(DENOMINATIONS), count, receiver));
    }

    private RequestedOperation spend(CoinId coin, int hop) {
        Spend spend = new Spend(coin, hop, random.pick(all));
        spent.add(spend);
        return new RequestedOperation(Ledger.TAG, LedgerCommands.transferBatch(List.of(spend)));
    }

    private HoldingsOf holdings() {
        return new HoldingsOf(all.get(me), 1);
    }

    private void readHoldings(Reply reply) {
        waits = false;
        NamedRequest.answer(holdings(), reply).value().stream()
                .flatMap(page -> page.coins().stream())
                .forEach(coin -> coins.add(new Spend(coin.id(), coin.hop(), all.get(me))));
    }
}
