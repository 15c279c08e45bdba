package org.kingcobra.workload;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.LedgerCommands.Reap;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.Transfer;

/**
 * A reference model of the ledger. It has an object for each coin, with its holder, its number of moves and its state.
 * The ledger chooses the coins of a payment by amount. So the model then adopts the coins of payer and payee, and {@link AccountModel}
 * checks their value.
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
        private boolean isKnown = true;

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
    private final List<CoinId> retired = new ArrayList<>();
    private int reaped;
    private boolean knowsAllCoins = true;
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
        return value(retired);
    }

    long reaped() {
        return value(retired.subList(0, reaped));
    }

    private long value(List<CoinId> ids) {
        return ids.stream().mapToLong(id -> coin(id).value).sum();
    }

    /** Follows the commands whose effect on the coins it could not predict. */
    void answered(Ordered command, Reply reply) {
        if (reply.isDone()) {
            ByteString payload = command.payload();
            NamedRequest.decode(payload, Money.Pay.class).ifPresent(pay -> forget(List.of(command.client(), pay.to())));
            NamedRequest.decode(payload, LedgerCommands.MergeCoins.class)
                    .ifPresent(merge -> forget(List.of(command.client())));
            NamedRequest.decode(payload, Retire.class)
                    .filter(asked ->
                            !retired.contains(new CoinId(asked.coins().get(0).serial())))
                    .filter(asked -> asked.coins().stream()
                            .anyMatch(at -> at.serial() > coins.size() || !coin(new CoinId(at.serial())).isKnown))
                    .ifPresent(this::markRetired);
            NamedRequest.decode(payload, LedgerCommands.MintAmount.class).ifPresent(asked -> {
                minted += asked.amount();
                forget(List.of(asked.receiver()));
            });
        }
    }

    /** Change may involve the coins of these holders, and those that were handed in before. */
    private void forget(List<ClientId> holders) {
        knowsAllCoins = false;
        for (int i = 0; i < coins.size(); i++) {
            Coin coin = coins.get(i);
            coin.isKnown &= coin.retired ? retired.contains(new CoinId(i + 1L)) : !holders.contains(coin.holder);
        }
    }

    /** Takes over the state of the coins that it does not know. The function is empty beyond the last coin. */
    void adopt(Function<CoinId, Optional<LedgerQueries.CoinState>> ledger) {
        for (int i = 0; !knowsAllCoins; i++) {
            if (i == coins.size() || !coins.get(i).isKnown) {
                Optional<LedgerQueries.CoinState> state = ledger.apply(new CoinId(i + 1L));
                knowsAllCoins = state.isEmpty();
                if (state.isPresent()) {
                    Coin coin = new Coin(
                            state.get().denomination(), state.get().holder().orElse(mint));
                    coin.hop = state.get().hop();
                    coin.retired = state.get().holder().isEmpty();
                    if (i == coins.size()) {
                        coins.add(coin);
                    } else {
                        coins.set(i, coin);
                    }
                }
            }
        }
    }

    /** The value of a holder's coins. */
    long heldBy(ClientId holder) {
        return coins.stream()
                .filter(coin -> !coin.retired && coin.holder.equals(holder))
                .mapToLong(coin -> coin.value)
                .sum();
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
        minted += asked.denomination() * asked.count();
        if (!knowsAllCoins) {
            return Optional.empty();
        }
        CoinId first = new CoinId(coins.size() + 1L);
        for (int i = 0; i < asked.count(); i++) {
            coins.add(new Coin(asked.denomination(), asked.receiver()));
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
        if (!asked.coins().stream()
                .allMatch(at -> held(at.serial(), at.hop(), signer).isPresent())) {
            return Optional.empty();
        }
        markRetired(asked);
        return Optional.of(done(Done.DONE));
    }

    private void markRetired(Retire asked) {
        for (LedgerCommands.CoinAt at : asked.coins()) {
            CoinId id = new CoinId(at.serial());
            retired.add(id);
            if (id.serial() <= coins.size()) {
                coin(id).retired = true;
            }
        }
    }

    private int reap() {
        int count = retired.size() - reaped;
        reaped = retired.size();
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
                        .filter(coin -> coin.isKnown && !coin.retired && coin.hop == hop && coin.holder.equals(signer));
    }
}
