package org.kingcobra.bft.internal.replica;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.ReadResults;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.TileException;

/**
 * Unordered reads that wait until this replica has executed the sequence that they demand (rule 15). A read is dropped
 * on overflow, or if it waits too long. Its client then asks again, or orders it.
 */
public final class PendingReads {
    static final int CLIENTS_MAX = 64;

    /**
     * The work for all reads between two settles, about 5 ms. The last read may exceed it. Ordering continues in
     * between.
     */
    static final long ROUND_STEPS = 1 << 18;

    /** A larger result is withheld. The client then orders the read, where the answers of a batch are bounded. */
    public static final int RESULT_BYTES_MAX = 16 << 10;

    /** The fixed cost of a read. */
    private static final long READ_STEPS = 1 << 10;

    /**
     * One read. The shell knows the client by its link.
     *
     * @param minimum the sequence to execute before answering
     * @param reply where the answer goes
     */
    public record ReadRequest(ClientId client, long minimum, RequestedOperation query, Consumer<ReadResponse> reply) {}

    private record Held(ReadRequest request, long untilMicros) {}

    private final Supplier<BatchExecutor> executor;
    private final Supplier<Optional<ReadMark>> mark;
    private final long holdMicros;
    /** The account that was served longest ago comes first. */
    private final Map<ClientId, ArrayDeque<Held>> byAccount = new LinkedHashMap<>();

    private long stepsLeft = ROUND_STEPS;

    /** @param mark empty while the replica must not answer */
    PendingReads(Supplier<BatchExecutor> executor, Supplier<Optional<ReadMark>> mark, long holdMicros) {
        this.executor = executor;
        this.mark = mark;
        this.holdMicros = holdMicros;
    }

    /**
     * Answers at once if it can. If this replica has accepted more than it has executed, the client may need that later
     * state. So a first request is answered again from it. A client with too many pending reads loses its oldest.
     */
    void add(ReadRequest request, long nowMicros) {
        if (request.query().payload().size() <= Limits.UNORDERED_QUERY_BYTES_MAX) {
            serve(request).ifPresent(rest -> hold(rest, nowMicros));
        }
    }

    /** Returns what remains to be answered. */
    private Optional<ReadRequest> serve(ReadRequest request) {
        if (!tryAnswer(request)) {
            return Optional.of(request);
        }
        return mark.get()
                .filter(at -> request.minimum() == 0 && at.accepted() > at.executed())
                .map(at -> new ReadRequest(request.client(), at.accepted(), request.query(), request.reply()));
    }

    private void hold(ReadRequest request, long nowMicros) {
        ClientId account = executor.get().turnOf(request.client());
        long share = executor.get().storage().accounts().equalPart(account, CLIENTS_MAX * Limits.UNORDERED_READS_MAX);
        if (share > 0 || byAccount.size() < CLIENTS_MAX || byAccount.containsKey(account)) {
            ArrayDeque<Held> held = byAccount.computeIfAbsent(account, unused -> new ArrayDeque<>());
            held.add(new Held(request, nowMicros + holdMicros));
            if (held.size() > Math.max(share, Limits.UNORDERED_READS_MAX)) {
                held.remove();
            }
        }
    }

    /** Begins a round: answers the reads that the state now satisfies, within the round's budget of work. */
    void settle(long nowMicros) {
        stepsLeft = ROUND_STEPS;
        for (int turns = byAccount.size(); turns > 0 && stepsLeft > 0; turns--) {
            ClientId account = byAccount.keySet().iterator().next();
            ArrayDeque<Held> held = requireNonNull(byAccount.remove(account));
            held.removeIf(read -> nowMicros > read.untilMicros());
            for (int left = held.size(); left > 0; left--) {
                Held read = held.remove();
                serve(read.request()).ifPresent(rest -> held.add(new Held(rest, read.untilMicros())));
            }
            if (!held.isEmpty()) {
                byAccount.put(account, held);
            }
        }
    }

    /** Whether reads wait for the next round. */
    boolean isBusy() {
        return stepsLeft <= 0 && !byAccount.isEmpty();
    }

    /** On a lost tile file: hold the read. It has changed nothing, and the file is fetched from the peers. */
    private boolean tryAnswer(ReadRequest request) {
        try {
            return answer(request);
        } catch (TileException e) {
            if (!executor.get().tiles().hasLost()) {
                throw e; // The device has failed, or the replica must start again for a lost page.
            }
            return false;
        }
    }

    private boolean answer(ReadRequest request) {
        BatchExecutor state = executor.get();
        Optional<ReadMark> current =
                stepsLeft <= 0 || state.sequence() < request.minimum() ? Optional.empty() : mark.get();
        current.ifPresent(at -> {
            check(at.executed() == state.sequence(), "%s with the state of %s", at, state.sequence());
            boolean isPermitted = state.tiles().guard(() -> state.permits(request.client()));
            Reply reply = isPermitted
                    ? state.read(
                            request.client(),
                            request.query().service(),
                            request.query().payload())
                    : Reply.refused(CoreStatus.CLIENT_NOT_PERMITTED);
            stepsLeft -= READ_STEPS + (isPermitted ? state.readSteps() : 0);
            request.reply()
                    .accept(
                            reply.result().size() <= RESULT_BYTES_MAX
                                    ? ReadResponse.of(at, ReadResults.encode(reply))
                                    : new ReadResponse(at, Digest.ZERO, Optional.empty()));
        });
        return current.isPresent();
    }
}
