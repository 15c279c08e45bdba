package org.kingcobra.bench.ledger;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.LedgerConfiguration;

/** The clients of a load of transfers. A transfer is one {@code long}, so that the load generator costs little. */
public final class CoinHolders {
    private static final Identity MINT = Identities.wellKnown("bench mint");
    private static final int MINTED_TOGETHER = 100_000;

    private final List<Client> clients;
    private final ClientId[] ids;
    private final int coins;

    /** Mints coins from serial number 1 on, an equal share for each of at most 512 people. */
    public CoinHolders(Function<Identity, Client> connect, int people, int coins) {
        this.clients = Stream.generate(() -> connect.apply(Identities.generate()))
                .limit(people)
                .toList();
        this.ids = clients.stream().map(Client::id).toArray(ClientId[]::new);
        this.coins = coins;
        try (Client mint = connect.apply(MINT)) {
            for (int person = 0; person < people; person++) {
                issue(mint, person);
            }
        }
    }

    private void issue(Client mint, int person) {
        int end = firstCoin(person + 1);
        for (int coin = firstCoin(person); coin < end; coin += MINTED_TOGETHER) {
            Answer<Minted> reply = mint.submit(new Mint(1, Math.min(MINTED_TOGETHER, end - coin), ids[person], coin))
                    .join();
            if (!reply.isDone()) {
                throw new LoadFailedException("the ledger refused to mint with status " + reply.status());
            }
        }
    }

    public static Mount ledger() {
        return Ledger.mount(LedgerConfiguration.defaults(MINT.id(), Long.MAX_VALUE));
    }

    /** The start of a person's share of the minted coins. */
    public int firstCoin(int person) {
        return RandomTransfers.firstCoin(person, ids.length, coins);
    }

    /** Submits one command, and passes its transfers on when all are done. */
    public void send(int holder, long[] transfers, Pipeline.Receipt receipt, Consumer<long[]> done) {
        var unused = clients.get(holder)
                .submit(Ledger.TAG, RandomTransfers.command(transfers, ids))
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        receipt.failed(failure.toString());
                    } else if (!reply.isDone()
                            || (transfers.length > 1
                                    && !reply.result().isEmpty())) { // A batch has statuses only with a refusal.
                        receipt.failed("the ledger refused transfers with status " + reply.status());
                    } else {
                        done.accept(transfers);
                        receipt.answered();
                    }
                });
    }
}
