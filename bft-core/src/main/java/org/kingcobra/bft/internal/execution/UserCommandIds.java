package org.kingcobra.bft.internal.execution;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.execution.typed.StorageQuota;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.UserRequest;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.internal.storage.store.KeyBounds;
import org.kingcobra.bft.internal.storage.store.RunMap;
import org.kingcobra.bft.internal.storage.store.SortKey;
import org.kingcobra.bft.model.ClientId;

/**
 * The ids of the commands that users have sent through portals, as replicated state.
 *
 * <p><b>Problem.</b> A portal can deliver a {@link UserRequest} again until its deadline, so the group must remember its id for
 * that long. No user may void the signature of another, and a user without free storage must still be able to delete or settle.
 *
 * <p><b>Steps.</b> Each user has one entry, with its ids in the order of their deadlines. The entry is charged to that user,
 * and is never refused. Instead it has a limit, at which a new id displaces the first one. After each batch, expired ids are
 * removed.
 *
 * <p><b>Invariants.</b> A full entry counts everything before its first id as spent. It stays full until that id has expired,
 * and every displaced id has expired by then. So no command runs twice. Each entry has exactly one place in the queue of expiries.
 */
final class UserCommandIds {
    /** An id is stored after its deadline. */
    private static final int ID_BYTES = 2 * Long.BYTES;

    /** An entry fills at most this part of a page, which is 256 ids by default. It then fits into a write buffer. */
    private static final int PAGE_PARTS = 16;

    /** The key of an entry, and its place in the queue. */
    private static final int KEYS_BYTES = 2 * ClientId.BYTES + Long.BYTES;

    private static final int BYTES_PER_STEP = 4;

    /** More than the commands of users in one batch, each of which causes at most one expiry. */
    private static final int EXPIRIES_PER_BATCH_MAX = 512;

    /**
     * A view of a user's stored ids.
     *
     * @param bytes the charged account, then the ids in ascending order
     */
    private record Ids(ByteBuffer bytes) {
        static Ids of(@Nullable ByteString stored) {
            return new Ids(
                    stored == null
                            ? ByteBuffer.allocate(Long.BYTES)
                            : stored.asReadOnlyByteBuffer().slice());
        }

        static int offset(int index) {
            return Long.BYTES + index * ID_BYTES;
        }

        long account() {
            return bytes.getLong(0);
        }

        int size() {
            return (bytes.limit() - Long.BYTES) / ID_BYTES;
        }

        long deadlineMicros(int index) {
            return bytes.getLong(offset(index));
        }

        int compare(int index, long deadlineMicros, long id) {
            int order = Long.compare(deadlineMicros(index), deadlineMicros);
            return order != 0 ? order : Long.compare(bytes.getLong(offset(index) + Long.BYTES), id);
        }

