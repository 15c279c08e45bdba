package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Context.StakeRegistry;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.mac.Framed.MalformedCommandException;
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
import org.kingcobra.mac.wire.LedgerCommand;

/**
 * The replicated ledger: which coins exist, who holds each, and how each came to them. Every command is one step: there is no state
 * in which a coin is nowhere or in two places. The public methods are for services mounted above, within one of their commands;
 * what they change is undone with it.
 */
public final class Ledger implements Service, StakeRegistry {
    public static final int TAG = 2;
    public static final String NAME = "mac";

    private static final String COMMAND_EXPECTED = "expected a command of the ledger";

    /** To read one coin of a command and look it up, which lies anywhere in memory, beside what is changed. */
    private static final int COIN_STEPS = 2;
    /** To find a receiver by their key, and to give them a number. */
    private static final int RECEIVER_STEPS = 192;

    private final LedgerState state;
    private final StateRootProofs rootProofs;
    private final SpendColumns columns = new SpendColumns();
    private final Transfers transfers;
    private final EscrowCommands escrowCommands;
    private final Escrows escrows;
    private final TransactionCommands transactionCommands;
    private final Reaper reaper;
    private final QueryHandler queries;

    public Ledger(LedgerConfiguration configuration, Definition service) {
        this(configuration, service, TransferRule::new);
    }

    /** With another rule of transfer: tests plant their bugs here. */
    Ledger(LedgerConfiguration configuration, Definition service, TransferRule.Factory rules) {
        StateSpace space = service.space();
        service.capacity(Long.MAX_VALUE); // The configuration's budget bounds the maps.
        state = new LedgerState(configuration, space);
        rootProofs = new StateRootProofs(space);
        TransferRule rule = rules.create(state);
        transfers = new Transfers(state, rule, columns);
        escrows = new Escrows(state, service);
        escrowCommands = new EscrowCommands(state, rule, escrows);
        ReceiptBook receipts = new ReceiptBook(state, escrows, service);
        transactionCommands = new TransactionCommands(state, rule, receipts, service);
        reaper = new Reaper(state, rule, space);
        ChangeMaker change = new ChangeMaker(state, reaper);
        queries = new QueryHandler(state, escrows, rootProofs);
        ServicePayments payments = new ServicePayments(state, escrowCommands, change, reaper);

        service.command(Mint.class, balancing(new Minting(state)::mint));
        service.command(Retire.class, balancing(reaper::retire));
        service.command(Reap.class, (reap, call) -> reaper.reap());
        service.command(OpenEscrow.class, balancing(escrowCommands::hold));
        service.command(Money.Release.class, balancing(escrowCommands::release));
        service.command(Money.Refund.class, balancing(escrowCommands::refund));
        service.command(Money.Pay.class, balancing(payments::pay));
        service.command(Money.PayCoins.class, balancing(payments::pay));
        service.command(Money.Payout.class, balancing(payments::payOut));
        service.command(Money.Burn.class, balancing(payments::burn));
        service.command(Money.Hold.class, balancing(payments::hold));
        service.command(Money.HoldCoins.class, balancing(payments::hold));
        service.command(Redeem.class, balancing(new SlipCommands(state, rule, escrows, Ed25519.fastest())::redeem));
        service.command(Commit.class, balancing(transactionCommands::commit));
        service.command(ProveTrail.class, queries::proveTrail);

        service.query(BalancesOf.class, queries::balances);
        service.query(HoldersOf.class, queries::holders);
        service.query(HoldingsOf.class, queries::holdings);
        service.query(TotalSupply.class, query -> supply());
        service.query(NextSerial.class, query -> new CoinId(state.coins.count() + 1L));
        service.query(TrailOf.class, queries::trail);
        service.query(OutcomeOf.class, transactionCommands::outcome);
        service.query(ReceiptsOf.class, receipts::page);
        service.query(HopCount.class, query -> new HopTotal(state.hops.size(), configuration.mint()));
        service.query(HopsAfter.class, queries::hops);
    }

