package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Context.StakeRegistry;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.mac.FramedCommand.MalformedCommandException;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.ProveTrail;
import org.kingcobra.mac.LedgerCommands.Reap;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.HopCount;
import org.kingcobra.mac.LedgerQueries.HopTotal;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.NextSerial;
import org.kingcobra.mac.LedgerQueries.OutcomeOf;
import org.kingcobra.mac.LedgerQueries.ReceiptsOf;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.internal.ledger.HopHistory.Stamp;
import org.kingcobra.mac.wire.LedgerCommand;

/**
 * The replicated ledger, which records the coins, their holders and their history. Every command is atomic, so each
 * coin always has exactly one holder or is retired.
 *
 * <p>Mount it with {@link Ledger#mount(LedgerConfiguration)}, and use it through {@link MacClient}. Other services move
 * coins with {@link Money}, and may read the ledger through the instance methods.
 *
 * <p>An instance is not thread-safe. Use it only inside a handler, or inside a check of a test.
 */
public final class LedgerService implements Service, StakeRegistry {
    private static final String COMMAND_EXPECTED = LedgerReason.INVALID_LEDGER_COMMAND.with();

    /** The cost of reading one coin of a command and looking it up, with a likely cache miss. Changes cost extra. */
    private static final int COIN_STEPS = 2;
    /** The cost of finding a receiver by its key, and of assigning it a number. */
    private static final int RECEIVER_STEPS = 192;

    private final LedgerState state;
    private final StateRootProofs rootProofs;
    private final SpendColumns columns = new SpendColumns();
    private final Transfers transfers;
    private final EscrowCommands escrowCommands;
    private final Escrows escrows;
    private final CoinIndex index;
    private final TransactionCommands transactionCommands;
    private final CoinReaper reaper;
    private final QueryHandler queries;
    private final PaymentBook book;

    /**
     * Defines the ledger's state and handlers. Applications call {@link Ledger#mount(LedgerConfiguration)} instead.
     *
     * @param configuration the ledger's settings
     * @param service the definition in which the ledger declares its state and its handlers
     */
    public LedgerService(LedgerConfiguration configuration, Definition service) {
        this(configuration, service, TransferRule::new);
    }

    /** Creates a ledger with another transfer rule. Tests plant their bugs here. */
    LedgerService(LedgerConfiguration configuration, Definition service, TransferRule.Factory rules) {

        StateSpace space = service.space();
        service.capacity(Long.MAX_VALUE); // The configuration's budget bounds the maps.
        state = new LedgerState(service.setting("configuration", configuration), service);
        rootProofs = new StateRootProofs(space);
        TransferRule rule = rules.create(state);
        transfers = new Transfers(state, rule, columns);

        ChangeMaker change = new ChangeMaker(state, space);
        reaper = new CoinReaper(state, rule, space);
        index = new CoinIndex(state, change, reaper, service);
        escrows = new Escrows(state, index, service);
        book = new PaymentBook(state, service);
        escrowCommands = new EscrowCommands(state, rule, escrows, index, book);
        ReceiptBook receipts = new ReceiptBook(state, escrows, service);
        transactionCommands = new TransactionCommands(state, rule, receipts, service);
        queries = new QueryHandler(state, escrows, book, rootProofs);
        PaymentCommands payments = new PaymentCommands(state, escrowCommands, index, change, reaper, service);

        service.temporaryRefusals(
                LedgerStatus.AMOUNT_NOT_PAYABLE,
                LedgerStatus.COIN_IN_ESCROW,
                LedgerStatus.COIN_MOVED_TOO_OFTEN,
                LedgerStatus.TOO_MANY_ESCROWS,
                LedgerStatus.TOO_MANY_RECEIPTS,
                LedgerStatus.LEDGER_FULL,
                LedgerStatus.OPENED_A_MOMENT_AGO,
                // These payloads can never succeed, so the payer may safely choose other coins under the same id.
                LedgerStatus.HOP_GONE_BY,
                LedgerStatus.ALREADY_TRANSFERRED);
        Minting minting = new Minting(state, book, change, index);
        Definition ofMint = service.governedBy(configuration.mint(), LedgerStatus.NOT_THE_MINT);
        ofMint.command(Mint.class, balancing(minting::mint));
        ofMint.command(LedgerCommands.MintAmount.class, balancing(minting::mintAmount));
        service.command(Retire.class, balancing(reaper::retire));
        service.command(Reap.class, (reap, call) -> reaper.reap());
        service.command(OpenEscrow.class, balancing(escrowCommands::hold));
        service.command(Money.Release.class, balancing(escrowCommands::release));
        service.command(Money.Refund.class, balancing(escrowCommands::refund));
        definePayments(service, payments);
        service.command(
                Redeem.class, balancing(new SlipCommands(state, rule, escrows, book, Ed25519.fastest())::redeem));
        service.command(Commit.class, balancing(transactionCommands::commit));
        service.command(ProveTrail.class, queries::proveTrail);
        defineQueries(service, receipts);
    }

