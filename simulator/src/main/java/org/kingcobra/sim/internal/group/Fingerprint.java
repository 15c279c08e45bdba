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
        return switch (message) {
            case SimMessage.Hint(var hint) -> List.of(hint.membership(), hint.leader());
            case SimMessage.Refusal(var busy) -> List.of(busy.firstOperation());
            case SimMessage.Spent(var notice) -> List.of(notice.envelope().firstOperation());
            case SimMessage.Read(long number, long minimum, var operation) -> {
                int service = operation.map(RequestedOperation::service).orElse(-1);
                yield List.of(number, minimum, service);
            }
            case SimMessage.ReadAnswer(long number, var answer) -> {
                ReadMark mark = answer.mark();
                boolean isFinal = answer.isFinal();
                yield List.of(number, mark.membership(), mark.accepted(), mark.executed(), isFinal);
            }
            case SimMessage.Ordering _,
                    SimMessage.Transfer _,
                    SimMessage.Request _,
                    SimMessage.Answer _,
                    SimMessage.EventHint _ -> List.of();
        };
    }
}