        int countBefore(long deadlineMicros, long id) {
            int low = 0;
            int high = size();
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (compare(middle, deadlineMicros, id) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        ByteBuffer slice(int from, int to) {
            return bytes.slice(offset(from), (to - from) * ID_BYTES);
        }
    }

    private final WorkMeter work;
    private final UnaryOperator<ClientId> clientOfKey;
    private final StorageQuota quota;
    private final int idsMax;
    private final RunMap idsByUser;

    /** Each key is a time, followed by a user whose ids are examined after that time. */
    private final RunMap expiries;

    UserCommandIds(StateSpace space, UnaryOperator<ClientId> clientOfKey, StorageQuota quota) {
        this.work = space.work();
        this.clientOfKey = clientOfKey;
        this.quota = quota;
        this.idsMax = Math.max(1, space.journal().pageBytes() / PAGE_PARTS / ID_BYTES);
        this.idsByUser = RunMap.in(space, "user-command-ids");
        this.expiries = RunMap.in(space, "user-command-expiries");
    }

    /** A recovered group refuses the old signatures anyway. But it inherits the charges, which only an expiry gives back. */
    void inherit(UserCommandIds old) {
        idsByUser.takeOver(old.idsByUser);
        expiries.takeOver(old.expiries);
    }

    private ClientId userOf(Envelope command) {
        return clientOfKey.apply(command.client());
    }

    /** Whether a command within its deadline may have run. It also counts the work of copying the entry. */
    boolean isSpent(Envelope command) {
        ClientId user = userOf(command);
        // A key can be a client of its own before it becomes the key of another.
        return isSpent(user, command) || (!user.equals(command.client()) && isSpent(command.client(), command));
    }

    private boolean isSpent(ClientId user, Envelope command) {
        Ids ids = Ids.of(idsByUser.get(SortKey.of(user.key())));
        work.count(ids.bytes().limit() / BYTES_PER_STEP);
        long id = command.sender().id();
        int before = ids.countBefore(command.deadlineMicros(), id);
        boolean mayBeDisplaced = before == 0 && ids.size() == idsMax;
        return mayBeDisplaced || (before < ids.size() && ids.compare(before, command.deadlineMicros(), id) == 0);
    }

    /** Remembers a command that is not {@link #isSpent spent}. It makes the user the payer, and never refuses. */
    void add(Envelope command, long nowMicros) {
        ClientId user = userOf(command);
        SortKey key = SortKey.of(user.key());
        ByteString stored = idsByUser.get(key);
        Ids old = Ids.of(stored);
        int first = Math.max(old.countBefore(nowMicros, Long.MIN_VALUE), old.size() + 1 - idsMax);
        int place = old.countBefore(command.deadlineMicros(), command.sender().id());
        work.chargeTo(user, /* hasQuota= */ false);
        write(
                key,
                stored,
                ByteBuffer.allocate(Ids.offset(old.size() - first + 1))
                        .putLong(quota.account())
                        .put(old.slice(first, place))
                        .putLong(command.deadlineMicros())
                        .putLong(command.sender().id())
                        .put(old.slice(place, old.size())));
        if (stored == null) {
            examineAfter(command.deadlineMicros(), key);
        }
    }

    /** After a batch: removes the expired ids of a bounded number of users. */
    void expire(long nowMicros) {
        for (int i = 0; i < EXPIRIES_PER_BATCH_MAX && expiries.size() > 0; i++) {
            SortKey due = expiries.entries(KeyBounds.ALL, /* isReversed= */ false)
                    .next()
                    .getKey();
            if (due.toByteString().asReadOnlyByteBuffer().getLong() >= nowMicros) {
                return;
            }
            expiries.write(due, ByteString.EMPTY, null);
            expire(due.second(Long.BYTES), nowMicros);
        }
    }

    private void expire(SortKey user, long nowMicros) {
        ByteString stored = requireNonNull(idsByUser.get(user));
        Ids old = Ids.of(stored);
        int first = old.countBefore(nowMicros, Long.MIN_VALUE);
        if (first == old.size()) {
            idsByUser.write(user, stored, null);
            quota.book(old.account(), -chargeOf(stored));
        } else {
            write(
                    user,
                    stored,
                    ByteBuffer.allocate(Ids.offset(old.size() - first))
                            .putLong(old.account())
                            .put(old.slice(first, old.size())));
            examineAfter(old.deadlineMicros(old.size() - 1), user);
        }
    }

    private void examineAfter(long micros, SortKey user) {
        expiries.write(new SortKey(Longs.toByteArray(micros)).followedBy(user), null, ByteString.EMPTY);
    }

    private void write(SortKey user, @Nullable ByteString old, ByteBuffer filled) {
        ByteString next = UnsafeByteOperations.unsafeWrap(filled.flip());
        idsByUser.write(user, old, next);
        long account = filled.getLong(0);
        long growth = chargeOf(next);
        if (old != null && Ids.of(old).account() == account) {
            growth -= chargeOf(old);
        } else if (old != null) {
            quota.book(Ids.of(old).account(), -chargeOf(old));
        }
        if (growth != 0) {
            quota.book(account, growth);
        }
    }

    private static long chargeOf(ByteString stored) {
        return StorageQuota.chargedBytes(KEYS_BYTES + stored.size());
    }
}