    /** A handler after which the books must balance, unless it is undone. */
    private <C, R> BiFunction<C, Invocation, R> balancing(BiFunction<C, Invocation, R> handler) {
        return (command, call) -> {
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

    /** Where every replica of a group mounts its ledger. */
    public static Mount mount(LedgerConfiguration configuration) {
        return Services.mount(TAG, NAME, service -> new Ledger(configuration, service))
                .withConfiguration(LedgerConfiguration.CODEC.encode(configuration));
    }

    /** The ledger of a stored {@link Mount#configuration}. */
    public static Mount mount(ByteString configuration) throws MalformedStateException {
        return mount(LedgerConfiguration.CODEC.decode(configuration));
    }

    /** Executes a transfer. It has a decoder of its own, which makes no object for a coin. */
    @Override
    public Reply apply(Ordered command, Context context) {
        try {
            state.books.undone(); // a call of a service above may have thrown
            Reply reply = transfer(Framed.read(command.payload()), command);
            if (reply.effective()) {
                state.books.balance();
            }
            return reply;
        } catch (MalformedCommandException e) {
            return Reply.malformed(COMMAND_EXPECTED + ": " + e.getMessage());
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) { // whose texts are a library's
            return Reply.malformed(COMMAND_EXPECTED);
        } finally {
            // The host undoes a command that is refused or throws. The next caller may be a service above.
            state.books.undone();
        }
    }

    private Reply transfer(Framed framed, Ordered command) throws InvalidProtocolBufferException {
        boolean isBatch = framed.field() == LedgerCommand.TRANSFER_BATCH_FIELD_NUMBER;
        if (!isBatch && framed.field() != LedgerCommand.TRANSFER_FIELD_NUMBER) {
            throw new MalformedCommandException("a transfer, got field " + framed.field());
        }
        columns.read(framed.body());
        state.work.spend((long) COIN_STEPS * columns.count()
                + (long) RECEIVER_STEPS * columns.table().size());
        return isBatch ? transfers.each(command) : transfers.allOrNothing(command);
    }

    /** Refunds what is due, then lets the reaper run at its intervals. */
    @Override
    public void onTime(Ordered cause, Context context) {
        state.books.undone(); // as before a command
        state.onTime(cause.agreedTimeMicros());
        transactionCommands.onTime(cause.agreedTimeMicros());
        escrowCommands.onTime(cause, context);
        reaper.onTime(cause.agreedTimeMicros());
        state.books.balance();
    }

    /**
     * Locks coins of the payer's until they are released, refunded or due. All of them or none.
     *
     * @param deadlineMicros agreed time from which they go back; in the past, they do so when time next advances
     */
    public LedgerStatus hold(EscrowId id, ClientId payer, ClientId payee, List<CoinId> coins, long deadlineMicros) {
        return balanced(escrowCommands.hold(id, payer, payee, coins, deadlineMicros));
    }

    /** The coins go to the payee. Refused from the deadline on. */
    public LedgerStatus release(EscrowId id, Ordered cause) {
        return balanced(escrowCommands.release(id, cause));
    }

    /**
     * The first so many coins of an escrow go to somebody, or none does. The rest keeps the escrow's place, however
     * little it is worth: so a service that calls this must bound the number of its escrows.
     */
    public LedgerStatus releasePart(EscrowId id, ClientId payee, int coins, Ordered cause) {
        return balanced(escrowCommands.releasePart(id, payee, coins, cause));
    }

    /** As {@link #hold} and {@link #release} in one step, which needs no place for an escrow. */
    public LedgerStatus pay(ClientId payer, ClientId payee, List<CoinId> coins, Ordered cause) {
        return balanced(escrowCommands.pay(payer, payee, coins, cause));
    }

    /** The coins are the payer's to dispose of again. */
    public LedgerStatus refund(EscrowId id) {
        return balanced(escrowCommands.refund(id));
    }

    private LedgerStatus balanced(LedgerStatus status) {
        state.books.balance();
        return status;
    }

    /** Who holds a coin; nobody once it is retired. A coin in escrow is still its payer's. */
    public Optional<ClientId> owner(CoinId coin) {
        return state.exists(coin.serial()) ? state.owner((int) coin.serial()) : Optional.empty();
    }

    @Override
    public long deposit(ClientId client) {
        return balance(client);
    }

    /** Value of the coins that somebody holds and that are not in escrow. */
    public long balance(ClientId participant) {
        int number = state.participants.number(participant);
        return number == 0 ? 0 : state.participants.balance(number);
    }

    /** The value of all that a client holds, in escrow or not. */
    @Override
    public long stake(ClientId client) {
        int number = state.participants.number(client);
        return number == 0 ? 0 : state.participants.balance(number) + state.participants.escrowed(number);
    }

    /** What a coin is worth; 0 if there is none of this number. */
    public long value(CoinId coin) {
        return state.exists(coin.serial()) ? state.value((int) coin.serial()) : 0;
    }

    /** A coin's holders, newest first, each hop with its proof; at most {@link Trail#HOPS_MAX}. Empty if there is no such coin. */
    public Optional<Trail> trail(CoinId coin) {
        return queries.trail(coin.serial(), 0, Trail.HOPS_MAX);
    }

    /** As {@link #trail}, without proofs; empty for no coin. Only archived hops count as work. */
    public HopPath path(CoinId coin) {
        return queries.path(coin.serial());
    }

    /** As {@link #trail}, for a verifier that trusts the root of the state as it is now: to be called between two batches. */
    public Optional<TrailProof> trailProof(CoinId coin) {
        return trail(coin).map(trail -> new TrailProof(trail, rootProofs.now()));
    }

    /** Where all the value is. */
    public Supply supply() {
        return state.books.supply();
    }

    /** What proofs of hops and of participants lead to at the moment. */
    public LedgerRoots roots() {
        return state.roots();
    }

    public LedgerConfiguration configuration() {
        return state.configuration;
    }

    /** Recomputes everything that is kept twice, for tests: takes time in proportion to all coins. */
    public List<String> audit() {
        return new Audit(state, escrows).findings();
    }

    /**
     * A coin's newest holders without any proof, for services above the ledger, which believe its state.
     *
     * @param hopsClaimed how many there are, {@link Trail#HOPS_MAX} at the most
     * @param holders newest first, as far as their hops lead from one to the next
     */
    public record HopPath(int hopsClaimed, List<ClientId> holders) {
        public HopPath {
            holders = List.copyOf(holders);
            checkArgument(
                    holders.size() <= hopsClaimed, "expected at most %s holders, got %s", hopsClaimed, holders.size());
        }
    }
}
