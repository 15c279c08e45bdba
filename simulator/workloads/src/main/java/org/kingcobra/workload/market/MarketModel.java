package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.idempotency.IdempotencyStatus;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCommands;
import org.kingcobra.court.CourtCommands.TradeSettled;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.OpenedEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketEvents;
import org.kingcobra.market.PurchaseOrder;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.ServiceRequest.RequestState;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.workload.market.ActivityCounts.Kind;

/**
 * A reference model of escrows and queues, built from the ordered commands and their answers. It knows each escrow's
 * payee and deadline, and the holder of its coins afterwards. The services are compared with it after each batch.
 */
final class MarketModel implements Model {
    /** A coin in escrow. It goes to the payee if released before the deadline, and back to the payer otherwise. */
    record Deal(ClientId payer, ClientId payee, Coin coin, long deadlineMicros) {}

    /** The holder of a coin after its deal has ended. */
    record Settled(CoinId coin, ClientId owner, String how) {}

    private record UsedId(ClientId client, String id) {}

    private final Map<UsedId, Outcome> outcomes = new HashMap<>(); // never iterated
    private final TreeMap<EscrowId, Deal> open = new TreeMap<>();
    private final List<Settled> settled = new ArrayList<>();
    private final List<PaymentSlip> unpaid = new ArrayList<>();
    private final List<String> wrong = new ArrayList<>();

    final RunningTime running;
    final RoutingModel routing = new RoutingModel(wrong);
    final RoundModel rounds = new RoundModel();
    final FraudModel cheats;
    final CourtModel court;

    final TopicModel topic;
    private final QueueModel queue;
    private final TaskModel tasks;
    private final List<String> wrongMessages = new ArrayList<>();
    private final ActivityCounts tally;

    /**
     * A bond, a fee, a warranty or an order by amount comes from any free coins, also from those that a client has just
     * received.
     */
    private final Set<ClientId> payersByAmount = new TreeSet<>();

    private Clients clients = Clients.OPEN;
    private long nowMicros;

    MarketModel(ActivityCounts tally, RunningTime running, Duration paymentRetention) {
        this.running = running;
        this.cheats = new FraudModel(paymentRetention);
        this.queue = new QueueModel(wrongMessages, running, tally);
        this.topic = new TopicModel(wrongMessages, tally);
        this.tasks = new TaskModel(wrongMessages, tally);
        this.tally = tally;
        this.court = new CourtModel(tally, running);
    }

    SortedMap<EscrowId, Deal> open() {
        return open;
    }

    long nowMicros() {
        return nowMicros;
    }

    /** The deals that have ended since the last call. */
    List<Settled> takeSettled() {
        List<Settled> taken = settled.stream()
                .filter(one -> !payersByAmount.contains(one.owner()))
                .toList();
        payersByAmount.clear();
        settled.clear();
        return taken;
    }

    /** The slips that were brought in time and not paid, since the last call. Their coins must have left their payers. */
    List<PaymentSlip> takeUnpaid() {
        List<PaymentSlip> taken = List.copyOf(unpaid);
        unpaid.clear();
        return taken;
    }

    /** The wrong answers since the last call. */
    List<String> takeWrong() {
        List<String> taken = List.copyOf(wrong);
        wrong.clear();
        return taken;
    }

    @Override
    public Optional<Reply> apply(int service, Ordered command) {
        return Optional.empty();
    }

    @Override
    public void onTime(long agreedTimeMicros) {
        nowMicros = agreedTimeMicros;
        List.copyOf(open.entrySet()).stream()
                .filter(entry -> entry.getValue().deadlineMicros() <= nowMicros)
                .forEach(entry -> settle(entry.getKey(), entry.getValue().payer(), "at the deadline"));
        running.onTime(nowMicros);
        queue.onTime(nowMicros);
        topic.onTime(nowMicros);
    }

    @Override
    public void serves(Clients clients) {
        this.clients = clients;
        queue.access.serves(clients);
        topic.access.serves(clients);
    }

