package org.kingcobra.bft.service;

import static java.util.Objects.requireNonNull;

import java.util.TreeMap;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;
import org.kingcobra.bft.state.WorkMeter.Payer;

/**
 * Charges the lasting bytes of one service to clients. A client may hold as many bytes as remain free. So k greedy keys
 * leave about 1/(k+1) of the capacity if they grow together. This is the dynamic threshold of Choudhury and Hahne
 * (IEEE/ACM Transactions on Networking 6(2), 1998).
 */
final class StorageQuota {
    /** The account of entries that the constructor or the group itself has written. */
    static final long GROUP = 0;

    /** The heap that an entry takes beside its encoding. */
    private static final int ENTRY_BYTES = 192;
    /** Sizes are rounded up to this, so most updates of an entry leave the accounts alone. */
    private static final int GRAIN_BYTES = 32;
    /** The few accounts stay in the cache, so updating them costs less than the journal would count. */
    private static final int BOOKING_STEPS = 32;

    private final WorkMeter work;
    private final ReplicatedMap<Long, Long> bytesByAccount;
    private final ReplicatedCell<Long> totalBytes;
    private final TreeMap<Integer, Long> capacityByVersion = new TreeMap<>();

    StorageQuota(StateSpace space) {
        work = space.work();
        bytesByAccount = space.map("$accounts", Codec.LONG, Codec.LONG);
        totalBytes = space.cell("$bytes", Codec.LONG, 0L);
        capacityByVersion.put(Mount.FIRST_VERSION, Definition.DEFAULT_CAPACITY_BYTES);
    }

    void setCapacity(int since, long bytes) {
        capacityByVersion.put(since, bytes);
    }

    /** The charge for an entry of this encoded size. */
    static int chargedBytes(int encodedBytes) {
        return ENTRY_BYTES + (encodedBytes + GRAIN_BYTES - 1) / GRAIN_BYTES * GRAIN_BYTES;
    }

    /** The account of the current client: the first 64 bits of its public key. */
    long account() {
        return work.payer()
                .map(payer -> payer.client().key().asReadOnlyByteBuffer().getLong())
                .orElse(GROUP);
    }

    /** Refuses the command if an account may not take an entry's new size instead of its old one. Changes nothing. */
    void require(long account, long accountGrowth, long totalGrowth, int version) {
        if (!work.payer().map(Payer::hasQuota).orElse(false)) {
            return;
        }
        long held = bytesByAccount.getOrDefault(account, 0L) + accountGrowth;
        long free = requireNonNull(capacityByVersion.floorEntry(version)).getValue() - totalBytes.get() - totalGrowth;
        if (held > free) {
            throw new RefusedException(
                    CoreStatus.STORAGE_QUOTA_EXHAUSTED,
                    "this client would hold " + held + " bytes, with " + Math.max(0, free)
                            + " left free: remove entries, or raise the service's capacity in a new version");
        }
    }

    /** Adds bytes to an account, or gives them back if they are negative. */
    void book(long account, long bytes) {
        long stepsBefore = work.stepsLeft();
        long held = bytesByAccount.getOrDefault(account, 0L) + bytes;
        if (held == 0) {
            bytesByAccount.remove(account);
        } else {
            bytesByAccount.put(account, held);
        }
        totalBytes.set(totalBytes.get() + bytes);
        work.count(BOOKING_STEPS - (stepsBefore - work.stepsLeft()));
    }
}
