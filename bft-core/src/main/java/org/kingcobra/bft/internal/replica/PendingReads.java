package org.kingcobra.bft.internal.replica;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.Envelope.RequestedOperation;
import org.kingcobra.bft.internal.execution.ReadResults;
import org.kingcobra.bft.internal.execution.ReplicaHost;
import org.kingcobra.bft.internal.order.FastRead;
import org.kingcobra.bft.internal.order.FastRead.ReadMark;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Limits;

/**
 * Unordered reads that wait until this replica has executed what they demand (rule 15). A read that finds no room or
 * waits too long is dropped. Its client then asks again, or orders it.
 */
public final class PendingReads {
    static final int CLIENTS_MAX = 64;

    /**
     * One read. The shell knows the client by its link.
     *
     * @param minimum the sequence to execute before answering
     * @param reply where the answer goes
     */
    public record ReadRequest(
            ClientId client, long minimum, RequestedOperation query, Consumer<FastRead.Answer> reply) {}

    private record Held(ReadRequest request, long untilMicros) {}

    private final Supplier<ReplicaHost> host;
    private final Supplier<Optional<ReadMark>> mark;
    private final long holdMicros;
    private final TreeMap<ClientId, ArrayDeque<Held>> byClient = new TreeMap<>();

    /** @param mark empty while the replica must not answer */
    PendingReads(Supplier<ReplicaHost> host, Supplier<Optional<ReadMark>> mark, long holdMicros) {
        this.host = host;
        this.mark = mark;
        this.holdMicros = holdMicros;
    }

    /** Answers at once if it can. A client with too many pending reads loses its oldest. */
    void add(ReadRequest request, long nowMicros) {
        if (request.query().payload().size() > Limits.UNORDERED_QUERY_BYTES_MAX || tryAnswer(request)) {
            return;
        }
        if (byClient.size() < CLIENTS_MAX || byClient.containsKey(request.client())) {
            ArrayDeque<Held> held = byClient.computeIfAbsent(request.client(), unused -> new ArrayDeque<>());
            held.add(new Held(request, nowMicros + holdMicros));
            if (held.size() > Limits.UNORDERED_READS_MAX) {
                held.remove();
            }
        }
    }

    /** Answers the reads that the state now satisfies. */
    void settle(long nowMicros) {
        if (!byClient.isEmpty()) {
            for (ArrayDeque<Held> held : byClient.values()) {
                held.removeIf(read -> nowMicros > read.untilMicros() || tryAnswer(read.request()));
            }
            byClient.values().removeIf(ArrayDeque::isEmpty);
        }
    }

    private boolean tryAnswer(ReadRequest request) {
        ReplicaHost state = host.get();
        Optional<ReadMark> current = state.sequence() < request.minimum() ? Optional.empty() : mark.get();
        current.ifPresent(at -> {
            check(at.executed() == state.sequence(), "%s with the state of %s", at, state.sequence());
            Reply reply = state.read(request.query().service(), request.query().payload());
            request.reply().accept(FastRead.Answer.of(at, ReadResults.encode(reply)));
        });
        return current.isPresent();
    }
}
