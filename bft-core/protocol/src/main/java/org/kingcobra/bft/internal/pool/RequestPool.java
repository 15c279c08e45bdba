package org.kingcobra.bft.internal.pool;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * Stores the validated client requests (envelopes) that wait to be ordered at one replica.
 *
 * <p>The leader builds its batches from the pool. It serves accounts and their clients by fair queueing, and other
 * replicas round-robin. A follower uses its pool to detect a leader that ignores requests. It runs a timer only for the oldest
 * envelope, as in Castro and Liskov, TOCS 2002, section 4.5.
 *
 * <p>This class is not thread-safe. See rules 7 and 9 in {@code docs/internals/protocol.md}.
 */
public final class RequestPool {
    /**
     * A valid envelope. Those that a replica has signed are dropped last.
     *
     * @param client its queue within the account. It equals the account for a key without a party
     */
    public record Request(ByteString envelope, Digest digest, ClientId account, ClientId client, boolean isReplica) {
        private boolean isOfParty() {
            return !client.equals(account);
        }
    }

    /** @param bytes the capacity that the envelope takes */
    record Pending(Request request, long arrival, long arrivedMicros, long bytes) {}

    /**
     * @param isFirst whether the envelope begins its batch, so that it is sure to be executed
     * @param isAccountsCost false if a party's client has had it forwarded. That client must not spend the turns of the others
     */
    private record Proposed(
            Request request,
            long sequence,
            boolean isFirst,
            long costSteps,
            FairQueue.Turn turn,
            boolean isAccountsCost) {}

    /** The pool's capacity for each envelope that it may hold. The total is at least four full batches. */
    public static final int ENVELOPE_BYTES = 4 << 10;

    /** The cost of a signature and an answer. Two bytes cost one more step. */
    private static final long ENVELOPE_STEPS = 2_048;

    /** A new key is expected to fill its share with 32 KiB. */
    private static final long NEW_KEY_STEPS_PER_KIB = EnvelopeWork.CLIENT_STEPS_MAX / 32;

    private static final int KNOWN_KEYS_MAX = 4_096;
    private static final long NEVER = Long.MAX_VALUE;

    private final int envelopesMax;
    private final long unitBytes;
    private final int batchEnvelopesMax;
    private final int batchBytesMax;

    /** The envelopes from clients, oldest first. */
    private final SequencedMap<Digest, Pending> pending = new LinkedHashMap<>();

    private final FairQueue queue = new FairQueue(this::costSteps);
    private final Map<Digest, Proposed> proposed = new LinkedHashMap<>();

    /** The envelope that each peer has forwarded last. It is outside the limits. */
    private final TreeMap<Integer, Request> slots = new TreeMap<>();

    /**
     * The steps for each KiB that the keys' envelopes have taken lately, the least recent key first. The entry of a party
     * stands for its keys that have none, and only these change it.
     */
    private final SequencedMap<ClientId, Long> stepsPerKiB = new LinkedHashMap<>();

    private long bytes;
    private long arrivals;
    private long proposedSteps;
    private int lastPeer = -1;

    // The timer of the oldest envelope.
    private long watched = -1;
    private long watchedMicros;
    private long progressMicros;
    private long forwardedMicros = NEVER;

    public RequestPool(int envelopesMax, int batchEnvelopesMax, int batchBytesMax) {
        this.envelopesMax = envelopesMax;
        this.unitBytes = Math.max(ENVELOPE_BYTES, 4L * batchBytesMax / envelopesMax);
        this.batchEnvelopesMax = batchEnvelopesMax;
        this.batchBytesMax = batchBytesMax;
    }

    /**
     * Keeps a client's new envelope. Returns the envelopes that were dropped on overflow, which may include this one.
     */
    public List<Request> add(Request request, long nowMicros) {
        Pending added = new Pending(
                request,
                arrivals++,
                nowMicros,
                Math.max(unitBytes, request.envelope().size()));
        pending.put(request.digest(), added);
        bytes += added.bytes();
        if (!proposed.containsKey(request.digest())) {
            queue.add(added);
        }
        List<Request> dropped = new ArrayList<>();
        while (bytes > envelopesMax * unitBytes && pending.size() > 1) {
            Request newest =
                    queue.newestOfLongest(first().orElseThrow()).orElse(added).request();
            dropped.add(newest);
            drop(newest.digest());
        }
        watch(nowMicros);
        return dropped;
    }

