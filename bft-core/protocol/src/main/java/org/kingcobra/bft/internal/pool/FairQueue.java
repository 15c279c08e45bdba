package org.kingcobra.bft.internal.pool;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.kingcobra.bft.internal.pool.RequestPool.Pending;
import org.kingcobra.bft.internal.pool.RequestPool.Request;
import org.kingcobra.bft.model.ClientId;

/**
 * Chooses which pending request the leader proposes next. All accounts get a fair share of the throughput, and each
 * client gets a fair part of its account's share.
 *
 * <p>Each client has a FIFO queue of the envelopes that have not been proposed yet. Both levels are served by
 * self-clocked fair queueing (Golestani, INFOCOM 1994). An account's next envelope is that of the client whose turn it
 * is. On overflow, an envelope is dropped from the longest queue of the longest account (McKenney, INFOCOM 1990). Each
 * operation takes logarithmic time.
 */
final class FairQueue {
    /** The virtual times at which an envelope was served, at both levels, and the steps that it has paid. */
    record Turn(long accountFinish, long clientFinish, long steps) {}

    /** The envelopes of a client, or of an account. All times are virtual, and in steps. */
    private abstract static class Flow {
        /** The time up to which its earlier work is paid. */
        long start;

        /** The expected cost of its next envelope. */
        long price;

        long bytes;

        // These copies keep the comparisons cheap.
        long nextArrival;
        long newestArrival;
        boolean isReplica;

        long finish() {
            return start + price;
        }
    }

    private static final class Fifo extends Flow {
        final TreeMap<Long, Pending> byArrival = new TreeMap<>();

        Pending first() {
            return byArrival.firstEntry().getValue();
        }
    }

    private static final class Account extends Flow {
        final Level<Fifo> clients = new Level<>();

        Pending first() {
            return clients.byTurn.first().first();
        }
    }

    private static final Comparator<Flow> BY_TURN = (a, b) -> a.finish() != b.finish()
            ? Long.compare(a.finish(), b.finish())
            : Long.compare(a.nextArrival, b.nextArrival);

    /** Clients before replicas, then the longest, then the newest. */
    private static final Comparator<Flow> BY_LENGTH = (a, b) -> {
        if (a.isReplica != b.isReplica) {
            return Boolean.compare(a.isReplica, b.isReplica);
        }
        return a.bytes != b.bytes ? Long.compare(b.bytes, a.bytes) : Long.compare(b.newestArrival, a.newestArrival);
    };

    /** The flows that compete with each other. None is empty, and none may change while it is in the sorted sets. */
    private static final class Level<F extends Flow> {
        final Map<ClientId, F> byId = new LinkedHashMap<>();
        final TreeSet<F> byTurn = new TreeSet<>(BY_TURN);
        final TreeSet<F> byLength = new TreeSet<>(BY_LENGTH);
        long virtualTime;

        void beginChange(F flow) {
            if (flow.bytes > 0) {
                byTurn.remove(flow);
                byLength.remove(flow);
            }
        }

        void endChange(ClientId id, F flow) {
            if (flow.bytes > 0) {
                byTurn.add(flow);
                byLength.add(flow);
            } else {
                byId.remove(id);
            }
        }

        /** A flow may have waited long for a costly envelope. It saves up at most one share for its cheaper ones. */
        void serve(F flow) {
            virtualTime = Math.max(virtualTime, flow.finish());
            flow.start = Math.max(flow.finish(), virtualTime - EnvelopeWork.CLIENT_STEPS_MAX);
        }

        /** Takes a turn back. An account that was empty meanwhile has begun a new virtual time for its clients. */
        void refund(F flow, long finish, long steps) {
            long start = Math.min(finish, virtualTime) - steps;
            flow.start = flow.bytes == 0 ? start : Math.max(flow.start - steps, Math.min(flow.start, start));
        }

        void advance(long steps, int proposedEnvelopes) {
            virtualTime += steps / (1 + byId.size() + proposedEnvelopes);
        }
    }

    private interface Change {
        void apply(Account account, Fifo fifo);
    }

    private final Level<Account> accounts = new Level<>();
    private final ToLongFunction<Request> cost;
    private int size;

    /** @param cost the expected cost of an envelope, in steps */
    FairQueue(ToLongFunction<Request> cost) {
        this.cost = cost;
    }

    int size() {
        return size;
    }

    int size(ClientId account) {
        Account found = accounts.byId.get(account);
        return found == null
                ? 0
                : found.clients.byTurn.stream()
                        .mapToInt(fifo -> fifo.byArrival.size())
                        .sum();
    }

    /** Adds a new envelope, or an unfinished one that has had its turn. */
    void add(Pending envelope) {
        change(
                envelope.request(),
                (account, fifo) -> put(account, fifo, envelope, cost.applyAsLong(envelope.request())));
    }

    /** Adds an envelope again that did not fit into its batch. It keeps its turn, and its client and account are refunded. */
    void add(Pending envelope, Turn turn) {
        change(envelope.request(), (account, fifo) -> {
            accounts.refund(account, turn.accountFinish(), turn.steps());
            account.clients.refund(fifo, turn.clientFinish(), turn.steps());
            put(account, fifo, envelope, turn.steps());
        });
    }

