package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.wire.BalanceReply;
import org.kingcobra.mac.wire.HoldReply;
import org.kingcobra.mac.wire.HolderReply;
import org.kingcobra.mac.wire.HoldingsReply;
import org.kingcobra.mac.wire.MintReply;
import org.kingcobra.mac.wire.ReceiptsReply;
import org.kingcobra.mac.wire.SupplyReply;
import org.kingcobra.mac.wire.TransferReply;

/**
 * One identity's access to a group's ledger. Futures complete as those of {@link Client} do; an answer of the ledger's is a value,
 * never an exception. All that pay through one {@link Client} share its {@link Purse}. Nothing that an honest program does with its
 * coins through this class can be taken for a crime: not two devices, not a crash at any moment. A method that throws has sent nothing and
 * never will; {@link #coins} then has new handles of its coins. Safe to use from any thread.
 */
public final class MacClient {
    private final Client client;
    private final Purse purse;

    public MacClient(Client client) {
        this.client = client;
        this.purse = Purse.of(client);
    }

    public ClientId id() {
        return client.id();
    }

    /** Issues coins, if this is the mint's identity; completes with the first of them. */
    public CompletableFuture<Answer<CoinId>> mint(long denomination, int count, ClientId receiver) {
        return ask(
                LedgerCommands.mint(denomination, count, receiver),
                MintReply.parser(),
                reply -> new CoinId(reply.getFirstSerial()));
    }

    /**
     * Issues coins on a ledger that demands proof of work. The search runs on the thread that completes the client's futures.
     * If other coins are issued meanwhile, the answer is {@link LedgerStatus#SERIAL_ALREADY_MINTED}: call it again.
     */
    public CompletableFuture<Answer<CoinId>> mint(long denomination, int count, ClientId receiver, ProofOfWork work) {
        return ask(LedgerCommands.supply(), SupplyReply.parser(), supply -> new CoinId(supply.getCoins() + 1))
                .thenApply(next -> work.mintCommand(groupId(), next.orThrow(), denomination, count, receiver))
                .thenCompose(command -> ask(command, MintReply.parser(), reply -> new CoinId(reply.getFirstSerial())));
    }

    Digest groupId() {
        return client.groupId();
    }

    /** Handles of all free coins that the ledger says are mine, but for those in payments that have no answer yet. */
    public CompletableFuture<List<MacCoin>> coins() {
        return coinsWorth(Long.MAX_VALUE);
    }

    /** As {@link #coins()}, but stops after the page at which they are worth at least so much. */
    public CompletableFuture<List<MacCoin>> coinsWorth(long amount) {
        return coinsFrom(1, amount, new ArrayList<>());
    }

    private CompletableFuture<List<MacCoin>> coinsFrom(long serial, long amount, List<MacCoin> found) {
        return ask(LedgerCommands.holdings(id(), serial), HoldingsReply.parser(), reply -> reply)
                .thenCompose(answer -> {
                    HoldingsReply reply = answer.orThrow();
                    long lacking = amount;
                    for (int i = 0; i < reply.getCoinsCount(); i++) {
                        CoinId coin = new CoinId(reply.getCoins(i));
                        if (!purse.isInUse(coin)) {
                            found.add(new MacCoin(this, coin, reply.getDenominations(i), reply.getHops(i)));
                            lacking -= reply.getDenominations(i);
                        }
                    }
                    return reply.getNextSerial() == 0 || lacking <= 0
                            ? CompletableFuture.completedFuture(List.copyOf(found))
                            : coinsFrom(reply.getNextSerial(), lacking, found);
                });
    }

    /** The handle of a coin that somebody says they sent; empty if the ledger says that it is not mine, or not free. */
    public CompletableFuture<Optional<MacCoin>> receive(CoinId coin) {
        return ask(LedgerCommands.holders(List.of(coin)), HolderReply.parser(), reply -> {
                    boolean mine = reply.getHolders(0) != 0
                            && reply.getHolderTable(reply.getHolders(0) - 1).equals(id().key())
                            && reply.getConditions(0) == CoinCondition.FREE.code();
                    return mine
                            ? Optional.of(new MacCoin(this, coin, reply.getDenominations(0), reply.getHops(0)))
                            : Optional.<MacCoin>empty();
                })
                .thenApply(answer -> answer.value().flatMap(found -> found));
    }

    /** Starts to move several coins and goods receipts at once, alone or with other parties. */
    public MacTransaction transaction() {
        return new MacTransaction(this);
    }

    /**
     * Executes a transaction that all its parties have signed. It is safe to repeat, by any party: the answer is also done if
     * the ledger remembers an earlier commit. A refusal concerns this attempt only. Ask for the {@link #outcome} before you pay again.
     */
    public CompletableFuture<Answer<Answer.Done>> commit(JointTransaction transaction) {
        return submit(LedgerCommands.commit(transaction))
                .thenApply(reply -> reply.isDone() || reply.is(LedgerStatus.ALREADY_COMMITTED)
                        ? Answer.done(Answer.Done.DONE)
                        : Answer.refused(Statuses.of(reply), reply.text()));
    }

