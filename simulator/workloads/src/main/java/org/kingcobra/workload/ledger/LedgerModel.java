package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.check;
import static org.kingcobra.workload.ledger.LedgerStep.expect;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.untyped.NamedRequest;
import org.kingcobra.bft.internal.execution.untyped.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.OutcomeOf;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.CoinCondition;
import org.kingcobra.mac.LedgerQueries.ReceiptPage;
import org.kingcobra.mac.LedgerQueries.ReceiptsOf;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;

/** The specification of the ledger. It has one rule for each request, and compares the money after every operation. */
final class LedgerModel {
    private static final int OPERATIONS_PER_AUDIT = 64;
    private static final int STORY_LINES = 8;

    final ModelAccounts accounts;
    final ModelCoins coins;
    final ModelTrails trails;
    final ModelEscrows escrows;
    final ModelContracts contracts;
    /** The events that the cashier has yet to hear. */
    final List<Cashier.Overheard> notices = new ArrayList<>();

    private final Map<String, BiConsumer<ByteString, LedgerStep>> rules = new TreeMap<>();
    private final Set<ClientId> clients = new TreeSet<>();
    private final ArrayDeque<Supplier<String>> story = new ArrayDeque<>();
    private long timeMicros;
    private int operations;

    LedgerModel(LedgerSetup setup) {
        accounts = new ModelAccounts(setup);
        coins = new ModelCoins(setup, accounts);
        trails = new ModelTrails(accounts, coins);
        escrows = new ModelEscrows(setup, accounts, notices);
        contracts = new ModelContracts(setup, this);
        defineRules(new ModelPayments(setup, accounts, coins));
    }

    private void defineRules(ModelPayments payments) {
        rule(Mint.class, payments::mint);
        rule(MintAmount.class, (mint, step) -> payments.mint(new Mint(mint.amount(), 1, mint.receiver()), step));
        rule(Money.Grant.class, payments::grant);
        rule(Money.Pay.class, (pay, step) -> payments.pay(step.client, pay, step));
        rule(Transfer.class, payments::transfer);
        rule(Retire.class, payments::retire);
        rule(OpenEscrow.class, escrows::openEscrow);
        rule(Money.Release.class, escrows::release);
        rule(Money.Refund.class, escrows::refund);
        rule(RefundEscrows.class, escrows::refundAll);
        rule(Redeem.class, contracts::redeem);
        rule(Commit.class, contracts::commit);
        rule(OutcomeOf.class, contracts::outcome);
        rule(StatementOf.class, accounts::statement);
        rule(BalanceAt.class, accounts::balanceAt);
        rule(RecentPayments.class, accounts::recent);
        rule(TrailOf.class, trails::trail);
        ruleForServices(Money.PayCoins.class, payments::payCoins);
        ruleForServices(
                Money.PayFor.class,
                (order, step) -> payments.pay(payments.granted(order.payer(), step), order.pay(), step));
        ruleForServices(Money.Payout.class, payments::payOut);
        ruleForServices(Money.Burn.class, payments::burn);
        ruleForServices(Money.Hold.class, (hold, step) -> escrows.hold(step.client, hold, step));
        ruleForServices(
                Money.HoldFor.class,
                (order, step) -> escrows.hold(payments.granted(order.payer(), step), order.hold(), step));
        ruleForServices(Money.HoldCoins.class, (hold, step) -> {
            long value = coins.requireFree(step.client, hold.coins(), step);
            return escrows.hold(step.client, new Money.Hold(hold.payee(), value), step);
        });
        ruleForServices(Money.ReleasePart.class, escrows::releasePart);
    }

