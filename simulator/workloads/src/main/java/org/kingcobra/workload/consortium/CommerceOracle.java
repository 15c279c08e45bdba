package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.BOUNDED_RESOURCES;
import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;
import static org.kingcobra.sim.check.InvariantId.DEADLINES_ARE_MET;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.typed.StateEntry;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.ChildReported;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.TradeSettled;
import org.kingcobra.court.CourtCommands.TurnDue;
import org.kingcobra.court.CourtService;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.court.Verdict;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerEvents.Sent;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DeclineRequest;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.ListTypes;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.Trade;
import org.kingcobra.market.MarketCommands.TypeSupply;
import org.kingcobra.market.MarketCommands.WithdrawOffer;
import org.kingcobra.market.MarketEvents.RequestClosed;
import org.kingcobra.market.MarketEvents.RequestOpened;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.MessageId;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.ServiceRequest.RequestState;
import org.kingcobra.sim.internal.model.CoreModel;
import org.kingcobra.sim.report.SimReport;

/**
 * Compares the ledger, the market and the court with their models after each batch. It predicts the status of each command, and
 * all money. Events tell it in which order the timers have fired, and how a case has ended. The workload {@code court} checks the votes.
 */
final class CommerceOracle {
    private static final ImmutableMap<String, RecordCodec<?>> EVENTS = Maps.uniqueIndex(
            Stream.of(
                            Sent.class,
                            Received.class,
                            RequestOpened.class,
                            RequestClosed.class,
                            Verdict.class,
                            TradeSettled.class,
                            TurnDue.class,
                            ChildReported.class)
                    .<RecordCodec<?>>map(RecordCodec::of)
                    .iterator(),
            RecordCodec::name);

    /** A transfer of single cents from a key that no model follows. */
    record Dust(ClientId receiver, int cents) {}

    /** The authority's refund of the escrow that holds a price. */
    record PriceRefund(RequestId sale) {}

    final ModelBalances balances;
    final ModelSales market;

    private final ModelJournal journal;
    private final ModelJournal.Cell<Long> agreedMicros;
    private final SimReport.Marks marks;
    private final Map<ByteString, Object> sent = new LinkedHashMap<>();
    private final Map<ClientId, ClientId> clientsByKey = new TreeMap<>();
    private final Map<ClientId, Identity> keysByClient = new TreeMap<>();
    private final Map<ByteString, Runnable> newKeys = new LinkedHashMap<>();

    /** The settlements whose events must follow in this batch. */
    private final List<TradeSettled> settled = new ArrayList<>();

    private boolean hasChanged;

    /** The party that has filled its storage quota in the ledger. */
    private Optional<String> flooder = Optional.empty();

    CommerceOracle(ModelJournal journal, SimReport.Marks marks, long lagMicros) {
        this.journal = journal;
        this.marks = marks;
        agreedMicros = journal.cell(0L);
        balances = new ModelBalances(journal);
        market = new ModelSales(journal, balances, lagMicros);
    }

    /** Notes the meaning of a payload before it is sent. */
    ByteString announce(ByteString payload, Object request) {
        sent.put(payload, request);
        return payload;
    }

    /** The key signs for the client from now on, unless a recovery takes that back. */
    void follow(ClientId client, Identity key) {
        clientsByKey.put(key.id(), client);
        journal.put(keysByClient, client, key);
    }

    Identity keyOf(Identity client) {
        return keysByClient.getOrDefault(client.id(), client);
    }

    /** The key that signs for a client now. In a request, it must mean the same as the client's id. */
    ClientId keyOf(ClientId client) {
        Identity key = keysByClient.get(client);
        return key == null ? client : key.id();
    }

    private ClientId clientOf(ClientId key) {
        return clientsByKey.getOrDefault(key, key);
    }

    /** Notes a replacement before it is sent. */
    ReplaceKey announce(ReplaceKey request, Identity newKey) {
        newKeys.put(NamedRequest.payloadOf(request), () -> follow(request.client(), newKey));
        return request;
    }

    void expectFullQuota(String party) {
        flooder = Optional.of(party);
    }

    boolean judges(ByteString payload) {
        return sent.containsKey(payload);
    }

    /** The event, if it is one of these services. */
    static Optional<Object> decode(String topic, ByteString payload) {
        return EVENTS.values().stream()
                .filter(codec -> topic.startsWith(codec.name()))
                .findFirst()
                .map(codec -> codec.tryDecode(payload).orElseThrow());
    }

