package org.kingcobra.bft.internal.node.replica;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;

/**
 * Caches recent replies for clients that may still request them.
 *
 * <p>A cached reply keeps its whole batch in memory, which the garbage collector would copy in every pause. Replies
 * that the client has acknowledged are therefore evicted early. This class is not thread-safe.
 */
final class ReplyCache {
    /** The newest batch is kept whatever its size. */
    static final long BYTES_MAX = 4 << 20;

    /** The newest answers that an instance has acknowledged stay, because an audit asks after the result. */
    static final int NEWEST_PER_INSTANCE = 16;

    /** The memory of an answer besides its leaf: the tree's nodes and the entries of the indexes, rounded up. */
    private static final int ANSWER_OVERHEAD_BYTES = 512;

    /** The same for a batch: its execution, its attestation and its signature. With one client, each answer has a batch. */
    private static final int BATCH_OVERHEAD_BYTES = 768;

    /** The reply signs its batch at the first call. */
    record Kept(BatchOutcome.Answer answer, Supplier<SignedReply> reply, ClientInstance client, long lastOperation) {}

    private record Entry(Kept kept, long sequence) {}

    private record KeptBatch(Set<Digest> envelopes, long bytes) {}

    private final Map<Digest, Entry> byEnvelope = new LinkedHashMap<>();
    /** In a {@code LinkedHashMultimap}, a removed entry of the old generation would keep all later entries alive. */
    private final SetMultimap<ClientInstance, Digest> byInstance =
            MultimapBuilder.linkedHashKeys().linkedHashSetValues().build();

    private final SequencedMap<Long, KeptBatch> batches = new LinkedHashMap<>();
    private long bytes;

    /** Keeps some answers of a batch, and forgets the oldest batches beyond the limit. */
    void add(BatchOutcome execution, List<Kept> answers) {
        for (Kept kept : answers) {
            Digest envelope = new Digest(kept.answer().request());
            if (byEnvelope.putIfAbsent(envelope, new Entry(kept, execution.sequence())) == null) {
                byInstance.put(kept.client(), envelope);
                batches.computeIfAbsent(execution.sequence(), sequence -> open(execution))
                        .envelopes()
                        .add(envelope);
            }
        }
        while (bytes > BYTES_MAX && batches.size() > 1) {
            List.copyOf(batches.firstEntry().getValue().envelopes()).forEach(this::forget);
        }
    }

    private KeptBatch open(BatchOutcome execution) {
        long batchBytes = BATCH_OVERHEAD_BYTES;
        for (BatchOutcome.Answer answer : execution.leaves()) {
            batchBytes += answer.leaf().size() + ANSWER_OVERHEAD_BYTES;
        }
        bytes += batchBytes;
        return new KeptBatch(new LinkedHashSet<>(), batchBytes);
    }

    /** The client awaits no reply below the floor. */
    void acknowledge(ClientInstance client, long floor) {
        Set<Digest> envelopes = byInstance.get(client);
        while (envelopes.size() > NEWEST_PER_INSTANCE
                && isBelow(envelopes.iterator().next(), floor)
                && isBelow(requireNonNull(Iterables.get(envelopes, NEWEST_PER_INSTANCE)), floor)) {
            forget(envelopes.iterator().next());
        }
    }

    private boolean isBelow(Digest envelope, long floor) {
        return requireNonNull(byEnvelope.get(envelope)).kept().lastOperation() < floor;
    }

    /** Returns an answer only once. A further answer needs a recall, which is metered. */
    Optional<Kept> take(Digest envelope) {
        Optional<Kept> kept = Optional.ofNullable(byEnvelope.get(envelope)).map(Entry::kept);
        kept.ifPresent(present -> forget(envelope));
        return kept;
    }

    boolean has(Digest envelope) {
        return byEnvelope.containsKey(envelope);
    }

    private void forget(Digest envelope) {
        Entry entry = requireNonNull(byEnvelope.remove(envelope));
        byInstance.remove(entry.kept().client(), envelope);
        KeptBatch batch = requireNonNull(batches.get(entry.sequence()));
        batch.envelopes().remove(envelope);
        if (batch.envelopes().isEmpty()) {
            batches.remove(entry.sequence());
            bytes -= batch.bytes();
        }
    }
}
