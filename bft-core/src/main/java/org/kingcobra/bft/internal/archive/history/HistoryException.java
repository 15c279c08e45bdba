package org.kingcobra.bft.internal.archive.history;

import java.io.IOException;

/** A history is incomplete or altered, or the services do not reproduce it. The message names the batch, and says what to do. */
public class HistoryException extends IOException {
    private static final long serialVersionUID = 1;

    HistoryException(String message) {
        super(message);
    }
}
