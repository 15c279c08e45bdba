package org.kingcobra.bft.internal.node.replica;

import com.google.common.collect.Maps;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.execution.breaker.OpenBreakers;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.storage.log.WriteBarrier;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.ServiceStatus;
import org.kingcobra.bft.status.Split;

/**
 * Detects changed service code that would produce different results when the log is replayed.
 *
 * <p>A restarting replica re-executes the batches since its last checkpoint. With changed code, it could sign replies
 * that contradict its earlier ones, or store values that its clients never saw. This class therefore logs each batch's
 * hash chain head, metered work and write checksums, and aborts a replay that does not match them.
 */
final class ReplayDivergenceCheck {
    private final WriteBarrier barrier;
    /** The answers of earlier runs that are not replayed yet, by sequence. */
    private final TreeMap<Long, LogRecord.Executed> earlier = new TreeMap<>();

    private long lastCodeDependent;
    private long writesSinceCheckpoint;

    /** @param executed the sequence of the state that the replica starts with */
    ReplayDivergenceCheck(List<LogRecord> records, long executed, WriteBarrier barrier) {
        this.barrier = barrier;
        for (LogRecord entry : records) {
            if (entry instanceof LogRecord.Executed answered && answered.sequence() > executed) {
                earlier.put(answered.sequence(), answered);
            }
        }
        earlier.values().removeIf(LogRecord.Executed::isRetraction);
    }

    void checkpointed() {
        writesSinceCheckpoint = 0;
    }

    /** The sum of the checksums since the last checkpoint. A backup records it, because a recovery replays those batches too. */
    long writesSinceCheckpoint() {
        return writesSinceCheckpoint;
    }

    boolean hasUnreplayed() {
        return !earlier.isEmpty();
    }

    /** Whether an earlier run has answered a batch after this chain head, which also covers the batch's circuit breakers. */
    boolean hasAnswered(long sequence, Digest previousHead) {
        LogRecord.Executed before = earlier.get(sequence);
        return before != null && before.previousHead().equals(previousHead);
    }

    /** The highest sequence that an earlier run has answered and this run has not, or 0. */
    long lastUnreplayed() {
        return earlier.isEmpty() ? 0 : earlier.lastKey();
    }

    /** The last batch of this run that another release might execute differently, or 0. */
    long lastCodeDependent() {
        return lastCodeDependent;
    }

    /**
     * The group's state replaces this replica's, so the results that it has computed after that state no longer bind it.
     * They may have the right chain heads and the wrong writes, so they are retracted in the log too.
     */
    void restored(long sequence, long lastAnswered) {
        earlier.clear();
        checkpointed();
        for (long later = sequence + 1; later <= lastAnswered; later++) {
            barrier.append(LogRecord.Executed.retraction(later));
        }
    }

    /**
     * Logs or compares a batch's answers, before they are sent. A record that began at another chain head is ignored.
     * It comes from a run that had diverged, or that did not know a circuit breaker yet.
     *
     * @throws IncompatibleServicesException if an earlier run answered the same batch differently, or with other writes
     *     or work
     */
    void add(Digest headBefore, BatchOutcome execution, Supplier<List<ServiceStatus>> services) {
        Digest previousHead = OpenBreakers.chain(headBefore, execution.breakers());
        long sequence = execution.sequence();
        List<Long> checksums = List.copyOf(execution.checksums().values());
        LogRecord.Executed now =
                new LogRecord.Executed(sequence, previousHead, execution.chainHead(), execution.steps(), checksums);
        LogRecord.Executed before = earlier.remove(sequence);
        if (before == null || !before.previousHead().equals(previousHead)) {
            barrier.append(now);
        } else if (!before.equals(now)) {
            throw new IncompatibleServicesException(
                    "this release does not reproduce earlier results: in the replay of batch " + sequence
                            + ", its services " + difference(before, execution)
                            + ". They have changed without a new version, or are not deterministic. Its files are"
                            + " kept. Keep the old handler, and declare the new one under the next version, with "
                            + nextVersions(services.get())
                            + ". For an embedded group you can instead start the release that ran last, stop it"
                            + " cleanly, and then start this one. After a change of the Java release, do that on the"
                            + " previous Java. See docs/how-to/release-a-change.md. If the release"
                            + " that ran last fails in the same way, see " + Split.PAGE,
                    /* lacksVersion= */ false);
        }
        writesSinceCheckpoint += LogRecord.Executed.sumOf(checksums);
        lastCodeDependent = checksums.isEmpty() ? lastCodeDependent : sequence;
    }

    private static String difference(LogRecord.Executed before, BatchOutcome now) {
        Set<String> differing = Maps.filterValues(
                        now.checksums(), checksum -> !before.checksums().contains(checksum))
                .keySet();
        String requests =
                differing.isEmpty() ? String.join(" or ", now.checksums().keySet()) : String.join(" and ", differing);
        if (!before.chainHead().equals(now.chainHead())) {
            return "return different answers or events than before for " + requests;
        }
        return differing.isEmpty() && before.steps() != now.steps()
                ? "do " + now.steps() + " steps of work instead of " + before.steps() + " for " + requests
                : "store different values than before for " + requests;
    }

    private static String nextVersions(List<ServiceStatus> services) {
        List<String> upgraded = services.stream()
                .filter(service -> service.activeVersion() > 1)
                .map(service -> "service.since(" + (service.activeVersion() + 1) + ") in " + service.name())
                .toList();
        return upgraded.isEmpty()
                ? "service.since(2)"
                : String.join(", ", upgraded) + ", or since(2) in any other service";
    }
}
