package org.kingcobra.bft.internal.node.replica;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.model.Invariants.check;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.session.SessionCodec;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.node.replica.AnsweredReads.SentResult;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.RoundRobinQueues;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.ReplicaMetrics.RequestKind;

/**
 * Queues and executes fast reads, which are queries that a replica answers without consensus.
 *
 * <p>A query can be slow and its result large, so each read runs only once unless the client asks for a newer state. A
 * retransmitted request is merged with the queued one, or is declined if its result was sent already. Only f+1
 * replicas usually get the query. The others get a request without one, and report only their {@link ReadMark}.
 *
 * <p>Reads run in <i>rounds</i> with a limited work budget. A read waits until the replica has executed the required
 * sequence number, the round has budget left, and the connection can accept data. It is dropped if the queue overflows
 * or it waits too long. The client then retries, or submits the read through consensus.
 *
 * <p>A single read can exceed the budget by far. For fairness, its work is recorded as a debt of the client's party
 * (organization) while other parties are active. With k active parties, each debt shrinks by 1/k of the elapsed time. A
 * client's reads wait while it owes more than one round of that {@link PartyDebt}. A party's clients take turns, and the one
 * with the most reads loses its oldest on overflow. See rule 15 in {@code docs/internals/protocol.md}.
 */
public final class PendingReads {
    static final int CLIENTS_MAX = 64;

    /**
     * The work for all reads between two settles, about 5 ms. The last read may exceed it. Ordering continues in
     * between.
     */
    static final long ROUND_STEPS = 1 << 18;

    /** With a larger debt, the reads of all clients of a party wait. It is about four of the most expensive reads. */
    private static final long OVERDRAFT_STEPS = 4 * EnvelopeWork.CLIENT_STEPS_MAX;

    /** How soon a full link or a debt is checked again. */
    static final long LINK_POLL_MICROS = 2_000;

    /** The fixed cost of a read. */
    private static final long READ_STEPS = 1 << 10;

    /** Each byte of a result is copied and encrypted. */
    private static final int BYTES_PER_STEP = 4;

    private static final long STEPS_PER_MICRO = 50;

    /** Identifies a read and its repeats. The shell knows the reader by its link. */
    public record ReadId(ClientInstance reader, long number) {}

    /**
     * One request for a read.
     *
     * @param minimum the sequence to execute before answering
     * @param query empty if the client wants only the mark
     * @param reply where the answer goes
     * @param hasRoom whether the link can take an answer now
     */
    public record ReadRequest(
            ReadId id,
            long minimum,
            Optional<RequestedOperation> query,
            Consumer<ReadResponse> reply,
            BooleanSupplier hasRoom) {
        /** A request on a link that queues nothing. */
        public ReadRequest(ReadId id, long minimum, Optional<RequestedOperation> query, Consumer<ReadResponse> reply) {
            this(id, minimum, query, reply, () -> true);
        }

        private ClientId client() {
            return id.reader().client();
        }
    }

    private static final class Debt {
        final PartyDebt steps = new PartyDebt();
        long activeMicros;
    }

    private static final class Held {
        final Debt debt;
        ReadRequest request;
        long minimum;
        long untilMicros;

        Held(ReadRequest request, Debt debt, long untilMicros) {
            this.debt = debt;
            this.request = request;
            this.minimum = request.minimum();
            this.untilMicros = untilMicros;
        }
    }

    private final Supplier<GroupState> state;
    private final Supplier<Optional<ReadMark>> mark;
    private final long holdMicros;
    /** The account that was served longest ago comes first. */
    private final SequencedMap<ClientId, RoundRobinQueues<ClientId, Held>> byAccount = new LinkedHashMap<>();

    private final Map<ReadId, Held> byId = new LinkedHashMap<>();

    private final AnsweredReads sent = new AnsweredReads();

    private final Map<ClientId, Debt> activeParties = new LinkedHashMap<>();
    private long settledMicros;
    private long stepsLeft = ROUND_STEPS;
    private boolean mustPoll;

