package org.kingcobra.sim.internal.event;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.execution.ServiceFailure;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Invariants;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.Breaker;

/** A sequential model of the services. It executes each operation once, in the group's order. */
@FunctionalInterface
public interface Model {
    /** A model that predicts nothing. */
    Model NONE = (service, command) -> Optional.empty();

    /**
     * Executes an operation and returns the reply that it must have; empty if the model does not know.
     *
     * @param service the tag of a mounted service
     */
    Optional<Reply> apply(int service, Ordered command);

    /** Whether commands cost so much that a batch may put some of them off. */
    default boolean exhaustsBatches() {
        return false;
    }

    /** Receives the group's actual reply to each operation, once and in order, after {@link #apply}. */
    default void answered(int service, Ordered command, Reply reply) {}

    /**
     * Receives the group's release of KingCobra for each batch, before its first operation.
     *
     * @param isActive whether the group has recorded the service with a tag
     */
    default void runsOn(long release, IntPredicate isActive) {}

    /** Receives a view of the group's clients before each batch. The view follows the order. */
    default void serves(Clients clients) {}

    /** Receives the circuit breakers of each batch, before its first operation. */
    default void opened(List<Breaker> breakers) {}

    /** Is called when a replica's clock reading has advanced the agreed time, as a service is. */
    default void onTime(long agreedTimeMicros) {}

    /** Releases what the model holds, at the end of its run. */
    default void close() {}

    /**
     * A state machine as its own model. Executed once and in order, it must reply as it does in the group.
     *
     * @param thrown gets each operation at which the machine throws
     */
    static Model of(Function<Ordered, Reply> machine, BiConsumer<OperationId, Throwable> thrown) {
        return (service, command) -> Optional.of(answer(machine, command, thrown));
    }

    /** Replies as a replica does, also if the machine throws or its result is too large. */
    @SuppressWarnings("IllegalCatch") // This is the boundary to services that others write.
    private static Reply answer(
            Function<Ordered, Reply> machine, Ordered command, BiConsumer<OperationId, Throwable> thrown) {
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

    /** The group's client policy and permits, according to the model of the core. */
    interface Clients {
        /** A group that serves every key, and has permitted none. */
        Clients OPEN = new Clients() {};

        /** Whether the group refuses keys without a permit. */
        default boolean needPermits() {
            return false;
        }

        /** The valid permit of a key's client. */
        default Optional<Permit> permitOf(ClientId key) {
            return Optional.empty();
        }
    }

    /** The order in which a group has executed operations. */
    interface Order {
        /** The last batch that the model has executed; negative once a reply has differed from the model's. */
        long lastSequence();

        /** The index of an operation among all executed ones; empty if it was not executed under this id. */
        OptionalLong positionOf(OperationId id, RequestedOperation operation);
    }
}
