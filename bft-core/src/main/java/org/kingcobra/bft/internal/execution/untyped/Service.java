package org.kingcobra.bft.internal.execution.untyped;

import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import java.util.Set;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;

/**
 * A replicated service whose state lives in the {@link org.kingcobra.bft.internal.storage.state.StateSpace} of its {@link Mount}. The
 * space provides snapshots and state roots, and undoes refused commands.
 *
 * <p>The rules of {@link StateMachine} apply, with one difference: a command that is refused or throws leaves no trace
 * in any space. Keep no state in a field, or in a mutable value within a collection, because that cannot be undone.
 *
 * <p>The executor calls every service through this interface. Applications write a typed service on a
 * {@code Definition}, or a {@link StateMachine}, and the library adapts both to it.
 */
public interface Service {
    /**
     * Answers a serialized query from the current state. It must answer every query, and changes to its space are
     * undone. It knows neither the client nor the time. By default a service refuses reads.
     */
    default Reply read(ByteString query) {
        return Reply.refused(CoreStatus.NOT_READABLE);
    }

    /** Executes one command. It must answer every payload, and not throw. */
    Reply apply(Ordered command, Context context);

    /**
     * Is called once when a clock reading has advanced agreed time to {@code reading.agreedTimeMicros()}, before any due work.
     * Do a bounded amount of work here that has no deadline, such as compaction. It is atomic, as {@link #onTime} is.
     */
    default void onClockReading(Ordered reading, Context context) {}

    /**
     * Handles the deadlines up to {@code cause.agreedTimeMicros()}. A service's work runs in the order of its due times,
     * so this time can be earlier than agreed time, by {@link Context#latenessMicros}.
     *
     * <p>It is called with the time of {@link #nextDueMicros} once that is due. Handle one deadline, or a
     * bounded number, and count the work in the space's meter. Further calls follow while its share of the reading's budget lasts.
     * Each reading ends with a call for the time up to which all its work is done.
     *
     * <p>Each call is atomic. If it throws, or a listener refuses one of its events, its changes are undone and
     * the failure is logged. Agreed time and the other services go on, and this one is called again at the next reading.
     */
    default void onTime(Ordered cause, Context context) {}

    /**
     * The earliest agreed time at which {@link #onTime} has work, in microseconds since the epoch; {@link Long#MAX_VALUE}
     * if it has none. All later work in its queue waits for that work, so {@code onTime} must finish it in a bounded number of
     * calls. From this time on, an idle group reads its clocks as often as a busy one. It is asked after each batch and each
     * piece of due work, so it must be one lookup, and change nothing.
     */
    default long nextDueMicros() {
        return Long.MAX_VALUE;
    }

    /** The names of the group's settings that it was given and reads. A replica refuses a {@code SERVICE.NAME} that no service reads. */
    default Set<String> settingsRead() {
        return ImmutableSet.of();
    }
}
