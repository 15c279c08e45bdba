package org.kingcobra.bft.internal.node.replica;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Limits;

/**
 * The time that each key may take of a replica's thread with frames that no batch pays for. Each key has a token bucket of
 * steps, which fills at an eighth of the thread's time. A key's connections read nothing while it is in debt, so no frame
 * is lost. Steps are counted from bytes and signature checks, so a busy machine pauses nobody.
 *
 * <p>A party's clients share one bucket. Its debt pauses only the clients that have caused it ({@link PartyDebt}).
 *
 * <p>A correct peer's frames grow with the batches that the group orders. So each executed batch refunds every peer what a
 * correct one spends on it. All methods are thread-safe.
 */
public final class SenderBudgets {
    /** A step is about 20 ns, so this is about an eighth of the time. */
    static final long STEPS_PER_MICRO = 6;

    /** The size of a bucket. It holds three windows of the largest batches. */
    static final long BURST_STEPS = 1 << 25;

    /** With a larger debt, all clients of a party pause. The frames that one key can have in an inbox cost less. */
    static final long OVERDRAFT_STEPS = 4 * BURST_STEPS;

    /** The pause after a malformed frame. */
    static final long MALFORMED_MICROS = 1_000_000;

    private static final long FRAME_STEPS = 128;
    private static final long SIGNATURE_STEPS = 1 << 12;

    /** A valid SYNC of a large group needs thousands of checks, once. It must not pause the new leader. */
    private static final int SIGNATURES_MAX = 128;

    /** Each byte is decrypted, copied and hashed. */
    private static final int BYTES_PER_STEP = 4;

    /** This many bytes of a frame may be fields of two bytes each, and cost a further step. */
    private static final int DENSE_BYTES = 128 << 10;

    /** The cost of decoding one operation of an envelope, which takes two bytes at least. */
    private static final long OPERATION_STEPS = 8;

    private static final int AWAITED_MAX = 64;
    private static final int FORWARDS_MAX = 16;
    private static final int KEYS_MAX = 1 << 13;

    private static final class Bucket {
        long steps = BURST_STEPS;
        long filledMicros;
        int freeForwards;

        /** The end of the pause for a malformed frame. No refund moves it. */
        long pausedUntilMicros = Long.MIN_VALUE;

        /** This replica's newest unanswered requests of a state transfer. */
        final SequencedSet<TransferMessage> awaited = new LinkedHashSet<>();

        /** The clients that have caused the debt, if this is a party's bucket. */
        final PartyDebt debt = new PartyDebt();

        void add(long more) {
            debt.repay(Math.max(0, more));
            steps = Math.min(BURST_STEPS, steps + more);
        }
    }

    /** The least recently used key comes first. */
    private final SequencedMap<ClientId, Bucket> buckets = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    private static long steps(long bytes, long signatures) {
        return FRAME_STEPS + Math.min(bytes, DENSE_BYTES) + bytes / BYTES_PER_STEP + signatures * SIGNATURE_STEPS;
    }

    private Bucket bucket(ClientId key, long nowMicros) {
        Bucket bucket = buckets.get(key);
        if (bucket == null) {
            bucket = new Bucket();
            bucket.filledMicros = nowMicros;
            buckets.put(key, bucket);
            if (buckets.size() > KEYS_MAX) {
                buckets.pollFirstEntry();
            }
        }
        bucket.add(Math.max(0, nowMicros - bucket.filledMicros) * STEPS_PER_MICRO);
        bucket.filledMicros = Math.max(nowMicros, bucket.filledMicros);
        return bucket;
    }

    /** On a frame that was handled: charge its bytes, and the signatures that were verified for it. */
    public synchronized void charge(ClientId key, int bytes, long signatures, long nowMicros) {
        bucket(key, nowMicros).add(-steps(bytes, Math.min(signatures, SIGNATURES_MAX)));
    }

    /** As {@link #charge}, for a client. Its account is its party's, or else its key. */
    public synchronized void chargeClient(ClientId account, ClientId key, int bytes, long signatures, long nowMicros) {
        charge(account, bytes, signatures, nowMicros);
        if (!account.equals(key)) {
            Bucket bucket = bucket(account, nowMicros);
            bucket.debt.charge(key, -bucket.steps - bucket.debt.total());
        }
    }