    /** @param mark empty while the replica must not answer */
    PendingReads(Supplier<GroupState> state, Supplier<Optional<ReadMark>> mark, long holdMicros) {
        this.state = state;
        this.mark = mark;
        this.holdMicros = holdMicros;
    }

    /** Answers at once if it can. A client with too many pending reads loses its oldest. */
    void add(ReadRequest request, long nowMicros) {
        if (request.query().isPresent() && request.query().get().payload().size() > Limits.UNORDERED_QUERY_BYTES_MAX) {
            return;
        }
        Debt debt = markActive(request.client(), nowMicros);
        Held read = byId.isEmpty() ? null : byId.get(request.id());
        if (read == null) {
            read = new Held(request, debt, nowMicros + holdMicros);
            if (!tryAnswer(read)) {
                hold(read);
            }
        } else if (request.query().isPresent()) { // A late request for the mark must not cancel the query.
            read.request = request;
            read.minimum = request.minimum() == 0 ? read.minimum : request.minimum();
            if (hasState(read)) { // It only waits for its turn, and its client still wants it.
                read.untilMicros = nowMicros + holdMicros;
            }
        }
    }

    /** On an executed batch: its senders compete with the reads for the thread. */
    void onExecuted(List<EnvelopeWork> work, long nowMicros) {
        work.forEach(done -> markActive(done.account(), nowMicros));
    }

    /** A key without a party could make further keys, so no debt is kept for it. */
    private Debt markActive(ClientId key, long nowMicros) {
        ClientId account = state.get().storage().accounts().of(key);
        Debt debt = account.isKeyless() ? activeParties.computeIfAbsent(account, _ -> new Debt()) : new Debt();
        debt.activeMicros = nowMicros;
        return debt;
    }

    private void repay(long nowMicros) {
        activeParties.values().removeIf(debt -> debt.steps.total() == 0 && nowMicros > debt.activeMicros + holdMicros);
        for (Debt debt : activeParties.values()) {
            long repaid = (nowMicros - settledMicros) * STEPS_PER_MICRO / activeParties.size();
            debt.steps.repay(activeParties.size() == 1 ? debt.steps.total() : repaid);
        }
        settledMicros = nowMicros;
    }

    private boolean hasState(Held read) {
        return state.get().sequence() >= read.minimum;
    }

    private void hold(Held read) {
        ClientId account = state.get().turnOf(read.request.client());
        long share = state.get().storage().accounts().equalPart(account, CLIENTS_MAX * Limits.UNORDERED_READS_MAX);
        if (share > 0 || byAccount.size() < CLIENTS_MAX || byAccount.containsKey(account)) {
            RoundRobinQueues<ClientId, Held> held = byAccount.computeIfAbsent(account, _ -> new RoundRobinQueues<>());
            held.add(read.request.client(), read);
            byId.put(read.request.id(), read);
            if (held.length() > Math.max(share, Limits.UNORDERED_READS_MAX)) {
                decline(held.removeOldest(held.longest()));
            }
        } else {
            decline(read);
        }
    }

    /** Without this answer, the client would take the query for slow, and would never order it. */
    private void decline(Held read) {
        byId.remove(read.request.id());
        if (read.request.hasRoom().getAsBoolean()) {
            mark.get().map(ReadResponse::declined).ifPresent(read.request.reply());
        }
    }

    /** Begins a round: answers the reads that the state now satisfies, within the round's budget of work. */
    void settle(long nowMicros) {
        repay(nowMicros);
        stepsLeft = ROUND_STEPS;
        mustPoll = false;
        for (int turns = byAccount.size(); turns > 0 && stepsLeft > 0; turns--) {
            ClientId account = byAccount.firstEntry().getKey();
            RoundRobinQueues<ClientId, Held> held = requireNonNull(byAccount.remove(account));
            boolean isOverdrawn = false;
            for (int clients = held.owners(); clients > 0 && stepsLeft > 0 && !isOverdrawn; clients--) {
                isOverdrawn = !serveNext(held, nowMicros);
            }
            if (!held.isEmpty()) {
                byAccount.put(account, held);
            }
        }
    }

