package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * Durable storage for the statements that a client has signed, so that it signs nothing contradictory after a restart.
 * Every method blocks until it is done, and throws {@link java.io.UncheckedIOException} if the device fails. One thread
 * calls at a time.
 */
public interface ClientMemory {
    /** A memory that keeps nothing. */
    ClientMemory NONE = new ClientMemory() {
        @Override
        public List<ByteString> read() {
            return List.of();
        }

        @Override
        public void append(ByteString entry) {}

        @Override
        public void replace(List<ByteString> entries) {}
    };

    /** All entries, in the order in which they were written. An entry that a crash has torn is left out. */
    List<ByteString> read();

    /** Adds an entry, which survives a crash from the moment this returns. */
    void append(ByteString entry);

    /** Replaces all entries atomically. After a crash, the memory holds either the new entries or the old ones. */
    void replace(List<ByteString> entries);
}
