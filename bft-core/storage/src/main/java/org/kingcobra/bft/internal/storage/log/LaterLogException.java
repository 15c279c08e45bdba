package org.kingcobra.bft.internal.storage.log;

/** Thrown when a later release has written the log. No file was changed. */
public final class LaterLogException extends RuntimeException {
    LaterLogException(long writer, long own) {
        super(LogSalvage.refusalOfLaterLog(writer, own));
    }
}
