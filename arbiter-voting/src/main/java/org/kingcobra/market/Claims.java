package org.kingcobra.market;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.Since;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.market.MarketCommands.QueueItem;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ClaimedItems;
import org.kingcobra.market.QueueStore.Delivery;
import org.kingcobra.market.QueueStore.LeasedItem;
import org.kingcobra.market.QueueStore.OpenQueue;

/**
 * Tracks which worker holds which items, and until when. The items that are leased together form one <em>claim</em> with one timer.
 * Several workers may share a key, so a command also names the token of each delivery.
 *
 * <p>No quota refuses a claim, because only workers can make room in a full one. {@link MarketLimits#CLAIMS_PER_CLIENT} limits them instead.
 */
final class Claims {
    /**
     * @param isHeld false if the items wait for a retry
     * @param isFree whether the items count for no client. Before release 3, waiting items have counted too
     */
    private record ItemClaim(
            String queue,
            long queueId,
            ClientId claimant,
            boolean isHeld,
            TimerId end,
            List<Long> numbers,
            @Since(3) boolean isFree) {
        ItemClaim without(Set<Long> released) {
            List<Long> rest = numbers.stream()
                    .filter(number -> !released.contains(number))
                    .toList();
            return new ItemClaim(queue, queueId, claimant, isHeld, end, rest, isFree);
        }
    }

    /**
     * The deliveries that a command names.
     *
     * @param tokens one for each number, or none
     * @param remaining the time for which the command leaves the items with their holder. Without a token it may come from a late
     *     worker, so it must not cut a later lease short
     */
    record Named(List<Long> numbers, List<Long> tokens, Duration remaining) {
        /** An item is done, whichever of its workers says so. */
        static final Duration FOR_GOOD = Duration.ofDays(1);
    }

    private record ClaimEnd(long claim) {}

    private final Definition service;
    private final QueueStore store;
    private final ServiceMap<Long, ItemClaim> claims;
    private final Quotas itemsOfClients;

    Claims(Definition service, QueueStore store) {
        this.service = service;
        this.store = store;
        claims = service.since(2).map("item-claims", Long.class, ItemClaim.class);
        itemsOfClients = new Quotas(service, "claims-of-clients", MarketLimits.CLAIMS_PER_CLIENT);
        service.since(2).timer(ClaimEnd.class, (end, call) -> expire(end.claim, call));
    }

    /** Leases the first ready items to the current client. Refuses if it holds too many already. */
    ClaimedItems claim(OpenQueue queue, ClaimItems wanted, Invocation call) {
        int room = MarketLimits.CLAIMS_PER_CLIENT - itemsOfClients.usedBy(call.client());
        call.require(room > 0, MarketStatus.QUOTA_EXHAUSTED);
        return call.withoutQuota(() -> {
            long id = call.nextId();
            ClaimedItems claimed = queue.take(id, wanted, Math.min(wanted.most(), room), call);
            if (!claimed.items().isEmpty()) {
                add(
                        id,
                        queue,
                        claimed.items().stream().map(QueueItem::number).toList(),
                        new Term(wanted.lease(), /* isHeld= */ true),
                        call);
            }
            return claimed;
        });
    }

    /** How long a claim lasts, and whether its claimant holds the items meanwhile. */
    private record Term(Duration length, boolean isHeld) {}

    /** Puts items that the current client has just released into a new claim. They keep their tokens. */
    void extend(OpenQueue queue, List<Delivery> deliveries, Duration lease, Invocation call) {
        renew(queue, deliveries, new Term(lease, /* isHeld= */ true), call);
    }

    /** Lets released items wait for a retry. No limit counts them, so their publishers pay for the entries. */
    void delay(OpenQueue queue, List<Delivery> deliveries, Duration delay, Invocation call) {
        Map<ClientId, List<Delivery>> byPublisher = new TreeMap<>();
        deliveries.forEach(each -> byPublisher
                .computeIfAbsent(each.publisher(), _ -> new ArrayList<>())
                .add(each));
        byPublisher.forEach((publisher, own) -> renew(
                queue,
                own,
                new Term(delay, /* isHeld= */ false),
                call.advanced().onBehalfOf(publisher)));
    }

    private void renew(OpenQueue queue, List<Delivery> deliveries, Term term, Invocation call) {
        if (!deliveries.isEmpty()) {
            MarketService.onAccountOf(call.client(), call, () -> {
                long id = call.nextId();
                deliveries.forEach(delivery -> queue.lease(id, delivery));
                add(id, queue, deliveries.stream().map(Delivery::number).toList(), term, call);
            });
        }
    }

