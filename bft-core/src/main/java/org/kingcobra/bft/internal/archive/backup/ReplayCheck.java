package org.kingcobra.bft.internal.archive.backup;

import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.governance.Platform;
import org.kingcobra.bft.internal.storage.Release;

/**
 * Keeps one replay of stored batches on the releases of KingCobra and Java that the group has run them on.
 *
 * <p>A replay that begins on another release is a mistake. One that reaches a change of a release is correct so far, and
 * the new release can continue from the checkpoint at which it has stopped.
 */
public final class ReplayCheck {
    private final Platform own = Platform.own();
    private Platform needed = own;
    private long sequence;
    private boolean hasFitted;

    /** Whether this process may execute the next batch. Call it before every batch. */
    public boolean allowsNextBatch(BatchExecutor executor) {
        return allows(executor.nextPlatform(), executor.state().sequence());
    }

    /** As {@link #allowsNextBatch}, where not the state but another source knows the release of KingCobra that has run next. */
    public boolean allowsRelease(long release, GroupState state) {
        return allows(new Platform(release, 0), state.sequence());
    }

    private boolean allows(Platform next, long after) {
        needed = next;
        sequence = after;
        hasFitted |= own.equals(next);
        return own.runs(next);
    }

    /** After a refusal: whether the replay has reached a change from this process's releases to others. */
    public boolean isAtChange() {
        return needsOtherKingCobra() ? needed.release() > own.release() : hasFitted;
    }

    /** After a refusal: whether the release of KingCobra differs. Otherwise that of Java does. */
    public boolean needsOtherKingCobra() {
        return needed.release() != own.release();
    }

    /** After a refusal: what the next batch needs, such as "Java 25". */
    public String needed() {
        return nameIn(needed);
    }

    private String nameIn(Platform platform) {
        return needsOtherKingCobra() ? Release.describe(platform.release()) : "Java " + platform.java();
    }

    /** After a refusal: the last batch that was executed. */
    public long sequence() {
        return sequence;
    }

    /** After a refusal: the page with the steps. */
    public String page() {
        return Release.PAGE;
    }

    /** After a refusal: the reason. It says what to do, unless the replay {@link #isAtChange}. */
    public String reason() {
        return isAtChange()
                ? "the group has changed from " + nameIn(own) + " to " + needed() + " after batch " + sequence
                : "after batch " + sequence + ", the group's services run only on " + needed() + ", but this is "
                        + nameIn(own) + ": run this again with " + needed();
    }
}
