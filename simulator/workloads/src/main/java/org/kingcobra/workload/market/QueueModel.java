package org.kingcobra.workload.market;

import com.google.common.collect.Collections2;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.market.MarketCommands.Acknowledge;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.ClaimedItem;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.DeleteQueue;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.QueueItem;
import org.kingcobra.market.MarketEvents.ItemsReady;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.MessagingCommands.AcknowledgeItems;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ClaimedItems;
import org.kingcobra.market.MessagingCommands.ConfigureQueue;
import org.kingcobra.market.MessagingCommands.DiscardDeadLetters;
import org.kingcobra.market.MessagingCommands.ExtendLeases;
import org.kingcobra.market.MessagingCommands.GiveBackItems;
import org.kingcobra.market.MessagingCommands.ListDeadLetters;
import org.kingcobra.market.MessagingCommands.LookUpQueue;
import org.kingcobra.market.MessagingCommands.RequeueDeadLetters;
import org.kingcobra.market.MessagingCommands.RetryItems;
import org.kingcobra.market.MessagingCommands.Right;
import org.kingcobra.workload.market.ActivityCounts.Kind;

/** A reference model of the queue: its items in order, each with its body, its deliveries and its claim. */
final class QueueModel {
    /** The state of an item without a claim. */
    private enum Place {
        READY,
        DEAD
    }

    /**
     * It lasts at least until the agreed time {@code untilMicros}, and at most until the running time {@code endMicros}.
     *
     * @param claimant empty while the item waits for a retry
     */
    private record Lease(Optional<ClientId> claimant, long untilMicros, long endMicros) {}

    private final class Item {
        private final long number;
        private final ClientId publisher;
        private final ByteString body;
        private int deliveries;
        private long token;
        private boolean wasClaimed;
        /** The keys whose leases may have expired. A command of theirs without a token may then be skipped. */
        private final Set<ClientId> lateKeys = new HashSet<>(); // never iterated
        /** Whether a lease may have expired since the last reported failure, so that a claim may skip the item. */
        private boolean mayBeSuspect;

        private Optional<Lease> lease = Optional.empty();
        /** The item's place once it has no lease. Both are possible if the queue's rules have changed at about the end of the lease. */
        private Set<Place> places = EnumSet.of(Place.READY);

        Item(long number, ClientId publisher, ByteString body) {
            this.number = number;
            this.publisher = publisher;
            this.body = body;
        }

        boolean mayBeFree() {
            return lease.filter(held -> held.untilMicros() > nowMicros).isEmpty();
        }

        boolean mayBe(Place place) {
            return mayBeFree() && places.contains(place);
        }

        boolean is(Place place) {
            return lease.isEmpty() && places.equals(Set.of(place));
        }

        Place placeAfterFailure() {
            return deliveries >= deliveriesMax ? Place.DEAD : Place.READY;
        }

        void expire() {
            lease.flatMap(Lease::claimant).ifPresent(claimant -> {
                lateKeys.add(claimant);
                mayBeSuspect = true;
            });
            lease = Optional.empty();
        }

        void moveTo(Place place) {
            lease = Optional.empty();
            places = EnumSet.of(place);
        }

        void lease(Optional<ClientId> claimant, Duration time) {
            long micros = TimeUnit.MICROSECONDS.convert(time);
            moveTo(placeAfterFailure());
            lease = Optional.of(new Lease(claimant, nowMicros + micros, running.after(micros)));
        }

        QueueItem shown(int deliveriesMore) {
            return new QueueItem(number, publisher, deliveries + deliveriesMore, body);
        }

        @Override
        public String toString() {
            return shown(0) + " " + places + " " + lease;
        }
    }

    final AccessModel access;
    private final List<String> wrong;
    private final TreeMap<Long, Item> items = new TreeMap<>();
    private final RunningTime running;
    private final ActivityCounts tally;
    private int capacity;
    private int deliveriesMax;
    private long lastNumber;
    private long nowMicros;

    /** @param wrong receives the wrong answers */
    QueueModel(List<String> wrong, RunningTime running, ActivityCounts tally) {
        this.running = running;
        this.wrong = wrong;
        this.tally = tally;
        access = new AccessModel(QueueActivity.QUEUE, Set.of(Right.ENQUEUE, Right.CLAIM), wrong, tally);
    }

    /** An item whose lease has ended is ready again at its old position, or is a dead letter. */
    void onTime(long agreedMicros) {
        nowMicros = agreedMicros;
        items.values().stream()
                .filter(item -> item.lease
                        .filter(lease -> running.hasPassed(lease.endMicros()))
                        .isPresent())
                .forEach(Item::expire);
    }

    void answered(ByteString payload, ClientId signer, Reply reply) {
        NamedRequest.decode(payload, Enqueue.class).ifPresent(command -> enqueued(command, signer, reply));
        NamedRequest.decode(payload, ClaimItem.class).ifPresent(command -> claimed(command, signer, reply));
        NamedRequest.decode(payload, ClaimItems.class).ifPresent(command -> {
            access.used(Right.CLAIM, signer, reply);
            NamedRequest.answer(command, reply).value().ifPresent(batch -> claimed(command, signer, batch));
        });
        NamedRequest.decode(payload, Acknowledge.class)
                .ifPresent(command -> acknowledged(command.number(), signer, reply));
        if (reply.isDone()) {
            access.done(payload, signer);
            managed(payload, signer, reply);
            released(payload, signer, reply);
        }
    }

