package org.kingcobra.bft.state;

import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Digest;

/**
 * A tile file or a stored page is missing, damaged or unreadable. Other replicas may have it intact. So a replica that meets this in a
 * command gives no answer, even if the service catches it. It starts again from its log, and fetches the file.
 */
public final class TileException extends RuntimeException {
    TileException(Digest root, String problem, @Nullable Throwable cause) {
        super(
                "tile file " + root + " " + problem + "; a replica fetches lost files from its peers; check its disk",
                cause);
    }

    /** For a {@link PageStore}: the message names the page and its file. */
    public TileException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
