package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.ProveTrail;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.CoinCondition;
import org.kingcobra.mac.LedgerQueries.CoinState;
import org.kingcobra.mac.LedgerQueries.HeldCoin;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.NextSerial;
import org.kingcobra.mac.LedgerQueries.OutcomeOf;
import org.kingcobra.mac.LedgerQueries.ReceiptsOf;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.wire.TransferReply;

/**
 * A client for making payments and querying the ledger under one identity.
 *
 * <p>Futures complete as described for {@link Client}. A refusal completes the future normally, with an {@link Answer}
 * that carries the reason. Queries are linearizable reads. This class is thread-safe.
 *
 * <p>All payments with specific coins through one {@link Client} share a {@link Wallet}. A program that spends coins
 * only through this class cannot be found guilty of a double spend, even with two devices or after a crash. If a method
 * throws, its command was not sent and never will be. Call {@link #coins} to obtain new handles for the coins involved.
 */
public final class MacClient {
    private final Client client;
    private final Wallet wallet;

    /** Uses the client's {@link Wallet}. To make payments survive a crash, call {@link Wallet#open} first. */
    public MacClient(Client client) {
        this.client = client;
        this.wallet = Wallet.of(client);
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
     * If other coins are issued meanwhile, the answer is {@link LedgerStatus#SERIAL_ALREADY_MINTED}: call it again.
     */
    public CompletableFuture<Answer<CoinId>> mint(long denomination, int count, ClientId receiver, ProofOfWork work) {
        return then(
                client.submit(new NextSerial()),
                next -> client.submit(work.mintCommand(groupId(), next, denomination, count, receiver))
                        .thenApply(answer -> answer.map(Minted::first)));
    }

    /** Follows the payments to this client, from a position that the caller can store. Close the follower after use. */
    public EventFollower<LedgerEvents.Received> received() {
        return EventFollower.of(client, Ledger.NAME, LedgerEvents.Received.subject(id()), LedgerEvents.Received.class);
    }

    Digest groupId() {
        return client.groupId();
    }

    /** Returns handles for all free coins of this client, except those in payments that have no answer yet. */
    public CompletableFuture<Answer<List<MacCoin>>> coins() {
        return coinsWorth(Long.MAX_VALUE);
    }

    /** As {@link #coins()}, but stops after the page at which they are worth at least this amount. */
    public CompletableFuture<Answer<List<MacCoin>>> coinsWorth(long amount) {
        return coinsFrom(1, amount, new ArrayList<>());
    }

    private CompletableFuture<Answer<List<MacCoin>>> coinsFrom(long serial, long amount, List<MacCoin> found) {
        return then(client.submit(new HoldingsOf(id(), serial)), page -> {
            long lacking = amount;
            for (HeldCoin coin : page.coins()) {
                if (!wallet.isInUse(coin.id())) {
                    found.add(new MacCoin(this, coin.id(), coin.denomination(), coin.hop()));
                    lacking -= coin.denomination();
                }
            }
            return page.nextSerial() == 0 || lacking <= 0
                    ? done(List.copyOf(found))
                    : coinsFrom(page.nextSerial(), lacking, found);
        });
    }

    /**
     * Returns the handle of a coin that another party claims to have sent. It is refused unless this client holds the
     * coin, and the coin is free.
     */
    public CompletableFuture<Answer<MacCoin>> receive(CoinId id) {
        return then(client.submit(new HoldersOf(List.of(id))), coins -> {
            CoinState coin = coins.get(0);
            if (!coin.holder().equals(Optional.of(id()))) {
                return refused(LedgerStatus.NOT_THE_OWNER);
            }
            return coin.condition() == CoinCondition.FREE
                    ? done(new MacCoin(this, id, coin.denomination(), coin.hop()))
                    : refused(LedgerStatus.COIN_IN_ESCROW);
        });
    }

    /** Starts to move several coins and goods receipts at once, alone or with other parties. */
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
        return transaction.isFor(groupId())
                ? client.submit(new OutcomeOf(transaction))
                : refused(LedgerStatus.FOR_ANOTHER_LEDGER);
    }

    /** The goods receipts that this client holds, ascending by id. */
    public CompletableFuture<Answer<List<GoodsReceipt>>> receipts() {
        return receiptsAfter(Digest.ZERO, new ArrayList<>());
    }

    private CompletableFuture<Answer<List<GoodsReceipt>>> receiptsAfter(Digest after, List<GoodsReceipt> found) {
        return then(client.submit(new ReceiptsOf(id(), after)), page -> {
            found.addAll(page.receipts());
            return page.hasMore() ? receiptsAfter(found.get(found.size() - 1).id(), found) : done(List.copyOf(found));
        });
    }

    /**
     * The result of a payment that was sent again.
     *
     * @param statuses one for each coin, in the order of the spends
     */
    public record Settled(List<Spend> spends, List<LedgerStatus> statuses) {
        public Settled {
            spends = List.copyOf(spends);
            statuses = List.copyOf(statuses);
        }

        /** The outcome for all coins together. It is safe to pay again only after {@link Outcome#NOT_PAID}. */
        public Outcome outcome() {
            List<Outcome> outcomes =
                    statuses.stream().map(Outcome::of).distinct().toList();
            return outcomes.size() == 1 ? outcomes.get(0) : Outcome.NOT_KNOWN;
        }
    }

    /** Whether a payment was made, now or before. */
    public enum Outcome {
        /** Every coin went to its receiver. */
        PAID,
        /** No coin went to its receiver. */
        NOT_PAID,
        /**
         * The outcome is unknown, or only some coins moved: see {@link Settled#statuses}. {@link TrailOf} shows where a
         * coin went after the signed hop.
         */
        NOT_KNOWN;

        private static Outcome of(LedgerStatus status) {
            return switch (status) {
                case DONE, ALREADY_TRANSFERRED -> PAID;
                // The last two statuses are returned before the ledger checks the coins.
                case HOP_TOO_LONG_AGO, LEDGER_FULL, REFUSED_ELSEWHERE -> NOT_KNOWN;
                default -> NOT_PAID;
            };
        }
    }

    /**
     * Sends all unanswered payments again, unchanged. Call it when a program restarts. No coin can reach its receiver
     * twice.
     *
     * <p>The result includes payments that were answered just before a crash, because the program may have missed those
     * answers. A payment is identified by its coins and hops, which no two payments share.
     */
    public CompletableFuture<Answer<List<Settled>>> settle() {
        return wallet.settle(client, Ledger.TAG, (payment, reply) -> {
                    List<Spend> spends = LedgerCommands.spends(payment);
                    return new Settled(spends, statuses(reply, spends.size()));
                })
                .thenApply(Answer::done);
    }

    CompletableFuture<Reply> transfer(List<Spend> spends, ByteString payment) {
        return wallet.send(client, Ledger.TAG, spends.stream().map(Spend::coin).toList(), payment);
    }

    /**
     * Sends a command that uses coins, without recording it in the wallet. If its answer is lost, the ledger still
     * shows where the coins are.
     */
    private <R> CompletableFuture<Answer<R>> submit(List<Spend> spends, Command<R> command) {
        List<CoinId> coins = spends.stream().map(Spend::coin).toList();
        wallet.take(coins, command);
        boolean isSent = false;
        try {
            CompletableFuture<Answer<R>> reply = client.submit(command);
            isSent = true;
            // A cancelled stage skips its action, so the caller gets a further one.
            return reply.whenComplete((done, failure) -> wallet.release(coins, command))
                    .thenApply(done -> done);
        } finally {
            if (!isSent) {
                wallet.release(coins, command);
            }
        }
    }

    CompletableFuture<Answer<Done>> retire(MacCoin coin) {
        List<Spend> spends = List.of(coin.take(id()));
        return submit(spends, Retire.of(spends));
    }

    /**
     * Puts coins into escrow until they are released, refunded or due. It uses up their handles.
     *
     * @param deadlineMicros agreed time at which the coins return
     * @throws IllegalArgumentException if the payee is this client
     * @throws IllegalStateException if a handle is used up, or another payment uses a coin
     */
    public CompletableFuture<Answer<EscrowId>> hold(List<MacCoin> coins, ClientId payee, long deadlineMicros) {
        checkArgument(!payee.equals(id()), "the payee is the payer: call reserve to hold coins for a slip");
        List<Spend> spends = coins.stream().map(coin -> coin.take(payee)).toList();
        return submit(spends, new OpenEscrow(spends, deadlineMicros));
    }

    /**
     * Reserves coins for a payment slip, which its receiver can redeem without the payer. It uses up their handles.
     *
     * @param deadlineMicros agreed time at which the coins return unless the slip was redeemed; at most two days ahead
     * @throws IllegalStateException if a handle is used up, or another payment uses a coin
     */
    public CompletableFuture<Answer<BlankSlip>> reserve(List<MacCoin> coins, long deadlineMicros) {
        List<Spend> spends = coins.stream().map(coin -> coin.take(id())).toList();
        return submit(spends, new OpenEscrow(spends, deadlineMicros))
                .thenApply(answer ->
                        answer.map(escrow -> new BlankSlip(groupId(), escrow.operation(), spends, deadlineMicros)));
    }

    /**
     * Redeems a payment slip whose receiver is this client. Check {@link Redeemed#isPaid}: a double spend is answered
     * with evidence, not refused. Finding an old double spend may take one more read for each 128 hops since.
     */
    public CompletableFuture<Answer<Redeemed>> redeem(PaymentSlip slip) {
        return new SlipRedemption(client, slip).run();
    }

    /** The value that a participant can spend. */
    public CompletableFuture<Answer<Long>> balance(ClientId participant) {
        return client.submit(new BalancesOf(List.of(participant)))
                .thenApply(answer -> answer.map(balances -> balances.get(0).value()));
    }

    /** As {@link TrailOf}, for a verifier that trusts only the root of the ledger's state. */
    public CompletableFuture<Answer<TrailProof>> trailProof(CoinId coin, long fromHop) {
        return client.submit(new ProveTrail(coin, fromHop))
                .thenApply(answer -> answer.map(bytes -> Encodings.trusted(TrailProof.decode(bytes))));
    }

    /** Streams all hops that the ledger has now, by reads. Unlike the other methods, it blocks. */
    public HopReader hops() {
        return new HopReader(query -> client.read(NamedRequest.TAG, query));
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

    static long againMicros(Reply reply) {
        boolean hasRetryTime = reply.isDone() || LedgerStatus.of(reply) == LedgerStatus.COIN_MOVED_TOO_OFTEN;
        return hasRetryTime ? parse(reply).getAgainMicros() : 0;
    }

    static List<LedgerStatus> statuses(Reply reply, int count) {
        LedgerStatus whole = LedgerStatus.of(reply);
        List<Integer> codes = whole.isDone() ? parse(reply).getStatusesList() : List.of();
        return codes.isEmpty()
                ? Collections.nCopies(count, whole)
                : codes.stream().map(LedgerStatus::of).toList();
    }

    private static TransferReply parse(Reply reply) {
        try {
            return TransferReply.parseFrom(reply.result());
        } catch (InvalidProtocolBufferException e) {
            // f+1 replicas agreed on these bytes, so client and group have different versions.
            throw new IllegalStateException(
                    "the ledger's reply cannot be decoded: use the group's version of the library", e);
        }
    }
}
