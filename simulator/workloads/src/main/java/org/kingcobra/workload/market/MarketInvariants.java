package org.kingcobra.workload.market;

import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;
import static org.kingcobra.sim.check.InvariantId.DEADLINES_ARE_MET;
import static org.kingcobra.sim.check.InvariantId.FAULTS_ARE_REPORTED;
import static org.kingcobra.sim.check.InvariantId.FUSION_IS_SOUND;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_ACCUSATION;
import static org.kingcobra.sim.check.InvariantId.SERVICE_NEVER_THROWS;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.CourtCommands.ListCases;
import org.kingcobra.court.CourtCommands.ListDecisions;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.CourtCommands.TradeSettled;
import org.kingcobra.court.CourtCommands.TurnDue;
import org.kingcobra.court.CourtService;
import org.kingcobra.court.Verdict;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionRequests.ListChannels;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.LedgerEvents.AssetReceived;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.LookUpAsset;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.market.MarketCommands.ListOpenRequests;
import org.kingcobra.market.MarketCommands.LookUpRequest;
import org.kingcobra.market.MarketCommands.LookUpTrade;
import org.kingcobra.market.MarketEvents;
import org.kingcobra.market.MarketService;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.ExecutorOutput;
import org.kingcobra.sim.internal.event.Model.Order;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.workload.market.FraudModel.Proven;
import org.kingcobra.workload.market.MarketModel.Settled;
import org.kingcobra.workload.market.Participant.Thrown;

/**
 * The invariants of the workloads {@code market}, {@code court} and {@code queues}, checked after every batch.
 *
 * <ul>
 *   <li>{@code deadlines-are-met}: every deadline holds, money goes where it was promised, and sentences are honored.
 *   <li>{@code no-false-accusation}: no proof convicts a client that has used only the shipped classes. Each vote and
 *       observation counts once.
 *   <li>{@code faults-are-reported}: a cheat is convicted as soon as a victim has shown what the cheat signed.
 *   <li>{@code service-never-throws}: the shipped client classes throw nothing at an honest client.
 *   <li>{@code correct-replies}: an outsider reads no trade and no case, neither by a query nor as an event.
 *       No item or message is lost, doubled, reordered, or seen without a right, and one answer to each job takes effect.
 * </ul>
 */
final class MarketInvariants implements Check {
    private static final ClientId OUTSIDER = Identities.wellKnown("outsider").id();

    /**
     * The models with which the services are compared.
     *
     * @param cheats the clients that are dishonest from the start
     */
    record Known(
            MarketModel model,
            List<Thrown> failures,
            List<ClientId> clients,
            Set<ClientId> cheats,
            ActivityCounts tally) {}

    private final Known known;
    private final Order order;
    private final Violations findings;
    private final TreeSet<ClientId> dishonest = new TreeSet<>();
    private final Set<ClientId> convicted = new TreeSet<>();

    /** The batches whose events the model has not received yet. A replica may report one before an earlier one. */
    private final TreeMap<Long, BatchOutcome> unheard = new TreeMap<>();

    private long heard;
    private long checked;
    private long lastPayment;

