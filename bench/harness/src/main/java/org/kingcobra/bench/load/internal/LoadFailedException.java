package org.kingcobra.bench.load.internal;

import org.jspecify.annotations.Nullable;

/** The measured system refused, answered wrongly or did not answer, so there is no result. */
public final class LoadFailedException extends IllegalStateException {
    public LoadFailedException(String message) {
        super(message);
    }

    public LoadFailedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
