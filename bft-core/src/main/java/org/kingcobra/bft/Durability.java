package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * Controls when a replica's write-ahead log reaches the disk, and thereby which crashes its votes survive. See
 * docs/internals/storage.md.
 */
@API(status = API.Status.STABLE)
public enum Durability {
    /**
     * The replica syncs each vote to disk before sending it. No acknowledged command is lost, even if all replicas
     * crash at once.
     */
    DURABLE,
    /**
     * The replica writes its log without waiting for the disk. After a crash it may have lost votes, so it must rejoin
     * the group before voting again. A graceful shutdown loses nothing.
     */
    ASYNC,
    /** The replica writes no files, and loses its state when it stops. */
    MEMORY
}
