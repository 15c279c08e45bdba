package org.kingcobra.bft.internal.storage.store;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.model.ClientId;

/** The stored bytes that each account is charged for, and their sum. Keys cost nothing, so the accounts lie on disk too. */
public final class StorageUsage {
    /** Most bookings change a buffered entry, which costs less than the journal would count. */
    private static final int BOOKING_STEPS = 32;

    private final WorkMeter work;
    private final RunMap bytesByAccount;
    private final ReplicatedCell<Long> totalBytes;

    /** @param prefix begins the names of its collections */
    public StorageUsage(StateSpace space, String prefix) {
        work = space.work();
        bytesByAccount = RunMap.in(space, prefix + "accounts");
        totalBytes = space.cell(prefix + "bytes", Codec.LONG, 0L);
    }

    /** The stored form of an account, which is its first 64 bits. */
    public static long of(ClientId account) {
        return account.key().asReadOnlyByteBuffer().getLong();
    }

    public void takeOver(StorageUsage old) {
        bytesByAccount.takeOver(old.bytesByAccount);
        totalBytes.set(old.totalBytes());
    }

    public long totalBytes() {
        return totalBytes.get();
    }

    public long heldBy(ClientId account) {
        return numberOf(bytesByAccount.get(SortKey.of(of(account))));
    }

    private static long numberOf(@Nullable ByteString stored) {
        return stored == null ? 0 : SortKey.of(stored).toLong();
    }

    /** Adds bytes to an account, or gives them back if they are negative. */
    public void book(long account, long bytes) {
        SortKey key = SortKey.of(account);
        ByteString old = bytesByAccount.get(key);
        long held = numberOf(old) + bytes;
        long stepsBefore = work.stepsLeft();
        bytesByAccount.write(key, old, held == 0 ? null : SortKey.of(held).toByteString());
        totalBytes.set(totalBytes.get() + bytes);
        work.count(BOOKING_STEPS - (stepsBefore - work.stepsLeft()));
    }
}
