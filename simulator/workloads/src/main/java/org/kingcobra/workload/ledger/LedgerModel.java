package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.check;
import static org.kingcobra.workload.ledger.LedgerStep.expect;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.ChangeAsset;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MakeCoin;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.OutcomeOf;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerEvents.AssetReceived;
import org.kingcobra.mac.LedgerEvents.AssetSent;
import org.kingcobra.mac.LedgerEvents.PostedInAnyAsset;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerEvents.Sent;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.AssetsOf;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.CoinCondition;
import org.kingcobra.mac.LedgerQueries.EscrowPage;
import org.kingcobra.mac.LedgerQueries.EscrowsOf;
import org.kingcobra.mac.LedgerQueries.EscrowsOfAccount;
import org.kingcobra.mac.LedgerQueries.FreezesOf;
import org.kingcobra.mac.LedgerQueries.GrantsOf;
import org.kingcobra.mac.LedgerQueries.HeldByKey;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.HopPage;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.ListAssets;
import org.kingcobra.mac.LedgerQueries.LookUpAsset;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.PaymentPage;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.workload.ledger.ModelPayments.Debit;

/** The specification of the ledger. It has one rule for each request, and compares the money after every operation. */
final class LedgerModel {
    private static final int OPERATIONS_PER_AUDIT = 64;
    private static final int STORY_LINES = 8;

    final LedgerSetup setup;
    final ModelRetention retention;
    final ModelAssets assets;
    final ModelAccounts accounts;
    final ModelCoins coins;
    final ModelPayments payments;
    final ModelTrails trails;
    final ModelEscrows escrows;
    final ModelContracts contracts;
    final ClosedPeriods closedPeriods = new ClosedPeriods();
    final ModelVotes votes = new ModelVotes();
    final LedgerAudit audit;
    /** The readers whose answers the model has confirmed, for each type of query that has a rule. */
    final Map<String, Set<ModelReader.Role>> confirmed = new TreeMap<>();
    /** The types of the confirmed answers that had a further page. */
    final Set<String> fullPages = new TreeSet<>();
    /** The events that the cashier has yet to hear. */
    final List<Cashier.Overheard> notices = new ArrayList<>();

    private final Map<String, BiConsumer<ByteString, LedgerStep>> rules = new TreeMap<>();
    private final ArrayDeque<Supplier<String>> story = new ArrayDeque<>();
    private long timeMicros;
    private int operations;
    private int pendingTimers;
    private Optional<LedgerStep> lastAccepted = Optional.empty();

    LedgerModel(LedgerSetup setup) {
        this.setup = setup;
        retention = new ModelRetention(setup);
        assets = new ModelAssets(setup);
        accounts = new ModelAccounts(assets, retention);
        coins = new ModelCoins(accounts);
        payments = new ModelPayments(setup, assets, accounts, coins);
        trails = new ModelTrails(accounts, coins, retention);
        escrows = new ModelEscrows(setup, accounts, notices);
        contracts = new ModelContracts(setup, this);
        defineRules();
        defineQueries();
        audit = new LedgerAudit(this);
    }

    private void defineRules() {
        rule(DefineAsset.class, assets::define);
        rule(ChangeAsset.class, assets::change);
        ruleForIssuer(Mint.class, Mint::assetName, payments::mint);
        ruleForIssuer(
                MintAmount.class,
                MintAmount::assetName,
                (mint, step) -> payments.mint(new Mint(mint.amount(), 1, mint.receiver()).in(mint.assetName()), step));
        ruleForIssuer(Money.Grant.class, Money.Grant::assetName, assets::grant);
        ruleForIssuer(Money.Freeze.class, Money.Freeze::assetName, payments::freeze);
        ruleForIssuer(
                Money.PayFor.class,
                order -> order.pay().assetName(),
                (order, step) ->
                        payments.pay(payments.onBehalfOf(order.payer(), order.pay(), step), order.pay(), step));
        rule(Money.Pay.class, (pay, step) -> payments.pay(Debit.ofSender(pay, step), pay, step));
        rule(MakeCoin.class, payments::makeCoin);
        rule(Money.Burn.class, payments::burn);
        rule(Transfer.class, payments::transfer);
        rule(Retire.class, payments::retire);
        rule(OpenEscrow.class, escrows::openEscrow);
        rule(Money.Release.class, escrows::release);
        rule(Money.Refund.class, escrows::refund);
        rule(RefundEscrows.class, escrows::refundAll);
        rule(Redeem.class, contracts::redeem);
        rule(Commit.class, contracts::commit);
        rule(OutcomeOf.class, contracts::outcome);
        ruleForServices(Money.PayCoins.class, payments::payCoins);
        ruleForServices(Money.Payout.class, payments::payOut);

        ruleForServices(Money.Hold.class, (hold, step) -> escrows.hold(Debit.ofSender(hold, step), hold, step));
        ruleForServices(
                Money.HoldFor.class,
                (order, step) ->
                        escrows.hold(payments.onBehalfOf(order.payer(), order.hold(), step), order.hold(), step));
        ruleForServices(Money.HoldCoins.class, (hold, step) -> {
            Debit debit = Debit.ofSender(hold, step);
            long value = coins.requireFree(debit.account(), hold.coins(), step);
            return escrows.hold(debit, new Money.Hold(hold.payee(), value).in(hold.assetName()), step);
        });
        ruleForServices(Money.ReleasePart.class, escrows::releasePart);
    }