    /** Keeps a peer's envelope in that peer's slot, in place of the last one. */
    public void forward(int peer, Request request) {
        slots.put(peer, request);
    }

    private void emptySlots(Digest envelope) {
        slots.values().removeIf(forwarded -> forwarded.digest().equals(envelope));
    }

    /** Forgets an envelope that is finished, spent or refused. */
    public void remove(Digest envelope, long nowMicros) {
        emptySlots(envelope);
        drop(envelope);
        watch(nowMicros);
    }

    private void drop(Digest envelope) {
        Pending gone = pending.remove(envelope);
        if (gone != null) {
            bytes -= gone.bytes();
            queue.remove(gone);
        }
    }

    /**
     * The leader's next batch. Its first position goes to each peer's slot and to the fair queue in turn. It ends where
     * the expected work of all unexecuted proposals would exceed that of one batch. One envelope of each replica is
     * appended.
     */
    public List<Request> take(long sequence) {
        List<Request> batch = new ArrayList<>();
        Optional<Map.Entry<Integer, Request>> slot =
                slotAfter(lastPeer).or(() -> queue.size() == 0 ? slotAfter(-1) : Optional.empty());
        if (slot.isPresent()) {
            Request forwarded = slot.get().getValue();
            if (!fits(forwarded)) {
                return batch;
            }
            queue.charge(forwarded, costSteps(forwarded), /* delaysAccount= */ !forwarded.isOfParty());
            proposeOutOfTurn(batch, forwarded, sequence);
        }
        long batchBytes = fill(batch, sequence);
        for (Pending own : queue.firstOfReplicas()) {
            batchBytes += own.request().envelope().size();
            if (!batch.isEmpty() && batch.size() < batchEnvelopesMax && batchBytes <= batchBytesMax) {
                proposeOutOfTurn(batch, own.request(), sequence);
            }
        }
        lastPeer = batch.isEmpty() ? lastPeer : slot.map(Map.Entry::getKey).orElse(-1);
        return batch;
    }

    /**
     * Adds the envelopes of the fair queue, and returns the batch's bytes. A party is skipped where its next envelope would
     * exceed its share of the batch. Otherwise the executor would put off one client's command for that of another.
     */
    private long fill(List<Request> batch, long sequence) {
        int positions = batchEnvelopesMax - queue.firstOfReplicas().size();
        long batchBytes = batch.isEmpty() ? 0 : batch.getFirst().envelope().size();
        Map<ClientId, Long> stepsByParty = new LinkedHashMap<>();
        batch.forEach(forwarded -> stepsByParty.put(forwarded.account(), costSteps(forwarded)));
        Set<ClientId> skipped = new LinkedHashSet<>();
        while (batch.isEmpty() || batch.size() < positions) {
            Pending first = queue.first(skipped).orElse(null);
            if (first == null) {
                break;
            }
            Request next = first.request();
            if (!fits(next) || (batchBytes + next.envelope().size() > batchBytesMax && !batch.isEmpty())) {
                break;
            }
            long steps = costSteps(next);
            long partysSteps = next.isOfParty() ? stepsByParty.merge(next.account(), steps, Long::sum) : steps;
            if (partysSteps > Math.max(steps, EnvelopeWork.CLIENT_STEPS_MAX)) {
                skipped.add(next.account());
            } else {
                batchBytes += next.envelope().size();
                propose(batch, next, sequence, queue.serve(first), /* isAccountsCost= */ true);
            }
        }
        return batchBytes;
    }

    /**
     * The leader's next batch while the clients must wait: one envelope of each replica, the oldest first.
     *
     * @param isStillReplica whether a key belongs to a replica now. The voters take a removed one for a client
     */
    public List<Request> takeOfReplicas(long sequence, Predicate<ClientId> isStillReplica) {
        List<Request> batch = new ArrayList<>();
        long batchBytes = 0;
        for (Pending own : queue.firstOfReplicas().stream()
                .filter(first -> isStillReplica.test(first.request().account()))
                .sorted(Comparator.comparingLong(Pending::arrival))
                .toList()) {
            batchBytes += own.request().envelope().size();
            if (batch.isEmpty() || (batch.size() < batchEnvelopesMax && batchBytes <= batchBytesMax)) {
                proposeOutOfTurn(batch, own.request(), sequence);
            }
        }
        return batch;
    }