    private void definePayments(Definition service, PaymentCommands payments) {
        Definition ofServices = service.onlyForServices(LedgerStatus.ONLY_FOR_SERVICES);
        ofServices.command(Money.ReleasePart.class, balancing(payments::releasePart));
        service.command(LedgerCommands.MergeCoins.class, (merge, call) -> payments.merge(call));
        service.command(Money.Pay.class, balancing(payments::pay));
        ofServices.command(Money.PayCoins.class, balancing(payments::pay));
        ofServices.command(Money.PayFor.class, balancing(payments::payFor));
        ofServices.command(Money.HoldFor.class, balancing(payments::holdFor));
        ofServices.command(Money.Payout.class, balancing(payments::payOut));
        ofServices.command(Money.Burn.class, balancing(payments::burn));
        ofServices.command(Money.Hold.class, balancing(payments::hold));
        ofServices.command(Money.HoldCoins.class, balancing(payments::hold));
        service.command(Money.Collect.class, balancing(payments::collect));
        service.governedBy(state.configuration.mint(), LedgerStatus.NOT_THE_MINT)
                .action(Money.Grant.class, (grant, call) -> payments.grant(grant));
    }

    private void defineQueries(Definition service, ReceiptBook receipts) {
        service.query(LedgerQueries.StatementOf.class, book::statement);
        service.query(LedgerQueries.PaymentOf.class, book::find);
        service.query(LedgerQueries.RecentPayments.class, book::recent);

        service.query(BalancesOf.class, queries::balances);
        service.query(HoldersOf.class, queries::holders);
        service.query(HoldingsOf.class, queries::holdings);
        service.query(TotalSupply.class, query -> supply());
        service.query(NextSerial.class, query -> new CoinId(state.coins.count() + 1L));
        service.query(TrailOf.class, queries::trail);
        service.query(OutcomeOf.class, transactionCommands::outcome);
        service.query(ReceiptsOf.class, receipts::page);
        service.query(HopCount.class, query -> new HopTotal(state.hops.size(), state.configuration.mint()));
        service.query(HopsAfter.class, queries::hops);
    }

    /** Wraps a handler with the check that the books balance after it. */
    private <C, R> BiFunction<C, Invocation, R> balancing(BiFunction<C, Invocation, R> handler) {
        return (command, call) -> {
            state.beginRequest();
            state.books.undone();
            try {
                R answer = handler.apply(command, call);
                state.books.balance();
                return answer;
            } finally {
                state.books.undone();
            }
        };
    }

    /** Executes a transfer. Transfers have their own decoder, which allocates no object per coin. */
    @Override
    public Reply apply(Ordered command, Context context) {
        try {
            state.books.undone(); // A call by a service above may have thrown.
            Reply reply = transfer(FramedCommand.read(command.payload()), command, context);
            if (reply.effective()) {
                state.books.balance();
            }
            return reply;
        } catch (MalformedCommandException e) {
            return Reply.malformed(COMMAND_EXPECTED + ": " + e.getMessage());
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) { // Their texts come from a library.
            return Reply.malformed(COMMAND_EXPECTED);
        } finally {
            // The executor undoes a command that is refused or throws. The next caller may be a service above.
            state.books.undone();
        }
    }

    @Override
    public String untypedRequestName() {
        return "Transfer";
    }

    private Reply transfer(FramedCommand framed, Ordered command, Context context)
            throws InvalidProtocolBufferException {
        boolean isBatch = framed.field() == LedgerCommand.TRANSFER_BATCH_FIELD_NUMBER;
        if (!isBatch && framed.field() != LedgerCommand.TRANSFER_FIELD_NUMBER) {
            throw new MalformedCommandException(LedgerReason.NOT_A_TRANSFER.with(framed.field()));
        }
        columns.read(framed.body());
        state.work.spend((long) COIN_STEPS * columns.count()
                + (long) RECEIVER_STEPS * columns.table().size());
        return isBatch ? transfers.each(command, context) : transfers.allOrNothing(command, context);
    }

    /** Begins the next period, runs the reaper if its interval has passed, and compacts the coins. */
    @Override
    public void onClockReading(Ordered reading, Context context) {
        state.books.undone(); // as before a command
        state.onTime(reading.agreedTimeMicros());
        reaper.onTime(reading.agreedTimeMicros());
        index.onTime(new Stamp(reading.sequence(), reading.index()));
        state.books.balance();
    }