    private void defineQueries() {
        query(LookUpAsset.class, (query, step) -> assets.require(query.name(), step));
        query(ListAssets.class, (query, step) -> assets.page(query));
        query(FreezesOf.class, accounts::freezes);
        query(GrantsOf.class, assets::grants);
        query(AssetsOf.class, accounts::assetsOf);
        query(TotalSupply.class, (query, step) -> accounts.supply(assets.require(query.assetName(), step)));
        query(BalancesOf.class, accounts::balancesOf);
        query(BalanceAt.class, accounts::balanceAt);
        query(StatementOf.class, accounts::statement);
        query(PaymentOf.class, accounts::payment);
        query(RecentPayments.class, accounts::recent);
        query(HoldingsOf.class, coins::holdings);
        query(HoldersOf.class, coins::holders);
        query(TrailOf.class, trails::trail);
        query(HopsAfter.class, trails::page);
        query(EscrowsOf.class, escrows::page);
        query(EscrowsOfAccount.class, escrows::pageOfAccount);
        // This workload replaces no key.
        query(
                HeldByKey.class,
                (query, step) -> coins.holdings(new HoldingsOf(query.key().asId(), query.asset()), step));
    }

    private <Q extends Query<R>, R> void query(Class<Q> type, BiFunction<Q, LedgerStep, R> rule) {
        Set<ModelReader.Role> readers = EnumSet.noneOf(ModelReader.Role.class);
        confirmed.put(type.getSimpleName(), readers);
        rule(type, (query, step) -> {
            R expected = rule.apply(query, step);
            closedPeriods.remember(step.reader, query, step.answer(query));
            readers.add(step.reader.role());
            if (isFullPage(expected)) {
                fullPages.add(type.getSimpleName());
            }
            return expected;
        });
    }

    private static boolean isFullPage(Object answer) {
        return (answer instanceof Statement statement && isFullPage(statement.lines()))
                || (answer instanceof List<?> entries && entries.size() == LedgerQueries.PAGE_PAYMENTS)
                || (answer instanceof PaymentPage payments && payments.next().isPresent())
                || (answer instanceof HopPage hops && hops.next().isPresent())
                || (answer instanceof EscrowPage held && held.next().isPresent());
    }

    private <Q extends Request<R>, R> void rule(Class<Q> type, BiFunction<Q, LedgerStep, R> rule) {
        rules.put(
                RecordCodec.of(type).name(),
                (payload, step) -> NamedRequest.decode(payload, type).ifPresent(request -> {
                    note(() -> step.client + " as " + step.reader.role() + ": " + request);
                    try {
                        expect("the answer", rule.apply(request, step), step.answer(request));
                        lastAccepted = Optional.of(step);
                    } catch (LedgerStep.RightlyRefusedException refused) {
                        note(() -> "  which is refused");
                    }
                }));
    }

    private <Q extends Request<R>, R> void ruleForServices(Class<Q> type, BiFunction<Q, LedgerStep, R> rule) {
        rule(type, (request, step) -> {
            step.require(step.isOfService, LedgerStatus.ONLY_FOR_SERVICES);
            return rule.apply(request, step);
        });
    }

