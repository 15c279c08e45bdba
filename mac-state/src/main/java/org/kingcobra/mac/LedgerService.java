package org.kingcobra.mac;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.StakeRegistry;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.OutcomeOf;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerEvents.Posted;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.CoinState;
import org.kingcobra.mac.LedgerQueries.EscrowPage;
import org.kingcobra.mac.LedgerQueries.EscrowState;
import org.kingcobra.mac.LedgerQueries.EscrowsOf;
import org.kingcobra.mac.LedgerQueries.EscrowsOfAccount;
import org.kingcobra.mac.LedgerQueries.HeldByKey;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.HopPage;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.KeyHoldings;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.PaymentPage;
import org.kingcobra.mac.LedgerQueries.ReceiptsOf;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;

/**
 * The replicated ledger, which records the coins, their holders and their history. Every request moves exactly its
 * amount, or is refused and moves nothing.
 *
 * <p>Mount it with {@link Ledger#mount(LedgerConfiguration)}. Clients and services move coins with {@link Money}.
 * Services may also read the ledger through the instance methods.
 *
 * <p>An instance is not thread-safe. Use it only inside a handler, or inside a check of a test.
 */
public final class LedgerService implements StakeRegistry {
    private static final int EVENTS_MAX = 2_000_000;
    private static final int EVENT_BYTES_MAX = 1 << 30;

    private final LedgerConfiguration configuration;
    private final StatementBook statements;
    private final HopLog hops;
    private final CoinBook coins;
    private final EscrowBook escrows;

    /**
     * Defines the ledger's state and handlers. Applications call {@link Ledger#mount(LedgerConfiguration)} instead.
     *
     * @param configuration the ledger's settings
     * @param service the definition in which the ledger declares its state and its handlers
     */
    public LedgerService(LedgerConfiguration configuration, Definition service) {
        this.configuration = service.setting("configuration", configuration);
        statements = new StatementBook(service);
        hops = new HopLog(service, configuration.retention(), statements::removeLines);
        coins = new CoinBook(service, hops, statements, configuration.supplyCap());
        escrows = new EscrowBook(service, coins, hops, configuration);
        definePayments(service);
        ReceiptBook receipts = new ReceiptBook(service);
        defineSignedTerms(service, receipts);
        defineQueries(service);
        defineLists(service);
        // A client cannot read the account of its later key, so it could not find what that key holds.
        service.on(
                ReplaceKey.class,
                (replace, call) -> call.require(
                        !coins.hasAccount(replace.newKey().asId())
                                && !receipts.isHolder(replace.newKey().asId()),
                        CoreStatus.PERMIT_REFUSED,
                        LedgerReason.KEY_IS_A_PAYEE.with()));
        service.event(
                Posted.class,
                (subject, reader) -> LedgerEvents.accountOf(subject)
                        .filter(accessOf(reader)::allowsInFull)
                        .isPresent());
        service.retainEvents(EVENTS_MAX, EVENT_BYTES_MAX);
        // A spend whose hop has gone by can never succeed, so the payer may choose other coins under the same id.
        service.temporaryRefusals(LedgerStatus.COIN_IN_ESCROW, LedgerStatus.HOP_GONE_BY);
        // A former party has paid for the coins and the statements of others. Its payments leave with the retention.
        service.sweepNothing();
    }

    private void definePayments(Definition service) {
        PaymentCommands payments = new PaymentCommands(service, coins, hops, configuration.mint());
        Minting minting = new Minting(coins, configuration);
        Definition ofMint = Ledger.administeredBy(service, configuration.mint(), LedgerStatus.NOT_THE_MINT);
        ofMint.command(Mint.class, minting::mint);
        ofMint.command(
                MintAmount.class, (mint, call) -> minting.mint(new Mint(mint.amount(), 1, mint.receiver()), call));
        ofMint.action(Money.Grant.class, payments::grant);
        ofMint.action(RefundEscrows.class, escrows::refundAll);

        service.command(Money.Pay.class, (pay, call) -> payments.pay(call.client(), pay, call));
        service.command(Transfer.class, payments::transfer);
        service.command(Retire.class, payments::retire);
        service.command(OpenEscrow.class, escrows::open);
        service.command(Money.Release.class, escrows::release);
        service.command(Money.Refund.class, escrows::refund);

        Definition ofServices = service.onlyForServices(LedgerStatus.ONLY_FOR_SERVICES);
        ofServices.command(
                Money.PayFor.class,
                (order, call) -> payments.pay(payments.granted(order.payer(), call), order.pay(), call));
        ofServices.command(Money.PayCoins.class, payments::payCoins);
        ofServices.command(Money.Payout.class, payments::payOut);
        ofServices.command(Money.Burn.class, payments::burn);
        ofServices.command(Money.Hold.class, (hold, call) -> escrows.hold(call.client(), hold, call));
        ofServices.command(
                Money.HoldFor.class,
                (order, call) -> escrows.hold(payments.granted(order.payer(), call), order.hold(), call));
        ofServices.command(Money.HoldCoins.class, escrows::hold);
        ofServices.command(Money.ReleasePart.class, escrows::releasePart);
    }