    boolean isCustomer(ClientId client) {
        return clients.needPermits()
                && clients.permitOf(client).filter(Permit::isCustomer).isPresent();
    }

    /** Compares the queue and the topic with the state after the model's last batch. */
    void compareMessages(List<ClientId> readers, GroupState state) {
        queue.compare(readers, state);
        topic.compare(readers, state);
        tasks.compare(state);
    }

    /** The wrong answers and events of the queue and the topic since the last call. */
    List<String> takeWrongMessages() {
        List<String> taken = List.copyOf(wrongMessages);
        wrongMessages.clear();
        return taken;
    }

    @Override
    public void answered(int service, Ordered command, Reply reply) {
        answered(service, command.payload(), command.client(), reply);
    }

    private void answered(int service, ByteString payload, ClientId signer, Reply reply) {
        if (service == NamedRequest.TAG) {
            NamedRequest.decode(payload, ExecuteOnce.class)
                    .ifPresent(attempt -> NamedRequest.answer(attempt, reply)
                            .value()
                            .filter(Outcome::isFinal)
                            .ifPresent(outcome -> attempted(attempt, signer, outcome)));
            if (reply.is(IdempotencyStatus.ID_TOO_OLD)) {
                tally.count(Kind.LATE_RETRIES);
            }
            ledger(payload, signer, reply);
            fusion(payload, signer, reply);
            market(payload, signer, reply);
        }
    }

    /** A retry under a request id has no effect, however late it is. It gets the first outcome, or is refused once that has expired. */
    private void attempted(ExecuteOnce attempt, ClientId signer, Outcome outcome) {
        Outcome first = outcomes.put(new UsedId(signer, attempt.id()), outcome);
        if (outcome.equals(first)) {
            tally.count(Kind.RETRIES);
        } else if (first != null) {
            wrong.add("a retry of " + signer + " gets " + outcome + " instead of " + first);
        } else {
            answered(attempt.service(), attempt.payload(), signer, outcome.reply());
        }
    }

    private void fusion(ByteString payload, ClientId signer, Reply reply) {
        rounds.answered(payload, reply);
        cheats.answered(payload, signer, reply);
        if (reply.isDone() && NamedRequest.decode(payload, SubmitReadings.class).isPresent()) {
            tally.count(Kind.READINGS);
        }
    }

    private void ledger(ByteString payload, ClientId signer, Reply reply) {
        NamedRequest.decode(payload, Redeem.class).ifPresent(redeem -> redeem(redeem, signer, reply));
        if (!reply.isDone()) {
            return;
        }
        NamedRequest.decode(payload, OpenEscrow.class).ifPresent(hold -> {
            OpenedEscrow opened = NamedRequest.answer(hold, reply).orThrow();
            open.put(opened.escrow(), new Deal(signer, hold.payee(), opened.coin(), hold.deadlineMicros()));
            if (opened.coin().value() != hold.amount()) {
                wrong.add(hold + " locks " + opened.coin());
            }
        });
        NamedRequest.decode(payload, Transfer.class).ifPresent(transfer -> {
            tally.count(Kind.PAYMENTS);
            transfer.spends().forEach(spend -> cheats.transferred(spend, nowMicros));
        });
        NamedRequest.decode(payload, Money.Release.class).ifPresent(release -> {
            tally.count(Kind.PAYMENTS);
            end(release.escrow(), signer, true);
        });
        NamedRequest.decode(payload, Money.Refund.class).ifPresent(refund -> end(refund.escrow(), signer, false));
    }

    /** A free coin goes to the receiver whom the slip names, if the slip is redeemed in time. */
    private void redeem(Redeem redeem, ClientId signer, Reply reply) {
        PaymentSlip slip = redeem.slip();
        boolean isPaid = NamedRequest.answer(redeem, reply)
                .value()
                .filter(Redeemed::isPaid)
                .isPresent();
        if (!signer.equals(slip.receiver()) || slip.deadlineMicros() <= nowMicros) {
            if (isPaid) {
                wrong.add(
                        signer + " was paid at " + nowMicros + " by a slip that names another receiver or has expired");
            }
            return;
        }
        cheats.redeemed(slip, isPaid, nowMicros);
        if (isPaid) {
            tally.count(Kind.SLIPS);
            settled.add(new Settled(slip.spend().coin(), signer, "by a slip"));
        } else if (!reply.is(LedgerStatus.COIN_IN_ESCROW)) {
            unpaid.add(slip);
        }
    }

