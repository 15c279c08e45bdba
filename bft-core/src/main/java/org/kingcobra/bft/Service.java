package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.model.ClientId;

/**
 * A replicated service whose state lives in the {@link org.kingcobra.bft.state.StateSpace} that its {@link Mount} gave it:
 * snapshots, state roots and the undoing of refused commands follow from that. The rules of {@link StateMachine} hold, with one
 * difference: a command that is refused, or at which a service throws, leaves no trace in any space. Keep no state in
 * a field or in a mutable value within a collection, because it cannot be undone.
 */
public interface Service {
    /**
     * Answers {@link Client#read} from the current state. It must answer every query, and changes to its space are
     * undone. It knows neither the client nor the time. By default a service refuses reads.
     */
    default Reply read(ByteString query) {
        return Reply.refused(CoreStatus.NOT_READABLE);
    }

    /** Executes one command. It must answer every payload, and not throw. */
    Reply apply(Ordered command, Context context);

    /**
     * Handles an event that a service mounted below emitted. An answer that is not {@link Reply#effective()} refuses the
     * whole command, and every service is as it was before.
     */
    default Reply on(DomainEvent event, Ordered cause, Context context) {
        return Reply.DONE;
    }

    /**
     * Agreed time advanced to {@code cause.agreedTimeMicros()}, by the ordered command that is the cause: the place for what
     * falls due (deadlines, reaping). Work is to be bounded; what is left over waits for the next call. It stands or falls by
     * itself: where it throws, or a service above refuses what it emits, its changes are undone, the failure is logged, and agreed
     * time goes on.
     */
    default void onTime(Ordered cause, Context context) {}

    /**
     * What a client holds here, in this service's units. A {@link org.kingcobra.bft.membership.ClientPolicy} may ask for
     * each envelope, so this must be one lookup. If it throws, the client has no deposit.
     */
    default long deposit(ClientId client) {
        return 0;
    }
}
