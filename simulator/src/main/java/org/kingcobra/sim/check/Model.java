package org.kingcobra.sim.check;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.internal.execution.ServiceFailure;
import org.kingcobra.bft.model.Invariants;
import org.kingcobra.bft.model.Limits;

/** The services as a plain program in one thread that executes each operation once, in the group's order. */
@FunctionalInterface
public interface Model {
    /** Predicts nothing. */
    Model NONE = (service, command) -> Optional.empty();

    /**
     * What the operation must answer; empty if the model does not know.
     *
     * @param service the tag of a mounted service
     */
    Optional<Reply> apply(int service, Ordered command);

    /** Whether commands cost so much that a batch may put some of them off. */
    default boolean exhaustsBatches() {
        return false;
    }

    /** What the operation was answered in the group, whether or not the model knows what it must be; each once and in order. */
    default void answered(int service, Ordered command, Reply reply) {}

    /** Agreed time has advanced, by a command of a replica's; services hear of it then, too. */
    default void onTime(long agreedTimeMicros) {}

    /** A state machine as its own model: executed once and in order it must answer as it does in the group. */
    static Model of(StateMachine machine) {
        return of(machine, (operation, thrown) -> {});
    }

    /** As {@link #of(StateMachine)}; tells of each operation at which the machine throws. */
    static Model of(StateMachine machine, BiConsumer<OperationId, Throwable> thrown) {
        return (service, command) -> Optional.of(answer(machine, command, thrown));
    }

    /** As the host of a replica does, also where the machine throws, or answers more than a client is told. */
    @SuppressWarnings("IllegalCatch") // the boundary to services that others write
    private static Reply answer(StateMachine machine, Ordered command, BiConsumer<OperationId, Throwable> thrown) {
        try {
            Reply reply = machine.apply(command);
            boolean fits = reply.result().size() <= Limits.RESULT_BYTES_MAX;
            return fits ? reply : new Reply(reply.effective(), CoreStatus.RESULT_TOO_LARGE.code(), ByteString.EMPTY);
        } catch (Throwable bugInTheService) {
            Invariants.stopUnlessCommon(bugInTheService);
            thrown.accept(command.operation(), bugInTheService);
            return ServiceFailure.reply(bugInTheService, false);
        }
    }

    /** The order in which a group has executed operations. */
    interface Order {
        /** The last batch of which everything was told; below 0 once the group has left the order. */
        long lastSequence();

        /** The place of an operation among all that were executed; empty if it was not, or another under its number. */
        OptionalLong placeOf(OperationId id, RequestedOperation operation);
    }
}