    MarketInvariants(Known known, Order order, Violations findings) {
        this.known = known;
        this.order = order;
        this.findings = findings;
        dishonest.addAll(known.cheats());
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Signed signed && !signed.honest()) {
            dishonest.add(signed.envelope().client());
        } else if (event instanceof Executed executed) {
            onExecuted(executed);
        }
    }

    private void onExecuted(Executed event) {
        if (event.sequence() > heard) {
            unheard.putIfAbsent(event.sequence(), event.execution());
        }
        for (; !unheard.isEmpty() && unheard.firstKey() <= order.lastSequence(); unheard.remove(heard)) {
            heard = unheard.firstKey();
            unheard.firstEntry().getValue().leaves().forEach(this::hear);
        }
        if (event.sequence() <= checked) {
            return; // another replica has already executed this batch, with the same result
        }
        checked = event.sequence();
        event.execution().leaves().forEach(leaf -> privacy(event, leaf));
        if (order.lastSequence() == checked) {
            known.model().running.endBatch(event.executor().state().outageMicros());
            money(event);
            slips(event);
            rounds(event);
            convictions(event);
            customers(event);
            known.model().compareMessages(known.clients(), event.executor().state());
            known.model().court.compare(event.executor().state());
        } else {
            known.model().takeSettled(); // the deal ended long ago, so others may hold the coins by now
            known.model().cheats.takeProven();
            known.model().takeUnpaid();
        }
        known.model().takeWrong().forEach(what -> findings.add(DEADLINES_ARE_MET, event, what));
        known.model().takeWrongMessages().forEach(what -> findings.add(CORRECT_REPLIES, event, what));
        known.model().court.takeWrong().forEach(wrong -> findings.add(wrong.invariant(), event, wrong.what()));
        known.failures().stream()
                .filter(thrown -> !dishonest.contains(thrown.at()))
                .forEach(thrown -> findings.add(SERVICE_NEVER_THROWS, event, "a client class threw " + thrown.what()));
        known.failures().clear();
    }

    private void privacy(Executed event, BatchOutcome.Answer leaf) {
        String topic = leaf.topic().orElse("");
        for (Query<?> query : privateQueries(leaf)) {
            Reply reply = event.executor().state().read(OUTSIDER, NamedRequest.TAG, NamedRequest.payloadOf(query));
            if (event.executor().state().mayRead(OUTSIDER, topic)
                    || NamedRequest.answer(query, reply)
                            .value()
                            .filter(found -> !found.equals(List.of()))
                            .isPresent()) {
                findings.add(CORRECT_REPLIES, event, "an outsider reads " + topic + " or " + query);
            }
        }
    }

    /** An event without a guard, a query without a reader and another's channel are open to all but customers. */
    private void customers(Executed event) {
        GroupState state = event.executor().state();
        for (ClientId client : Iterables.filter(known.clients(), state::permits)) {
            Reply listed =
                    state.read(client, NamedRequest.TAG, NamedRequest.payloadOf(new ListChannels(Optional.empty())));
            List<Boolean> reads = List.of(
                    listed.isDone(),
                    state.mayRead(client, NamedRequest.topic(DisputingService.ClaimSettled.class, "")),
                    state.mayRead(client, NamedRequest.topic(ClosedRound.class, "unknown")));
            boolean isCustomer = known.model().isCustomer(client);
            if ((listed.isDone() || listed.is(CoreStatus.NOT_A_READER)) && reads.contains(isCustomer)) {
                findings.add(
                        CORRECT_REPLIES,
                        event,
                        (isCustomer ? "the customer " : "the client ") + client + " has the access " + reads);
            }
        }
    }

    /** The queries for the trade or case that an event concerns. */
    private static List<Query<?>> privateQueries(BatchOutcome.Answer leaf) {
        ImmutableList.Builder<Query<?>> queries = ImmutableList.builder();
        eventIn(leaf, MarketEvents.RequestOpened.class)
                .map(MarketEvents.RequestOpened::request)
                .ifPresent(open -> queries.add(
                        new LookUpRequest(open.id()),
                        new ListOpenRequests(open.terms().type(), open.provider())));
        eventIn(leaf, MarketEvents.RequestClosed.class)
                .ifPresent(
                        closed -> queries.add(new LookUpTrade(closed.request().id())));
        eventIn(leaf, TradeSettled.class).ifPresent(settled -> queries.add(new LookUpTrade(settled.request())));
        eventIn(leaf, TurnDue.class)
                .ifPresent(due -> queries.add(new LookUpCase(due.caseNumber()), new ListCases(Optional.empty(), 0)));
        eventIn(leaf, Verdict.class)
                .filter(verdict -> verdict.outcome().isPresent())
                .ifPresent(
                        verdict -> queries.add(new LookUpVerdict(verdict.number()), new ListDecisions(Long.MAX_VALUE)));
        return queries.build();
    }

    private static <E> Optional<E> eventIn(BatchOutcome.Answer leaf, Class<E> type) {
        return leaf.topic()
                .filter(topic -> topic.startsWith(NamedRequest.topic(type, "")))
                .flatMap(topic -> ExecutorOutput.event(leaf, type));
    }

    private void money(Executed event) {
        LedgerService ledger = event.executor().state().service(LedgerService.class);
        List<Hop> hops = newHops(ledger);
        known.model().court.saw(hops);
        String asset = event.executor().state().service(MarketService.class).asset();
        hops.stream()
                .map(Hop::payment)
                .filter(payment -> !payment.asset().equals(asset) && payment.kind() != Payment.Kind.MINTED)
                .forEach(payment ->
                        findings.add(DEADLINES_ARE_MET, event, payment + " is not in the market's asset " + asset));
        for (Settled settled : known.model().takeSettled()) {
            Optional<ClientId> owner = ledger.owner(settled.coin());
            if (!owner.equals(Optional.of(settled.owner()))
                    && !dishonest.contains(settled.owner())
                    && hops.stream().noneMatch(hop -> isUsedByOwner(settled, hop))) {
                findings.add(
                        DEADLINES_ARE_MET,
                        event,
                        settled.coin() + " went to " + settled.owner() + " " + settled.how() + ", and is with "
                                + owner);
            }
        }
        long promised = known.model().open().values().stream()
                        .mapToLong(deal -> deal.coin().value())
                        .sum()
                + known.model().court.escrowedForClaims();
        long ofTrades = known.model()
                .routing
                .escrowed(known.model().running, event.executor().state().service(CourtService.class));
        long escrowed = definedAsset(event.executor().state())
                .map(name -> ledger.supply(name).escrowed())
                .orElse(0L);
        if (escrowed != promised + ofTrades) {
            findings.add(
                    DEADLINES_ARE_MET,
                    event,
                    escrowed + " are in escrow at " + known.model().nowMicros() + ", and should be " + promised
                            + " and for trades " + ofTrades);
        }
    }

    /** The asset of market and court, once the first client has defined it. */
    static Optional<String> definedAsset(GroupState state) {
        return MoneyTrailModel.read(
                        new LookUpAsset(state.service(MarketService.class).asset()), OUTSIDER, state)
                .map(Asset::name);
    }

    private void slips(Executed event) {
        String asset = event.executor().state().service(MarketService.class).asset();
        for (PaymentSlip slip : known.model().takeUnpaid()) {
            ClientId payer = slip.signer().asId();
            if (MoneyTrailModel.read(
                            new HoldingsOf(payer).in(asset),
                            payer,
                            event.executor().state())
                    .orElse(List.of())
                    .stream()
                    .anyMatch(coin -> coin.to(slip.receiver()).equals(slip.spend()))) {
                findings.add(
                        DEADLINES_ARE_MET, event, "a slip is not honored although its payer has the coin: " + slip);
            }
        }
    }

    private List<Hop> newHops(LedgerService ledger) {
        List<Hop> hops = new ArrayList<>();
        while (hops.addAll(ledger.hopsAfter(lastPayment, Asset.ANY))) {
            lastPayment = hops.getLast().payment().number();
        }
        return hops;
    }

    /** The rightful owner may spend a coin in the batch in which it got it, and the ledger may merge it. A release is neither. */
    private static boolean isUsedByOwner(Settled settled, Hop hop) {
        return hop.payment().kind() != Payment.Kind.PAID
                && hop.payment().from().equals(settled.owner())
                && hop.sources().stream().anyMatch(source -> source.coin().id().equals(settled.coin()));
    }

    private void rounds(Executed event) {
        String topic = NamedRequest.topic(ClosedRound.class, SensorActivity.CHANNEL);
        event.execution().leaves().stream()
                .filter(leaf -> leaf.topic().filter(topic::equals).isPresent())
                .flatMap(leaf -> ExecutorOutput.event(leaf, ClosedRound.class).stream())
                .flatMap(round -> known.model().rounds.wrong(round).stream())
                .forEach(what -> findings.add(FUSION_IS_SOUND, event, what));
    }

    private void hear(BatchOutcome.Answer leaf) {
        MarketModel model = known.model();
        eventIn(leaf, Verdict.class).ifPresent(model.court::heard);
        eventIn(leaf, Received.class)
                .map(Received::payment)
                .or(() -> eventIn(leaf, AssetReceived.class).map(AssetReceived::payment))
                .ifPresent(model::heard);
        eventIn(leaf, MarketEvents.TopicMessage.class)
                .or(() -> eventIn(leaf, MarketEvents.TypedMessage.class).map(MarketEvents.TypedMessage::message))
                .ifPresent(message -> model.topic.heard(leaf.topic().orElseThrow(), message));
        eventIn(leaf, MarketEvents.RequestOpened.class).ifPresent(model::heard);
        eventIn(leaf, MarketEvents.RequestClosed.class).ifPresent(model::heard);
        eventIn(leaf, TradeSettled.class).ifPresent(model::heard);
        eventIn(leaf, DisputingService.ClaimSettled.class).ifPresent(model.court::heard);
    }

    private void convictions(Executed event) {
        for (ClientId key : known.model().court.proven()) {
            boolean isNew = convicted.add(key);
            if (isNew && !dishonest.contains(key)) {
                findings.add(NO_FALSE_ACCUSATION, event, key + " is convicted by a proof, and is honest");
            } else if (isNew && known.cheats().contains(key)) {
                known.tally().count(ActivityCounts.Kind.CONVICTIONS);
            }
        }
        for (Proven proven : known.model().cheats.takeProven()) {
            known.tally().count(ActivityCounts.Kind.PROOFS);
            if (!convicted.contains(proven.cheat())) {
                findings.add(
                        FAULTS_ARE_REPORTED,
                        event,
                        proven.cheat() + " has cheated about " + proven.about() + ", and is not convicted");
            }
        }
    }
}