    /** Only the party that loses the coins by it may settle an escrow. */
    private void end(EscrowId id, ClientId signer, boolean isRelease) {
        Deal deal = open.get(id);
        if (deal == null) {
            wrong.add("an escrow ended that was not open, at " + nowMicros);
        } else if (!signer.equals(isRelease ? deal.payer() : deal.payee())) {
            wrong.add(signer + " ended an escrow that only another party may end");
        } else {
            settle(id, isRelease ? deal.payee() : deal.payer(), isRelease ? "by a release" : "by a refund");
        }
    }

    private void market(ByteString payload, ClientId signer, Reply reply) {
        if (!tasks.answered(payload, signer, reply)) {
            queue.answered(payload, signer, reply);
        }
        topic.answered(payload, signer, reply);
        if (reply.isDone()) {
            court.done(payload, signer, reply, nowMicros);
            NamedRequest.decode(payload, PurchaseOrder.class)
                    .ifPresent(order ->
                            ordered(order, NamedRequest.answer(order, reply).orThrow()));
            NamedRequest.decode(payload, ReplyToRequest.class)
                    .ifPresent(
                            goods -> replied(NamedRequest.answer(goods, reply).orThrow()));
            NamedRequest.decode(payload, CourtCommands.Dispute.class)
                    .ifPresent(dispute -> routing.disputed(dispute.request()));
            NamedRequest.decode(payload, DisputingService.Complain.class)
                    .ifPresent(complaint -> payersByAmount.add(signer));
        }
    }

    private void ordered(PurchaseOrder order, ServiceRequest request) {
        tally.count(Kind.ORDERS);
        court.ordered(request, nowMicros);
        routing.ordered(request.id(), order);
    }

    private void replied(ServiceRequest request) {
        if (request.terms().typeTerms().isDisputable()) {
            payersByAmount.add(request.provider());
            court.replied(request, nowMicros);
        }
    }

    void heard(MarketEvents.RequestOpened event) {
        routing.opened(event.request());
        payersByAmount.add(event.request().buyer());
    }

    void heard(MarketEvents.RequestClosed event) {
        ServiceRequest request = event.request();
        if (request.state() != RequestState.REPLIED) {
            ended(request.id(), request.buyer(), "without a reply");
        } else if (!request.terms().typeTerms().isDisputable()) {
            ended(request.id(), request.provider(), "by a reply");
        }
        routing.closed(request);
    }

    /** {@link CourtModel} checks how much the court takes. */
    void heard(Payment payment) {
        if (payment.to().equals(Money.account(Court.TAG))) {
            payersByAmount.add(payment.from());
        }
    }

    /** A price is a single unit, which a split leaves to the seller. */
    void heard(TradeSettled event) {
        RequestId request = event.request();
        long refund = court.settle(event, nowMicros);
        boolean isForSeller = refund < event.price();
        if (event.refunded() != refund || event.isPaidToSeller() != isForSeller) {
            wrong.add("the court reports " + event + " against its verdict");
        }
        routing.terms(request)
                .ifPresent(terms -> ended(request, isForSeller ? terms.provider() : request.buyer(), "by the court"));
        routing.settled(event.request());
    }

    private void ended(RequestId request, ClientId owner, String how) {
        if (routing.terms(request).isEmpty()) {
            wrong.add("a request that was not open ended " + how + ", at " + nowMicros);
        }
        routing.coins(request).forEach(coin -> settled.add(new Settled(coin, owner, how)));
    }

    private void settle(EscrowId id, ClientId owner, String how) {
        Optional.ofNullable(open.remove(id))
                .ifPresent(deal -> settled.add(new Settled(deal.coin().id(), owner, how)));
    }
}
