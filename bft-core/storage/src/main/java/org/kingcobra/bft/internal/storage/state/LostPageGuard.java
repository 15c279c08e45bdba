package org.kingcobra.bft.internal.storage.state;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a failure of one replica's disk out of its answers. Services do not use this class.
 *
 * <p>A handler may catch a {@link LostPageException} and continue. Its replica would then sign a different answer than
 * the replicas with intact disks, and be convicted. So the guard remembers each failed read, and discards the result.
 */
public final class LostPageGuard {
    private @Nullable LostPageException failure;

    LostPageGuard() {}

    /** Reads from a stored page. A failure is remembered for {@link #run}. */
    public <T> T read(Supplier<T> read) {
        try {
            return read.get();
        } catch (LostPageException e) {
            failure = e;
            throw e;
        }
    }

    /**
     * Returns the result of an action only if all its reads succeeded. Catching a failed read does not hide it.
     *
     * @throws LostPageException otherwise
     */
    public <T> T run(Supplier<T> action) {
        failure = null;
        T result = action.get();
        if (failure != null) {
            throw failure;
        }
        return result;
    }
}
