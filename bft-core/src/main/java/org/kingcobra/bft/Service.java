package org.kingcobra.bft;

import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import java.util.Set;

/**
 * A replicated service whose state lives in the {@link org.kingcobra.bft.state.StateSpace} of its {@link Mount}. The
 * space provides snapshots and state roots, and undoes refused commands.
 *
 * <p>The rules of {@link StateMachine} apply, with one difference: a command that is refused or throws leaves no trace
 * in any space. Keep no state in a field, or in a mutable value within a collection, because that cannot be undone.
 *
 * <p>This interface is <b>low-level</b>, for a hot path that was measured. Write a typed service on a
 * {@code Definition}, or a {@link StateMachine} for existing code.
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
     * Is called when a clock reading has advanced agreed time to {@code cause.agreedTimeMicros()}. Handle deadlines and
     * expiry here. Bound the work, and leave the rest for the next call.
     *
     * <p>Each call is atomic. If it throws, or a listener refuses one of its events, its changes are undone and
     * the failure is logged. Agreed time still advances.
     */
    default void onTime(Ordered cause, Context context) {}

    /**
     * The earliest agreed time at which {@link #onTime} has work, in microseconds since the epoch; {@link Long#MAX_VALUE}
     * if it has none. From then on an idle group reads its clocks as often as a busy one. It is asked after each batch, so
     * it must be one lookup, and change nothing.
     */
    default long nextDueMicros() {
        return Long.MAX_VALUE;
    }

    /** The label {@code request} in the metrics of {@link #apply} and {@link #read}. It must be a constant. */
    default String untypedRequestName() {
        return "(untyped)";
    }

    /** The names of the group's settings that it was given and reads. A replica refuses a {@code SERVICE.NAME} that no service reads. */
    default Set<String> settingsRead() {
        return ImmutableSet.of();
    }
}
