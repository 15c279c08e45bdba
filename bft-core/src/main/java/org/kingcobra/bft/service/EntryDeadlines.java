package org.kingcobra.bft.service;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.internal.storage.store.SortKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * The timers that belong to the map entries of one service. The record of a timer that has fired stays until the next write of its
 * entry, so there is at most one record for each entry.
 */
final class EntryDeadlines {
    /** The steps to hash the key of an entry, beside those for its bytes. */
    private static final int HASH_STEPS = 32;

    private final ServiceTimers timers;
    private final WorkMeter work;
    /** A key may have the greatest length already, so a digest stands for it and for its map. */
    private final ServiceMap<Digest, TimerId> byEntry;

    EntryDeadlines(ServiceState state, ServiceTimers timers) {
        this.timers = timers;
        work = state.space().work();
        byEntry = new ServiceMap<>(
                state,
                "$entry-deadlines",
                Mount.FIRST_VERSION,
                RecordCodec.of(Digest.class),
                RecordCodec.of(TimerId.class));
    }

    private Digest entry(String map, SortKey key) {
        work.spend((long) HASH_STEPS + key.size() / ServiceState.BYTES_PER_STEP);
        return Digest.hasher()
                .addSized(ByteString.copyFromUtf8(map))
                .add(key.toByteString())
                .digest();
    }

    /** The timer of an entry, unless it has finished or was cancelled. */
    Optional<TimerId> pending(String map, SortKey key) {
        return byEntry.size() == 0
                ? Optional.empty()
                : byEntry.get(entry(map, key))
                        .filter(timer -> timers.dueMicros(timer).isPresent());
    }

    /** Follows a write of an entry. It costs nothing while the service has no deadline. */
    void replace(String map, SortKey key, Optional<TimerId> next) {
        if (byEntry.size() == 0 && next.isEmpty()) {
            return;
        }
        Digest entry = entry(map, key);
        Optional<TimerId> last = byEntry.get(entry);
        if (!last.equals(next)) {
            last.ifPresent(timers::cancel);
            next.ifPresentOrElse(timer -> bind(entry, timer), () -> byEntry.remove(entry));
        }
    }

    /** The entry is written already, and a handler may catch a refusal, so no quota refuses this. */
    private void bind(Digest entry, TimerId timer) {
        Optional<WorkMeter.Payer> payer = work.payer();
        payer.ifPresent(before -> work.chargeTo(WorkMeter.Payer.ofSettlement(before.client())));
        try {
            byEntry.put(entry, timer);
        } finally {
            payer.ifPresent(work::chargeTo);
        }
    }

    void cancel(TimerId timer) {
        timers.cancel(timer);
    }
}