    /** Follows any operation of the newest batch. Other models judge permits, approvals and quotas. */
    void executed(ClientId sender, RequestedOperation operation, Reply reply, GroupState state) {
        if (reply.isDone()) {
            newKeys.getOrDefault(operation.payload(), () -> {}).run();
        }
        boolean isGoverned = operation.service() == AuthorityCommands.TAG;
        Object request = sent.get(
                isGoverned ? CoreModel.parse(operation.payload()).getAuthority().getRequest() : operation.payload());
        if (request == null || (reply.isDone() ? !reply.effective() : Statuses.of(reply) instanceof CoreStatus)) {
            return;
        }
        hasChanged = true;
        ClientId client = isGoverned ? ClientId.AUTHORITY : clientOf(sender);
        Reply expected = journal.atomically(() -> {
            if (!reply.isDone() && (!balances.parties.containsKey(client) || request instanceof Mint)) {
                return reply;
            }
            applyPayment(client, request, state);
            applyTrade(client, request, reply, state);
            return Reply.DONE;
        });
        InvariantViolationException.unless(
                expected.statusName().equals(reply.statusName()),
                CORRECT_REPLIES,
                "a key of %s got %s instead of %s for %s",
                balances.partyOf(client),
                reply.statusName(),
                expected.statusName(),
                request);
        if (!reply.isDone()) {
            marks.refuse(reply.statusName());
        }
    }

    private void applyPayment(ClientId client, Object request, GroupState state) {
        switch (request) {
            case MintAmount mint -> balances.mint(new MintAmount(mint.amount(), clientOf(mint.receiver())), state);
            case Money.Pay pay
            when balances.parties.containsKey(client) ->
                balances.pay(client, new Money.Pay(clientOf(pay.to()), pay.amount()), state);
            case Join join -> balances.join(client, join);
            case ChangeSetting change
            when !change.name().equals("responseSeconds") ->
                (change.name().equals("bond") ? balances.leastBond : market.feePerSeat)
                        .set(Long.parseLong(change.value()));
            case PriceRefund refund -> market.refundPrice(market.sale(refund.sale()));
            case Dust dust -> balances.free.add(dust.receiver(), dust.cents());
            default -> {}
        }
    }

    private void applyTrade(ClientId client, Object request, Reply reply, GroupState state) {
        switch (request) {
            case RegisterOffer offer -> market.offer(client, offer);
            case WithdrawOffer offer -> market.withdraw(new ModelSales.Shelf(offer.type(), client));
            case Buy order ->
                market.buy(
                        NamedRequest.answer(order, reply)
                                .value()
                                .map(Trade::request)
                                .orElseGet(() -> new RequestId(client, new MessageId(0, 1, 1))),
                        order,
                        state);
            case Deliver goods -> market.deliver(market.awaiting(client, goods.request()));
            case DeclineRequest decline -> {
                ModelSales.Sale sale = market.sale(decline.request());
                if (sale.id().buyer().equals(client) && market.isOverdue(sale, ModelSales.SaleStage.ORDERED)) {
                    market.end(sale);
                } else {
                    decline(market.awaiting(client, sale.id()), state);
                }
            }
            case AcceptGoods accept -> {
                ModelSales.Sale sale = market.sale(accept.request());
                boolean isOverdue = market.isOverdue(sale, ModelSales.SaleStage.DELIVERED);
                settled.add(market.pay(isOverdue ? sale : market.disputable(client, sale.id())));
            }
            case Dispute dispute -> market.dispute(market.disputable(client, dispute.request()));
            default -> {}
        }
    }

    private void decline(ModelSales.Sale sale, GroupState state) {
        RequestState after = state.service(MarketService.class)
                .request(sale.id())
                .orElseThrow()
                .state();
        // The seller that declines pays for the storage of the next escrow.
        boolean mayLackRoom = flooder.equals(Optional.of(balances.partyOf(sale.seller())));
        market.fail(sale, after == RequestState.OPEN || !mayLackRoom, state);
    }

    /** Ends a batch. No batch has both a clock reading and a step of a trade. */
    void endBatch(List<Object> events, GroupState state) {
        boolean hasAdvanced = state.agreedTimeMicros() > agreedMicros.get();
        agreedMicros.set(state.agreedTimeMicros());
        market.nowMicros.set(state.agreedTimeMicros() - state.outageMicros());
        for (Object event : events) {
            switch (event) {
                case Received received -> balances.received(received.payment());
                case RequestOpened opened
                when hasAdvanced ->
                    market.fail(due(opened.request().id(), ModelSales.SaleStage.ORDERED), /* hasRoom= */ true, state);
                case RequestClosed closed
                when hasAdvanced ->
                    market.fail(due(closed.request().id(), ModelSales.SaleStage.ORDERED), /* hasRoom= */ true, state);
                case Verdict verdict
                when verdict.ground() instanceof Verdict.Decision decision ->
                    settled.add(market.decide(market.sale(decision.request().orElseThrow()), decision));
                case TradeSettled actual ->
                    expect(
                            "the settlement",
                            actual.request(),
                            settled.isEmpty()
                                    ? market.pay(due(actual.request(), ModelSales.SaleStage.DELIVERED))
                                    : settled.remove(0),
                            actual);
                default -> {}
            }
        }
        InvariantViolationException.unless(settled.isEmpty(), DEADLINES_ARE_MET, "no event announces %s", settled);
        if (!sent.isEmpty() && (hasChanged || hasAdvanced)) {
            compareSales(state);
            compareMoney(state);
        }
        hasChanged = false;
    }