    /** An envelope that is proposed after others may not get executed. So its slot still has a turn. */
    private Optional<Map.Entry<Integer, Request>> slotAfter(int peer) {
        Map.Entry<Integer, Request> slot = slots.higherEntry(peer);
        while (slot != null && isProposedFirst(slot.getValue().digest())) {
            slot = slots.higherEntry(slot.getKey());
        }
        return Optional.ofNullable(slot);
    }

    private boolean isProposedFirst(Digest envelope) {
        return proposed.containsKey(envelope) && proposed.get(envelope).isFirst();
    }

    private boolean fits(Request request) {
        return proposed.isEmpty() || proposedSteps + costSteps(request) <= EnvelopeWork.BATCH_STEPS_MAX;
    }

    private long costSteps(Request request) {
        long size = request.envelope().size();
        Long own = stepsPerKiB.get(request.client());
        long steps =
                (own != null ? own : stepsPerKiB.getOrDefault(request.account(), NEW_KEY_STEPS_PER_KIB)) * size / 1_024;
        return ENVELOPE_STEPS + size / 2 + Math.min(steps, EnvelopeWork.CLIENT_STEPS_MAX);
    }

    private void proposeOutOfTurn(List<Request> batch, Request request, long sequence) {
        release(request.digest(), /* keepsTurn= */ true);
        Optional.ofNullable(pending.get(request.digest())).ifPresent(queue::remove);
        propose(batch, request, sequence, queue.now(costSteps(request)), /* isAccountsCost= */ !request.isOfParty());
    }

    private void propose(
            List<Request> batch, Request request, long sequence, FairQueue.Turn turn, boolean isAccountsCost) {
        long costSteps = costSteps(request);
        proposed.put(
                request.digest(), new Proposed(request, sequence, batch.isEmpty(), costSteps, turn, isAccountsCost));
        proposedSteps += costSteps;
        batch.add(request);
    }

    /**
     * Returns an envelope from {@link #take} to the queue. It loses its slots only if it was refused as the first of a
     * batch.
     */
    public void putBack(Digest envelope) {
        if (isProposedFirst(envelope)) {
            emptySlots(envelope);
        }

        release(envelope, /* keepsTurn= */ false);
    }

    private void release(Digest envelope, boolean keepsTurn) {
        Proposed was = proposed.remove(envelope);
        Pending waiting = pending.get(envelope);
        if (was != null) {
            proposedSteps -= was.costSteps();
        }
        if (was != null && waiting != null && keepsTurn) {
            queue.add(waiting, was.turn());
        } else if (was != null && waiting != null) {
            queue.add(waiting);
        }
    }

    /**
     * On an executed batch: forget its envelopes, except the unfinished ones, and update the cost estimates of their
     * keys.
     */
    public void executed(long sequence, List<Digest> batch, List<EnvelopeWork> work, long nowMicros) {
        Map<Digest, EnvelopeWork> unfinished = new LinkedHashMap<>();
        work.stream().filter(done -> !done.isFinished()).forEach(done -> unfinished.put(done.envelope(), done));
        work.forEach(this::expect);
        batch.stream().filter(envelope -> !unfinished.containsKey(envelope)).forEach(done -> remove(done, nowMicros));
        for (EnvelopeWork done : work) {
            Proposed was = proposed.get(done.envelope());
            if (was != null && was.sequence() == sequence) {
                long unpaidSteps = Math.max(0, done.steps() - was.turn().steps());
                release(done.envelope(), /* keepsTurn= */ !done.hasProgressed());
                queue.charge(was.request(), unpaidSteps, was.isAccountsCost());
                queue.advance(was.request().account(), unpaidSteps, proposed.size());
            }
            if (done.hasProgressed() && !done.isFinished()) {
                emptySlots(done.envelope());
                oldest().filter(oldest -> oldest.digest().equals(done.envelope()))
                        .ifPresent(oldest -> restartTimer(nowMicros));
            }
        }
        releaseUpTo(sequence);
    }