    /** What became of a transaction, signed or not. The future fails if the terms name another ledger. */
    public CompletableFuture<JointTransaction.Outcome> outcome(JointTransaction transaction) {
        return submit(LedgerCommands.outcome(transaction))
                .thenApply(reply ->
                        JointTransaction.Outcome.valueOf(reply.orThrow().text()));
    }

    /** The goods receipts that this client holds, ascending by id. */
    public CompletableFuture<List<GoodsReceipt>> receipts() {
        return receiptsAfter(Digest.ZERO, new ArrayList<>());
    }

    private CompletableFuture<List<GoodsReceipt>> receiptsAfter(Digest after, List<GoodsReceipt> found) {
        return submit(LedgerCommands.receipts(id(), after)).thenCompose(reply -> {
            ReceiptsReply page = parse(ReceiptsReply.parser(), reply.orThrow().result());
            page.getReceiptsList().forEach(receipt -> found.add(TransactionMessages.decode(receipt)));
            return page.getMore()
                    ? receiptsAfter(found.get(found.size() - 1).id(), found)
                    : CompletableFuture.completedFuture(List.copyOf(found));
        });
    }

    /**
     * What became of a payment that was sent again.
     *
     * @param statuses one a coin, in the order of the spends
     */
    public record Settled(List<Spend> spends, List<LedgerStatus> statuses) {
        public Settled {
            spends = List.copyOf(spends);
            statuses = List.copyOf(statuses);
        }

        /** Of all coins together. Only {@link Outcome#NOT_PAID} allows to pay again. */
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
         * The answer does not say, or some coins went and others did not: {@link Settled#statuses} has each. {@link #trail} says to whom a
         * coin went after the hop that was spent.
         */
        NOT_KNOWN;

        private static Outcome of(LedgerStatus status) {
            return switch (status) {
                case DONE, ALREADY_TRANSFERRED -> PAID;
                // the last two are answered before the ledger looks at the coins
                case HOP_TOO_LONG_AGO, LEDGER_FULL, REFUSED_ELSEWHERE -> NOT_KNOWN;
                default -> NOT_PAID;
            };
        }
    }

    /**
     * Sends payments again that have no answer, as they were signed: to be called when a program starts again. No coin can go to its
     * receiver twice. Payments that were answered just before a crash are among them, since the program may not have noticed: it knows
     * them by their coins and hops, which no two payments share.
     */
    public CompletableFuture<List<Settled>> settle() {
        return purse.settle(client, Ledger.TAG, (payment, reply) -> {
            List<Spend> spends = LedgerCommands.spends(payment);
            return new Settled(spends, statuses(reply, spends.size()));
        });
    }

    CompletableFuture<Reply> pay(List<Spend> spends, ByteString payment) {
        return purse.send(client, Ledger.TAG, spends.stream().map(Spend::coin).toList(), payment);
    }

    /** Sends a command that uses coins up, and that nobody misses if its answer is lost: the coins are where the ledger says. */
    private CompletableFuture<Reply> submit(List<Spend> spends, ByteString command) {
        List<CoinId> coins = spends.stream().map(Spend::coin).toList();
        purse.take(coins, command);
        boolean isSent = false;
        try {
            CompletableFuture<Reply> reply = submit(command);
            isSent = true;
            return reply.whenComplete((done, failure) -> purse.release(coins, command));
        } finally {
            if (!isSent) {
                purse.release(coins, command);
            }
        }
    }

    CompletableFuture<LedgerStatus> retire(MacCoin coin) {
        List<Spend> spends = List.of(coin.take(id()));
        return submit(spends, LedgerCommands.retire(spends)).thenApply(LedgerStatus::of);
    }

    /** Puts coins into escrow until they are released, refunded or due; uses their handles up. */
    public CompletableFuture<Answer<EscrowId>> hold(List<MacCoin> coins, ClientId payee, long deadlineMicros) {
        checkArgument(!payee.equals(id()), "expected a payee, got the payer: coins are set aside by setAside");
        List<Spend> spends = coins.stream().map(coin -> coin.take(payee)).toList();
        return hold(spends, deadlineMicros, reply -> EscrowDesk.id(reply.getEscrow()));
    }

    /**
     * Sets coins aside for a payment slip, with which its receiver is paid before the deadline without the payer. Uses their handles up.
     *
     * @param deadlineMicros agreed time at which the coins come back if no slip was brought, within two days
     */
    public CompletableFuture<Answer<BlankSlip>> setAside(List<MacCoin> coins, long deadlineMicros) {
        List<Spend> spends = coins.stream().map(coin -> coin.take(id())).toList();
        return hold(
                spends,
                deadlineMicros,
                reply -> new BlankSlip(
                        new Digest(reply.getGroup()),
                        EscrowDesk.id(reply.getEscrow()).operation(),
                        spends,
                        deadlineMicros));
    }

    private <T> CompletableFuture<Answer<T>> hold(
            List<Spend> spends, long deadlineMicros, Function<HoldReply, T> value) {
        return submit(spends, LedgerCommands.hold(spends, deadlineMicros))
                .thenApply(reply -> answer(reply, () -> value.apply(parse(HoldReply.parser(), reply.result()))));
    }

