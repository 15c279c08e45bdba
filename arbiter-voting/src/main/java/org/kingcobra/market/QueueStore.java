package org.kingcobra.market;

import com.google.common.collect.Iterators;
import com.google.common.math.IntMath;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.Since;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.MapRange;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.QueueItem;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ClaimedItems;
import org.kingcobra.market.MessagingCommands.DeadLetter;
import org.kingcobra.market.MessagingCommands.LeasedQueueItem;
import org.kingcobra.market.MessagingCommands.QueueBacklog;

/**
 * Stores the items of all work queues, so that the cost of an item does not depend on the length of its queue.
 *
 * <p>An item is written once, and removed once. Its body never moves, because only small entries record its state:
 *
 * <ul>
 *   <li>An item from the queue's <em>cursor</em> on was never claimed, and has no further entry.
 *   <li>An item before the cursor is in exactly one of the maps of leased, returned, suspect and dead items. An item that
 *       waits for a retry counts as leased.
 * </ul>
 *
 * <p>An item and the entry of an item that nobody holds are charged to its sender. Keys begin with an id that no later queue of the same
 * name shares, so a deleted queue's items can be removed gradually.
 */
final class QueueStore {
    private static final long NO_ITEM = Long.MAX_VALUE;

    private record ItemKey(long queue, long number) {}

    /** @param arrivalMicros agreed time; 0 if the group had none yet */
    private record StoredItem(ClientId publisher, long arrivalMicros, ByteString body) {}

    /**
     * The deliveries of an item so far. It repeats the publisher, so that a change of state need not read the body.
     *
     * @param token identifies the last delivery; 0 before release 3
     * @param lateKeys the last few keys whose leases have expired. Their workers may still send commands
     * @param error the last one that a worker has reported, or an empty string
     */
    record Delivery(
            long number,
            ClientId publisher,
            int count,
            boolean isSuspect,
            @Since(3) long token,
            @Since(3) List<ClientId> lateKeys,
            @Since(3) String error) {
        private static final int LATE_KEYS_MAX = 4;

        static Delivery of(long number, ClientId publisher, int count) {
            return new Delivery(number, publisher, count, /* isSuspect= */ false, 0, List.of(), "");
        }

        Delivery next(long nextToken) {
            return new Delivery(
                    number, publisher, IntMath.saturatedAdd(count, 1), isSuspect, nextToken, lateKeys, error);
        }

        Delivery untried() {
            return new Delivery(number, publisher, count - 1, isSuspect, token, lateKeys, error);
        }

        Delivery revived() {
            return new Delivery(number, publisher, 0, /* isSuspect= */ false, token, lateKeys, "");
        }

        /** The worker has survived the item. */
        Delivery failed(String reason) {
            return new Delivery(
                    number,
                    publisher,
                    count,
                    /* isSuspect= */ false,
                    token,
                    lateKeys,
                    reason.isEmpty() ? error : reason);
        }

        Delivery expired(ClientId claimant, int deliveriesMax) {
            List<ClientId> keys = Stream.concat(
                            Stream.of(claimant), lateKeys.stream().filter(key -> !key.equals(claimant)))
                    .limit(LATE_KEYS_MAX)
                    .toList();
            return new Delivery(number, publisher, count, 2L * count >= deliveriesMax, token, keys, error);
        }
    }

    /** An item that belongs to the claim with this id. */
    record LeasedItem(long claim, Delivery delivery) {}

    record QueueRules(int capacity, int deliveriesMax) {}

    /** The ready items include the returned and the suspect ones. */
    private record ItemCounts(
            long ready,
            long returned,
            long leased,
            long dead,
            @Since(3) long suspects) {}

    private record QueueState(
            long id,
            ClientId owner,
            QueueRules rules,
            long nextNumber,
            long cursor,
            ItemCounts counts,
            QueueRank rank) {}

    /** The order in which operators see the queues. Customers come last, so they cannot hide a queue of the staff. */
    private record QueueRank(
            ClientId account, boolean isOfCustomer, boolean hasNoDeadLetter, long oldestMicros, String name) {
        QueueRank amongAll() {
            return new QueueRank(ClientId.AUTHORITY, isOfCustomer, hasNoDeadLetter, oldestMicros, name);
        }
    }

