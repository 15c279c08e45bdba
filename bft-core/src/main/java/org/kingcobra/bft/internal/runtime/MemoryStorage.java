package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.internal.log.Storage;

/** Files that are gone when the process ends: of a replica without a folder. It survives a crash of the replica alone. */
final class MemoryStorage implements Storage {
    private final TreeMap<String, ByteString> files = new TreeMap<>();

    @Override
    public Outcome append(String file, ByteString bytes) {
        files.merge(file, bytes, ByteString::concat);
        return Outcome.WRITTEN;
    }

    @Override
    public void delete(String file) {
        files.remove(file);
    }

    @Override
    public SortedSet<String> files() {
        return new TreeSet<>(files.keySet());
    }

    @Override
    public ByteString read(String file) {
        return files.getOrDefault(file, ByteString.EMPTY);
    }
}