    /** If the issuer is the authority, a client's request is a vote. */
    private <Q extends Request<R>, R> void ruleForIssuer(
            Class<Q> type, Function<Q, String> asset, BiFunction<Q, LedgerStep, R> rule) {
        rule(type, (request, step) -> {
            ClientId issuer = assets.require(asset.apply(request), step).issuer();
            if (!issuer.equals(ClientId.AUTHORITY) || step.isOfService || step.client.equals(issuer)) {
                return rule.apply(request, step);
            } else if (!step.ledger.state().configuration().isAuthorityKey(step.client)) {
                step.require(false, CoreStatus.NOT_THE_AUTHORITY);
                step.accept();
            }
            if (!votes.count(NamedRequest.payloadOf(request), step.client, step.reply, step.ledger)) {
                throw new LedgerStep.RightlyRefusedException();
            }
            return rule.apply(request, new LedgerStep(reader(issuer, step.ledger), timeMicros, step.reply));
        });
    }

    /** Judges the request of an issuer that another party's approval has run. */
    private void followApproval(ClientId voter, ByteString payload, Reply reply, LedgerView ledger) {
        LedgerGovernors.requestIn(payload)
                .filter(request -> votes.isProposed(request) && votes.count(request, voter, reply, ledger))
                .ifPresent(request ->
                        judge(request, new LedgerStep(reader(ClientId.AUTHORITY, ledger), timeMicros, reply)));
    }

    /** Bytes without a rule must move nothing. */
    private void judge(ByteString payload, LedgerStep step) {
        NamedRequest.decode(payload)
                .map(named -> rules.get(named.name()))
                .ifPresent(rule -> rule.accept(payload, step));
    }

    private void note(Supplier<String> line) {
        story.add(line);
        if (story.size() > STORY_LINES) {
            story.remove();
        }
    }

    /** The last requests, for the report of a violation. */
    List<String> story() {
        return story.stream()
                .map(line -> Ascii.truncate(line.get(), 300, "..."))
                .toList();
    }

    Instant now() {
        return Instant.EPOCH.plus(timeMicros, ChronoUnit.MICROS);
    }

    ModelReader reader(ClientId client, LedgerView ledger) {
        return ModelReader.of(client, assets, ledger);
    }

    /** Judges a client's request to the ledger, or the requests that the cashier has passed on for it. */
    void followRequest(ClientId client, ByteString payload, Reply reply, LedgerView ledger) {
        ModelReader caller = new ModelReader(ModelReader.Role.CALLING_SERVICE, client, assets, ledger);
        ModelReader asker = new ModelReader(ModelReader.Role.ASKING_SERVICE, client, assets, ledger);
        judge(payload, new LedgerStep(reader(client, ledger), timeMicros, reply));
        NamedRequest.decode(payload, Cashier.PassOn.class)
                .ifPresent(order -> judge(order.request(), new LedgerStep(caller, timeMicros, inner(order, reply))));
        NamedRequest.decode(payload, Cashier.Ask.class)
                .ifPresent(ask -> judge(ask.query(), new LedgerStep(asker, timeMicros, inner(ask, reply))));
        NamedRequest.decode(payload, Cashier.PassOnOften.class)
                .ifPresent(order -> NamedRequest.answer(order, reply)
                        .orThrow()
                        .forEach(each -> judge(order.request(), new LedgerStep(caller, timeMicros, each))));
        if (reply.isDone()
                && NamedRequest.decode(payload, Cashier.PassOnAt.class).isPresent()) {
            pendingTimers++;
        }
    }

    private static Reply inner(Request<ByteString> outer, Reply reply) {
        return NamedRequest.answer(outer, reply).value().map(Reply::done).orElse(reply);
    }

    BatchExecutor.OperationListener following(LedgerView ledger) {
        return new Follower(ledger);
    }

    /** Follows the operations of one batch. */
    private final class Follower implements BatchExecutor.OperationListener {
        private final LedgerView ledger;
        private final List<Map.Entry<String, Object>> events = new ArrayList<>();
        private boolean hasRunLedgerTimer;

        Follower(LedgerView ledger) {
            this.ledger = ledger;
        }

        @Override
        public void published(String topic, ByteString payload) {
            Stream.of(
                            Sent.class,
                            Received.class,
                            AssetSent.class,
                            AssetReceived.class,
                            Cashier.TimerRan.class,
                            Cashier.Overheard.class)
                    .filter(type -> topic.startsWith(RecordCodec.of(type).name()))
                    .forEach(type -> events.add(Map.entry(
                            topic, RecordCodec.of(type).tryDecode(payload).orElseThrow())));
        }

