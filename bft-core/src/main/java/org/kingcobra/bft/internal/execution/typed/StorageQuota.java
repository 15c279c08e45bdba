package org.kingcobra.bft.internal.execution.typed;

import static java.util.Objects.requireNonNull;

import java.util.TreeMap;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.state.StorageBudget;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.internal.storage.state.WorkMeter.Payer;
import org.kingcobra.bft.internal.storage.store.StorageUsage;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.ClientId;

/**
 * Charges the lasting bytes of one service to accounts. An account may hold as many bytes as remain free. This is the dynamic
 * threshold of Choudhury and Hahne (IEEE/ACM Transactions on Networking 6(2), 1998). Timers and migrations can use up the free
 * bytes, so a party may always hold its {@link StorageBudget#shareBytes share}.
 */
public final class StorageQuota {
    /** The account of entries that the constructor or the group itself has written. */
    public static final long GROUP = 0;

    /** An entry takes this much beside its key and value: its lengths, its account and its share of the index. */
    private static final int ENTRY_BYTES = 32;
    /** Sizes are rounded up to this, so most updates of an entry leave the accounts alone. */
    private static final int GRAIN_BYTES = 32;

    /** Only the group's limit binds such a service. {@link Long#MAX_VALUE} would exempt it from that too. */
    private static final long UNDECLARED_BYTES = Long.MAX_VALUE - 1;

    private final WorkMeter work;
    private final StorageUsage accounts;
    private final StorageBudget group;

    private final TreeMap<Integer, Long> capacityByVersion = new TreeMap<>();

    public StorageQuota(StateSpace space) {
        work = space.work();
        accounts = new StorageUsage(space, "$");
        group = space.journal().storage();
        group.register(space, "", accounts::totalBytes, () -> capacityIn(space.version()), accounts::heldBy);
        capacityByVersion.put(Mount.FIRST_VERSION, UNDECLARED_BYTES);
    }

    /** Takes over the accounts of a recovered group. */
    public void takeOver(StorageQuota old) {
        accounts.takeOver(old.accounts);
    }

    public long heldBy(ClientId account) {
        return accounts.heldBy(account);
    }

    public void setCapacity(int since, long bytes) {
        capacityByVersion.put(since, bytes);
    }

    private long capacityIn(int version) {
        return requireNonNull(capacityByVersion.floorEntry(version)).getValue();
    }

    /** The charge for an entry of this encoded size. */
    public static int chargedBytes(int encodedBytes) {
        return ENTRY_BYTES + (encodedBytes + GRAIN_BYTES - 1) / GRAIN_BYTES * GRAIN_BYTES;
    }

    /** The account of the current client, in its stored form. */
    public long account() {
        return work.payer()
                .map(payer -> StorageUsage.of(group.accounts().of(payer.client())))
                .orElse(GROUP);
    }

    /** Refuses the command if its account may not take an entry's new size instead of its old one. Changes nothing. */
    public void require(long accountGrowth, long totalGrowth, int version) {
        if (work.payer().map(Payer::hasQuota).orElse(false) && capacityIn(version) != Long.MAX_VALUE) {
            require(group.accounts().of(work.payer().orElseThrow().client()), accountGrowth, totalGrowth, version);
        }
    }

    /** The same for an account that need not be the current client's. */
    public void require(ClientId account, long accountGrowth, long totalGrowth, int version) {
        long held = accounts.heldBy(account) + accountGrowth;
        long freeInService = capacityIn(version) - accounts.totalBytes() - totalGrowth;
        long free = Math.min(freeInService, group.freeBytes(accounts.totalBytes()) - totalGrowth);
        if (held > free && held > group.shareBytes(account, capacityIn(version))) {
            throw new RefusedException(
                    CoreStatus.STORAGE_QUOTA_EXHAUSTED,
                    (account.isKeyless() ? CoreReason.PARTY_STORAGE_FULL : CoreReason.CLIENT_STORAGE_FULL)
                                    .with(held, Math.max(0, free))
                            + ": "
                            + (free == freeInService
                                            ? CoreReason.SERVICE_CAPACITY_REACHED
                                            : CoreReason.GROUP_CAPACITY_REACHED)
                                    .with());
        }
    }

    /** Whether the current client would exceed its quota if the capacity were a quarter smaller. */
    public boolean exceedsSoftLimit(int version) {
        long capacity = capacityIn(version);
        if (work.payer().isEmpty() || capacity == Long.MAX_VALUE) {
            return false;
        }
        ClientId account = group.accounts().of(work.payer().orElseThrow().client());
        long held = accounts.heldBy(account);
        long total = accounts.totalBytes();
        long free = Math.min(capacity - total, group.freeBytes(total));
        return held > softPart(total + free) - total && held > softPart(group.shareBytes(account, capacity));
    }

    private static long softPart(long bytes) {
        return bytes - bytes / 4;
    }

    /** Adds bytes to an account, or gives them back if they are negative. */
    public void book(long account, long bytes) {
        accounts.book(account, bytes);
    }
}
