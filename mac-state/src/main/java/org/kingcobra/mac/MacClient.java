package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkState;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.MakeCoin;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.LedgerCommands.OutcomeOf;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.CoinCondition;
import org.kingcobra.mac.LedgerQueries.CoinState;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.TotalSupply;

/**
 * A client for making payments and querying the ledger under one identity, in one {@link Asset}.
 *
 * <p>Futures complete as described for {@link Client}. A refusal completes the future normally, with an {@link Answer}
 * that carries the reason. Queries are linearizable reads. This class is thread-safe.
 *
 * <p>A program that signs no {@link PaymentSlip} cannot be found guilty of a double spend, even with two
 * devices or after a crash. After a refusal or an exception, call {@link #coins} to obtain new handles.
 */
public final class MacClient {
    private final Client client;
    private final String asset;

    /** Acts under the client's identity, in the first asset. */
    public MacClient(Client client) {
        this(client, Asset.FIRST);
    }

    private MacClient(Client client, String asset) {
        this.client = client;
        this.asset = asset;
    }

    /** The same client in another asset. */
    public MacClient in(String name) {
        return new MacClient(client, name);
    }

    /** The name of the asset that this client's methods concern. */
    public String asset() {
        return asset;
    }

    /** The client of the same identity, which sends all other commands and queries as records. */
    public Client client() {
        return client;
    }

    public ClientId id() {
        return client.id();
    }

    /**
     * Issues coins on a ledger that demands proof of work. The search runs on the thread that completes the client's futures.
     * If other coins are minted meanwhile, the answer is {@link LedgerStatus#WORK_NOT_PROVED}: call it again.
     */
    public CompletableFuture<Answer<CoinId>> mint(long denomination, int count, ClientId receiver, ProofOfWork work) {
        return then(
                client.submit(new TotalSupply().in(asset)),
                supply -> client.submit(work.mintCommand(groupId(), supply.minted(), denomination, count, receiver)
                                .in(asset))
                        .thenApply(answer -> answer.map(Minted::first)));
    }

    /**
     * Follows the payments to this client in the first asset, from a position that the caller can store. Close the follower after use.
     *
     * @throws IllegalStateException if this client is {@linkplain #in in} another asset
     */
    public EventFollower<LedgerEvents.Received> received() {
        checkState(asset.equals(Asset.FIRST), "Received concerns only coin: call assetReceived() for %s", asset);
        return EventFollower.of(client, Ledger.NAME, LedgerEvents.Posted.subject(id()), LedgerEvents.Received.class);
    }

    /**
     * As {@link #received}, for a client that is {@linkplain #in in} another asset.
     *
     * @throws IllegalStateException if this client is in the first asset
     */
    public EventFollower<LedgerEvents.AssetReceived> assetReceived() {
        checkState(!asset.equals(Asset.FIRST), "AssetReceived concerns only further assets: call received() for coin");
        return EventFollower.of(
                client, Ledger.NAME, LedgerEvents.Posted.subject(id(), asset), LedgerEvents.AssetReceived.class);
    }

    Digest groupId() {
        return client.groupId();
    }

    /** Returns new handles for all free coins of this client, ascending by value. */
    public CompletableFuture<Answer<List<MacCoin>>> coins() {
        return then(
                client.submit(new HoldingsOf(id()).in(asset)),
                coins -> done(coins.stream()
                        .map(coin -> new MacCoin(this, coin.id(), coin.value(), coin.hop()))
                        .toList()));
    }

    /** Makes a coin of exactly this value out of the largest ones, for a slip or a joint transaction. */
    public CompletableFuture<Answer<MacCoin>> coin(long value) {
        return then(
                client.submit(new MakeCoin(value, Optional.of(asset))),
                coin -> done(new MacCoin(this, coin.id(), coin.value(), coin.hop())));
    }

    /**
     * Returns the handle of a coin that another party claims to have sent. It is refused unless this client holds the
     * coin, and the coin is free and of this client's asset. A coin in an account that this client may not see gives {@code NOT_A_READER}.
     */
    public CompletableFuture<Answer<MacCoin>> receive(CoinId id) {
        return then(client.submit(new HoldersOf(List.of(id)).in(asset)), coins -> {
            CoinState coin = coins.getFirst();
            if (!coin.holder().equals(Optional.of(id()))) {
                return refused(LedgerStatus.NOT_THE_OWNER);
            }
            return coin.condition() == CoinCondition.FREE
                    ? done(new MacCoin(this, id, coin.denomination(), coin.hop()))
                    : refused(LedgerStatus.COIN_IN_ESCROW);
        });
    }

    /** Starts to move several coins of any assets at once, alone or with other parties. */
    public MacTransaction transaction() {
        return new MacTransaction(this);
    }

    /**
     * Executes a transaction that all its parties have signed. It is safe to repeat, by any party: the answer is also done if
     * the ledger remembers an earlier commit. A refusal concerns this attempt only. Ask for the {@link #outcome} before you pay again.
     */
    public CompletableFuture<Answer<Done>> commit(JointTransaction transaction) {
        return client.submit(new Commit(transaction))
                .thenApply(answer -> answer.is(LedgerStatus.ALREADY_COMMITTED) ? Answer.done(Done.DONE) : answer);
    }

    /** The outcome of a transaction, signed or not. It is refused if the terms name another ledger. */
    public CompletableFuture<Answer<JointTransaction.Outcome>> outcome(JointTransaction transaction) {
        return client.submit(new OutcomeOf(transaction));
    }

    /**
     * Redeems a payment slip whose receiver is this client. Check {@link Redeemed#isPaid}: a double spend is answered
     * with evidence, not refused.
     */
    public CompletableFuture<Answer<Redeemed>> redeem(PaymentSlip slip) {
        return client.submit(new Redeem(slip).in(asset));
    }

    /** The value that a participant can spend. */
    public CompletableFuture<Answer<Long>> balance(ClientId participant) {
        return client.submit(new BalancesOf(List.of(participant)).in(asset))
                .thenApply(answer -> answer.map(balances -> balances.getFirst().value()));
    }

    /**
     * All hops that the ledger still keeps and this client may see, oldest first and without their references. The stream blocks while it
     * queries each page.
     */
    public Stream<Hop> hops() {
        return Stream.iterate(
                        client.call(new HopsAfter(0).in(asset)),
                        page -> page.next().isPresent() || !page.hops().isEmpty(),
                        page -> client.call(new HopsAfter(page.next().orElse(Long.MAX_VALUE)).in(asset)))
                .flatMap(page -> page.hops().stream());
    }

    /** Takes the next step unless the first one was refused. */
    private static <T, U> CompletableFuture<Answer<U>> then(
            CompletableFuture<Answer<T>> first, Function<T, CompletableFuture<Answer<U>>> next) {
        return first.thenCompose(answer -> answer.value()
                .map(next)
                .orElseGet(() ->
                        CompletableFuture.completedFuture(Answer.refused(answer.status(), answer.explanation()))));
    }

    private static <T> CompletableFuture<Answer<T>> done(T value) {
        return CompletableFuture.completedFuture(Answer.done(value));
    }

    private static <T> CompletableFuture<Answer<T>> refused(LedgerStatus status) {
        return CompletableFuture.completedFuture(Answer.refused(status, ""));
    }
}
