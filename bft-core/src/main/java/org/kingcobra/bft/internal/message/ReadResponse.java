package org.kingcobra.bft.internal.message;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;

/**
 * One replica's answer to a fast read (rule 15).
 *
 * @param mark the replica's progress, by which the client judges the age of the result
 * @param digest the digest of the result
 * @param result the bytes, or empty if the replica withholds them
 */
public record ReadResponse(ReadMark mark, Digest digest, Optional<ByteString> result) {
    public static ReadResponse of(ReadMark mark, ByteString result) {
        return new ReadResponse(mark, Digest.of(result), Optional.of(result));
    }

    public boolean isSound() {
        return result.filter(bytes -> !Digest.of(bytes).equals(digest)).isEmpty();
    }
}