    private void managed(ByteString payload, ClientId signer, Reply reply) {
        NamedRequest.decode(payload, CreateQueue.class).ifPresent(command -> {
            access.created(signer);
            capacity = command.capacityItems();
            deliveriesMax = MarketLimits.DEFAULT_DELIVERIES;
        });
        NamedRequest.decode(payload, DeleteQueue.class).ifPresent(command -> {
            access.deleted();
            items.clear();
        });
        NamedRequest.decode(payload, ConfigureQueue.class).ifPresent(this::configured);
        NamedRequest.decode(payload, RequeueDeadLetters.class)
                .ifPresent(command -> deadLetters(command.numbers(), others(command, reply), signer)
                        .forEach(item -> {
                            item.expire();
                            item.deliveries = 0;
                            item.moveTo(Place.READY);
                        }));
        NamedRequest.decode(payload, DiscardDeadLetters.class)
                .ifPresent(command -> deadLetters(command.numbers(), others(command, reply), signer)
                        .forEach(item -> items.remove(item.number)));
    }

    private void configured(ConfigureQueue command) {
        capacity = command.capacityItems().orElse(capacity);
        deliveriesMax = command.deliveriesMax().orElse(deliveriesMax);
        for (Item item : Collections2.filter(items.values(), each -> each.lease.isPresent())) {
            if (!item.mayBeFree()) {
                item.places.clear();
            }
            item.places.add(item.placeAfterFailure());
        }
    }

    private void released(ByteString payload, ClientId signer, Reply reply) {
        NamedRequest.decode(payload, AcknowledgeItems.class)
                .ifPresent(command -> held(command.numbers(), command.tokens(), others(command, reply), signer)
                        .forEach(this::finish));
        NamedRequest.decode(payload, ExtendLeases.class)
                .ifPresent(command -> held(command.numbers(), command.tokens(), others(command, reply), signer)
                        .forEach(item -> item.lease(Optional.of(signer), command.lease())));
        NamedRequest.decode(payload, RetryItems.class)
                .ifPresent(command -> held(command.numbers(), command.tokens(), others(command, reply), signer)
                        .forEach(item -> {
                            item.deliveries -= command.isUncounted() ? 1 : 0;
                            item.mayBeSuspect = false;
                            item.moveTo(item.placeAfterFailure());
                            if (item.is(Place.READY) && !command.delay().isZero()) {
                                item.lease(Optional.empty(), command.delay());
                            }
                        }));
        NamedRequest.decode(payload, GiveBackItems.class)
                .ifPresent(command -> held(command.numbers(), command.tokens(), others(command, reply), signer)
                        .forEach(item -> {
                            item.deliveries--;
                            item.moveTo(Place.READY);
                        }));
    }

    private static List<Long> others(Command<List<Long>> command, Reply reply) {
        return NamedRequest.answer(command, reply).orThrow();
    }

    private void enqueued(Enqueue command, ClientId signer, Reply reply) {
        access.used(Right.ENQUEUE, signer, reply);
        if (reply.isDone()) {
            long number = NamedRequest.answer(command, reply).orThrow().number();
            if (number != lastNumber + 1 || depthMin() >= capacity) {
                wrong.add("a queue for " + capacity + " takes item " + number + " after " + lastNumber + ", and has "
                        + items.values());
            }
            lastNumber = number;
            items.put(number, new Item(number, signer, command.body()));
        } else if (reply.is(MarketStatus.QUEUE_FULL) && depthMax() < capacity) {
            wrong.add("a queue is full with " + depthMax() + " items of " + capacity);
        }
    }

    private long depthMin() {
        return items.values().stream().filter(item -> !item.mayBe(Place.DEAD)).count();
    }

    private long depthMax() {
        return items.values().stream().filter(item -> !item.is(Place.DEAD)).count();
    }

    private void claimed(ClaimItem command, ClientId signer, Reply reply) {
        access.used(Right.CLAIM, signer, reply);
        Optional<QueueItem> item = NamedRequest.answer(command, reply).value().map(ClaimedItem::item);
        if (item.isPresent() || reply.is(MarketStatus.QUEUE_EMPTY)) {
            claimed(
                    new ClaimItems(command.queue(), 1, Duration.of(command.leaseMicros(), ChronoUnit.MICROS)),
                    signer,
                    new ClaimedItems(item.stream().toList(), item.isPresent(), /* isSuspect= */ false));
        }
    }