    private ModelSales.Sale due(RequestId id, ModelSales.SaleStage stage) {
        ModelSales.Sale sale = market.sale(id);
        InvariantViolationException.unless(
                sale.stage() == stage && sale.dueMicros() <= market.nowMicros.get(),
                DEADLINES_ARE_MET,
                "a timer ends %s too early",
                id);
        return sale;
    }

    private static boolean hasOverdueWork(GroupState state) {
        return state.nextDueMicros() <= state.agreedTimeMicros() + 1;
    }

    private void compareSales(GroupState state) {
        MarketService service = state.service(MarketService.class);
        market.sales.forEach((id, sale) -> {
            InvariantViolationException.unless(
                    !market.isOverdue(sale, sale.stage()) || hasOverdueWork(state),
                    DEADLINES_ARE_MET,
                    "%s outlasts its deadline",
                    id);
            if (sale.stage() == ModelSales.SaleStage.ORDERED) {
                ServiceRequest actual = service.request(id).orElseThrow();
                expect(
                        "state, seller, price and warranty",
                        id,
                        List.of(
                                RequestState.OPEN,
                                sale.seller(),
                                sale.quote().price(),
                                sale.quote().warranty()),
                        List.of(
                                actual.state(),
                                actual.provider(),
                                actual.terms().price(),
                                actual.terms().warranty()));
            }
        });
        market.offers.forEach((shelf, quote) -> expect(
                "the offer",
                shelf,
                Optional.of(quote),
                service.offer(shelf.type(), shelf.seller())
                        .map(offer ->
                                new ModelSales.Quotation(shelf, offer.price(), offer.warranty(), offer.lossLeft()))));
    }

    private void compareMoney(GroupState state) {
        LedgerService ledger = state.service(LedgerService.class);
        CourtService court = state.service(CourtService.class);
        boolean isIdle = !hasOverdueWork(state);
        for (ClientId key : balances.parties.keySet()) {
            expect(
                    "free and locked coins",
                    key,
                    List.of(balances.free.of(key), market.escrowed(key)),
                    List.of(ledger.balance(key), ledger.stake(key) - ledger.balance(key)));
            InvariantViolationException.unless(
                    !isIdle || balances.owed.of(key) == 0,
                    DEADLINES_ARE_MET,
                    "the court does not pay its debt to %s",
                    key);
            if (balances.bonds.of(key) > 0) {
                MemberRecord record = court.record(key);
                expect(
                        "the bond and its staked part",
                        key,
                        List.of(balances.bonds.of(key), market.staked(key)),
                        List.of(record.bond(), record.staked()));
            }
        }
        expect("the account", "the court", court.liabilities(), ledger.balance(Money.account(Court.TAG)));
        if (isIdle) {
            expect(
                    "the burnt money",
                    "the court",
                    market.burnt.get(),
                    ledger.supply().retired());
        }
    }

    /** The rarer checks: the ledger's own audit, the supply of each type, and the sums that ended warranties must not leave behind. */
    void audit(GroupUnderTest testedGroup) {
        expect(
                "the audit",
                "the ledger",
                List.of(),
                testedGroup.state().service(LedgerService.class).audit());
        for (TypeSupply supply : testedGroup.read(new ListTypes(Optional.empty()))) {
            expect(
                    "the sellers",
                    supply.type(),
                    market.offers.values().stream()
                            .filter(quote ->
                                    quote.shelf().type().equals(supply.type()) && quote.warranty() <= quote.lossLeft())
                            .map(quote -> quote.shelf().seller())
                            .sorted()
                            .toList(),
                    supply.providers().stream().sorted().toList());
        }
        InvariantViolationException.unless(
                StateEntry.allOf(requireNonNull(
                                testedGroup.state().activeServices().get(Court.NAME)))
                        .noneMatch(entry -> entry.collection().startsWith("warranties")
                                && entry.value().equals(0L)),
                BOUNDED_RESOURCES,
                "the court keeps a sum without warranties");
        InvariantViolationException.unless(
                market.sales.values().stream().anyMatch(sale -> sale.stage() == ModelSales.SaleStage.DISPUTED)
                        || StateEntry.allOf(requireNonNull(
                                        testedGroup.state().activeServices().get(Court.NAME)))
                                .noneMatch(entry -> entry.collection().equals("fees")),
                BOUNDED_RESOURCES,
                "the court keeps the fees of a closed case");
    }

    private static void expect(String what, Object owner, Object expected, Object actual) {
        InvariantViolationException.unless(
                expected.equals(actual),
                DEADLINES_ARE_MET,
                "%s of %s should be %s instead of %s",
                what,
                owner,
                expected,
                actual);
    }
}