    /** Ends one receipt or refunds one escrow, if any is due. */
    @Override
    public void onTime(Ordered cause, Context context) {
        state.books.undone();
        if (!transactionCommands.endNextReceipt(cause.agreedTimeMicros())) {
            escrowCommands.refundNext(cause, context);
        }
        state.books.balance();
    }

    /** The next deadline of an escrow, or end of a receipt. The reaper is in no hurry. */
    @Override
    public long nextDueMicros() {
        return Math.min(escrowCommands.nextDueMicros(), transactionCommands.nextDueMicros());
    }

    /**
     * The holder of a coin, or empty if the coin is unknown or retired. A coin in escrow still belongs to its payer.
     *
     * @param coin the coin's id
     * @return the holder, if any
     */
    public Optional<ClientId> owner(CoinId coin) {
        return state.exists(coin.serial()) ? state.owner(coin.serial()) : Optional.empty();
    }

    /**
     * The value of a participant's coins, without those in escrow.
     *
     * @param participant any key
     * @return 0 if it has no coin
     */
    public long balance(ClientId participant) {
        int number = state.participants.number(participant);
        return number == 0 ? 0 : state.participants.balance(number);
    }

    /** The value of a client's coins, including those in escrow. */
    @Override
    public long stake(ClientId client) {
        return state.stake(state.participants.number(client));
    }

    /**
     * The value of a coin, or 0 if it does not exist.
     *
     * @param coin the coin's id
     * @return its denomination
     */
    public long value(CoinId coin) {
        return state.exists(coin.serial()) ? state.value(coin.serial()) : 0;
    }

    /**
     * A coin's newest holders with their proofs, at most {@link Trail#HOPS_MAX}. It is empty if the coin does not
     * exist.
     *
     * @param coin the coin's id
     * @return the trail, if any
     */
    public Optional<Trail> trail(CoinId coin) {
        return queries.trail(coin.serial(), 0, Trail.HOPS_MAX);
    }

    /**
     * As {@link #trail}, without proofs. The path of an unknown coin is empty. Only hops in files count as work.
     *
     * @param coin the coin's id
     * @return the holders, newest first
     */
    public HopPath path(CoinId coin) {
        return queries.path(coin.serial());
    }

    /**
     * As {@link #trail}, for a verifier that trusts the current state root. Call it between two batches.
     *
     * @param coin the coin's id
     * @return the proof, if the coin exists
     */
    public Optional<TrailProof> trailProof(CoinId coin) {
        return trail(coin).map(trail -> new TrailProof(trail, rootProofs.now()));
    }

    /**
     * The next {@value LedgerQueries#PAGE_PAYMENTS} payments that the ledger still keeps, oldest first. They have their references,
     * which a service must show only to payer and payee.
     *
     * @param number 0, or that of the last payment of the previous page
     * @return one page of payments
     */
    public List<Payment> paymentsAfter(long number) {
        return book.after(number);
    }

    /**
     * The totals of minted, held, escrowed and retired value.
     *
     * @return the current totals
     */
    public Supply supply() {
        return state.books.supply();
    }

    /**
     * The current Merkle roots of the hops and of the participants.
     *
     * @return the roots
     */
    public LedgerRoots roots() {
        return state.roots();
    }

    /**
     * The ledger's settings, which never change.
     *
     * @return the configuration of the mount
     */
    public LedgerConfiguration configuration() {
        return state.configuration;
    }

    /**
     * Recomputes all balances and totals, and returns the inconsistencies. It is meant for tests, because it reads
     * every coin's trail.
     *
     * @return one line for each inconsistency; empty for a correct ledger
     */
    public List<String> audit() {
        return new Audit(state, escrows, index).findings();
    }

    /**
     * A coin's newest holders without proofs, for services above the ledger, which trust its state.
     *
     * @param hopsClaimed the length of the trail, up to {@link Trail#HOPS_MAX}
     * @param holders newest first, as far as each hop links to the one before
     */
    public record HopPath(int hopsClaimed, List<ClientId> holders) {
        /**
         * Checks the values.
         *
         * @param hopsClaimed the length of the trail
         * @param holders the holders, newest first
         * @throws IllegalArgumentException if there are more holders than hops
         */
        public HopPath {
            holders = List.copyOf(holders);
            checkArgument(
                    holders.size() <= hopsClaimed, "expected at most %s holders, got %s", hopsClaimed, holders.size());
        }
    }
}
