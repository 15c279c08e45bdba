package org.kingcobra.bft.internal.execution.governance;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;

/**
 * The bytes that all services may store together. The group's rules give the first value.
 *
 * <p><b>Problem.</b> A replica stops when the state outgrows its heap, so the limit must not exceed what the voters can
 * hold. Heaps differ between hosts, but all replicas must decide alike. So each replica announces what it can hold.
 *
 * <p><b>Rule.</b> The limit grows if a quorum of voters has announced enough, and no voter has announced less. A quorum
 * alone would not do, because its faulty members could then stop f correct voters. A faulty voter can delay a raise only
 * until it is convicted, replaced, or suspended with its party.
 *
 * <p>The limit never shrinks, because that would drop retained events.
 */
public final class StorageLimit {
    private final ExecutionLimits initial;
    private final Configurations configurations;
    private final Predicate<ClientId> isDistrusted;

    /** 0 until the first raise. */
    private final ReplicatedCell<Long> raisedBytes;

    private final ReplicatedMap<ClientId, Long> storableMebibytes;

    /** @param isDistrusted whether a replica's key is convicted or suspended */
    public StorageLimit(
            StateSpace space,
            ExecutionLimits initial,
            Configurations configurations,
            Predicate<ClientId> isDistrusted) {
        this.initial = initial;
        this.configurations = configurations;
        this.isDistrusted = isDistrusted;
        raisedBytes = space.cell("storage-limit", Codec.LONG, 0L);
        storableMebibytes = space.map("storable", Codec.CLIENT, Codec.LONG);
    }

    /** The current limit; {@link Long#MAX_VALUE} in a group that has none. */
    public long bytesMax() {
        return Math.max(initial.storedBytesMax(), raisedBytes.get());
    }

    /** The group's rules with the current limit. */
    public ExecutionLimits limits() {
        return initial.withStoredBytesMax(bytesMax());
    }

    /** The highest limit that a replica has announced it can hold; 0 if it has announced none. */
    public long storableMebibytes(ClientId replica) {
        return storableMebibytes.view().getOrDefault(replica, 0L);
    }

    /** Records a replica's announcement, and forgets those of former replicas. */
    public void announce(ClientId replica, long mebibytes) {
        Configuration newest = configurations.chain().newest();
        List.copyOf(storableMebibytes.view().keySet()).stream()
                .filter(key -> key.equals(replica) || newest.replicaIdOf(key) < 0)
                .forEach(storableMebibytes::remove);
        if (mebibytes > 0) {
            storableMebibytes.put(replica, mebibytes);
        }
    }

    /** Throws a {@link RefusedException} unless the limit may take this value now. */
    public void check(long mebibytes) {
        long current = bytesMax() >> 20;
        RefusedException.unless(
                mebibytes >= current, CoreStatus.MALFORMED_COMMAND, CoreReason.STORAGE_LIMIT_LOWERED.with(current));
        Configuration newest = configurations.chain().newest();
        List<Integer> lacking = newest.voters().stream()
                .filter(voter -> storableMebibytes(newest.key(voter).orElseThrow()) < mebibytes)
                .toList();
        boolean isHeld = newest.size().n() - lacking.size() >= newest.size().quorum()
                && lacking.stream()
                        .map(newest::key)
                        .flatMap(Optional::stream)
                        .allMatch(key -> storableMebibytes(key) == 0 || isDistrusted.test(key));
        if (!isHeld && mebibytes > current) {
            long heapBytes = initial.withStoredBytesMax(mebibytes << 20).heapBytes();
            throw new RefusedException(
                    CoreStatus.REFUSED,
                    CoreReason.HEAP_TOO_SMALL.with(mebibytes, Math.ceilDiv(heapBytes, 1 << 20), lacking.toString()));
        }
    }

    /** Raises the limit, or throws as {@link #check} does. */
    public void raiseTo(long mebibytes) {
        check(mebibytes);
        raisedBytes.set(mebibytes << 20);
    }
}