    private record QueueCleanup(long queue, long fromNumber) {}

    private record DeadLetterNotice(String queue, long number) {}

    private final Definition service;
    private final Rights rights;
    private final MessageRoom room;
    private final ServiceMap<String, QueueState> states;
    private final ServiceMap<QueueRank, Done> ranks;
    private final ServiceMap<ItemKey, StoredItem> items;
    private final ServiceMap<ItemKey, LeasedItem> leasedItems;
    private final ServiceMap<ItemKey, Delivery> returnedItems;
    private final ServiceMap<ItemKey, Delivery> suspectItems;
    private final ServiceMap<ItemKey, Delivery> deadItems;

    QueueStore(Definition market, Rights rights, MessageRoom room) {
        this.rights = rights;
        this.room = room;
        service = market.since(2);
        states = service.map("queue-states", String.class, QueueState.class);
        ranks = service.map("queue-ranks", QueueRank.class, Done.class);
        items = service.map("items", ItemKey.class, StoredItem.class);
        leasedItems = service.map("leased-items", ItemKey.class, LeasedItem.class);
        returnedItems = service.map("returned-items", ItemKey.class, Delivery.class);
        suspectItems = market.since(3).map("suspect-items", ItemKey.class, Delivery.class);
        deadItems = service.map("dead-items", ItemKey.class, Delivery.class);
        service.timer(QueueCleanup.class, this::clean);
        market.since(3).timer(DeadLetterNotice.class, this::tellOwner);
    }

    /** A listener in the worker's command could spend its coins, or undo its command, so a timer tells the service. */
    private void tellOwner(DeadLetterNotice notice, Invocation call) {
        Destination destination = Destination.queue(notice.queue);
        OpenQueue queue = open(notice.queue).orElseThrow();
        deadItems
                .get(queue.key(notice.number))
                .ifPresent(letter -> call.advanced()
                        .deliver(
                                destination.declarer().orElseThrow(),
                                new Jobs.JobFailed(destination.ownName(), queue.letterOf(letter))));
    }

    /** All declared queues are listed under one account. */
    private ClientId listedUnder(String name, ClientId owner) {
        return Destination.isDeclared(name) ? Money.account(MarketService.TAG) : service.accountOf(owner);
    }

    /** Adds an empty queue. The current client pays for it. */
    OpenQueue create(String name, ClientId owner, int capacity, long firstNumber, Invocation call) {
        QueueRank rank = new QueueRank(
                listedUnder(name, owner),
                !Destination.isDeclared(name) && !isOfStaff(owner),
                /* hasNoDeadLetter= */ true,
                NO_ITEM,
                name);
        QueueRules rules = new QueueRules(capacity, MarketLimits.DEFAULT_DELIVERIES);
        QueueState state = new QueueState(
                call.nextId(), owner, rules, firstNumber, firstNumber, new ItemCounts(0, 0, 0, 0, 0), rank);
        states.put(name, state);
        list(rank);
        return new OpenQueue(state);
    }

    boolean isOfStaff(ClientId owner) {
        return rights.isOfStaff(owner);
    }

    Optional<OpenQueue> open(String name) {
        return states.get(name).map(OpenQueue::new);
    }

    /** The queues that most need attention, of the services and the reader's party, or of the whole group. The caller must check the reader's rights. */
    Stream<QueueBacklog> backlogs(Requester reader) {
        Stream<ClientId> accounts = reader.party().isEmpty()
                ? Stream.of(ClientId.AUTHORITY)
                : Stream.of(Money.account(MarketService.TAG), service.accountOf(reader.client()));
        return accounts.flatMap(account -> ranks.withPrefix(account).keys().limit(MarketLimits.LISTED_QUEUES))
                .limit(MarketLimits.LISTED_QUEUES)
                .map(rank -> open(rank.name).orElseThrow().backlog());
    }

    private void list(QueueRank rank) {
        ranks.put(rank, Done.DONE);
        ranks.put(rank.amongAll(), Done.DONE);
    }

    private void unlist(QueueRank rank) {
        ranks.remove(rank);
        ranks.remove(rank.amongAll());
    }

    /** Forgets the lease of an item whose queue was deleted. */
    void dropLease(long queue, long number) {
        leasedItems.remove(new ItemKey(queue, number));
    }