    /**
     * What became of a payment slip.
     *
     * @param evidence against the payer, if they gave a coin of the slip to somebody else
     */
    public record Redeemed(LedgerStatus status, Optional<DoubleSpend> evidence) {}

    /** Brings a payment slip that names me. Finding an old double spend may take one more command for each 128 hops since. */
    public CompletableFuture<Redeemed> redeem(PaymentSlip slip) {
        return new Redemption(this, slip).run().thenApply(reply -> {
            LedgerStatus status = LedgerStatus.of(reply);
            return new Redeemed(
                    status,
                    status == LedgerStatus.DOUBLE_SPEND
                            ? Optional.of(decoded(DoubleSpend.decode(reply.result())))
                            : Optional.empty());
        });
    }

    /** Lets an escrow of mine go to its payee. */
    public CompletableFuture<LedgerStatus> release(EscrowId escrow) {
        return status(LedgerCommands.release(escrow));
    }

    /** Sends an escrow for me back to its payer. */
    public CompletableFuture<LedgerStatus> refund(EscrowId escrow) {
        return status(LedgerCommands.refund(escrow));
    }

    /** Asks the reaper to harvest now. */
    public CompletableFuture<LedgerStatus> reap() {
        return status(LedgerCommands.reap());
    }

    /** What a participant can spend. */
    public CompletableFuture<Long> balance(ClientId participant) {
        return ask(LedgerCommands.balances(List.of(participant)), BalanceReply.parser(), reply -> reply.getBalances(0))
                .thenApply(Answer::orThrow);
    }

    public CompletableFuture<Supply> supply() {
        return ask(
                        LedgerCommands.supply(),
                        SupplyReply.parser(),
                        reply -> new Supply(
                                reply.getCap(),
                                reply.getMinted(),
                                reply.getHeld(),
                                reply.getEscrowed(),
                                reply.getRetired(),
                                reply.getReaped()))
                .thenApply(Answer::orThrow);
    }

    /** A coin's newest {@link Trail#HOPS_MAX} holders with their proofs; {@code fromHop} 0, or where a part before ended. */
    public CompletableFuture<Answer<Trail>> trail(CoinId coin, long fromHop) {
        return submit(LedgerCommands.trail(coin, fromHop))
                .thenApply(reply -> answer(reply, () -> decoded(Trail.decode(reply.result()))));
    }

    /** As {@link #trail}, to be shown to a verifier that trusts the root of the ledger's state and nobody's word. */
    public CompletableFuture<Answer<TrailProof>> trailProof(CoinId coin, long fromHop) {
        return submit(LedgerCommands.trailProof(coin, fromHop))
                .thenApply(reply -> answer(reply, () -> decoded(TrailProof.decode(reply.result()))));
    }

    /** Streams all hops that the ledger has now, by reads. Unlike the other methods, it blocks. */
    public HopReader hops() {
        return new HopReader(query -> client.read(Ledger.TAG, query));
    }

    CompletableFuture<Reply> submit(ByteString command) {
        return client.submit(Ledger.TAG, command);
    }

    private CompletableFuture<LedgerStatus> status(ByteString command) {
        return submit(command).thenApply(reply -> LedgerStatus.of(reply));
    }

    private <M extends MessageLite, T> CompletableFuture<Answer<T>> ask(
            ByteString command, Parser<M> parser, Function<M, T> value) {
        return submit(command).thenApply(reply -> answer(reply, () -> value.apply(parse(parser, reply.result()))));
    }

    static long againMicros(Reply reply) {
        boolean isTold = reply.isDone() || LedgerStatus.of(reply) == LedgerStatus.COIN_MOVED_TOO_OFTEN;
        return isTold ? parse(TransferReply.parser(), reply.result()).getAgainMicros() : 0;
    }

    static List<LedgerStatus> statuses(Reply reply, int count) {
        LedgerStatus whole = LedgerStatus.of(reply);
        if (!whole.isDone() || reply.result().isEmpty()) {
            return Collections.nCopies(count, whole);
        }
        return parse(TransferReply.parser(), reply.result()).getStatusesList().stream()
                .map(LedgerStatus::of)
                .toList();
    }

    private static <M extends MessageLite> M parse(Parser<M> parser, ByteString result) {
        try {
            return parser.parseFrom(result);
        } catch (InvalidProtocolBufferException e) {
            // f+1 replicas agreed on it: the client and the group are not of one version
            throw new IllegalStateException("expected a reply of the ledger", e);
        }
    }

    private static <T> T decoded(Decoded<T> decoded) {
        return decoded.match(value -> value, reason -> {
            throw new IllegalStateException(reason);
        });
    }

    private static <T> Answer<T> answer(Reply reply, Supplier<T> value) {
        LedgerStatus status = LedgerStatus.of(reply);
        String cause = status == LedgerStatus.REFUSED_ELSEWHERE ? reply.statusName() + " " : "";
        return new Answer<>(
                status,
                status.isDone() ? Optional.of(value.get()) : Optional.empty(),
                status.isDone() ? "" : (cause + reply.text()).strip());
    }
}