    /** A withdrawal has other queues here than in the execution. It must not make its key's commands seem cheap. */
    private void expect(EnvelopeWork done) {
        Optional<Request> request = findAnywhere(done.envelope());
        ClientId account = request.map(Request::account).orElse(done.account());
        ClientId client = request.map(Request::client).orElse(done.client());
        Long ofAccount = stepsPerKiB.remove(account);
        Long own = client.equals(account) ? null : stepsPerKiB.remove(client);
        long expected = expectation(own != null ? own : ofAccount, done);
        stepsPerKiB.put(account, own != null && ofAccount != null ? ofAccount : expected);
        stepsPerKiB.put(client, expected);
        while (stepsPerKiB.size() > KNOWN_KEYS_MAX) {
            stepsPerKiB.pollFirstEntry();
        }
    }

    /** The expectation rises at once, and falls by half at most. An envelope without progress can only raise it. */
    private static long expectation(@Nullable Long known, EnvelopeWork done) {
        long least = done.hasProgressed()
                ? (known == null ? 0 : known / 2)
                : (known == null ? NEW_KEY_STEPS_PER_KIB : known);
        return Math.max(least, done.steps() * 1_024 / done.bytes());
    }

    private void releaseUpTo(long sequence) {
        Stream<Map.Entry<Digest, Proposed>> over =
                proposed.entrySet().stream().takeWhile(entry -> entry.getValue().sequence() <= sequence);
        over.map(Map.Entry::getKey).toList().forEach(envelope -> release(envelope, /* keepsTurn= */ true));
    }

    /** On a new regency or state: all envelopes may be proposed again, and the leader may lack them. */
    public void reset() {
        releaseUpTo(NEVER);
        forwardedMicros = NEVER;
    }

    private Optional<Pending> first() {
        return Optional.ofNullable(pending.firstEntry()).map(Map.Entry::getValue);
    }

    private void watch(long nowMicros) {
        first().filter(oldest -> oldest.arrival() != watched).ifPresent(oldest -> {
            watched = oldest.arrival();
            restartTimer(nowMicros);
            progressMicros = oldest.arrivedMicros();
        });
    }

    /** Treats the oldest envelope as if it had arrived now. */
    public void restartTimer(long nowMicros) {
        watchedMicros = nowMicros;
        progressMicros = nowMicros;
        forwardedMicros = NEVER;
    }

    public Optional<Request> oldest() {
        return first().map(oldest -> oldest.request());
    }

    /** The time when the oldest envelope became the oldest, or last made progress. Empty for an empty pool. */
    public OptionalLong waitingSinceMicros() {
        return pending.isEmpty() ? OptionalLong.empty() : OptionalLong.of(watchedMicros);
    }

    /** The oldest envelope is forwarded after a 16th of the timeout without progress, and again after each half of it. */
    public long forwardAtMicros(long timeoutMicros) {
        long dueMicros = forwardedMicros == NEVER
                ? progressMicros + timeoutMicros / 16
                : forwardedMicros + (timeoutMicros + 1) / 2;
        return pending.isEmpty() ? NEVER : dueMicros;
    }

    public void forwarded(long nowMicros) {
        forwardedMicros = nowMicros;
    }

    public Optional<Request> find(Digest envelope) {
        return Optional.ofNullable(pending.get(envelope)).map(waiting -> waiting.request());
    }

    /** As {@link #find}, and also in the peers' slots. */
    public Optional<Request> findAnywhere(Digest envelope) {
        return find(envelope)
                .or(() -> slots.values().stream()
                        .filter(forwarded -> forwarded.digest().equals(envelope))
                        .findFirst());
    }

    /** The arrival time of a pending envelope. */
    public long arrivedMicros(Digest envelope) {
        return Optional.ofNullable(pending.get(envelope)).orElseThrow().arrivedMicros();
    }

    /** The number of envelopes from clients, proposed or not. */
    public int size() {
        return pending.size();
    }

    /** The number of an account's envelopes that are not proposed. */
    public int waiting(ClientId account) {
        return queue.size(account);
    }

    /** Whether this many envelopes are not proposed, or enough for a full batch. A forwarded one never waits for others. */
    public boolean fillsBatchOf(int envelopes) {
        return queue.size() >= Math.min(envelopes, batchEnvelopesMax)
                || slotAfter(-1).isPresent();
    }
}