    private void defineSignedTerms(Definition service, ReceiptBook receipts) {
        TransactionCommands transactions = new TransactionCommands(service, coins, hops, receipts, configuration);
        service.command(Redeem.class, new SlipCommands(service, coins, hops, escrows)::redeem);
        service.action(Commit.class, transactions::commit);
        service.command(OutcomeOf.class, transactions::outcome);
        guard(service, ReceiptsOf.class, receipts::page);
        guard(service, HeldByKey.class, (query, access) -> {
            ClientId holder = access.require(query.key().asId());
            return new KeyHoldings(holdings(holder), receipts.page(new ReceiptsOf(holder, query.after()), access));
        });
    }

    private void defineQueries(Definition service) {
        service.query(TotalSupply.class, query -> supply());
        guard(
                service,
                BalancesOf.class,
                (query, access) -> query.participants().stream()
                        .map(client -> coins.account(access.require(client)))
                        .map(account -> new Balance(account.free(), account.escrowed()))
                        .toList());
        guard(service, BalanceAt.class, (query, access) -> {
            Account account = coins.account(access.require(query.account()));
            access.reader().requireReached(query.time());
            return statements
                    .closing(query.account(), account, query.time(), hops)
                    .balance();
        });
        guard(service, StatementOf.class, (query, access) -> {
            Account account = coins.account(access.require(query.account()));
            query.until().ifPresent(access.reader()::requireReached);
            query.from().ifPresent(access.reader()::requireReached);
            return statements.statement(query, account, hops, access);
        });
        guard(
                service,
                PaymentOf.class,
                (query, access) -> access.show(hops.require(query.number()).payment()));
        guard(service, HoldingsOf.class, (query, access) -> holdings(access.require(query.holder())));
        guard(service, HoldersOf.class, (query, access) -> {
            List<CoinState> states = query.coins().stream().map(coins::state).toList();
            states.forEach(state -> state.holder().ifPresent(access::require));
            return states;
        });
        guard(service, TrailOf.class, this::trailOf);
    }

    /** Each list is read from the reader's own index. An entry is still checked, because an account can leave its party. */
    private void defineLists(Definition service) {
        guard(service, RecentPayments.class, this::recent);
        guard(service, HopsAfter.class, (query, access) -> {
            long after = query.payment();
            List<Hop> examined = page(access.select(
                    () -> hops.numbersAfter(after),
                    party -> hops.numbersAfter(party, after),
                    account -> statements.numbersAfter(account, after, hops)));
            return new HopPage(
                    examined.stream()
                            .filter(hop -> access.allows(hop.payment()))
                            .map(access::show)
                            .toList(),
                    lastIfFull(examined).map(hop -> hop.payment().number()));
        });
        guard(service, EscrowsOf.class, (query, access) -> {
            List<EscrowState> examined = escrows.page(query, access);
            return new EscrowPage(
                    examined.stream().filter(access::allows).map(access::show).toList(),
                    lastIfFull(examined).map(escrow -> escrow.id().number()));
        });
        guard(service, EscrowsOfAccount.class, (query, access) -> {
            access.require(query.account());
            return escrows.page(query).stream().map(access::show).toList();
        });
    }

    private <Q extends Query<R>, R> void guard(
            Definition service, Class<Q> type, BiFunction<Q, AccountAccess, R> handler) {
        service.query(type, (query, reader) -> handler.apply(query, accessOf(reader)));
    }

