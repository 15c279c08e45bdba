package com.example;

import com.google.common.primitives.*;
import com.google.protobuf.ByteString;
import java.io.*;
import java.util.stream.IntStream;
import org.kingcobra.bft.*;
import org.kingcobra.bft.model.Digest;
import org.rocksdb.*;

/** A key-value store on RocksDB. {@code key=value} writes a value. {@code key} reads it, as a command or a query. */
public final class RocksStore implements DatabaseStateMachine {
    private static final int PARTS = 1 << 14;
    private final boolean[] isUsed = new boolean[PARTS];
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
        return Bytes.concat(Ints.toByteArray(part), key.toByteArray());
    }

    private static int partOf(byte[] stored) {
        return Ints.fromByteArray(stored);
    }

    @Override
    public Reply apply(Ordered command) {
        int at = Bytes.indexOf(command.payload().toByteArray(), (byte) '=');
        if (at < 0) {
            context.changed(0); // no other part changes, so the next checkpoint need not check them all
            return read(command.payload());
        }
        byte[] key = stored(command.payload().substring(0, at));
        context.changed(partOf(key));
        put(key, command.payload().substring(at + 1).toByteArray());
        return Reply.DONE;
    }

    private void put(byte[] key, byte[] value) {
        try {
            db.put(unlogged, key, value);
            isUsed[partOf(key)] = true;
        } catch (RocksDBException e) {
            throw new IllegalStateException(e); // the replica stops, and signs no answer
        }
    }

    @Override
    public Reply read(ByteString key) {
        try {
            byte[] value = db.get(stored(key));
            return Reply.done(value == null ? ByteString.EMPTY : ByteString.copyFrom(value));
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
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
            public IntStream allParts() {
                return IntStream.range(0, PARTS).filter(part -> isUsed[part]);
            }

            @Override
            public void write(int part, OutputStream stream) throws IOException, RocksDBException {
                try (var out = new DataOutputStream(stream);
                        RocksIterator rows = db.newIterator(view)) {
                    rows.seek(Ints.toByteArray(part));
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
            put(in.readNBytes(Ints.fromByteArray(size)), in.readNBytes(in.readInt()));
        }
    }

    @Override
    public void close() {
        db.close();
        unlogged.close();
        options.close();
    }
}
