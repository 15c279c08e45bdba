package org.kingcobra.formats;

import com.google.protobuf.ByteString;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.internal.log.Storage;

/** A replica's files in a map. Tile files are dropped. */
final class MapStorage implements Storage {
    final TreeMap<String, ByteString> files = new TreeMap<>();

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

    @Override
    public Outcome writeTile(String file, ByteString bytes) {
        return Outcome.WRITTEN;
    }

    @Override
    public ByteString readTile(String file, int offset, int length) {
        return ByteString.EMPTY;
    }

    @Override
    public void quarantine(String file) {}

    @Override
    public Outcome quarantineFiles(String reason, long lastSequence) {
        files.clear();
        return Outcome.WRITTEN;
    }

    @Override
    public void discardQuarantined(long sequence) {}
}
