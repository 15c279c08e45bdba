package org.kingcobra.bft.internal.storage.log;

/** When the log's records reach the disk. */
public enum LogMode {
    /** A vote waits until its record is synced. */
    DURABLE,
    /** Records are written, but no vote waits for them. */
    ASYNC,
    /** No record is written. */
    MEMORY
}
