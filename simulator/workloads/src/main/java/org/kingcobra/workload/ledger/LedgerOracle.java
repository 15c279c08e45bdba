package org.kingcobra.workload.ledger;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.RefusedException.unless;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.membership.AuthorityCommands;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.MergeCoins;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.ProveTrail;
import org.kingcobra.mac.LedgerCommands.Reap;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.HeldCoin;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.HoldingsPage;
import org.kingcobra.mac.LedgerQueries.HopPage;
import org.kingcobra.mac.LedgerQueries.HopRow;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.NextSerial;
import org.kingcobra.mac.LedgerQueries.OutcomeOf;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.ReceiptsOf;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.LedgerRoots;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Trail;
import org.kingcobra.mac.TrailProof;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.workload.consortium.SingleExecutorGroup;

/** Sends each request to the ledger and to the models, and compares answers, hops, events, totals and tables. */
final class LedgerOracle {
    final ModelCoins coins;
    final ModelStatements statements;
    final ModelPayments payments;
    final ModelEscrows escrows;
    final ModelContracts contracts;

    private final SingleExecutorGroup group;
    private final SimReport.Marks marks;
    private final Map<Class<?>, Function<LedgerStep, Object>> rules = new LinkedHashMap<>();

    LedgerOracle(LedgerSetup setup, SingleExecutorGroup group, SimReport.Marks marks) {
        this.group = group;
        this.marks = marks;
        coins = new ModelCoins(setup, group);
        statements = new ModelStatements(coins);
        payments = new ModelPayments(coins, statements);
        escrows = new ModelEscrows(coins, payments, statements);
        contracts = new ModelContracts(coins, escrows, statements);
        defineCommands();
        defineQueries();
    }

    private <Q extends Request<R>, R> void rule(Class<Q> type, BiFunction<Q, LedgerStep, R> rule) {
        rules.put(type, step -> rule.apply(type.cast(step.request()), step));
    }

    private <Q extends Request<R>, R> void ruleForServices(Class<Q> type, BiFunction<Q, LedgerStep, R> rule) {
        rule(type, (request, step) -> {
            unless(step.isOfService(), LedgerStatus.ONLY_FOR_SERVICES);
            return rule.apply(request, step);
        });
    }

    private void defineCommands() {
        rule(Mint.class, payments::mint);
        rule(MintAmount.class, payments::mintAmount);
        rule(Retire.class, payments::retire);
        rule(Reap.class, (reap, step) -> coins.reap());
        rule(MergeCoins.class, (merge, step) -> payments.merge(step));
        rule(Money.Grant.class, payments::grant);
        rule(Money.Collect.class, payments::collect);
        rule(Money.Pay.class, (pay, step) -> payments.pay(step.client(), pay, step));
        rule(OpenEscrow.class, escrows::openEscrow);
        rule(Money.Release.class, escrows::release);
        rule(Money.Refund.class, escrows::refund);
        rule(Redeem.class, contracts::redeem);
        rule(Commit.class, contracts::commit);
        rule(ProveTrail.class, this::proveTrail);
        ruleForServices(Money.PayCoins.class, payments::payCoins);
        ruleForServices(
                Money.PayFor.class,
                (order, step) -> payments.pay(payments.granted(order.payer(), step), order.pay(), step));
        ruleForServices(Money.Payout.class, payments::payOut);
        ruleForServices(Money.Burn.class, payments::burn);
        ruleForServices(Money.Hold.class, (hold, step) -> escrows.hold(step.client(), hold, step));
        ruleForServices(
                Money.HoldFor.class,
                (order, step) -> escrows.hold(payments.granted(order.payer(), step), order.hold(), step));
        ruleForServices(Money.HoldCoins.class, escrows::holdCoins);
        ruleForServices(Money.ReleasePart.class, escrows::releasePart);
    }

