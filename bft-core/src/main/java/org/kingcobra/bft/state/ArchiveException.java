package org.kingcobra.bft.state;

import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Digest;

/**
 * An archive file is missing, damaged or unreadable. Other replicas may have it intact. So a replica that meets this in a
 * command stops without an answer, even if the service catches it.
 */
public final class ArchiveException extends RuntimeException {
    ArchiveException(Digest root, String problem, @Nullable Throwable cause) {
        super(
                "archive file " + root + " " + problem
                        + "; a replica fetches lost files from its peers, so restart it if it has stopped",
                cause);
    }
}
