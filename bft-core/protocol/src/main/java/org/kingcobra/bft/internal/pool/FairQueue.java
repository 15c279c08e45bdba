package org.kingcobra.bft.internal.pool;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.kingcobra.bft.internal.pool.RequestPool.Pending;
import org.kingcobra.bft.model.ClientId;

/**
 * Chooses which pending request the leader proposes next, so that all accounts get a fair share of the throughput.
 *
 * <p>Each account has a FIFO queue of the envelopes that have not been proposed yet. The queues are served by
 * self-clocked fair queueing (Golestani, INFOCOM 1994). On overflow, an envelope is dropped from the longest queue
 * (McKenney, INFOCOM 1990). Each operation takes logarithmic time.
 */
final class FairQueue {
    private static final class Fifo {
        final TreeMap<Long, Pending> byArrival = new TreeMap<>();
        long bytes;

        /** The virtual time at which its first envelope would be served, in steps. */
        long finish;

        Pending first() {
            return byArrival.firstEntry().getValue();
        }
    }

    private final Map<ClientId, Fifo> byAccount = new LinkedHashMap<>();
    private final TreeSet<Fifo> byTurn = new TreeSet<>(
            Comparator.<Fifo>comparingLong(fifo -> fifo.finish).thenComparingLong(fifo -> fifo.byArrival.firstKey()));

    /** Clients before replicas, then the longest, then the newest. */
    private final TreeSet<Fifo> byLength = new TreeSet<>(
            Comparator.<Fifo, Boolean>comparing(fifo -> fifo.first().request().isReplica())
                    .thenComparingLong(fifo -> -fifo.bytes)
                    .thenComparingLong(fifo -> -fifo.byArrival.lastKey()));

    private final ToLongFunction<Pending> cost;
    private long virtualTime;
    private int size;

    /** @param cost the expected cost of an envelope, in steps */
    FairQueue(ToLongFunction<Pending> cost) {
        this.cost = cost;
    }

    int size() {
        return size;
    }

    int size(ClientId account) {
        Fifo fifo = byAccount.get(account);
        return fifo == null ? 0 : fifo.byArrival.size();
    }

    /** Adds a new envelope, or an unfinished one that has had its turn. As the first of its FIFO, it pays for the next. */
    void add(Pending envelope) {
        Fifo fifo = byAccount.get(envelope.request().account());
        boolean overtakes = fifo != null && envelope.arrival() < fifo.first().arrival();
        long steps = cost.applyAsLong(envelope);
        add(envelope, virtualTime + steps, 0);
        if (overtakes) {
            charge(envelope.request().account(), steps);
        }
    }

    /** Adds an envelope again that did not fit into its batch. It keeps its turn, and its key is refunded. */
    void add(Pending envelope, long turn, long paidSteps) {
        Fifo fifo = byAccount.computeIfAbsent(envelope.request().account(), unused -> new Fifo());
        change(fifo, () -> {
            if (fifo.byArrival.isEmpty()) {
                fifo.finish = turn;
            } else { // The first envelope of a FIFO is paid for in advance.
                fifo.finish -= envelope.arrival() < fifo.first().arrival() ? cost.applyAsLong(fifo.first()) : paidSteps;
            }
            fifo.byArrival.put(envelope.arrival(), envelope);
            fifo.bytes += envelope.bytes();
            size++;
        });
    }

    /** Does nothing if the envelope is not here. */
    void remove(Pending envelope) {
        Fifo fifo = byAccount.get(envelope.request().account());
        if (fifo != null && fifo.byArrival.containsKey(envelope.arrival())) {
            change(fifo, () -> {
                fifo.byArrival.remove(envelope.arrival());
                fifo.bytes -= envelope.bytes();
                size--;
            });
            byAccount.remove(envelope.request().account(), fifo.byArrival.isEmpty() ? fifo : null);
        }
    }

    /** The envelope whose turn it is, if the queue is not empty. */
    Pending first() {
        return byTurn.first().first();
    }

    /** Removes the envelope that {@link #first} names, and returns the virtual time of its turn. */
    long serve() {
        Fifo fifo = byTurn.first();
        long finish = fifo.finish;
        virtualTime = Math.max(virtualTime, finish);
        remove(fifo.first());
        if (!fifo.byArrival.isEmpty()) {
            change(fifo, () -> fifo.finish += cost.applyAsLong(fifo.first()));
        }
        return finish;
    }

    /** Delays the next turn of a key by work that its last turn did not pay for. */
    void charge(ClientId account, long steps) {
        Fifo fifo = byAccount.get(account);
        if (fifo != null) {
            change(fifo, () -> fifo.finish += steps);
        }
    }

    /** Lets unexpected work pass as time, shared by all keys. Otherwise new keys without end would starve an expensive one. */
    void advance(long steps, int proposedEnvelopes) {
        virtualTime += steps / (1 + byAccount.size() + proposedEnvelopes);
    }

    long virtualTime() {
        return virtualTime;
    }

    /** The first envelope of each replica's key. */
    List<Pending> firstOfReplicas() {
        return byLength.descendingSet().stream()
                .map(Fifo::first)
                .takeWhile(first -> first.request().isReplica())
                .toList();
    }

    /** The newest envelope of the longest queue, unless that is the one to be kept. */
    Optional<Pending> newestOfLongest(Pending kept) {
        return byLength.stream()
                .map(fifo -> fifo.byArrival.lastEntry().getValue())
                .filter(newest -> newest.arrival() != kept.arrival())
                .findFirst();
    }

    private void change(Fifo fifo, Runnable change) {
        if (!fifo.byArrival.isEmpty()) {
            byTurn.remove(fifo);
            byLength.remove(fifo);
        }
        change.run();
        if (!fifo.byArrival.isEmpty()) {
            byTurn.add(fifo);
            byLength.add(fifo);
        }
    }
}