    private void defineQueries() {
        rule(StatementOf.class, statements::statement);
        rule(PaymentOf.class, statements::find);
        rule(RecentPayments.class, statements::recent);
        rule(OutcomeOf.class, contracts::outcome);
        rule(ReceiptsOf.class, (query, step) -> contracts.page(query));
        rule(TotalSupply.class, (query, step) -> coins.supply());
        rule(NextSerial.class, (query, step) -> new CoinId(coins.pieces.size() + 1L));
        rule(TrailOf.class, (query, step) -> checkTrail(query, () -> step.answer(query), step));
        rule(
                BalancesOf.class,
                (query, step) -> query.participants().stream()
                        .map(key -> new Balance(coins.balance(key), coins.participants.indexOf(key) + 1))
                        .toList());
        rule(
                HoldersOf.class,
                (query, step) ->
                        query.coins().stream().map(id -> known(id).state()).toList());
        rule(
                HoldingsOf.class,
                (query, step) -> new HoldingsPage(
                        coins.free(query.holder()).stream()
                                .filter(coin -> coin.serial() >= query.fromSerial())
                                .map(coin -> new HeldCoin(
                                        new CoinId(coin.serial()), coin.newest().position(), coin.value()))
                                .toList(),
                        0));
        rule(HopsAfter.class, (query, step) -> {
            unless(query.after() + query.count() <= coins.hops.size(), CoreStatus.MALFORMED_COMMAND);
            List<ModelCoins.Movement> page =
                    coins.hops.subList((int) query.after(), (int) query.after() + query.count());
            List<ClientId> keys =
                    page.stream().map(ModelCoins.Movement::receiver).distinct().toList();
            return new HopPage(
                    Lists.transform(
                            page,
                            hop -> new HopRow(
                                    hop.serial(),
                                    hop.position(),
                                    hop.kind(),
                                    hop.sequence(),
                                    keys.indexOf(hop.receiver()),
                                    hop.position() == 0
                                            ? coins.piece(hop.serial()).value()
                                            : 0)),
                    keys);
        });
    }

    private ModelCoins.Piece known(CoinId id) {
        unless(coins.pieces.containsKey(id.serial()), LedgerStatus.COIN_UNKNOWN);
        return coins.piece(id.serial());
    }

    private ByteString proveTrail(ProveTrail command, LedgerStep step) {
        Supplier<TrailProof> proof = Suppliers.memoize(
                () -> TrailProof.decode(step.answer(command)).toOptional().orElseThrow());
        checkTrail(
                new TrailOf(command.coin(), command.fromHop()),
                () -> proof.get().trail(),
                step);
        Digest root = requireNonNull(group.state().stateRoots().get(Ledger.NAME));
        step.expect("the flaw of the proof", "", proof.get().reasonAgainst(command.coin(), root));
        step.check(!proof.get().reasonAgainst(command.coin(), Digest.ZERO).isEmpty(), "fits any state");
        return step.answer(command);
    }

    private Trail checkTrail(TrailOf query, Supplier<Trail> answer, LedgerStep step) {
        CoinId id = query.coin();
        ModelCoins.Piece coin = known(id);
        List<ModelCoins.Movement> hops = Lists.reverse(coins.hops).stream()
                .filter(hop -> hop.serial() == id.serial())
                .dropWhile(hop -> query.fromHop() != 0 && hop.number() != query.fromHop())
                .limit(Trail.HOPS_MAX)
                .toList();
        unless(!hops.isEmpty(), LedgerStatus.COIN_UNKNOWN);
        Trail trail = answer.get();
        LedgerService ledger = ledger();
        step.expect("the holders", Lists.transform(hops, ModelCoins.Movement::receiver), trail.holders());
        step.expect(
                "the hops",
                Lists.transform(hops, hop -> (long) hop.number()),
                Lists.transform(trail.steps(), each -> each.facts().number()));
        step.expect("the flaw of the trail", "", trail.reasonAgainst(id, ledger.roots()));
        checkForgeries(id, trail, step);
        if (query.fromHop() == 0) {
            step.expect(
                    "the view of a service",
                    List.of(
                            new LedgerService.HopPath(hops.size(), trail.holders()),
                            Optional.of(trail),
                            coin.state().holder(),
                            coin.value()),
                    List.of(ledger.path(id), ledger.trail(id), ledger.owner(id), ledger.value(id)));
        }
        return trail;
    }