    private void clean(QueueCleanup cleanup, Invocation call) {
        PageBudget budget = PageBudget.ofCleanup();
        Iterator<ItemKey> keys =
                itemsFrom(cleanup.queue, cleanup.fromNumber).keys().iterator();
        while (keys.hasNext()) {
            ItemKey key = keys.next();
            if (!budget.hasRoom()) {
                call.advanced()
                        .afterRunningMicros(PageBudget.CLEANUP_PAUSE_MICROS, new QueueCleanup(key.queue, key.number));
                return;
            }
            budget.count(items.remove(key).orElseThrow().body);
            returnedItems.remove(key);
            suspectItems.remove(key);
            deadItems.remove(key);
        }
    }

    private MapRange<ItemKey, StoredItem> itemsFrom(long queue, long number) {
        return items.withPrefix(queue).from(new ItemKey(queue, number));
    }

    /** One queue during one request. A command must end with {@link #save} or {@link #delete}. */
    final class OpenQueue {
        private final QueueState before;
        private final MessageRoom.Removals removals;
        private QueueRules rules;
        private long nextNumber;
        private long cursor;
        private long ready;
        private long returned;
        private long suspects;
        private long leased;
        private long dead;
        /** Empty once the oldest item may have changed. */
        private Optional<Long> oldestMicros;

        private OpenQueue(QueueState state) {
            before = state;
            removals = room.removals(Destination.queue(state.rank.name));
            rules = state.rules;
            nextNumber = state.nextNumber;
            cursor = state.cursor;
            ready = state.counts.ready;
            returned = state.counts.returned;
            suspects = state.counts.suspects;
            leased = state.counts.leased;
            dead = state.counts.dead;
            oldestMicros = Optional.of(state.rank.oldestMicros);
        }

        long id() {
            return before.id;
        }

        String name() {
            return before.rank.name;
        }

        ClientId owner() {
            return before.owner;
        }

        QueueRules rules() {
            return rules;
        }

        void setRules(QueueRules changed) {
            rules = changed;
        }

        boolean hasItemsFor(ClaimItems claim) {
            return ready > (claim.skipsSuspects() ? suspects : 0);
        }

        int freeItems() {
            return (int) Math.max(0, rules.capacity - ready - leased);
        }

        private ItemKey key(long number) {
            return new ItemKey(before.id, number);
        }

        /** Appends an item of the current client, whose quota may refuse it, and returns its number. */
        long add(ByteString body, Invocation call) {
            long number = Math.max(nextNumber, call.advanced().idFloor());
            long nowMicros = call.advanced().nowMicros();
            items.put(key(number), new StoredItem(call.client(), nowMicros, body));
            room.add(Destination.queue(name()), before.owner, number, body.size(), call);
            if (ready + leased == 0) {
                oldestMicros = Optional.of(nowMicros);
            }
            nextNumber = Math.addExact(number, 1);
            ready++;
            return number;
        }

        /** Stores an item from before the cursor, which the caller must then lease or put back. */
        Delivery restore(QueueItem item, Invocation call) {
            StoredItem stored = new StoredItem(item.publisher(), call.advanced().nowMicros(), item.body());
            MarketService.onAccountOf(item.publisher(), call, () -> items.put(key(item.number()), stored));
            oldestMicros = Optional.empty();
            return Delivery.of(item.number(), item.publisher(), item.deliveries());
        }

