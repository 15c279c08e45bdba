package org.kingcobra.bft.internal.storage.log;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.order.Effect;

/**
 * Enforces the write-ahead rule: a replica sends a message only after the log records that precede it are on disk.
 *
 * <p>The barrier queues the protocol's effects, and releases them in order once a sync that started after those records
 * has completed. See rule 10 in {@code docs/internals/protocol.md}.
 *
 * <p>If the disk is full, the record and all later effects wait, and the caller must stop passing events to the
 * replica. The replica thus stops voting rather than sending a vote that it could forget.
 *
 * <p>The files found at startup are also synced before any effect is released. After a process crash, data can be
 * readable from the operating system's cache without being on disk.
 */
public final class WriteBarrier {
    private final ReplicaLog log;
    private final LogMode mode;
    /** The pending writes. Each returns whether it succeeded. */
    private final ArrayDeque<BooleanSupplier> unwritten = new ArrayDeque<>();

    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private OptionalLong ready = OptionalLong.empty();
    private long needed = -1;
    private long asked = -1;

    /** An effect and the writes that must be on disk before it. */
    private record Held(long needs, Effect effect) {}

    /** @param log of a replica that was {@link FirstBoot#start started} */
    public WriteBarrier(ReplicaLog log, LogMode mode) {
        this.log = log;
        this.mode = mode;
        becomeReady();
    }

    /**
     * Takes the effects of a step, and returns those that may run now, in order. Records are written, and not returned.
     */
    public List<Effect> offer(List<Effect> effects) {
        effects.forEach(effect -> unwritten.add(() -> write(effect)));
        return proceed();
    }

    /**
     * Writes a transferred state. The log lacks the records that led to it, so all later effects wait for it as for a
     * record.
     */
    public void takeOver(RecoveryResult.Snapshot state) {
        unwritten.add(() -> write(state));
        writeOut();
    }

    /** Writes a record for which nothing waits, after those that were offered so far. */
    public void append(LogRecord entry) {
        unwritten.add(() -> write(new Effect.Append(entry)));
        writeOut();
    }

    /** Whether votes wait for their sync. Otherwise the log is synced in the background, or not at all. */
    public boolean holdsVotes() {
        return mode == LogMode.DURABLE;
    }

    /** Whether the first sync is still to be confirmed. Until then no effect leaves. */
    public boolean isStarting() {
        return ready.isEmpty() || log.synced() < ready.getAsLong();
    }

    /** Whether a record found no space. The replica must then get no event until {@link #retry()} succeeds. */
    public boolean isStuck() {
        return !unwritten.isEmpty();
    }

    /** Repeats the writes that found no space. */
    public List<Effect> retry() {
        return proceed();
    }

    /** Whether all records are on disk and all effects are released, so that a crash loses nothing. */
    public boolean isAtRest() {
        return unwritten.isEmpty() && held.isEmpty() && log.synced() >= log.writes();
    }

    /** The position after all records so far, for {@link #isOnDisk}. It is empty while a record waits for space. */
    public OptionalLong position() {
        return isStuck() ? OptionalLong.empty() : OptionalLong.of(log.writes());
    }

    /** Whether all records before a position are on disk. Later ones need not be. */
    public boolean isOnDisk(long position) {
        return !isStarting() && log.synced() >= position;
    }

    /** Whether an effect or a snapshot waits for a sync that has not begun. */
    public boolean needsSync() {
        long wanted = isStarting() || log.awaitsSlice() ? log.writes() : needed;
        return asked < wanted && log.synced() < wanted;
    }

    /**
     * Whether unsynced writes exist, although nothing may wait for them. The shell syncs them when it is idle, or
     * periodically in ASYNC mode.
     */
    public boolean wantsSync() {
        return log.wantsSync();
    }

    /** Notes that a sync begins. Pass the result to {@link #synced}. */
    public long beginSync() {
        asked = log.beginSync();
        return asked;
    }

    /**
     * Confirms the sync for which {@link #beginSync} returned this position. Returns the effects that waited for it.
     */
    public List<Effect> synced(long position) {
        check(position <= asked, "sync %s confirmed, %s asked for", position, asked);
        log.synced(position);
        becomeReady();
        return proceed();
    }

    /** When the deletions of the start are done, all writes so far must be synced before the first effect. */
    private void becomeReady() {
        if (ready.isEmpty() && !log.hasDeletions()) {
            ready = OptionalLong.of(log.writes());
        }
    }

    private void writeOut() {
        while (!unwritten.isEmpty() && unwritten.element().getAsBoolean()) {
            unwritten.remove();
        }
    }

    private List<Effect> proceed() {
        writeOut();
        List<Effect> released = new ArrayList<>();
        while (!held.isEmpty() && mayLeave(held.element())) {
            released.add(held.remove().effect());
        }
        return released;
    }

    private boolean write(Effect effect) {
        if (!(effect instanceof Effect.Append append)) {
            hold(effect);
            return true;
        }
        if (mode == LogMode.MEMORY) {
            return true;
        }
        boolean isWritten = log.append(append.entry()) == Storage.Outcome.WRITTEN;
        if (isWritten && mode == LogMode.DURABLE && append.entry().isAwaited()) {
            needed = log.writes();
        }
        return isWritten;
    }

    private boolean write(RecoveryResult.Snapshot state) {
        if (mode == LogMode.MEMORY) {
            return true;
        }
        boolean isWritten = log.checkpoint(state) == Storage.Outcome.WRITTEN;
        if (isWritten && mode == LogMode.DURABLE) {
            needed = log.writes();
        }
        return isWritten;
    }

    private void hold(Effect effect) {
        if (mode == LogMode.DURABLE && effect.vouchesForDecisions()) {
            needed = log.writes();
        }
        held.add(new Held(needed, effect));
    }

    private boolean mayLeave(Held effect) {
        return ready.isPresent() && log.synced() >= Math.max(ready.getAsLong(), effect.needs());
    }
}