    private AccountAccess accessOf(Requester reader) {
        return new AccountAccess(reader, configuration.mint());
    }

    private List<Hop> page(Stream<Long> numbers) {
        return numbers.limit(LedgerQueries.PAGE_PAYMENTS).map(hops::require).toList();
    }

    private static <T> Optional<T> lastIfFull(List<T> examined) {
        return examined.stream().skip(LedgerQueries.PAGE_PAYMENTS - 1).findFirst();
    }

    private PaymentPage recent(RecentPayments query, AccountAccess access) {
        long before = query.before() == 0 ? Long.MAX_VALUE : query.before();
        Function<ClientId, Stream<Long>> ofAccount = account -> statements.numbersBefore(account, before, hops);
        Stream<Long> numbers = query.account()
                .map(access::require)
                .map(ofAccount)
                .orElseGet(() -> access.select(
                        () -> hops.numbersBefore(before), party -> hops.numbersBefore(party, before), ofAccount));
        List<Payment> examined = page(numbers).stream().map(Hop::payment).toList();
        return new PaymentPage(
                examined.stream().filter(access::allows).map(access::show).toList(),
                lastIfFull(examined).map(Payment::number));
    }

    private Trail trailOf(TrailOf query, AccountAccess access) {
        if (query.fromPayment() == 0) {
            CoinBook.Holding held = coins.require(query.coin());
            access.require(held.holder());
            return hops.trail(
                    query.coin(), held.newest().payment(), held.newest().digest(), access);
        }
        Hop first = access.show(hops.require(query.fromPayment()));
        RefusedException.unless(first.receiverOf(query.coin()).isPresent(), LedgerStatus.COIN_UNKNOWN);
        return hops.trail(query.coin(), query.fromPayment(), first.digest(), access);
    }

    /** The holder of a coin, or empty if the coin does not exist. A coin in escrow still belongs to its payer. */
    public Optional<ClientId> owner(CoinId coin) {
        return coins.find(coin).map(CoinBook.Holding::holder);
    }

    /** Whether an escrow is open. A service's escrow closes without that service only by {@link RefundEscrows}. */
    public boolean isOpen(EscrowId escrow) {
        return escrows.isOpen(escrow);
    }

    /** An open escrow, of any service or client. */
    public Optional<EscrowState> escrow(EscrowId escrow) {
        return escrows.find(escrow);
    }

    /** The coin that an escrow locks, with the newest hop of its trail; empty if the escrow is closed or holds nothing. */
    public Optional<Hop.Source> coinOf(EscrowId escrow) {
        return escrows.coinOf(escrow);
    }

    /** The hop of a payment, unless it has left the ledger. Nothing is concealed, as in {@link #hopsAfter}. */
    public Optional<Hop> hop(long payment) {
        return hops.find(payment);
    }

    /** A key's free coins, ascending by value. */
    public List<Coin> holdings(ClientId holder) {
        return coins.account(holder).coins();
    }

    /** The value of a key's coins, without those in escrow. */
    public long balance(ClientId participant) {
        return coins.account(participant).free();
    }

    /** The value of a key's coins, including those in escrow. */
    @Override
    public long stake(ClientId client) {
        return coins.account(client).total();
    }

    /**
     * The next {@value LedgerQueries#PAGE_PAYMENTS} hops that the ledger still keeps, oldest first. Nothing is concealed, so a service
     * must check {@link Requester#mayView} before it passes them on.
     *
     * @param payment 0, or the number of the last payment of the previous page
     */
    public List<Hop> hopsAfter(long payment) {
        return page(hops.numbersAfter(payment));
    }

    /** The totals of minted, held, escrowed and retired value. */
    public Supply supply() {
        return coins.supply();
    }

    /** The ledger's first settings. The group may have changed the supply cap and the retention since. */
    public LedgerConfiguration configuration() {
        return configuration;
    }

    /**
     * Recomputes all balances and totals. It is meant for tests, because it reads every coin.
     *
     * @return one line for each inconsistency; empty for a correct ledger
     */
    public List<String> audit() {
        List<String> findings = new ArrayList<>();
        coins.audit(findings::add);
        escrows.audit(findings::add);
        return findings;
    }
}
