package org.kingcobra.bft.internal.archive.backup;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;

/**
 * The owner of a log's files. Each segment and snapshot begins with it.
 *
 * @param historyId it is left out of the bytes if it has the id of the group
 */
public record LogOwner(Digest group, int replica, Digest historyId) {
    public ByteString encode() {
        return group.bytes()
                .concat(ByteString.copyFrom(new byte[] {(byte) replica}))
                .concat(historyId.equals(group) ? ByteString.EMPTY : historyId.bytes());
    }

    /** Empty if the bytes are not an encoded owner. */
    public static Optional<LogOwner> decode(ByteString bytes) {
        if (bytes.size() != Digest.BYTES + 1 && bytes.size() != 2 * Digest.BYTES + 1) {
            return Optional.empty();
        }
        Digest group = new Digest(bytes.substring(0, Digest.BYTES));
        ByteString historyId = bytes.substring(Digest.BYTES + 1);
        return Optional.of(new LogOwner(
                group,
                Byte.toUnsignedInt(bytes.byteAt(Digest.BYTES)),
                historyId.isEmpty() ? group : new Digest(historyId)));
    }
}
