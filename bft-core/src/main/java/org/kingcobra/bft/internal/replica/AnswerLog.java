package org.kingcobra.bft.internal.replica;

import java.util.List;
import java.util.TreeMap;
import org.kingcobra.bft.Split;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.execution.UnfitServicesException;
import org.kingcobra.bft.internal.log.WriteBarrier;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.model.Digest;

/**
 * Logs the chain head and the work of each answered batch, and compares a replay with that log. So changed code never signs a second
 * answer.
 */
final class AnswerLog {
    private final WriteBarrier barrier;
    /** The answers of earlier runs that are not replayed yet, by sequence. */
    private final TreeMap<Long, LogRecord.Executed> earlier = new TreeMap<>();

    /** @param executed the sequence of the state that the replica starts with */
    AnswerLog(List<LogRecord> records, long executed, WriteBarrier barrier) {
        this.barrier = barrier;
        for (LogRecord entry : records) {
            if (entry instanceof LogRecord.Executed answered && answered.sequence() > executed) {
                earlier.put(answered.sequence(), answered);
            }
        }
    }

    boolean hasUnreplayed() {
        return !earlier.isEmpty();
    }

    /** The highest sequence that an earlier run has answered and this run has not, or 0. */
    long lastUnreplayed() {
        return earlier.isEmpty() ? 0 : earlier.lastKey();
    }

    /** The group's state has replaced this replica's, so its earlier answers bind it no longer. */
    void restored() {
        earlier.clear();
    }

    /**
     * Logs or compares a batch's answers, before they are sent. A record that began at another chain head is ignored.
     * It comes from a run that had diverged, and whose state was replaced since.
     *
     * @throws UnfitServicesException if an earlier run answered the same batch differently, or with other work
     */
    void add(Digest previousHead, Execution execution) {
        long sequence = execution.sequence();
        long steps = execution.steps();
        LogRecord.Executed before = earlier.remove(sequence);
        if (before == null || !before.previousHead().equals(previousHead)) {
            barrier.append(new LogRecord.Executed(sequence, previousHead, execution.chainHead(), steps));
        } else if (!before.chainHead().equals(execution.chainHead())) {
            throw new UnfitServicesException(
                    "its services answer batch " + sequence
                            + " differently than this replica did before: they have changed without a new version, or are not"
                            + " deterministic. Its files are kept: start the release that gave those answers. If there is none, or that release was wrong, follow "
                            + Split.PAGE,
                    /* lacksVersion= */ false);
        } else if (before.steps() != steps) {
            throw new UnfitServicesException(
                    "its services do " + steps + " steps of work in batch " + sequence + ", and did " + before.steps()
                            + " before. Work decides where a full batch ends, so other writes or range reads need a new"
                            + " version. Its files are kept: start the previous release, and put the change under a new version",
                    /* lacksVersion= */ false);
        }
    }
}
