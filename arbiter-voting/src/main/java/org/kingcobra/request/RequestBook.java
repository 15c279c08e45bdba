package org.kingcobra.request;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.request.ServiceRequest.Settlement;

/**
 * All requests that are open or remembered. When the book is full, the price decides. A request with a higher price
 * displaces an open one, and a closed one ranks a day younger for each doubling of its price. So free requests displace
 * only each other.
 */
final class RequestBook {
    /** @param timer the deadline of an open request, or the end of a closed one's retention */
    private record StoredRequest(ServiceRequest request, TimerId timer) {}

    private record OpenByPrice(long price, long publishedAtMicros, RequestId request) {
        static OpenByPrice of(ServiceRequest open) {
            return new OpenByPrice(open.terms().price(), open.terms().publishedAtMicros(), open.id());
        }
    }

    private record OpenByProvider(ClientId provider, TypeId type, RequestId request) {
        static OpenByProvider of(ServiceRequest open) {
            return new OpenByProvider(open.provider(), open.terms().type(), open.id());
        }
    }

    private record ClosedByRank(long rankMicros, RequestId request) {
        static ClosedByRank of(ServiceRequest closed) {
            int doublings = Long.SIZE - Long.numberOfLeadingZeros(closed.terms().price());
            return new ClosedByRank(
                    Math.addExact(closed.settlement().atMicros(), doublings * MarketLimits.DAY_MICROS), closed.id());
        }
    }

    private record RetentionEnd(RequestId request) {}

    private final ServiceMap<RequestId, StoredRequest> requests;
    private final ServiceMap<OpenByPrice, Done> openByPrice;
    private final ServiceMap<OpenByProvider, Done> openByProvider;
    private final ServiceMap<ClosedByRank, Done> closedByRank;
    private final Quotas openOfBuyers;
    private final Quotas openOfProviders;

    /**
     * The highest forgotten message id among the buyers' nodes that hash to one number. No id up to it is new any more,
     * so an id takes effect at most once, with bounded state. A node that finds its unused ids below the floor begins a
     * new boot ({@link MessageIds}).
     */
    private final ServiceMap<Integer, MessageId> floors;

    RequestBook(Definition service) {
        requests = service.map("requests", RequestId.class, StoredRequest.class);
        openByPrice = service.map("open-by-price", OpenByPrice.class, Done.class);
        openByProvider = service.map("open-by-provider", OpenByProvider.class, Done.class);
        closedByRank = service.map("closed-by-rank", ClosedByRank.class, Done.class);
        openOfBuyers = new Quotas(service, "open-of-buyers", MarketLimits.OPEN_REQUESTS_PER_BUYER);
        openOfProviders = new Quotas(service, "open-of-providers", MarketLimits.OPEN_REQUESTS_PER_PROVIDER);
        floors = service.map("floors", Integer.class, MessageId.class);
        service.timer(RetentionEnd.class, (end, call) -> forget(end.request(), call));
    }

    Optional<ServiceRequest> get(RequestId id) {
        return requests.get(id).map(StoredRequest::request);
    }

    ServiceRequest require(RequestId id) {
        return requests.require(id, MarketStatus.REQUEST_UNKNOWN).request();
    }

    int countOpenAt(ClientId provider) {
        return openOfProviders.usedBy(provider);
    }

    List<RequestId> openAt(ClientId provider, TypeId type) {
        return openByProvider
                .withPrefix(provider, type)
                .keys()
                .map(OpenByProvider::request)
                .toList();
    }

    /**
     * Adds an open request, or refuses if a limit is reached. Returns the displaced request, which the caller must end.
     */
    Optional<RequestId> open(ServiceRequest request, TimerId deadline) {
        openOfProviders.take(request.provider(), MarketStatus.PROVIDER_BUSY);
        openOfBuyers.take(request.buyer(), MarketStatus.QUOTA_EXHAUSTED);
        OpenByPrice rank = OpenByPrice.of(request);
        Optional<RequestId> displaced =
                openByPrice.size() < MarketLimits.OPEN_REQUESTS ? Optional.empty() : Optional.of(yieldingTo(rank));
        requests.put(request.id(), new StoredRequest(request, deadline));
        openByPrice.put(rank, Done.DONE);
        openByProvider.put(OpenByProvider.of(request), Done.DONE);
        return displaced;
    }

    /** The cheapest request yields to a dearer one, and after its grace period to one of the same price. */
    private RequestId yieldingTo(OpenByPrice newcomer) {
        OpenByPrice cheapest = openByPrice.first().orElseThrow().getKey();
        boolean isOld =
                newcomer.publishedAtMicros - cheapest.publishedAtMicros >= MarketLimits.OPEN_REQUEST_GRACE_MICROS;
        RefusedException.unless(
                cheapest.price < newcomer.price || (cheapest.price == newcomer.price && isOld),
                MarketStatus.MARKET_FULL);
        return cheapest.request;
    }

    /** Gives an open request to another provider, which must have room for it. */
    void replace(ServiceRequest next, TimerId deadline, Invocation call) {
        unlist(next.id(), call);
        check(open(next, deadline).isEmpty(), "%s displaces another request when it is passed on", next.id());
    }

    private ServiceRequest unlist(RequestId id, Invocation call) {
        StoredRequest stored = requests.get(id).orElseThrow();
        ServiceRequest open = stored.request();
        check(open.isOpen(), "%s ends twice, it is %s", id, open.state());
        call.cancel(stored.timer());
        openByPrice.remove(OpenByPrice.of(open));
        openByProvider.remove(OpenByProvider.of(open));
        openOfBuyers.giveBack(open.buyer());
        openOfProviders.giveBack(open.provider());
        return open;
    }

    ServiceRequest close(RequestId id, Settlement end, Invocation call) {
        ServiceRequest closed = unlist(id, call).ended(end);
        TimerId retention = call.afterMicros(MarketLimits.CLOSED_REQUEST_MICROS, new RetentionEnd(id));
        requests.put(id, new StoredRequest(closed, retention));
        closedByRank.put(ClosedByRank.of(closed), Done.DONE);
        if (closedByRank.size() > MarketLimits.CLOSED_REQUESTS) {
            forget(closedByRank.first().orElseThrow().getKey().request(), call);
        }
        return closed;
    }

    private void forget(RequestId id, Invocation call) {
        StoredRequest stored = requests.remove(id).orElseThrow();
        check(!stored.request().isOpen(), "%s is forgotten while it is open", id);
        call.cancel(stored.timer());
        closedByRank.remove(ClosedByRank.of(stored.request()));
        if (!id.message().isAssigned() && !isBelowFloor(id)) {
            floors.put(floorNumber(id), id.message());
        }
    }

    /** Whether a request of this id may have been forgotten. */
    boolean isBelowFloor(RequestId id) {
        return floors.get(floorNumber(id))
                .filter(floor -> id.message().compareTo(floor) <= 0)
                .isPresent();
    }

    private static int floorNumber(RequestId id) {
        Digest node =
                Digest.hasher().add(id.buyer().key()).add(id.message().node()).digest();
        return Math.floorMod(node.bytes().asReadOnlyByteBuffer().getLong(), MarketLimits.FLOORS);
    }
}
