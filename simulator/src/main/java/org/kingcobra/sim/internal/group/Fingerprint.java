package org.kingcobra.sim.internal.group;

import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * A hash of eight bytes over a message's type and contents, equal on every JVM. It is cheap enough for each message,
 * and gives no protection against deliberate collisions.
 */
final class Fingerprint {
    private @Nullable SimMessage latest;
    private long hash;

    /** The hash of a message. A broadcast is hashed only once. It is not thread-safe. */
    @SuppressWarnings("ReferenceEquality") // It asks whether this is the same object.
    long of(SimMessage message) {
        if (message != latest) {
            latest = message;
            CRC32C contents = new CRC32C();
            contents.update(message.bytes().toByteArray());
            hash = (contents.getValue() << Integer.SIZE)
                    + Objects.hash(message.getClass().getName(), numbersOf(message));
        }
        return hash;
    }

    /** The fields that are not among the message's bytes. */
    private static List<Object> numbersOf(SimMessage message) {
        if (message instanceof SimMessage.Hint leader) {
            return List.of(leader.hint().membership(), leader.hint().leader());
        } else if (message instanceof SimMessage.Refusal refusal) {
            return List.of(refusal.busy().firstOperation());
        } else if (message instanceof SimMessage.Spent spent) {
            return List.of(spent.notice().envelope().firstOperation());
        } else if (message instanceof SimMessage.Read read) {
            int service = read.operation().map(RequestedOperation::service).orElse(-1);
            return List.of(read.number(), read.minimum(), service);
        } else if (message instanceof SimMessage.ReadAnswer response) {
            ReadMark mark = response.answer().mark();
            boolean isFinal = response.answer().isFinal();
            return List.of(response.number(), mark.membership(), mark.accepted(), mark.executed(), isFinal);
        }
        return List.of();
    }
}
