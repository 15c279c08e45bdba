package org.kingcobra.bft.internal.util;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * One FIFO queue for each owner, such as for each client of a party, so that no owner can crowd out the others.
 *
 * <p>The owners are served in turn. Where room is needed, the caller takes it from the {@link #longest} queue (McKenney,
 * INFOCOM 1990). This class is not thread-safe.
 *
 * @param <K> an owner
 * @param <T> an item
 */
public final class RoundRobinQueues<K, T> {
    private static final class Fifo<T> {
        final ArrayDeque<T> items = new ArrayDeque<>(1);
        long length;
    }

    /** The owner whose turn it is comes first. No queue is empty. */
    private final SequencedMap<K, Fifo<T>> byOwner = new LinkedHashMap<>();

    private final ToLongFunction<T> sizeOf;
    private long length;

    /** Queues whose length is the number of their items. */
    public RoundRobinQueues() {
        this(item -> 1);
    }

    /** @param sizeOf what an item adds to the length of its queue, such as its bytes. It must not change while the item is here */
    public RoundRobinQueues(ToLongFunction<T> sizeOf) {
        this.sizeOf = sizeOf;
    }

    /** Sorts items into the queues of their owners. */
    public static <K, T> RoundRobinQueues<K, T> of(
            Collection<T> items, Function<T, K> ownerOf, ToLongFunction<T> sizeOf) {
        RoundRobinQueues<K, T> queues = new RoundRobinQueues<>(sizeOf);
        items.forEach(item -> queues.add(ownerOf.apply(item), item));
        return queues;
    }

    public void add(K owner, T item) {
        Fifo<T> fifo = byOwner.computeIfAbsent(owner, _ -> new Fifo<>());
        long size = sizeOf.applyAsLong(item);
        fifo.items.add(item);
        fifo.length += size;
        length += size;
    }

    public boolean isEmpty() {
        return byOwner.isEmpty();
    }

    /** The number of owners that have items. */
    public int owners() {
        return byOwner.size();
    }

    /** The length of all queues together. */
    public long length() {
        return length;
    }

    public long length(K owner) {
        Fifo<T> fifo = byOwner.get(owner);
        return fifo == null ? 0 : fifo.length;
    }

    /** The items of an owner that has some, oldest first. */
    public Collection<T> itemsOf(K owner) {
        return Collections.unmodifiableCollection(fifoOf(owner).items);
    }

    /** The owner of the longest queue, if any queue exists. It takes time linear in the number of owners. */
    public K longest() {
        return Collections.max(byOwner.entrySet(), Comparator.comparingLong(each -> each.getValue().length))
                .getKey();
    }

    /** The oldest item of the owner whose turn it is, if any queue exists. */
    public T peek() {
        return byOwner.firstEntry().getValue().items.element();
    }

    /** The owner whose turn it is, if any queue exists. Its next turn follows those of all others. */
    public K takeTurn() {
        K owner = byOwner.firstEntry().getKey();
        if (byOwner.size() > 1) {
            byOwner.put(owner, requireNonNull(byOwner.remove(owner)));
        }
        return owner;
    }

    /** Removes the oldest item of an owner that has some. */
    public T removeOldest(K owner) {
        Fifo<T> fifo = fifoOf(owner);
        return removed(owner, fifo, fifo.items.remove());
    }

    /** Removes the newest item of an owner that meets a condition. The owner must have items. */
    public Optional<T> removeNewest(K owner, Predicate<T> condition) {
        Fifo<T> fifo = fifoOf(owner);
        for (var items = fifo.items.descendingIterator(); items.hasNext(); ) {
            T item = items.next();
            if (condition.test(item)) {
                items.remove();
                return Optional.of(removed(owner, fifo, item));
            }
        }
        return Optional.empty();
    }

    /** Does nothing if the owner does not have the item. The search begins at its oldest. */
    public void remove(K owner, T item) {
        Fifo<T> fifo = byOwner.get(owner);
        if (fifo != null && fifo.items.remove(item)) {
            var _ = removed(owner, fifo, item);
        }
    }

    private Fifo<T> fifoOf(K owner) {
        return requireNonNull(byOwner.get(owner));
    }

    private T removed(K owner, Fifo<T> fifo, T item) {
        long size = sizeOf.applyAsLong(item);
        fifo.length -= size;
        length -= size;
        if (fifo.items.isEmpty()) {
            byOwner.remove(owner);
        }
        return item;
    }
}