        /** Leases the first ready items to a claim, whose id is their token. A suspect item gets a claim of its own. */
        ClaimedItems take(long claim, ClaimItems wanted, int most, Invocation call) {
            PageBudget budget = PageBudget.ofAnswer(most);
            List<QueueItem> taken = new ArrayList<>();
            ItemKey after = key(hasItemsAfter(wanted) ? wanted.afterNumber() : 0);
            long suspect = wanted.skipsSuspects() || suspects == 0 ? NO_ITEM : firstAfter(suspectItems, after);
            Iterator<Delivery> again =
                    returnedItems.after(after).before(key(suspect)).values().iterator();
            while (returned > 0 && budget.hasRoom() && again.hasNext()) {
                Delivery last = again.next();
                returnedItems.remove(key(last.number));
                returned--;
                if (last.isSuspect) { // Release 2 has stored it here.
                    ready--;
                    putBack(last, call);
                    suspect = last.number;
                    break;
                }
                taken.add(deliverAgain(claim, last));
                budget.count(taken.getLast().body());
            }
            if (suspect != NO_ITEM) {
                boolean isSuspect = taken.isEmpty() && !wanted.skipsSuspects();
                if (isSuspect) {
                    suspects--;
                    taken.add(deliverAgain(
                            claim, suspectItems.remove(key(suspect)).orElseThrow()));
                }
                return new ClaimedItems(taken, hasItemsFor(wanted), isSuspect, claim);
            }

            if (ready > returned + suspects) {
                for (var fresh :
                        budget.take(itemsFrom(before.id, cursor).entries().iterator(), each -> each.getValue().body)) {
                    long number = fresh.getKey().number;
                    taken.add(
                            deliver(claim, Delivery.of(number, fresh.getValue().publisher, 0), fresh.getValue().body));
                    cursor = number + 1;
                }
            }
            return new ClaimedItems(taken, hasItemsFor(wanted), /* isSuspect= */ false, claim);
        }

        private boolean hasItemsAfter(ClaimItems wanted) {
            ItemKey after = key(wanted.afterNumber());
            return after.number > 0
                    && (ready > returned + suspects
                            || firstAfter(returnedItems, after) != NO_ITEM
                            || (!wanted.skipsSuspects() && firstAfter(suspectItems, after) != NO_ITEM));
        }

        private long firstAfter(ServiceMap<ItemKey, ?> map, ItemKey after) {
            return map.withPrefix(before.id)
                    .after(after)
                    .keys()
                    .findFirst()
                    .map(ItemKey::number)
                    .orElse(NO_ITEM);
        }

        private QueueItem deliverAgain(long claim, Delivery last) {
            return deliver(claim, last, items.get(key(last.number)).orElseThrow().body);
        }

        private QueueItem deliver(long claim, Delivery last, ByteString body) {
            Delivery next = last.next(claim);
            ready--;
            lease(claim, next);
            return new QueueItem(next.number, next.publisher, next.count, body);
        }

        void lease(long claim, Delivery delivery) {
            leasedItems.put(key(delivery.number), new LeasedItem(claim, delivery));
            leased++;
        }

        Optional<LeasedItem> leaseOf(long number) {
            return leasedItems.get(key(number));
        }

        /** The caller must then remove the item, lease it again, or put it back. */
        Delivery endLease(long number) {
            leased--;
            return leasedItems.remove(key(number)).orElseThrow().delivery;
        }

        /** Deletes an item that has no state any more. */
        void remove(long number) {
            oldestMicros = Optional.empty();
            removals.count(number, items.remove(key(number)).orElseThrow().body.size());
        }

        boolean isLast(Delivery delivery) {
            return delivery.count >= rules.deliveriesMax;
        }

        /** Ends a delivery without success. The item is ready again, or becomes a dead letter. */
        void fail(Delivery delivery, Invocation call) {
            if (isLast(delivery)) {
                MarketService.onAccountOf(delivery.publisher, call, () -> {
                    deadItems.put(key(delivery.number), delivery);
                    Destination.queue(name())
                            .declarer()
                            .ifPresent(owner -> call.advanced()
                                    .withoutClient()
                                    .advanced()
                                    .inQueueOf(owner)
                                    .afterRunningTime(Duration.ZERO, new DeadLetterNotice(name(), delivery.number)));
                });
                oldestMicros = Optional.empty();
                dead++;
            } else {
                putBack(delivery, call);
            }
        }

        /** The publisher pays for the entry, or it could fill the quota of a worker whose claims expire. */
        void putBack(Delivery delivery, Invocation call) {
            ServiceMap<ItemKey, Delivery> place = delivery.isSuspect ? suspectItems : returnedItems;
            MarketService.onAccountOf(delivery.publisher, call, () -> place.put(key(delivery.number), delivery));
            ready++;
            if (delivery.isSuspect) {
                suspects++;
            } else {
                returned++;
            }
        }