        @Override
        public void ranDueWork(String owner, String service, long dueMicros) {
            hasRunLedgerTimer |= service.equals(Ledger.NAME);
        }

        @Override
        public void executed(OperationId id, RequestedOperation operation, Reply reply) {
            boolean hasAdvanced = ledger.state().agreedTimeMicros() > timeMicros;
            timeMicros = ledger.state().agreedTimeMicros();
            retention.followSetting(ledger);
            lastAccepted = Optional.empty();
            events.forEach(event -> follow(event.getKey(), event.getValue()));
            if (hasAdvanced) {
                note(() -> "a clock reading");
            } else if (operation.service() == NamedRequest.TAG
                    && !reply.is(CoreStatus.DEADLINE_EXCEEDED)
                    && !reply.is(CoreStatus.CLIENT_NOT_PERMITTED)) {
                audit.clients.add(id.client());
                followRequest(id.client(), operation.payload(), reply, ledger);
            } else if (operation.service() == AuthorityCommands.TAG
                    && ledger.state().configuration().isAuthorityKey(id.client())) {
                followApproval(id.client(), operation.payload(), reply, ledger);
            } else if (events.isEmpty() && !hasRunLedgerTimer) {
                return;
            }
            compareStorage();
            compare();
            if (hasAdvanced && !ledger.hasBacklog()) {
                retention.checkNoneIsOverdue(now());
            }
            if (++operations % OPERATIONS_PER_AUDIT == 0) {
                audit.run(ledger);
            }
        }

        private void follow(String topic, Object event) {
            if (event instanceof PostedInAnyAsset posted) {
                expect("the topic of an event", ModelAccounts.topicOf(posted), topic);
                accounts.announced.add(posted);
            } else if (event instanceof Cashier.TimerRan ran) {
                pendingTimers--;
                escrows.follow(ran.before().escrows(), timeMicros, 0);
                retention.followRemovals(ran.before().oldestPayment(), now());
                ModelReader caller = new ModelReader(ModelReader.Role.CALLING_SERVICE, ran.client(), assets, ledger);
                judge(ran.request(), new LedgerStep(caller, ran.dueMicros(), ran.reply()));
            }
        }

        /** Only a settlement may exceed the capacity. Parties have shares of it, which the core's own model checks. */
        private void compareStorage() {
            if (lastAccepted.filter(LedgerStep::needsQuota).isPresent()
                    && !hasRunLedgerTimer
                    && ledger.state().configuration().parties().isEmpty()) {
                check(
                        ledger.storedBytes() <= setup.storageBytes(),
                        "a new payment takes the ledger to %s bytes, beyond its capacity",
                        ledger.storedBytes());
            }
            expect(
                    "the presence of a timer that has yet to run",
                    pendingTimers > 0,
                    ledger.state().queueHeads().stream()
                            .anyMatch(head -> head.work().equals(Cashier.TIMER)));
        }

        private void compare() {
            List<Object> published = Lists.transform(events, Map.Entry::getValue);
            check(accounts.announced.isEmpty(), "no request explains %s", accounts.announced);
            for (Cashier.Overheard heard : Iterables.filter(published, Cashier.Overheard.class)) {
                check(notices.remove(heard), "no request explains %s", heard);
            }
            check(notices.isEmpty(), "no service has heard %s", notices);
            escrows.follow(
                    Cashier.escrows(ledger::read), timeMicros, ledger.state().nextDueMicros());
            expect("the assets", List.copyOf(assets.defined.values()), ledger.read(new ListAssets(Optional.empty())));
            assets.defined.forEach((name, asset) ->
                    expect("the supply of " + name, accounts.supply(asset), ledger.read(new TotalSupply().in(name))));
            coins.follow(ledger);
            escrows.lockedCoins
                    .values()
                    .forEach(coin -> expect(
                            "the coin of an escrow",
                            CoinCondition.IN_ESCROW,
                            coins.state(coin.id()).condition()));
            trails.follow(ledger);
            if (!retention.kept.isEmpty() && !ledger.keeps(retention.kept.firstKey())) {
                retention.followRemovals(Cashier.oldestPayment(ledger::read), now());
            }
            Iterables.limit(Iterables.filter(published, PostedInAnyAsset.class), 2)
                    .forEach(event -> audit.checkNewEvent(event, ledger));
            accounts.touched.clear();
            events.clear();
            hasRunLedgerTimer = false;
        }
    }
}
