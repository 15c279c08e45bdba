package org.kingcobra.bft.internal.log;

import com.google.protobuf.ByteString;
import java.util.TreeMap;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.TileStore;

/**
 * Stores tiles, which are the immutable files of a Merkle log, in a replica's {@link Storage}. While the disk is full,
 * new tiles are kept in memory.
 */
final class TileFiles implements TileStore {
    private final Storage storage;
    private final TreeMap<Digest, ByteString> unwritten = new TreeMap<>();

    TileFiles(Storage storage) {
        this.storage = storage;
    }

    @Override
    public void put(Digest root, ByteString file) {
        unwritten.put(root, file);
        flush();
    }

    @Override
    public boolean flush() {
        while (!unwritten.isEmpty()
                && storage.writeTile(
                                unwritten.firstKey().toString(),
                                unwritten.firstEntry().getValue())
                        == Storage.Outcome.WRITTEN) {
            unwritten.pollFirstEntry();
        }
        return unwritten.isEmpty();
    }

    @Override
    public ByteString read(Digest root, int offset, int length) {
        ByteString file = unwritten.get(root);
        return file == null ? storage.readTile(root.toString(), offset, length) : TileStore.slice(file, offset, length);
    }

    @Override
    public void quarantine(Digest root) {
        storage.quarantine(root.toString());
    }
}