        List<DeadLetter> deadLetters(long afterNumber) {
            Iterator<Delivery> letters = deadItems
                    .withPrefix(before.id)
                    .after(key(afterNumber))
                    .values()
                    .iterator();
            return PageBudget.ofAnswer(MarketLimits.BATCH_ITEMS)
                    .take(
                            Iterators.transform(letters, this::letterOf),
                            letter -> letter.item()
                                    .body()
                                    .concat(ByteString.copyFromUtf8(
                                            letter.lastError().orElse(""))));
        }

        /** @param holders finds the holder of a claim */
        List<LeasedQueueItem> leases(long afterNumber, LongFunction<Optional<ClientId>> holders) {
            Iterator<LeasedQueueItem> leases = Iterators.transform(
                    leasedItems
                            .withPrefix(before.id)
                            .after(key(afterNumber))
                            .values()
                            .iterator(),
                    lease -> new LeasedQueueItem(
                            letterOf(lease.delivery).item(), holders.apply(lease.claim), lease.delivery.token));
            return PageBudget.ofAnswer(MarketLimits.BATCH_ITEMS)
                    .take(leases, lease -> lease.item().body());
        }

        private DeadLetter letterOf(Delivery delivery) {
            ByteString body = items.get(key(delivery.number)).orElseThrow().body;
            return new DeadLetter(
                    new QueueItem(delivery.number, delivery.publisher, delivery.count, body),
                    Optional.of(delivery.error).filter(error -> !error.isEmpty()));
        }

        /** If the item is a dead letter, the caller must remove it or put it back. It then has no deliveries. */
        Optional<Delivery> revive(long number) {
            Optional<Delivery> letter = deadItems.remove(key(number));
            dead -= letter.isPresent() ? 1 : 0;
            oldestMicros = Optional.empty();
            return letter.map(Delivery::revived);
        }

        QueueBacklog backlog() {
            Optional<Instant> oldest = Optional.of(before.rank.oldestMicros)
                    .filter(micros -> micros != 0 && micros != NO_ITEM)
                    .map(micros -> Instant.EPOCH.plus(micros, ChronoUnit.MICROS));
            return new QueueBacklog(
                    name(), before.owner, !before.rank.isOfCustomer, ready, leased, dead, oldest, rules.capacity);
        }

        /** No item before this number is ready or leased. */
        private long firstOpenNumber() {
            return Longs.min(
                    cursor,
                    firstIn(leasedItems, leased),
                    firstIn(returnedItems, returned),
                    firstIn(suspectItems, suspects));
        }

        private long firstIn(ServiceMap<ItemKey, ?> map, long count) {
            return count == 0 ? NO_ITEM : firstAfter(map, key(0));
        }

        private long findOldestMicros() {
            return ready + leased == 0
                    ? NO_ITEM
                    : itemsFrom(before.id, firstOpenNumber())
                            .first()
                            .orElseThrow()
                            .getValue()
                            .arrivalMicros;
        }

        /** Writes the queue's record, for which its owner pays. It wakes the workers if one of them had nothing to claim. */
        void save(Invocation call) {
            QueueRank rank = new QueueRank(
                    listedUnder(name(), before.owner),
                    before.rank.isOfCustomer,
                    dead == 0,
                    oldestMicros.orElseGet(this::findOldestMicros),
                    name());
            ItemCounts counts = new ItemCounts(ready, returned, leased, dead, suspects);
            removals.save(call);
            MarketService.onAccountOf(before.owner, call, () -> {
                states.put(name(), new QueueState(before.id, before.owner, rules, nextNumber, cursor, counts, rank));
                if (!rank.equals(before.rank)) {
                    unlist(before.rank);
                    list(rank);
                }
            });
            if ((before.counts.ready == 0 && ready > 0)
                    || (before.counts.ready == before.counts.suspects && ready > suspects)) {
                call.advanced().publishToClients(name(), new MarketEvents.ItemsReady(name()));
            }
        }

        /** Deletes the queue, and returns the first number that it has not used. */
        long delete(Invocation call) {
            states.remove(name());
            room.forget(Destination.queue(name()));
            unlist(before.rank);
            QueueCleanup cleanup = new QueueCleanup(before.id, Math.min(firstOpenNumber(), firstIn(deadItems, dead)));
            MarketService.onAccountOf(before.owner, call, () -> clean(cleanup, call));
            return nextNumber;
        }
    }
}
