package org.kingcobra.bft.internal.archive.backup;

import org.kingcobra.bft.internal.execution.BatchExecutor;

/**
 * Keeps one replay of stored batches on the Java release that the group has run them on.
 *
 * <p>A replay that begins on another release is a mistake. One that reaches a change of the release is correct so far, and
 * the new release can continue from the checkpoint at which it has stopped.
 */
public final class ReplayJavaCheck {
    private final int own = Runtime.version().feature();
    private long needed;
    private long sequence;
    private boolean hasFitted;

    /** Whether this JVM may execute the next batch. Call it before every batch. */
    public boolean allowsNextBatch(BatchExecutor executor, int checkpointInterval) {
        needed = executor.activeJavaRelease(checkpointInterval);
        sequence = executor.sequence();
        hasFitted |= needed == own;
        return needed == 0 || needed == own;
    }

    /** After a refusal: whether the replay has reached a change from this JVM's release to another. */
    public boolean isAtChange() {
        return hasFitted;
    }

    /** After a refusal: the feature release of the next batch. */
    public long needed() {
        return needed;
    }

    /** After a refusal: the last batch that was executed. */
    public long sequence() {
        return sequence;
    }

    /** After a refusal: the reason. It says what to do, unless the replay {@link #isAtChange}. */
    public String reason() {
        return hasFitted
                ? "the group has changed from Java " + own + " to Java " + needed + " after batch " + sequence
                : "after batch " + sequence + ", the group's services run only on Java " + needed
                        + ", but this is Java " + own + ": run this again with Java " + needed;
    }
}