    /** On a FORWARD that is not free: charge the envelope's signature and operations, beside the frame. */
    synchronized void chargeForward(ClientId key, int bytes, long nowMicros) {
        long operations = Math.min(bytes / 2, 2 * Limits.ENVELOPE_OPERATIONS_MAX);
        bucket(key, nowMicros).add(-SIGNATURE_STEPS - operations * OPERATION_STEPS);
    }

    /** On a frame that a suspended party sends as a client: charge so much that about ten frames or 10 kB pass in a second. */
    public synchronized void chargeSuspended(ClientId key, int bytes, long nowMicros) {
        bucket(key, nowMicros).add(-STEPS_PER_MICRO * (100_000 + 100L * bytes));
    }

    /** On a malformed frame: empty the bucket, and pause the key for at least a second. */
    public synchronized void malformed(ClientId key, long nowMicros) {
        Bucket bucket = bucket(key, nowMicros);
        bucket.steps = Math.min(bucket.steps, -MALFORMED_MICROS * STEPS_PER_MICRO);
        bucket.pausedUntilMicros = Math.max(bucket.pausedUntilMicros, nowMicros + MALFORMED_MICROS);
    }

    /** On an executed batch of this size: refund each peer one copy of it, and the checks of two certificates. */
    public synchronized void executed(Collection<ClientId> peers, long batchBytes, long nowMicros) {
        long refund = steps(batchBytes, 2L * (peers.size() + 1));
        for (ClientId peer : peers) {
            Bucket bucket = bucket(peer, nowMicros);
            bucket.add(refund);
            bucket.freeForwards = Math.min(FORWARDS_MAX, bucket.freeForwards + 1);
        }
    }

    /**
     * Whether a FORWARD to the leader is free. One for each executed batch is, because each can give a follower a new oldest
     * envelope. Otherwise a client could put correct followers into debt, with large envelopes that it lets expire.
     */
    synchronized boolean takeForward(ClientId peer, long nowMicros) {
        Bucket bucket = bucket(peer, nowMicros);
        boolean isFree = bucket.freeForwards > 0;
        bucket.freeForwards -= isFree ? 1 : 0;
        return isFree;
    }

    /** On this replica's own message of a state transfer, if it asks for data: one answer to it is free. */
    public synchronized void sent(ClientId peer, TransferMessage message, long nowMicros) {
        if (message instanceof TransferMessage.AskChunk || message instanceof TransferMessage.AskManifest) {
            SequencedSet<TransferMessage> awaited = bucket(peer, nowMicros).awaited;
            awaited.add(message);
            if (awaited.size() > AWAITED_MAX) {
                awaited.removeFirst();
            }
        }
    }

    /** Whether the message is such a free answer. A second answer to the same request is not. */
    synchronized boolean takeAwaited(ClientId peer, TransferMessage message, long nowMicros) {
        return requestOf(message)
                .filter(bucket(peer, nowMicros).awaited::remove)
                .isPresent();
    }

    private static Optional<TransferMessage> requestOf(TransferMessage answer) {
        return switch (answer) {
            case TransferMessage.FoundChunk(long sequence, int index, var _) ->
                Optional.of(new TransferMessage.AskChunk(sequence, index));
            case TransferMessage.FoundManifest(long sequence, var _) ->
                Optional.of(new TransferMessage.AskManifest(sequence));
            default -> Optional.empty();
        };
    }

    /** The time until the key's connections may read, or 0. A refund shortens a debt, but no pause for a malformed frame. */
    public synchronized long pauseMicros(ClientId key, long nowMicros) {
        if (!buckets.containsKey(key)) {
            return 0;
        }
        Bucket bucket = bucket(key, nowMicros);
        long malformedMicros = Math.max(nowMicros, bucket.pausedUntilMicros) - nowMicros;
        return Math.max(malformedMicros, -bucket.steps / STEPS_PER_MICRO);
    }

    /** As {@link #pauseMicros(ClientId, long)}, for a key of an account. The pause may end earlier, so ask again. */
    public synchronized long pauseMicros(ClientId account, ClientId key, long nowMicros) {
        long accountsMicros = pauseMicros(account, nowMicros);
        if (accountsMicros == 0 || account.equals(key)) {
            return accountsMicros;
        }
        PartyDebt debt = bucket(account, nowMicros).debt;
        return Math.max(debt.of(key) * debt.debtors(), debt.total() - OVERDRAFT_STEPS) / STEPS_PER_MICRO;
    }
}
