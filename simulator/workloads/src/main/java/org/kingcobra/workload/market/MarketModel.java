package org.kingcobra.workload.market;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCommands;
import org.kingcobra.court.CourtCommands.TradeSettled;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.wire.SignedSlip;
import org.kingcobra.mac.wire.Slip;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketEvents;
import org.kingcobra.market.PurchaseOrder;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.ServiceRequest.RequestState;
import org.kingcobra.sim.check.Model;
import org.kingcobra.workload.market.ActivityCounts.Kind;

/**
 * A reference model of escrows and queues, built from the ordered commands and their answers. It knows each escrow's
 * payee and deadline, and the holder of its coins afterwards. The services are compared with it after each batch.
 */
final class MarketModel implements Model {
    /** Coins in escrow. They go to the payee if released before the deadline, and back to the payer otherwise. */
    record Deal(ClientId payer, ClientId payee, List<CoinId> coins, long deadlineMicros) {}

    /** The holder of a coin after its deal has ended. */
    record Settled(CoinId coin, ClientId owner, String how) {}

    private final TreeMap<EscrowId, Deal> open = new TreeMap<>();
    private final List<Settled> settled = new ArrayList<>();
    private final List<String> wrong = new ArrayList<>();
    private final QueueModel queue = new QueueModel(wrong);
    private final RoutingModel routing = new RoutingModel(wrong);
    private final RoundModel rounds = new RoundModel();
    private final FraudModel cheats = new FraudModel();
    private final CourtModel court;
    private final ActivityCounts tally;

    /**
     * A bond, a fee, a warranty or an order by amount comes from any free coins, also from those that a client has just
     * received.
     */
    private final Set<ClientId> payersByAmount = new TreeSet<>();

    private long nowMicros;

    MarketModel(ActivityCounts tally) {
        this.tally = tally;
        this.court = new CourtModel(tally);
    }

    SortedMap<EscrowId, Deal> open() {
        return open;
    }

    RoutingModel routing() {
        return routing;
    }

    RoundModel rounds() {
        return rounds;
    }

    FraudModel cheats() {
        return cheats;
    }

    CourtModel court() {
        return court;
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
        queue.onTime(nowMicros);
    }

    @Override
    public void answered(int service, Ordered command, Reply reply) {
        try {
            switch (service) {
                case Ledger.TAG -> transferred(reply);
                case NamedRequest.TAG -> {
                    ledger(command.payload(), command.client(), reply);
                    fusion(command.payload(), command.client(), reply);
                    market(command.payload(), command.client(), reply);
                }
                default -> {} // this command creates no obligation
            }
        } catch (InvalidProtocolBufferException e) {
            // a dishonest client sent this, and it was refused
        }
    }

    private void fusion(ByteString payload, ClientId signer, Reply reply) {
        rounds.answered(payload, reply);
        cheats.answered(payload, signer, reply);
        if (reply.isDone() && NamedRequest.decode(payload, SubmitReadings.class).isPresent()) {
            tally.count(Kind.READINGS);
        }
    }

    private void transferred(Reply reply) {
        if (reply.isDone()) {
            tally.count(Kind.PAYMENTS);
        }
    }

    private void ledger(ByteString payload, ClientId signer, Reply reply) throws InvalidProtocolBufferException {
        Optional<Redeem> redeem = NamedRequest.decode(payload, Redeem.class);
        if (redeem.isPresent()) {
            redeem(redeem.get(), signer, reply);
        }
        if (!reply.isDone()) {
            return;
        }
        NamedRequest.decode(payload, OpenEscrow.class).ifPresent(hold -> {
            List<CoinId> coins =
                    hold.coins().stream().map(coin -> new CoinId(coin.serial())).toList();
            open.put(
                    NamedRequest.answer(hold, reply).orThrow(),
                    new Deal(signer, hold.payee(), coins, hold.deadlineMicros()));
        });
        NamedRequest.decode(payload, Money.Release.class).ifPresent(release -> {
            tally.count(Kind.PAYMENTS);
            end(release.escrow(), signer, true);
        });
        NamedRequest.decode(payload, Money.Refund.class).ifPresent(refund -> end(refund.escrow(), signer, false));
    }

    /** Coins that were reserved go to the receiver whom the slip names, if the slip is redeemed in time. */
    private void redeem(Redeem redeem, ClientId signer, Reply reply) throws InvalidProtocolBufferException {
        Slip slip = Slip.parseFrom(SignedSlip.parseFrom(redeem.slip()).getSlip());
        boolean isPaid = NamedRequest.answer(redeem, reply)
                .value()
                .filter(Redeemed::isPaid)
                .isPresent();
        if (!signer.key().equals(slip.getReceiver()) || slip.getDeadlineMicros() <= nowMicros) {
            if (isPaid) {
                wrong.add(
                        signer + " was paid at " + nowMicros + " by a slip that names another receiver or has expired");
            }
            return;
        }
        cheats.redeemed(slip, signer, isPaid);
        EscrowId reservation = new EscrowId(
                Ledger.TAG, slip.getPayer().concat(ByteString.copyFrom(Longs.toByteArray(slip.getEscrow()))));
        if (isPaid) {
            tally.count(Kind.SLIPS);
            settle(reservation, signer, "by a slip");
        } else if (open.containsKey(reservation)) {
            wrong.add("a slip is not honoured although its coins are reserved: " + slip + reply);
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
        queue.answered(payload, signer, reply);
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
    void heard(Received event) {
        if (event.payment().to().equals(Money.account(Court.TAG))) {
            payersByAmount.add(event.payment().from());
        }
    }

    /** Events come after all commands of their batch. So it is unknown whether a deadline in that batch came first. */
    void heard(TradeSettled event) {
        boolean isForSeller = court.settle(event, nowMicros);

        if (event.isPaidToSeller() && !isForSeller) {
            wrong.add("the court pays a seller that has lost: " + event);
        }
        routing.terms(event.request())
                .filter(terms -> nowMicros < terms.escrowEndMicros())
                .ifPresent(terms -> {
                    ended(
                            event.request(),
                            isForSeller ? terms.provider() : event.request().buyer(),
                            "by the court");
                    if (isForSeller && !event.isPaidToSeller()) {
                        wrong.add("the court reports " + event + " against its verdict");
                    }
                });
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
                .ifPresent(deal -> deal.coins().forEach(coin -> settled.add(new Settled(coin, owner, how))));
    }
}
