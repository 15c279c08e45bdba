package org.kingcobra.bft.internal.store;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;

/** The stored bytes that each client is charged for, and their sum. Keys cost nothing, so the accounts lie on disk too. */
public final class Accounts {
    /** Most bookings change a buffered entry, which costs less than the journal would count. */
    private static final int BOOKING_STEPS = 32;

    private final WorkMeter work;
    private final RunMap bytesByAccount;
    private final ReplicatedCell<Long> totalBytes;

    /** @param prefix begins the names of its collections */
    public Accounts(StateSpace space, String prefix) {
        work = space.work();
        bytesByAccount = RunMap.in(space, prefix + "accounts");
        totalBytes = space.cell(prefix + "bytes", Codec.LONG, 0L);
    }

    /** The account of a client: the first 64 bits of its public key. */
    public static long of(ClientId client) {
        return client.key().asReadOnlyByteBuffer().getLong();
    }

    public long totalBytes() {
        return totalBytes.get();
    }

    public long heldBy(long account) {
        return numberOf(bytesByAccount.get(SortKey.of(account)));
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