    private void put(Account account, Fifo fifo, Pending envelope, long price) {
        fifo.byArrival.put(envelope.arrival(), envelope);
        fifo.price = fifo.byArrival.firstKey() == envelope.arrival() ? price : fifo.price;
        fifo.bytes += envelope.bytes();
        account.bytes += envelope.bytes();
        size++;
    }

    /** Does nothing if the envelope is not here. */
    void remove(Pending envelope) {
        Account known = accounts.byId.get(envelope.request().account());
        Fifo own =
                known == null ? null : known.clients.byId.get(envelope.request().client());
        if (own != null && own.byArrival.containsKey(envelope.arrival())) {
            change(envelope.request(), (account, fifo) -> take(account, fifo, envelope));
        }
    }

    private void take(Account account, Fifo fifo, Pending envelope) {
        fifo.byArrival.remove(envelope.arrival());
        if (envelope.arrival() == fifo.nextArrival && !fifo.byArrival.isEmpty()) {
            fifo.price = cost.applyAsLong(fifo.first().request());
        }
        fifo.bytes -= envelope.bytes();
        account.bytes -= envelope.bytes();
        size--;
    }

    /** The envelope whose turn it is, among the accounts that are not skipped. */
    Optional<Pending> first(Set<ClientId> skipped) {
        for (Account account : accounts.byTurn) {
            Pending first = account.first();
            if (!skipped.contains(first.request().account())) {
                return Optional.of(first);
            }
        }
        return Optional.empty();
    }

    /** Removes the envelope that {@link #first} has named. */
    Turn serve(Pending first) {
        Account account = requireNonNull(accounts.byId.get(first.request().account()));
        Turn turn = new Turn(account.finish(), account.clients.byTurn.first().finish(), account.price);
        change(first.request(), (same, fifo) -> {
            accounts.serve(account);
            account.clients.serve(fifo);
            take(account, fifo, first);
        });
        return turn;
    }

    /** The turn of an envelope that is proposed ahead of all others. */
    Turn now(long steps) {
        return new Turn(accounts.virtualTime, Long.MAX_VALUE, steps);
    }

    /**
     * Delays the next turn of a client by work that its last turn did not pay for.
     *
     * @param delaysAccount whether the other clients of its account wait too
     */
    void charge(Request request, long steps, boolean delaysAccount) {
        if (steps > 0 && accounts.byId.containsKey(request.account())) {
            change(request, (account, fifo) -> {
                account.start += delaysAccount ? steps : 0;
                fifo.start += steps;
            });
        }
    }

    /** Lets unexpected work pass as time, shared by all flows. Otherwise new keys without end would starve an expensive one. */
    void advance(ClientId account, long steps, int proposedEnvelopes) {
        accounts.advance(steps, proposedEnvelopes);
        Account found = accounts.byId.get(account);
        if (found != null) {
            found.clients.advance(steps, proposedEnvelopes);
        }
    }

    /** The first envelope of each replica's key. */
    List<Pending> firstOfReplicas() {
        return accounts.byLength.descendingSet().stream()
                .takeWhile(account -> account.isReplica)
                .map(Account::first)
                .toList();
    }

    /** The newest envelope of the longest queue of the longest account, unless that is the one to be kept. */
    Optional<Pending> newestOfLongest(Pending kept) {
        Predicate<Fifo> mayLose = fifo -> fifo.newestArrival != kept.arrival();
        return accounts.byLength.stream()
                .flatMap(account -> account.clients.byLength.stream().filter(mayLose).findFirst().stream())
                .findFirst()
                .map(fifo -> fifo.byArrival.lastEntry().getValue());
    }

    /** Changes the flows of a request. A flow that was empty begins at the virtual time of its level. */
    private void change(Request request, Change change) {
        Account account = accounts.byId.computeIfAbsent(request.account(), _ -> new Account());
        Fifo fifo = account.clients.byId.computeIfAbsent(request.client(), _ -> new Fifo());
        account.start = account.bytes == 0 ? accounts.virtualTime : account.start;
        fifo.start = fifo.bytes == 0 ? account.clients.virtualTime : fifo.start;
        accounts.beginChange(account);
        account.clients.beginChange(fifo);
        change.apply(account, fifo);
        if (fifo.bytes > 0) {
            fifo.nextArrival = fifo.byArrival.firstKey();
            fifo.newestArrival = fifo.byArrival.lastKey();
            fifo.isReplica = fifo.first().request().isReplica();
        }
        account.clients.endChange(request.client(), fifo);
        if (account.bytes > 0) {
            Fifo next = account.clients.byTurn.first();
            account.price = next.price;
            account.nextArrival = next.nextArrival;
            account.isReplica = next.isReplica;
            account.newestArrival = account.clients.byLength.first().newestArrival;
        }
        accounts.endChange(request.account(), account);
    }
}
