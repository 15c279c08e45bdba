package org.kingcobra.bft.service;

import static java.util.Objects.requireNonNullElse;

import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.store.SortKey;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.ReplicatedCell;

/**
 * Writes the old entries of one map again, once a version with a migration or a new index is in force. It passes over the
 * keys in order, a bounded part in each clock reading. Each entry records the version that wrote it, so none is migrated twice.
 */
final class Backfill<K, V> {
    /**
     * The position of the pass.
     *
     * @param reached no entry is older than this version
     * @param target the version of the pass that the other fields describe
     * @param next the encoded key at which it continues; empty at the beginning
     * @param failures how often the entry there has failed
     * @param dueMicros the agreed time of the next attempt
     */
    private record Progress(int reached, int target, ByteString next, int failures, long dueMicros) {
        static Progress atStart(int reached, int target) {
            return new Progress(reached, target, ByteString.EMPTY, 0, 0);
        }
    }

    /** A rewrite may exceed the work of one command by this much. Otherwise a client could block it with one large entry. */
    private static final long OVERDRAFT_STEPS = 1 << 26;

    private final ServiceMap<K, V> map;
    private final TreeSet<Integer> versions = new TreeSet<>();
    private final ReplicatedCell<Progress> progress;

    Backfill(ServiceMap<K, V> map) {
        this.map = map;
        progress = map.state()
                .space()
                .cell("$backfill." + map.name(), RecordCodec.of(Progress.class), Progress.atStart(0, 0));
    }

    void runIn(int version) {
        versions.add(version);
    }

    /** Whether no entry is older than this version. */
    boolean hasReached(int version) {
        return progress.get().reached() >= version || map.size() == 0;
    }

    /** A newer version begins the pass again. */
    private Progress current() {
        int target = requireNonNullElse(versions.floor(map.state().versionFor(map.since())), 0);
        Progress stored = progress.get();
        return stored.target() == target ? stored : Progress.atStart(stored.reached(), target);
    }

    long nextDueMicros() {
        Progress current = current();
        return hasReached(current.target()) ? Long.MAX_VALUE : current.dueMicros();
    }

    /** Ends the pass, because no old entry is left. */
    void finish() {
        Progress current = current();
        if (current.reached() < current.target()) {
            progress.set(Progress.atStart(current.target(), current.target()));
        }
    }

    /** Continues until the budget ends. It waits at an entry that fails, because a new index must not lack that entry. */
    void advance(Ordered reading, Context context, BooleanSupplier hasBudget) {
        if (reading.agreedTimeMicros() < nextDueMicros() || !hasBudget.getAsBoolean()) {
            return;
        }
        Progress start = current();
        int failures = start.failures();
        Iterator<Map.Entry<SortKey, ByteString>> rest = map.storedFrom(SortKey.of(start.next()));
        while (rest.hasNext()) {
            Map.Entry<SortKey, ByteString> entry = rest.next();
            if (!hasBudget.getAsBoolean()) {
                pauseAt(entry.getKey(), 0, 0);
                return;
            }
            map.work().count(MapRange.ENTRY_STEPS);
            StoredValue<V> stored = map.parse(entry.getValue());
            if (stored.version() < start.target() && !rewrite(entry.getKey(), stored, reading, context)) {
                pauseAt(entry.getKey(), failures + 1, reading.agreedTimeMicros() + ServiceTimers.retryMicros(failures));
                return;
            }
            failures = 0;
        }
        finish();
    }

    private boolean rewrite(SortKey key, StoredValue<V> stored, Ordered reading, Context context) {
        Supplier<String> during =
                () -> "the backfill of " + map.name() + " at " + map.keyCodec().decode(key);
        Reply reply = context.attempt(reading, during, own -> {
            map.work().count(-OVERDRAFT_STEPS);
            try {
                map.rewrite(key, stored);
                return Reply.DONE;
            } catch (RefusedException e) { // No client would see the refusal, so it goes to the log.
                throw new IllegalStateException(
                        "a migration or an index has refused a stored value: mend that value", e);
            } finally {
                map.work().count(OVERDRAFT_STEPS);
            }
        });
        return reply.effective();
    }

    private void pauseAt(SortKey key, int failures, long dueMicros) {
        Progress current = current();
        progress.set(new Progress(current.reached(), current.target(), key.toByteString(), failures, dueMicros));
    }
}