    private <Q extends Request<R>, R> void rule(Class<Q> type, BiFunction<Q, LedgerStep, R> rule) {
        rules.put(
                RecordCodec.of(type).name(),
                (payload, step) -> NamedRequest.decode(payload, type).ifPresent(request -> {
                    note(() -> step.client + (step.isOfService ? " through a service: " : ": ") + request);
                    try {
                        expect("the answer", rule.apply(request, step), step.answer(request));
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

    BatchExecutor.OperationListener following(LedgerView ledger) {
        return new Follower(ledger);
    }

    /** Follows the operations of one batch. */
    private final class Follower implements BatchExecutor.OperationListener {
        private final LedgerView ledger;
        private final List<Object> events = new ArrayList<>();

        Follower(LedgerView ledger) {
            this.ledger = ledger;
        }

        @Override
        public void published(String topic, ByteString payload) {
            Stream.of(Received.class, Cashier.TimerRan.class, Cashier.Overheard.class)
                    .filter(type -> topic.startsWith(RecordCodec.of(type).name()))
                    .forEach(type ->
                            events.add(RecordCodec.of(type).tryDecode(payload).orElseThrow()));
        }

        @Override
        public void executed(OperationId id, RequestedOperation operation, Reply reply) {
            boolean hasAdvanced = ledger.state().agreedTimeMicros() > timeMicros;
            timeMicros = ledger.state().agreedTimeMicros();
            events.forEach(this::follow);
            if (hasAdvanced) {
                note(() -> "a clock reading");
                contracts.receipts.values().removeIf(receipt -> receipt.goods().expiryMicros() <= timeMicros);
            } else if (operation.service() == NamedRequest.TAG
                    && !reply.is(CoreStatus.DEADLINE_EXCEEDED)
                    && !reply.is(CoreStatus.CLIENT_NOT_PERMITTED)) {
                followCommand(id.client(), operation.payload(), reply);
            } else if (events.isEmpty()) {
                return;
            }
            compare();
            if (++operations % OPERATIONS_PER_AUDIT == 0) {
                audit(ledger);
            }
        }

        private void follow(Object event) {
            if (event instanceof Received received) {
                accounts.announced.add(received.payment());
            } else if (event instanceof Cashier.TimerRan ran) {
                accounts.senders.add(ran.client());
                escrows.follow(ran.escrows(), timeMicros, 0);
                judge(
                        ran.request(),
                        new LedgerStep(ran.client(), /* isOfService= */ true, ran.dueMicros(), ran.reply(), ledger));
            }
        }

        private void followCommand(ClientId client, ByteString payload, Reply reply) {
            accounts.senders.add(client);
            clients.add(client);
            Optional<Cashier.PassOn> order = NamedRequest.decode(payload, Cashier.PassOn.class);
            Reply inner = order.flatMap(
                            passed -> NamedRequest.answer(passed, reply).value())
                    .map(Reply::done)
                    .orElse(reply);
            judge(
                    order.map(Cashier.PassOn::request).orElse(payload),
                    new LedgerStep(client, order.isPresent(), timeMicros, inner, ledger));
        }

        private void compare() {
            check(accounts.announced.isEmpty(), "no request explains %s", accounts.announced);
            for (Cashier.Overheard heard : Iterables.filter(events, Cashier.Overheard.class)) {
                check(notices.remove(heard), "no request explains %s", heard);
            }
            check(notices.isEmpty(), "no service has heard %s", notices);
            escrows.follow(
                    Cashier.escrows(ledger::read), timeMicros, ledger.state().nextDueMicros());
            expect("the supply", accounts.supply(), ledger.read(new TotalSupply()));
            coins.follow(ledger);
            escrows.lockedCoins
                    .values()
                    .forEach(coin -> expect(
                            "the coin of an escrow",
                            CoinCondition.IN_ESCROW,
                            coins.state(coin.id()).condition()));
            trails.follow(ledger);
            accounts.followRemovals(ledger);
            accounts.touched.clear();
            accounts.senders.clear();
            events.clear();
        }
    }

    /** Asks for each client's receipts and statement, for its balance at each time of a payment, and for a trail. */
    void audit(LedgerView ledger) {
        for (ClientId key : clients) {
            List<Query<?>> queries = new ArrayList<>(List.of(new StatementOf(key, 0)));
            List<Instant> times = accounts.linesOf(key).stream()
                    .map(line -> line.payment().time())
                    .distinct()
                    .toList();
            times.forEach(time -> queries.add(new BalanceAt(key, time)));
            times.stream().skip(times.size() / 2).limit(1).forEach(time -> queries.add(new StatementOf(key, time)));
            Lists.reverse(coins.free(key)).stream().limit(1).forEach(coin -> queries.add(new TrailOf(coin.id(), 0)));
            for (Query<?> query : queries) {
                ByteString payload = NamedRequest.payloadOf(query);
                Reply reply = ledger.state().read(key, NamedRequest.TAG, payload);
                judge(payload, new LedgerStep(key, /* isOfService= */ false, timeMicros, reply, ledger));
            }
            ReceiptPage page = ledger.read(new ReceiptsOf(key, Digest.ZERO));
            if (!ledger.hasBacklog() && !page.hasMore()) {
                expect("the receipts", contracts.receiptsOf(key), page.receipts());
            }
        }
    }
}
