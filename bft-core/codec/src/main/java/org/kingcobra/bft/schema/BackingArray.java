package org.kingcobra.bft.schema;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Finds the array that holds a {@link ByteString}, so that a large input is not copied before it is read or refused. */
final class BackingArray extends ByteOutput {
    private final int size;
    private byte @Nullable [] array;
    private int offset;

    private BackingArray(int size) {
        this.size = size;
    }

    /** The bytes in an array, which the caller must not change. Bytes in several pieces are copied. */
    static BackingArray of(ByteString bytes) {
        BackingArray found = new BackingArray(bytes.size());
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, found);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (found.array == null) {
            found.array = bytes.toByteArray();
        }
        return found;
    }

    byte[] array() {
        return requireNonNull(array);
    }

    /** The index of the first byte. */
    int offset() {
        return offset;
    }

    @Override
    public void writeLazy(byte[] piece, int start, int length) {
        if (length == size) {
            array = piece;
            offset = start;
        }
    }

    @Override
    public void writeLazy(ByteBuffer piece) {}

    @Override
    public void write(byte piece) {}

    @Override
    public void write(byte[] piece, int start, int length) {}

    @Override
    public void write(ByteBuffer piece) {}
}