    private static void checkForgeries(CoinId id, Trail trail, LedgerStep step) {
        LedgerRoots roots = trail.roots();
        List<Trail.Step> steps = trail.steps();
        Trail.Step oldest = steps.get(steps.size() - 1);
        Trail renamed = new Trail(
                roots, List.of(new Trail.Step(oldest.hop(), steps.get(0).receiver())), trail.nextHop());
        step.expect(
                "the validity under the newest holder",
                oldest.holder().equals(steps.get(0).holder()),
                renamed.reasonAgainst(id, roots).isEmpty());
        for (LedgerRoots other : List.of(
                new LedgerRoots(Digest.ZERO, roots.participants()), new LedgerRoots(roots.hops(), Digest.ZERO))) {
            step.check(
                    !trail.reasonAgainst(id, other).isEmpty()
                            && !new Trail(other, steps, trail.nextHop())
                                    .reasonAgainst(id, other)
                                    .isEmpty(),
                    "gives a trail that fits other roots");
        }
        step.check(
                !new Trail(roots, steps.subList(0, steps.size() - 1), trail.nextHop())
                        .reasonAgainst(id, roots)
                        .isEmpty(),
                "gives a trail that can be cut");
        step.check(
                !trail.reasonAgainst(new CoinId(id.serial() + 1), roots).isEmpty(),
                "gives a trail that fits another coin");
    }

    private LedgerService ledger() {
        return group.state().service(LedgerService.class);
    }

    /** The request in a payload, if the models have a rule for it. */
    Optional<Request<?>> decode(ByteString payload) {
        return NamedRequest.decode(payload)
                .flatMap(named -> rules.keySet().stream()
                        .filter(type -> RecordCodec.of(type).name().equals(named.name()))
                        .findFirst())
                .flatMap(type -> NamedRequest.decode(payload, type))
                .map(request -> (Request<?>) request);
    }

    Reply send(Identity key, Request<?> request) {
        OperationId operation = group.nextOperation(key.id());
        Reply reply = group.call(key, RequestedOperation.of(request));
        judge(request, new LedgerStep(request, operation, /* isOfService= */ false, reply));
        return reply;
    }

    void sendThroughService(Identity key, Request<?> request) {
        OperationId operation = group.nextOperation(key.id());
        LedgerCallerService.PassOn order = new LedgerCallerService.PassOn(NamedRequest.payloadOf(request));
        Reply reply = group.call(key, RequestedOperation.of(order));
        judge(
                request,
                new LedgerStep(
                        request,
                        operation,
                        /* isOfService= */ true,
                        NamedRequest.answer(order, reply)
                                .value()
                                .map(Reply::done)
                                .orElse(reply)));
    }

    void govern(Request<?> request) {
        judge(
                request,
                unsigned(
                        request,
                        ClientId.AUTHORITY,
                        group.govern(AuthorityCommands.request(NamedRequest.payloadOf(request)))));
    }

    Reply transfer(Identity key, LedgerCommand command) {
        LedgerStep step = unsigned(
                command, key.id(), group.call(key, new RequestedOperation(Ledger.TAG, command.toByteString())));
        judgeBatch(step, () -> payments.transfer(command, step));
        return step.reply();
    }

    Reply sendMalformed(Identity key, ByteString bytes) {
        Reply reply = group.call(key, new RequestedOperation(Ledger.TAG, bytes));
        judgeBatch(
                unsigned("a malformed transfer", key.id(), reply), () -> Reply.refused(CoreStatus.MALFORMED_COMMAND));
        return reply;
    }

    void advance(long micros) {
        group.advance(micros);
        LedgerStep step = unsigned("a clock reading", ClientId.AUTHORITY, Reply.DONE);
        judgeBatch(step, () -> {
            coins.onTime();
            Set<Long> lockedRolls = coins.lockedRolls();
            contracts.onTime();
            escrows.onTime(step);
            coins.checkCompacted(lockedRolls, step);
            return Reply.DONE;
        });
    }