    /** Gives the next client of an account its turn. Returns false if the party is overdrawn, so that the client keeps it. */
    private boolean serveNext(RoundRobinQueues<ClientId, Held> held, long nowMicros) {
        if (isOverdrawn(held.peek().debt)) {
            mustPoll = true;
            return false;
        }
        ClientId client = held.takeTurn();
        for (long left = held.length(client); left > 0; left--) {
            Held read = held.removeOldest(client);
            boolean hasExpired = nowMicros > read.untilMicros;
            if (hasExpired && !hasState(read)) {
                decline(read);
            } else if (hasExpired || tryAnswer(read)) {
                byId.remove(read.request.id());
            } else {
                held.add(client, read);
            }
        }
        return true;
    }

    private static boolean isOverdrawn(Debt debt) {
        return debt.steps.total() > OVERDRAFT_STEPS;
    }

    /** Whether reads wait for the next round. */
    boolean isBusy() {
        return stepsLeft <= 0 && !byAccount.isEmpty();
    }

    /** When to settle again, because no event reports that a link has room, or that a debt is repaid. */
    long nextWakeMicros(long nowMicros) {
        return mustPoll ? nowMicros + LINK_POLL_MICROS : Long.MAX_VALUE;
    }

    private boolean tryAnswer(Held read) {
        if (stepsLeft <= 0 || !hasState(read)) {
            return false;
        } else if (read.debt.steps.of(read.request.client()) > ROUND_STEPS
                || isOverdrawn(read.debt)
                || !read.request.hasRoom().getAsBoolean()) {
            mustPoll = true;
            return false;
        }
        Optional<ReadMark> current = mark.get();
        return current.isPresent() && answer(read, current.get());
    }

    /** Returns whether the read is done. If this replica has accepted more than it has executed, the client needs that later state. */
    private boolean answer(Held read, ReadMark at) {
        if (read.request.query().isEmpty()) {
            reply(read, ReadResponse.markOnly(at));
            return true;
        }
        SentResult earlier =
                sent.find(read.request.id().reader(), read.request.id().number());
        ReadResponse response;
        if (earlier != null
                && earlier.mark().membership() == at.membership()
                && earlier.mark().executed() >= read.minimum) {
            response = ReadResponse.declined(at);
        } else if (read.minimum == 0 && at.accepted() > at.executed()) {
            read.minimum = at.accepted();
            response = ReadResponse.markOnly(at);
        } else {
            response = run(read.request, read.debt, at);
        }
        reply(read, response);
        return response.isFinal();
    }

    private void reply(Held read, ReadResponse response) {
        stepsLeft -= READ_STEPS;
        read.request.reply().accept(response);
    }

    private ReadResponse run(ReadRequest request, Debt debt, ReadMark at) {
        RequestedOperation query = request.query().orElseThrow();
        GroupState current = state.get();
        current.meter().time().start();
        current.meter().begin(RequestKind.QUERY);
        check(at.executed() == current.sequence(), "%s with the state of %s", at, current.sequence());
        boolean isPermitted = current.permits(request.client());
        Reply reply = isPermitted
                ? current.read(request.client(), query.service(), query.payload())
                : current.refusalOf(request.client());
        current.meter().spent(isPermitted ? current.readSteps() : 0);
        current.meter().end(reply);
        if (reply.equals(GroupState.DECLINED)) {
            return ReadResponse.declined(at);
        }
        long steps = (isPermitted ? current.readSteps() : 0) + reply.result().size() / BYTES_PER_STEP;
        stepsLeft -= steps;
        debt.steps.charge(request.client(), steps);
        ReadResponse response = ReadResponse.of(at, SessionCodec.encodeRead(reply));
        sent.add(request.id().number(), new SentResult(request.id().reader(), at));
        current.meter().time().charge(request.client());
        return response;
    }
}
