package org.kingcobra.bft.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * An encoded value that is known to decode.
 *
 * @param array has the encoding after {@link #HEAD_ROOM} bytes. The caller may put a header before it
 * @param elementSteps the work of decoding beside that of the bytes
 * @param copy the decoded value; null if the written one is immutable and equals it, so that nobody had to try. Replicas differ in that,
 *     so a handler must get a decoded value in both cases
 */
@API(status = API.Status.INTERNAL)
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
public record Written<T>(
        byte[] array, int elementSteps, @Nullable T copy) {
    /** Enough for a {@code long} and two varints of 32 bits. */
    public static final int HEAD_ROOM = 18;

    public int size() {
        return array.length - HEAD_ROOM;
    }

    /** The encoding, as a view of the array. */
    public ByteString bytes() {
        return UnsafeByteOperations.unsafeWrap(array, HEAD_ROOM, size());
    }
}
