package org.kingcobra.market;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.LeasedMap;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.market.MarketCommands.QueueItem;
import org.kingcobra.market.MessagingCommands.QueueBacklog;
import org.kingcobra.market.QueueStore.OpenQueue;

/**
 * Converts the queues of release 1, which kept each body in the map of its state.
 *
 * <p>Such a queue has at most 512 items, so the first command or timer that needs it converts it whole.
 */
final class QueueMigration {
    /** The entry of a queue's name. Its fields describe a queue of release 1 until that is converted, and are 0 for later queues. */
    record WorkQueue(int capacity, int items, int bytes, long nextNumber) {
        static final WorkQueue NEW = new WorkQueue(0, 0, 0, 0);
    }

    private record ItemLease(QueueItem item, ClientId claimant, TimerId end) {}

    private record ItemLeaseEnd(NamedPosition position) {}

    private final Definition service;
    private final LeasedMap<String, WorkQueue> names;
    private final QueueStore store;
    private final Claims claims;
    private final ServiceMap<NamedPosition, QueueItem> ready;
    private final ServiceMap<NamedPosition, ItemLease> claimed;

    QueueMigration(Definition service, LeasedMap<String, WorkQueue> names, QueueStore store, Claims claims) {
        this.service = service;
        this.names = names;
        this.store = store;
        this.claims = claims;
        ready = service.map("ready", NamedPosition.class, QueueItem.class);
        claimed = service.map("claimed", NamedPosition.class, ItemLease.class);
        service.timer(ItemLeaseEnd.class, (end, call) -> endLease(end.position, call));
    }

    /** Only a queue that is not converted yet has such a timer. */
    private void endLease(NamedPosition position, Invocation call) {
        String name = position.name();
        convert(name, names.owner(name).orElseThrow(), names.get(name).orElseThrow(), call);
    }

    /** Moves a queue into the store. The same clients pay for its entries as before. */
    void convert(String name, ClientId owner, WorkQueue old, Invocation call) {
        OpenQueue queue = call.advanced()
                .withoutQuota(owner, () -> store.create(name, owner, old.capacity, old.nextNumber, call));
        ready.withPrefix(name).values().forEach(item -> queue.putBack(queue.restore(item, call), call));
        for (ItemLease lease : claimed.withPrefix(name).values().toList()) {
            Duration left = Duration.between(
                    call.agreedTime(), service.dueTime(lease.end).orElse(call.now()));
            call.cancel(lease.end);
            claims.restore(queue, queue.restore(lease.item, call), lease.claimant, left, call);
        }
        ready.withPrefix(name).clear();
        claimed.withPrefix(name).clear();
        queue.save(call);
    }

    /** Release 1 has not recorded when an item arrived. */
    QueueBacklog backlog(String name) {
        ClientId owner = names.owner(name).orElseThrow();
        int leased = claimed.withPrefix(name).size();
        WorkQueue old = names.get(name).orElseThrow();
        return new QueueBacklog(
                name, owner, store.isOfStaff(owner), old.items - leased, leased, 0, Optional.empty(), old.capacity);
    }

    /** Some of the queues that have ready items, and are not converted yet. */
    Stream<QueueBacklog> backlogs() {
        return Stream.iterate(
                        ready.keys().findFirst(),
                        Optional::isPresent,
                        last -> ready.after(new NamedPosition(last.orElseThrow().name(), Long.MAX_VALUE))
                                .keys()
                                .findFirst())
                .limit(MarketLimits.LISTED_QUEUES)
                .map(first -> backlog(first.orElseThrow().name()));
    }
}
