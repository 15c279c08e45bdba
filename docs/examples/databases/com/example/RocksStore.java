package com.example;

import com.google.protobuf.ByteString;
import java.io.*;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.kingcobra.bft.DatabaseStateMachine;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.Digest;
import org.rocksdb.*;

/** A key-value store on RocksDB. {@code key=value} writes a value. {@code key} reads it, as a command or a query. */
public final class RocksStore implements DatabaseStateMachine {
    private static final int PARTS = 1 << 14;

    private final Options options = new Options().setCreateIfMissing(true).setAvoidFlushDuringShutdown(true);
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true); // the library has the log
    private final Context context;
    private final RocksDB db;

    public RocksStore(Context context) throws RocksDBException {
        this.context = context;
        db = RocksDB.open(options, context.folder().toString());
    }

    /** A stored key begins with the number of its part, so each part is one range of keys. */
    private static byte[] stored(ByteString key) {
        int part = Math.floorMod(Digest.of(key).prefix(), PARTS);
        return ByteBuffer.allocate(4 + key.size())
                .putInt(part)
                .put(key.toByteArray())
                .array();
    }

    private static int partOf(byte[] stored) {
        return ByteBuffer.wrap(stored).getInt();
    }

    @Override
    public Reply apply(Ordered command) {
        byte[] bytes = command.payload().toByteArray();
        for (int at = 0; at < bytes.length; at++) {
            if (bytes[at] == '=') {
                byte[] key = stored(command.payload().substring(0, at));
                context.changed(partOf(key));
                put(key, Arrays.copyOfRange(bytes, at + 1, bytes.length));
                return Reply.DONE;
            }
        }
        return read(command.payload());
    }

    private void put(byte[] key, byte[] value) {
        try {
            db.put(unlogged, key, value);
        } catch (RocksDBException e) {
            throw new IOError(e); // a fault of this host: the replica stops, and signs no answer
        }
    }

    @Override
    public Reply read(ByteString key) {
        try {
            byte[] value = db.get(stored(key));
            return Reply.done(value == null ? ByteString.EMPTY : ByteString.copyFrom(value));
        } catch (RocksDBException e) {
            throw new IOError(e);
        }
    }

    @Override
    public Snapshot snapshot() {
        ReadOptions view = new ReadOptions().setSnapshot(db.getSnapshot()).setFillCache(false);
        return new Snapshot() {
            @Override
            public boolean isFixed() {
                return true; // the replica goes on while another thread calls write
            }

            @Override
            public void write(int part, OutputStream stream) throws IOException, RocksDBException {
                try (var out = new DataOutputStream(stream);
                        RocksIterator rows = db.newIterator(view)) {
                    rows.seek(ByteBuffer.allocate(4).putInt(part).array());
                    for (; rows.isValid() && partOf(rows.key()) == part; rows.next()) {
                        for (byte[] field : new byte[][] {rows.key(), rows.value()}) {
                            out.writeInt(field.length);
                            out.write(field);
                        }
                    }
                    rows.status();
                }
            }

            @Override
            public void close() {
                db.releaseSnapshot(view.snapshot());
                view.close();
            }
        };
    }

    @Override
    public void restore(int part, InputStream stream) throws IOException {
        var in = new DataInputStream(stream);
        for (byte[] size = in.readNBytes(4); size.length > 0; size = in.readNBytes(4)) {
            put(in.readNBytes(ByteBuffer.wrap(size).getInt()), in.readNBytes(in.readInt()));
        }
    }

    @Override
    public void close() {
        db.close();
        unlogged.close();
        options.close();
    }
}
