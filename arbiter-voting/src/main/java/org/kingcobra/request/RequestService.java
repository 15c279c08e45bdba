package org.kingcobra.request;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Standing;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.Services;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.JointTransaction;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerEvents.EscrowRefunded;
import org.kingcobra.mac.LedgerEvents.EscrowReleased;
import org.kingcobra.request.MarketCommands.RequestType;
import org.kingcobra.request.MarketEvents.Removal;

/**
 * The market, as a typed service above the ledger. It handles the {@link MarketCommands}, and refuses with a
 * {@link MarketStatus}. Services above it receive {@link RequestEnded}. In a group with a court, only keys in
 * {@link Standing#GOOD} standing may offer, and a type may have a dispute window ({@link MarketCourt}).
 */
public final class RequestService {
    /** The market's tag in the order of services, and the issuer of its escrows. */
    public static final int TAG = 4;

    public static final String NAME = "request";

    private final Registry registry;
    private final RequestBook book;
    private final Router router;
    private final Requests requests;

    private RequestService(Definition service, ClientId suggestionAuthority) {
        service.capacity(MarketLimits.CAPACITY_BYTES);
        service.temporaryRefusals(
                MarketStatus.AGREED_TIME_UNKNOWN,
                MarketStatus.REQUEST_ID_AHEAD_OF_TIME,
                MarketStatus.PROVIDER_BUSY,
                MarketStatus.QUEUE_FULL,
                MarketStatus.QUEUE_EMPTY,
                MarketStatus.QUOTA_EXHAUSTED,
                MarketStatus.MARKET_FULL,
                MarketStatus.PAYMENT_NOT_HELD,
                MarketStatus.PAYMENT_NOT_RELEASED);
        registry = new Registry(service);
        book = new RequestBook(service);
        router = new Router(service, book, registry);
        requests = new Requests(service, book, registry, router);
        service.retainEvents(MarketLimits.EVENTS, MarketLimits.EVENT_BYTES);

        var unusedTopics = new Topics(service);
        var unusedQueues = new Queues(service);
        var unusedSuggestions = new Suggestions(service, service.setting("authority", suggestionAuthority));
        service.event(Removal.class);
        service.on(JointTransaction.Committed.class, (trade, call) -> admit(trade.transaction(), call));
        service.on(EscrowReleased.class, (release, call) -> requireForeign(release.id(), call));
        service.on(EscrowRefunded.class, this::onRefund);
    }

    /**
     * Returns the mount of a market. All replicas of a group need the same authority.
     *
     * @param suggestionAuthority the client that accepts and declines suggestions
     */
    public static Mount mount(ClientId suggestionAuthority) {
        return Services.mount(TAG, NAME, service -> new RequestService(service, suggestionAuthority));
    }

    /** A joint transaction is a trade, so a suspended client may neither send nor sign one. */
    private static void admit(JointTransaction trade, Invocation call) {
        Stream.concat(Stream.of(call.client()), trade.signers().stream())
                .filter(party -> call.standing(party) == Standing.SUSPENDED)
                .findFirst()
                .ifPresent(party -> {
                    throw new RefusedException(MarketStatus.SERVICE_REFUSED, party + " may not trade");
                });
    }

    /** The ledger may notice a request's deadline before the market does. */
    private void onRefund(EscrowRefunded refund, Invocation call) {
        if (refund.atDeadline()) {
            Payments.request(refund.id()).ifPresent(id -> requests.refunded(id, call));
        } else {
            requireForeign(refund.id(), call);
        }
    }

    /** The ledger lets the parties end any escrow. That of a request must end with the request. */
    private static void requireForeign(EscrowId escrow, Invocation call) {
        call.require(Payments.request(escrow).isEmpty(), MarketStatus.ESCROW_IS_A_REQUESTS);
    }

    /** A request with its parties, terms and end, while it is remembered ({@link MarketLimits#CLOSED_REQUEST_MICROS}). */
    public Optional<ServiceRequest> request(RequestId id) {
        return book.get(id);
    }

    /**
     * Ends the escrow of a reply whose type has a dispute window. The court calls this.
     *
     * @return whether the seller was paid. If the ledger cannot pay, or has refunded at its own deadline, the buyer keeps the price
     */
    public static boolean settle(RequestId id, boolean toSeller, Invocation call) {
        Ledger ledger = call.service(Ledger.class);
        boolean isPaid = toSeller
                && ledger.release(Payments.escrow(id), call.ordered(), call.context())
                        .isDone();
        if (!isPaid) {
            var unusedIfClosed = ledger.refund(Payments.escrow(id));
        }
        return isPaid;
    }

    /** The escrow that holds the price of an open request. A free request has none. */
    public static EscrowId escrow(RequestId id) {
        return Payments.escrow(id);
    }

    /** A provider's current offer of a type, if it has one. */
    public Optional<ServiceOffer> offer(TypeId type, ClientId provider) {
        return registry.offer(type, provider);
    }

    /** Ranks a seller last for one buyer's orders, for {@link MarketLimits#SETBACK_MICROS}. The court calls this after a lost dispute. */
    public void passOver(TypeId type, ClientId buyer, ClientId seller, Invocation call) {
        router.add(new Router.Setback(type, buyer, seller), call);
    }

    /** The definition of a type, if it has one. */
    public Optional<RequestType> type(TypeId type) {
        return registry.type(type);
    }

    /**
     * A request has ended in any way.
     *
     * @param body the order's body, which the closed request no longer holds
     * @param isPassedOn whether it has ended only for this provider, and is now open at another under the same id
     */
    public record RequestEnded(ServiceRequest request, ByteString body, boolean isPassedOn) implements DomainEvent {}

    /**
     * The market's view of the court, which a typed service implements. The court receives
     * {@link RequestService.RequestEnded}, and must call {@link RequestService#settle} once for each reply of a type
     * with a dispute window.
     */
    public interface MarketCourt {
        /**
         * The seller's quality of service, from 0 to 1,000,000, or half of it from a decline until the next reply. The router
         * prefers the highest, divided by the load.
         */
        int routingWeight(ClientId seller);

        /** The highest price of a sale with a dispute window whose penalty the seller's bond covers. */
        long priceMax(ClientId seller);

        /** Whether the seller's bond and the court's limits allow one more such sale now. */
        boolean admitsSale(ClientId seller, long price);
    }
}
