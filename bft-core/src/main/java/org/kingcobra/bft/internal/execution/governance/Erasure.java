package org.kingcobra.bft.internal.execution.governance;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.session.ClientTable;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.internal.storage.store.KeyBounds;
import org.kingcobra.bft.internal.storage.store.RunMap;
import org.kingcobra.bft.internal.storage.store.SortKey;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * Removes from the state what services have removed or overwritten, on the authority's command. Each batch does a
 * bounded part. The disks follow at the next checkpoints, whose summaries name {@link #erasedAt}.
 */
public final class Erasure {
    /** Clients have this long to fetch the results that they still await. */
    private static final long GRACE_MICROS = 30_000_000;

    /** A replica deletes its last old segment at the third checkpoint, and has written that one by the fourth. */
    public static final int CHECKPOINTS = 4;

    private static final int BATCH_STEPS_MAX = 1 << 19;
    private static final int ENTRY_STEPS = 128;

    private enum Phase {
        IDLE,
        GRACE,
        REQUEST_IDS,
        MAPS,
        CHECKPOINTS
    }

    /** @param next the key of the request id at which it continues */
    private record Progress(Phase phase, long orderedAt, long graceEndMicros, ByteString next, long erasedAt) {
        Progress at(Phase later, ByteString key) {
            return new Progress(later, orderedAt, graceEndMicros, key, erasedAt);
        }
    }

    private final ReplicatedCell<Progress> progress;
    private final ClientTable clients;
    private final WorkMeter work;
    private final long checkpointInterval;

    public Erasure(StateSpace space, ClientTable clients, ExecutionLimits rules) {
        this.progress = space.cell(
                "erasure", RecordCodec.of(Progress.class), new Progress(Phase.IDLE, 0, 0, ByteString.EMPTY, 0));
        this.clients = clients;
        this.work = space.work();
        this.checkpointInterval = rules.checkpointInterval();
    }

    /** An erasure that is under way begins again. */
    public Reply order(Ordered command) {
        progress.set(new Progress(
                Phase.GRACE,
                command.sequence(),
                LongMath.saturatedAdd(command.agreedTimeMicros(), GRACE_MICROS),
                ByteString.EMPTY,
                erasedAt()));
        return Reply.DONE;
    }

    public boolean isUnderWay() {
        return progress.get().phase() != Phase.IDLE;
    }

    /** An idle group makes the batches for an erasure from clock readings. */
    public long nextDueMicros() {
        return isUnderWay() ? progress.get().graceEndMicros() : Long.MAX_VALUE;
    }

    /** The batch at which the last erasure had cleaned the state; 0 if there was none. */
    public long erasedAt() {
        return progress.get().erasedAt();
    }

    public boolean needsCheckpoints() {
        return progress.get().phase() == Phase.CHECKPOINTS;
    }

    /** Does the next part, after a batch and before its compaction. */
    public void advance(long sequence, long nowMicros, List<RunMap> maps) {
        Progress now = progress.get();
        if (now.phase() == Phase.GRACE && nowMicros >= now.graceEndMicros()) {
            clients.forgetResultsUpTo(now.orderedAt());
            progress.set(now.at(Phase.REQUEST_IDS, ByteString.EMPTY));
        } else if (now.phase() == Phase.REQUEST_IDS) {
            Optional<ByteString> next = maps.stream()
                    .filter(map -> map.redactor().isPresent())
                    .findFirst()
                    .flatMap(ids -> redact(ids, now.next(), nowMicros));
            progress.set(now.at(next.isPresent() ? Phase.REQUEST_IDS : Phase.MAPS, next.orElse(ByteString.EMPTY)));
            if (next.isEmpty()) {
                maps.forEach(RunMap::markStale);
            }
        } else if (now.phase() == Phase.MAPS && maps.stream().noneMatch(RunMap::isStale)) {
            progress.set(
                    new Progress(Phase.CHECKPOINTS, now.orderedAt(), now.graceEndMicros(), ByteString.EMPTY, sequence));
        } else if (needsCheckpoints() && sequence >= now.erasedAt() + CHECKPOINTS * checkpointInterval) {
            progress.set(now.at(Phase.IDLE, ByteString.EMPTY));
        }
    }

    /** Returns the key at which to continue. */
    private Optional<ByteString> redact(RunMap ids, ByteString from, long nowMicros) {
        Iterator<Map.Entry<SortKey, ByteString>> rest =
                ids.entries(KeyBounds.from(SortKey.of(from)), /* isReversed= */ false);
        long stepsBefore = work.stepsLeft();
        while (rest.hasNext()) {
            Map.Entry<SortKey, ByteString> entry = rest.next();
            work.count(ENTRY_STEPS);
            ids.redactor().orElseThrow().redact(entry.getKey(), entry.getValue(), nowMicros);
            if (stepsBefore - work.stepsLeft() >= BATCH_STEPS_MAX) {
                return Optional.of(entry.getKey().next().toByteString());
            }
        }
        return Optional.empty();
    }
}