    private void add(long id, OpenQueue queue, List<Long> numbers, Term term, Invocation call) {
        TimerId end = call.afterRunningTime(term.length, new ClaimEnd(id));
        claims.put(id, new ItemClaim(queue.name(), queue.id(), call.client(), term.isHeld, end, numbers, !term.isHeld));
        if (term.isHeld) {
            itemsOfClients.take(call.client(), numbers.size());
        }
    }

    /** Takes over a lease that counts for its claimant already. If no time is left, the item is ready again. */
    void restore(OpenQueue queue, Delivery delivery, ClientId claimant, Duration left, Invocation call) {
        itemsOfClients.giveBack(claimant);
        if (left.isPositive()) {
            extend(queue, List.of(delivery), left, call.advanced().onBehalfOf(claimant));
        } else {
            queue.putBack(delivery, call);
        }
    }

    Optional<ClientId> holderOf(long claim) {
        return claims.get(claim).filter(ItemClaim::isHeld).map(ItemClaim::claimant);
    }

    /** The reason why the current client does not hold an item; empty if it does. */
    Optional<MarketStatus> obstacle(OpenQueue queue, long number, Invocation call) {
        return queue.leaseOf(number)
                .map(lease -> obstacle(claims.get(lease.claim()).orElseThrow(), call))
                .orElse(Optional.of(MarketStatus.ITEM_NOT_CLAIMED));
    }

    private Optional<MarketStatus> obstacle(ItemClaim claim, Invocation call) {
        if (!claim.isHeld) {
            return Optional.of(MarketStatus.ITEM_NOT_CLAIMED);
        } else if (!claim.claimant.equals(call.client())) {
            return Optional.of(MarketStatus.NOT_THE_CLAIMANT);
        }
        boolean isValid =
                service.dueTime(claim.end).filter(call.now()::isBefore).isPresent();
        return isValid ? Optional.empty() : Optional.of(MarketStatus.LEASE_LAPSED);
    }

    /** Ends the leases of those items that the current client holds. The caller must give each a new state. */
    List<Delivery> release(OpenQueue queue, Named named, Invocation call) {
        Map<Long, Set<Long>> byClaim = new TreeMap<>();
        for (int i = 0; i < named.numbers.size(); i++) {
            int index = i;
            queue.leaseOf(named.numbers.get(index))
                    .filter(lease -> named.tokens.isEmpty()
                            ? isSafe(lease, named.remaining, call)
                            : named.tokens.get(index) == lease.delivery().token())
                    .ifPresent(lease -> byClaim.computeIfAbsent(lease.claim(), _ -> new TreeSet<>())
                            .add(lease.delivery().number()));
        }

        List<Delivery> released = new ArrayList<>();
        byClaim.forEach((id, wanted) -> {
            ItemClaim claim = claims.get(id).orElseThrow();
            if (obstacle(claim, call).isEmpty()) {
                wanted.forEach(number -> released.add(queue.endLease(number)));
                shrink(id, claim.without(wanted), call);
            }
        });
        if (!released.isEmpty()) {
            itemsOfClients.giveBack(call.client(), released.size());
        }
        return released;
    }

    private boolean isSafe(LeasedItem lease, Duration remaining, Invocation call) {
        return !lease.delivery().lateKeys().contains(call.client())
                || service.dueTime(claims.get(lease.claim()).orElseThrow().end)
                        .filter(call.now().plus(remaining)::isBefore)
                        .isEmpty();
    }

    private void shrink(long id, ItemClaim rest, Invocation call) {
        if (rest.numbers.isEmpty()) {
            claims.remove(id);
            call.cancel(rest.end);
        } else {
            claims.put(id, rest);
        }
    }

    private void expire(long id, Invocation call) {
        ItemClaim claim = claims.remove(id).orElseThrow();
        if (!claim.isFree) {
            itemsOfClients.giveBack(claim.claimant, claim.numbers.size());
        }
        Optional<OpenQueue> found = store.open(claim.queue).filter(queue -> queue.id() == claim.queueId);
        if (found.isEmpty()) {
            claim.numbers.forEach(number -> store.dropLease(claim.queueId, number));
            return;
        }
        OpenQueue queue = found.get();
        for (long number : claim.numbers) {
            Delivery delivery = queue.endLease(number);
            queue.fail(
                    claim.isHeld
                            ? delivery.expired(claim.claimant, queue.rules().deliveriesMax())
                            : delivery,
                    call);
        }
        queue.save(call);
    }
}
