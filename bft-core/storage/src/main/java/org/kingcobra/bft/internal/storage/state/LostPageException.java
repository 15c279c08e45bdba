package org.kingcobra.bft.internal.storage.state;

import org.jspecify.annotations.Nullable;

/**
 * A stored page is missing, damaged or unreadable. Other replicas may have it intact. So a replica that meets this in a
 * command gives no answer, even if the service catches it. It starts again from its log, and fetches the page.
 */
public final class LostPageException extends RuntimeException {
    /** For a {@link PageStore}: the message names the page and its file. */
    public LostPageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
