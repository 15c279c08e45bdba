package org.kingcobra.bft.internal.message;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;

/**
 * What a replica says.
 *
 * @param mark how it stands, so that the client can judge how old the result is
 * @param digest of the result
 * @param result the bytes, unless another replica is to give them
 */
public record ReadResponse(ReadMark mark, Digest digest, Optional<ByteString> result) {
    public static ReadResponse of(ReadMark mark, ByteString result) {
        return new ReadResponse(mark, Digest.of(result), Optional.of(result));
    }

    public boolean isSound() {
        return result.filter(bytes -> !Digest.of(bytes).equals(digest)).isEmpty();
    }
}
