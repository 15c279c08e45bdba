package org.kingcobra.bft.service;

import static java.util.Objects.requireNonNullElse;

import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.DueWork;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.store.SortKey;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * Writes the old entries of one map again, once a version with a migration or a new index is active. It passes over the
 * keys in order, a bounded part in each clock reading. Each entry records the version that wrote it, so none is
 * migrated twice.
 */
final class Backfill<K, V> {
    /**
     * The position of the pass.
     *
     * @param reached the version of the last pass that has left out no entry
     * @param target the version under which the present pass runs
     * @param next the encoded key at which it continues; empty at the beginning and at the end
     * @param failedIn the version of the last pass, if that has left out an entry; otherwise 0
     */
    private record Progress(int reached, int target, ByteString next, int failedIn) {}

    /** A rewrite may exceed the work of one command by this much. Otherwise a client could hide a large entry from an index. */
    private static final long OVERDRAFT_STEPS = 1 << 26;

    private final ServiceMap<K, V> map;
    private final TreeSet<Integer> versions = new TreeSet<>();
    private final ReplicatedCell<Progress> progress;

    Backfill(ServiceMap<K, V> map) {
        this.map = map;
        progress = map.state()
                .space()
                .cell(
                        "$backfill." + map.name(),
                        RecordCodec.of(Progress.class),
                        new Progress(0, 0, ByteString.EMPTY, 0));
    }

    void runIn(int version) {
        versions.add(version);
    }

    /** Whether a pass has rewritten each entry that is older than this version. */
    boolean hasReached(int version) {
        return progress.get().reached() >= version || map.size() == 0;
    }

    /** Whether an entry may still await its rewrite. */
    boolean hasOldEntries() {
        return !hasReached(newestChange());
    }

    private int version() {
        return map.state().versionFor(map.since());
    }

    /** Entries that are older than this version need a rewrite. */
    private int newestChange() {
        return requireNonNullElse(versions.floor(version()), 0);
    }

    /** Only a new version can fix a function, so each one tries the failed entries again. */
    boolean isRunning() {
        return hasOldEntries() && !hasEndedWithFailures();
    }

    private boolean hasEndedWithFailures() {
        return progress.get().failedIn() == version() && progress.get().next().isEmpty();
    }

    /** A write replaces or removes this entry. If the pass has left it out, a new pass finds out whether it was the last such entry. */
    void onReplaced(SortKey key, StoredValue<V> old) {
        Progress now = progress.get();
        if (now.failedIn() == version()
                && old.version() < newestChange()
                && (now.next().isEmpty() || key.compareTo(SortKey.of(now.next())) < 0)) {
            progress.set(new Progress(now.reached(), version(), ByteString.EMPTY, 0));
        }
    }

    /** Ends the pass, because no old entry is left. */
    void finish() {
        if (progress.get().reached() < newestChange()) {
            end(0);
        }
    }

    private void end(int failedIn) {
        progress.set(
                failedIn == version()
                        ? new Progress(progress.get().reached(), version(), ByteString.EMPTY, failedIn)
                        : new Progress(version(), version(), ByteString.EMPTY, 0));
    }

    /** Continues until the budget ends. An entry that fails stays as it is, so that it blocks no other. */
    void advance(Ordered reading, Context context, BooleanSupplier hasBudget) {
        if (!isRunning() || !hasBudget.getAsBoolean()) {
            return;
        }
        Progress start = progress.get();
        int failedIn = start.failedIn();
        Iterator<Map.Entry<SortKey, ByteString>> rest =
                map.storedFrom(start.target() == version() ? SortKey.of(start.next()) : SortKey.EMPTY);
        while (rest.hasNext()) {
            Map.Entry<SortKey, ByteString> entry = rest.next();
            if (!hasBudget.getAsBoolean()) {
                progress.set(
                        new Progress(start.reached(), version(), entry.getKey().toByteString(), failedIn));
                return;
            }
            map.work().count(MapRange.ENTRY_STEPS);
            StoredValue<V> stored = map.parse(entry.getValue());
            if (stored.version() < newestChange() && !rewrite(entry.getKey(), stored, reading, context)) {
                map.work().count(EnvelopeWork.REFUSAL_STEPS);
                failedIn = version();
            }
        }
        end(failedIn);
    }

    private boolean rewrite(SortKey key, StoredValue<V> stored, Ordered reading, Context context) {
        Supplier<String> during =
                () -> "the backfill of " + map.name() + " at " + map.keyCodec().decode(key);
        Reply reply = context.attempt(reading, new DueWork.Migration(map.name()), during, own -> {
            map.work().count(-OVERDRAFT_STEPS);
            try {
                map.rewrite(key, stored);
                return Reply.DONE;
            } catch (RefusedException e) { // No client would see the refusal, so it goes to the log.
                throw new IllegalStateException(
                        "a migration or an index has refused a stored value: fix that value", e);
            } finally {
                map.work().count(OVERDRAFT_STEPS);
            }
        });
        return reply.effective();
    }
}