    /** Each item must be the first ready one, as it was sent. */
    private void claimed(ClaimItems command, ClientId signer, ClaimedItems batch) {
        for (QueueItem given : batch.items()) {
            Item item = items.get(given.number());
            if (item == null
                    || !item.mayBe(Place.READY)
                    || !item.shown(1).equals(given)
                    || hasReadyBefore(
                            given.number(),
                            command,
                            item.wasClaimed && item.number <= command.afterNumber() ? 0 : command.afterNumber())) {
                wrong.add(given + " was claimed from " + items.values());
                return;
            }
            item.expire();
            item.deliveries++;
            item.token = batch.token();
            item.wasClaimed = true;
            item.lease(Optional.of(signer), command.lease());
        }
        boolean isLast = batch.items().isEmpty() || !batch.hasMore();
        if (batch.items().size() > command.most() || (isLast && hasReadyBefore(Long.MAX_VALUE, command, 0))) {
            wrong.add(command + " gets " + batch + ", and leaves " + items.values());
        }
        if (batch.items().size() > 1) {
            tally.count(Kind.CLAIMED_BATCHES);
        }
    }

    private boolean hasReadyBefore(long number, ClaimItems claim, long passedOver) {
        return items.headMap(number).values().stream()
                .filter(item -> !(claim.skipsSuspects() && item.mayBeSuspect))
                .filter(item -> !item.wasClaimed || item.number > passedOver)
                .anyMatch(item -> item.is(Place.READY));
    }

    private void acknowledged(long number, ClientId signer, Reply reply) {
        access.used(Right.CLAIM, signer, reply);
        if (!reply.is(MarketStatus.SERVICE_REFUSED) && !reply.is(MarketStatus.RIGHT_NOT_GRANTED)) {
            held(List.of(number), List.of(), reply.isDone() ? List.of() : List.of(number), signer)
                    .forEach(this::finish);
        }
    }

    private void finish(Item item) {
        items.remove(item.number);
        tally.count(Kind.ACKNOWLEDGMENTS);
    }

    /** The items that a batch has affected. The signer must hold those deliveries, and cannot certainly hold the others. */
    private List<Item> held(List<Long> numbers, List<Long> tokens, List<Long> others, ClientId signer) {
        Predicate<Item> isNamed = item -> IntStream.range(0, tokens.size())
                .anyMatch(i -> numbers.get(i) == item.number && tokens.get(i) == item.token);
        Predicate<Item> isOfSigner = item -> item.lease.flatMap(Lease::claimant).equals(Optional.of(signer));
        if (numbers.stream()
                .map(items::get)
                .anyMatch(item -> item != null && !tokens.isEmpty() && isOfSigner.test(item) && !isNamed.test(item))) {
            tally.count(Kind.LATE_COMMANDS);
        }
        return affected(
                numbers,
                others,
                isOfSigner.and(item -> tokens.isEmpty() || isNamed.test(item)),
                isOfSigner.and(item -> !item.mayBeFree()
                        && (tokens.isEmpty() ? !item.lateKeys.contains(signer) : isNamed.test(item))));
    }

    private List<Item> deadLetters(List<Long> numbers, List<Long> others, ClientId signer) {
        if (!access.isInsider(signer)) {
            wrong.add(signer + " has changed the dead letters without belonging to the staff");
        }
        List<Item> letters = affected(numbers, others, item -> item.mayBe(Place.DEAD), item -> item.is(Place.DEAD));
        letters.forEach(letter -> tally.count(Kind.DEAD_LETTERS));
        return letters;
    }

    private List<Item> affected(
            List<Long> numbers, List<Long> others, Predicate<Item> isPossible, Predicate<Item> isCertain) {
        List<Item> affected = new ArrayList<>();
        for (long number : new TreeSet<>(numbers)) {
            Optional<Item> item = Optional.ofNullable(items.get(number));
            boolean isAffected = !others.contains(number);
            if (isAffected
                    ? item.filter(isPossible).isEmpty()
                    : item.filter(isCertain).isPresent()) {
                wrong.add("a command has " + (isAffected ? "changed" : "missed") + " item " + number + ", which is "
                        + item);
            } else if (isAffected) {
                affected.add(item.orElseThrow());
            }
        }
        return affected;
    }

    /** Checks that the queue has each item once, and that only the staff reads the dead letters. */
    void compare(List<ClientId> readers, GroupState state) {
        access.compare(Right.CLAIM, NamedRequest.topic(ItemsReady.class, QueueActivity.QUEUE), readers, state);
        access.owner()
                .flatMap(owner -> MoneyTrailModel.read(new LookUpQueue(QueueActivity.QUEUE), owner, state))
                .filter(backlog -> backlog.depth() + backlog.deadLetters() != items.size()
                        || backlog.depth() < depthMin()
                        || backlog.depth() > depthMax())
                .ifPresent(backlog -> wrong.add(backlog + " should count " + items.values()));
        for (ClientId reader : readers) {
            for (QueueItem letter : MoneyTrailModel.read(new ListDeadLetters(QueueActivity.QUEUE, 0), reader, state)
                    .orElse(List.of())) {
                Item item = items.get(letter.number());
                if (!access.isInsider(reader)
                        || item == null
                        || !item.mayBe(Place.DEAD)
                        || !item.shown(0).equals(letter)) {
                    wrong.add(reader + " reads the dead letter " + letter + ", which is " + item);
                }
            }
        }
    }
}
