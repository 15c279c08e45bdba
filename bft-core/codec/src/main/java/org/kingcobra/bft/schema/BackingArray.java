package org.kingcobra.bft.schema;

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
    private @Nullable ByteBuffer whole;

    private BackingArray(int size) {
        this.size = size;
    }

    /** The bytes in a buffer with an array, which the caller must not change. Bytes in several pieces are copied. */
    static ByteBuffer of(ByteString bytes) {
        BackingArray found = new BackingArray(bytes.size());
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, found);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found.whole == null ? ByteBuffer.wrap(bytes.toByteArray()) : found.whole;
    }

    @Override
    public void writeLazy(byte[] piece, int offset, int length) {
        if (length == size) {
            whole = ByteBuffer.wrap(piece, offset, length);
        }
    }

    @Override
    public void writeLazy(ByteBuffer piece) {}

    @Override
    public void write(byte piece) {}

    @Override
    public void write(byte[] piece, int offset, int length) {}

    @Override
    public void write(ByteBuffer piece) {}
}
