package org.kingcobra.sim.internal.check;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Collections2;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.OperationId;

/**
 * A second, naive implementation of the rules for operation numbers (docs/internals/protocol.md, rule 16). It keeps one entry for
 * each operation for ever. It tracks which clients have an entry in the table, because that decides which numbers have
 * expired.
 */
final class ModelClientTable {
    /**
     * An operation that has used up its number.
     *
     * @param position its index among all executed operations
     */
    record Taken(RequestedOperation operation, Reply reply, long sequence, long position) {}

    private static final class Session {
        private long floor = 1;
        private long highest;
        /** The highest number of the key's instances whose entry it has inherited. */
        private long inherited;

        private String party = "";

        long highestUsed() {
            return Math.max(Math.max(highest, floor - 1), inherited);
        }
    }

    private final ExecutionLimits rules;
    private final Predicate<ClientId> keepsEntry;
    /** The least recently active instance comes first. */
    private final LinkedHashMap<ClientInstance, Session> clients = new LinkedHashMap<>();

    private final Map<ClientId, Session> replicas = new HashMap<>(); // never iterated
    private final Map<OperationId, Taken> taken = new HashMap<>(); // never iterated
    private long highestForgotten;
    private long takenCount;
    private long erasureSequence;
    private long erasureMicros;
    private long erasedUpTo;

    ModelClientTable(ExecutionLimits rules, Predicate<ClientId> keepsEntry) {
        this.keepsEntry = keepsEntry;
        this.rules = rules;
    }

    /** An envelope whose numbers have all expired gets no entry for its instance. */
    void open(Envelope envelope, boolean isReplica, String party) {
        if (isReplica) {
            replicas.computeIfAbsent(envelope.client(), _ -> new Session());
        } else if (clients.containsKey(envelope.sender()) || envelope.end() > of(envelope).floor) {
            admit(envelope, party);
        }
        of(envelope).floor = Math.max(of(envelope).floor, envelope.floor());
    }

    /** In a full table a new instance evicts an idle one. All numbers that the evicted one may have used expire. */
    private void admit(Envelope envelope, String party) {
        Session session = of(envelope);
        if (clients.remove(envelope.sender()) == null) {
            session.party = party;
            List<ClientInstance> ofKey = instancesOf(envelope.client());
            if (ofKey.size() == rules.instancesMax()) {
                session.inherited = requireNonNull(clients.remove(ofKey.get(0))).highestUsed();
            } else if (clients.size() == rules.clientsMax()) {
                Multiset<String> held =
                        TreeMultiset.create(Collections2.transform(clients.values(), each -> each.party));
                ClientInstance silent = clients.keySet().stream()
                        .filter(any -> !keepsEntry.test(any.client()))
                        .sorted(Comparator.comparing(
                                (ClientInstance any) -> requireNonNull(clients.get(any)).party,
                                Comparator.<String>comparingInt(each -> -held.count(each))
                                        .thenComparing(each -> each)))
                        .findFirst()
                        .orElseThrow();
                highestForgotten = Math.max(
                        highestForgotten, requireNonNull(clients.remove(silent)).highestUsed());
            }
        }
        clients.put(envelope.sender(), session);
    }

    private List<ClientInstance> instancesOf(ClientId key) {
        return clients.keySet().stream().filter(any -> any.client().equals(key)).toList();
    }

    /** The session of the envelope's instance, or the one that it would begin with. */
    private Session of(Envelope envelope) {
        Session session = replicas.getOrDefault(envelope.client(), clients.get(envelope.sender()));
        if (session == null) {
            session = new Session();
            session.floor = highestForgotten + 1;
            for (ClientInstance other : instancesOf(envelope.client())) {
                session.floor = Math.max(session.floor, requireNonNull(clients.get(other)).inherited + 1);
            }
        }
        return session;
    }

    /** The reply that follows from the number alone; empty if the operation is to be executed. */
    Optional<Reply> answer(Envelope envelope, int index) {
        long number = envelope.firstOperation() + index;
        if (number < of(envelope).floor) {
            return Optional.of(Reply.refused(CoreStatus.EXPIRED));
        }
        return taken(envelope.operationId(index))
                .map(earlier -> earlier.operation().equals(envelope.operations().get(index))
                        ? remembered(earlier)
                        : Reply.refused(CoreStatus.CONFLICT));
    }

    /** The results of earlier operations of the envelope's instance, up to the first that was not executed. */
    List<Reply> recall(Envelope envelope, long first, int count) {
        List<Reply> replies = new ArrayList<>();
        boolean isCut = false;
        for (long number = first; number < first + count; number++) {
            Optional<Reply> known = number < of(envelope).floor
                    ? Optional.of(Reply.refused(CoreStatus.EXPIRED))
                    : taken(new OperationId(envelope.sender(), number)).map(this::remembered);
            isCut |= known.isEmpty();
            replies.add(isCut ? Reply.refused(CoreStatus.AHEAD) : known.orElseThrow());
        }
        return replies;
    }

    /** Whether no operation of the client with a higher number was executed. */
    boolean isLatest(Envelope envelope, int index) {
        return envelope.firstOperation() + index > of(envelope).highest;
    }

    /** Whether all lower numbers of the instance have expired. */
    boolean isAtFloor(Envelope envelope, int index) {
        return envelope.firstOperation() + index == of(envelope).floor;
    }

    void take(Envelope envelope, int index, Reply reply, long sequence) {
        Session session = of(envelope);
        long number = envelope.firstOperation() + index;
        session.highest = Math.max(session.highest, number);
        taken.put(
                envelope.operationId(index),
                new Taken(envelope.operations().get(index), reply, sequence, takenCount++));
    }

    /** Thirty seconds after the authority's command, the results up to its batch are forgotten. */
    void erase(long sequence, long nowMicros) {
        erasureSequence = sequence;
        erasureMicros = nowMicros;
    }

    void endBatch(long nowMicros) {
        if (nowMicros - erasureMicros >= TimeUnit.SECONDS.toMicros(30)) {
            erasedUpTo = erasureSequence;
        }
    }

    /** The reply that a repeat gets now. */
    private Reply remembered(Taken earlier) {
        Reply reply = earlier.reply();
        if (earlier.sequence() > erasedUpTo || reply.result().isEmpty()) {
            return reply;
        }
        return reply.effective()
                ? Reply.ended(CoreStatus.RESULT_FORGOTTEN, ByteString.EMPTY)
                : Reply.refused(CoreStatus.RESULT_FORGOTTEN);
    }

    Optional<Taken> taken(OperationId operation) {
        return Optional.ofNullable(taken.get(operation));
    }
}
