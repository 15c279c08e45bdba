package org.kingcobra.bft.internal.message;

import com.google.protobuf.ByteString;
import java.util.Optional;

/**
 * One replica's answer to a fast read, which is a query that bypasses consensus. See rule 15 in
 * {@code docs/internals/protocol.md}.
 *
 * @param mark the replica's progress, by which the client judges the age of the result
 * @param result the bytes, or empty if this answer only reports the mark
 * @param isFinal whether the replica has run or declined the query
 */
public record ReadResponse(ReadMark mark, Optional<ByteString> result, boolean isFinal) {
    /** The mark alone. If the request had a query, the replica runs it once it has executed all that it has accepted. */
    public static ReadResponse markOnly(ReadMark mark) {
        return new ReadResponse(mark, Optional.empty(), /* isFinal= */ false);
    }

    /** The mark alone. The replica has dropped the read, or has sent its result before. */
    public static ReadResponse declined(ReadMark mark) {
        return new ReadResponse(mark, Optional.empty(), /* isFinal= */ true);
    }

    public static ReadResponse of(ReadMark mark, ByteString result) {
        return new ReadResponse(mark, Optional.of(result), /* isFinal= */ true);
    }
}