    void setSupplyCap(long cap) {
        Reply reply = group.changeSetting(Ledger.NAME, "supplyCap", Long.toString(cap));
        LedgerStep step = unsigned("a new supply cap", ClientId.AUTHORITY, reply.isDone() ? Reply.DONE : reply);
        judgeBatch(step, () -> {
            coins.supplyCap = cap;
            return Reply.DONE;
        });
    }

    void read(ClientId reader, Query<?> query) {
        LedgerStep step =
                unsigned(query, reader, group.state().read(reader, NamedRequest.TAG, NamedRequest.payloadOf(query)));
        compare(step, () -> predict(query, step));
    }

    private static LedgerStep unsigned(Object request, ClientId client, Reply reply) {
        return new LedgerStep(request, new OperationId(client, 1), /* isOfService= */ false, reply);
    }

    private void judge(Request<?> request, LedgerStep step) {
        judgeBatch(step, () -> predict(request, step));
    }

    private Reply predict(Request<?> request, LedgerStep step) {
        step.expect("the answer", requireNonNull(rules.get(request.getClass())).apply(step), step.answer(request));
        return step.reply();
    }

    /** The models do not predict explanations. */
    private void compare(LedgerStep step, Supplier<Reply> model) {
        Reply expected = coins.journal.atomically(model);
        step.expect("the status", expected.statusName(), step.reply().statusName());
        if (expected.isDone() || !expected.result().isEmpty()) {
            step.expect("the reply", expected, step.reply());
        }
        if (!expected.isDone()) {
            marks.refuse(expected.statusName());
        }
    }

    private void judgeBatch(LedgerStep step, Supplier<Reply> model) {
        int hopsBefore = coins.hops.size();
        List<TopicEvent> events = group.takeEvents();
        coins.events.clear();
        coins.readHops();
        if (coins.isNearlyFull()
                && !(step.request() instanceof Reap)
                && ledger().supply().reaped() > coins.supply().reaped()) {
            coins.reap(); // Compaction runs the reaper first.
        }
        compare(step, model);
        coins.compareHopsAfter(hopsBefore, step);

        step.expect(
                "the events",
                Lists.transform(
                        coins.events, event -> RecordCodec.ofValue(event).encode(event)),
                Lists.transform(events, TopicEvent::payload));
        if (!events.isEmpty()
                && !step.client().equals(ClientId.AUTHORITY)
                && coins.events.get(0) instanceof Received received) {
            step.expect(
                    "the sender's right to the event",
                    received.payment().to().equals(step.client()),
                    group.state().mayRead(step.client(), events.get(0).topic()));
        }
        step.expect("the supply", coins.supply(), ledger().supply());
        step.expect(
                "the next deadline",
                Math.min(escrows.nextDueMicros(), contracts.nextDueMicros()),
                group.state().nextDueMicros());
        coins.compareRolls(group.bytesOf("coins") / 640, step);
    }

    /** Compares every coin, balance and table. */
    void audit() {
        LedgerStep step = unsigned("an audit", ClientId.AUTHORITY, Reply.DONE);
        step.expect("the ledger's own findings", List.of(), ledger().audit());
        read(step.client(), new BalancesOf(coins.participants));
        for (List<Long> some : Iterables.partition(coins.pieces.keySet(), 1_024)) {
            read(step.client(), new HoldersOf(Lists.transform(some, CoinId::new)));
        }
        for (Identity key : coins.keys.signers) {
            step.expect(
                    "balance and stake",
                    List.of(coins.balance(key.id()), coins.stake(key.id())),
                    List.of(ledger().balance(key.id()), ledger().stake(key.id())));
        }
        ImmutableMap.of(
                        "participants",
                        512L * coins.participants.size(),
                        "escrows",
                        256L * escrows.open.size(),
                        "receipts",
                        512L * contracts.receipts.size())
                .forEach((table, bytes) ->
                        step.expect("the size of the table of " + table, bytes, group.bytesOf(table)));
    }
}
