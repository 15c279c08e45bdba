package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import org.apiguardian.api.API;

/**
 * The simplest replicated service: a deterministic state that commands change one at a time. Equal states and equal
 * commands must give equal states and equal replies. So use no clock, randomness, threads, files or {@code HashMap}
 * order. The time is {@link Ordered#agreedTimeMicros()}. One thread calls at a time.
 *
 * <p>A refusal must leave the state as it was. An exception is a bug: every replica logs it and continues. The reply is
 * {@link CoreStatus#SERVICE_FAILED} with the name of the exception's class, or {@code java.lang.Error} for every error.
 * Changes from before the exception remain. To have changes undone, or to compose with other services, implement
 * {@link Service}.
 *
 * <p>Bound your recursion by the length of the command: the stack holds a simple call for each byte of it. Deeper
 * recursion may overflow at some replicas only, since compiled calls take less stack than interpreted ones.
 */
@API(status = API.Status.STABLE)
public interface StateMachine {
    /** Executes one command. It must answer every payload, and not throw. */
    Reply apply(Ordered command);

    /** Answers {@link Client#read} from the current state. It must change nothing, or replicas diverge. */
    default Reply read(ByteString query) {
        return Reply.refused(CoreStatus.NOT_READABLE);
    }

    /**
     * The whole state; equal states give equal bytes. That holds across versions of the service too: a replica does not
     * start if a restored snapshot comes back with other bytes. While this method throws, replicas keep their whole logs.
     * A replica asks for it at each checkpoint: when the log has grown by half of the last snapshot, or by 16 MiB.
     */
    ByteString snapshot();

    /** Replaces the state by one that {@link #snapshot()} returned. */
    void restore(ByteString snapshot);

    /**
     * Names the {@link Mount#withVersions version in force}, before the first call of any other method under that version.
     * Keep it in a field, and change nothing else: replicas make this call at different moments.
     */
    default void setVersion(int version) {}
}
