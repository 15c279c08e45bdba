package org.kingcobra.bft.internal.log;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Durability;

/**
 * Whose votes a log holds.
 *
 * @param nonce of the life; {@link FirstBoot#FIRST_LIFE empty} for a replica's first
 * @param isDurable whether all votes that were sent are among the records: they waited for the disk, or the replica was stopped in good order
 */
public record LoggedIncarnation(ByteString nonce, boolean isDurable) {
    static final LoggedIncarnation NONE = new LoggedIncarnation(ByteString.EMPTY, false);

    static LoggedIncarnation of(ByteString nonce, Durability durability) {
        return new LoggedIncarnation(nonce, durability == Durability.DURABLE);
    }
}
