package org.kingcobra.workload;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.LedgerCommands.Reap;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.Transfer;

/**
 * A reference model of the ledger. It has an object for each coin, with its holder, its number of moves and its state.
 */
final class CoinModel {
    /** The minimum time between two runs of the reaper. */
    private static final long REAPER_INTERVAL_MICROS = 10_000_000;

    /** The expected state of a coin. */
    static final class Coin {
        private final long value;
        private ClientId holder;
        private int hop;
        private boolean retired;

        private Coin(long value, ClientId holder) {
            this.value = value;
            this.holder = holder;
        }

        /** A retired coin has no holder. */
        Optional<ClientId> owner() {
            return retired ? Optional.empty() : Optional.of(holder);
        }
    }

    private final ClientId mint;
    private final List<Coin> coins = new ArrayList<>();
    private long sequence;
    private long minted;
    private long retired;
    private long reaped;
    private int toReap;
    private long nextReapMicros;

    CoinModel(ClientId mint) {
        this.mint = mint;
    }

    /** The last batch that the model has seen. */
    long sequence() {
        return sequence;
    }

    int coins() {
        return coins.size();
    }

    Coin coin(CoinId id) {
        return coins.get((int) id.serial() - 1);
    }

    long minted() {
        return minted;
    }

    long retired() {
        return retired;
    }

    long reaped() {
        return reaped;
    }

    /** The expected answer to a command that changes the state. Refusals and queries are not checked. */
    Optional<Reply> apply(int service, Ordered command) {
        sequence = command.sequence();
        ByteString payload = command.payload();
        if (service == NamedRequest.TAG) {
            return NamedRequest.decode(payload, Mint.class)
                    .flatMap(asked -> mint(asked, command.client()))
                    .or(() -> NamedRequest.decode(payload, Retire.class)
                            .flatMap(asked -> retire(asked, command.client())))
                    .or(() -> NamedRequest.decode(payload, Reap.class).map(asked -> done(reap())));
        }
        try {
            LedgerCommand parsed = LedgerCommand.parseFrom(payload);
            return parsed.hasTransferBatch() ? transfer(parsed.getTransferBatch(), command.client()) : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    private static Reply done(Object answer) {
        return Reply.done(RecordCodec.ofValue(answer).encode(answer));
    }

    private Optional<Reply> mint(Mint asked, ClientId signer) {
        if (!signer.equals(mint)) {
            return Optional.empty();
        }
        CoinId first = new CoinId(coins.size() + 1L);
        for (int i = 0; i < asked.count(); i++) {
            coins.add(new Coin(asked.denomination(), asked.receiver()));
            minted += asked.denomination();
        }
        return Optional.of(done(new Minted(first, asked.count())));
    }

    /** Applies the move of one coin. */
    private Optional<Reply> transfer(Transfer asked, ClientId signer) {
        Optional<Coin> coin = held(asked.getCoins(0), asked.getHops(0), signer);
        coin.ifPresent(moving -> {
            moving.holder = new ClientId(asked.getReceiverTable(0));
            moving.hop++;
        });
        return coin.map(moved -> Reply.DONE);
    }

    private Optional<Reply> retire(Retire asked, ClientId signer) {
        Optional<Coin> coin =
                held(asked.coins().get(0).serial(), asked.coins().get(0).hop(), signer);
        coin.ifPresent(going -> {
            going.retired = true;
            retired += going.value;
            toReap++;
        });
        return coin.map(gone -> done(Done.DONE));
    }

    private int reap() {
        reaped = retired;
        int count = toReap;
        toReap = 0;
        return count;
    }

    /** The ledger also reaps periodically as time passes. */
    void onTime(long agreedTimeMicros) {
        if (agreedTimeMicros >= nextReapMicros) {
            reap();
            nextReapMicros = agreedTimeMicros + REAPER_INTERVAL_MICROS;
        }
    }

    private Optional<Coin> held(long serial, int hop, ClientId signer) {
        return serial < 1 || serial > coins.size()
                ? Optional.empty()
                : Optional.of(coins.get((int) serial - 1))
                        .filter(coin -> !coin.retired && coin.hop == hop && coin.holder.equals(signer));
    }
}
