package org.kingcobra.bft.internal.execution;

import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;

/**
 * A service threw an exception: a bug in it that every replica meets alike. For the log only: no text of an exception is part of the
 * state, since two versions of a library word it differently.
 *
 * @param service the name of its mount
 * @param during what it was doing
 */
public record ServiceFailure(String service, String during, Throwable thrown) {
    private static final String ERROR_NAME = Error.class.getName();

    /**
     * What a client is told of a command at which a service threw: the name of the exception's class, and whether anything that the
     * command did stands. All errors have one name. Where the static initializer of a class fails, the first replica in a Java machine
     * gets the error itself or an {@link ExceptionInInitializerError}, and all others get a {@link NoClassDefFoundError}.
     */
    public static Reply reply(Throwable thrown, boolean isUndone) {
        String name = thrown instanceof Error ? ERROR_NAME : thrown.getClass().getName();
        Reply refused = Reply.refused(CoreStatus.SERVICE_FAILED, name);
        return isUndone ? refused : Reply.ended(CoreStatus.SERVICE_FAILED, refused.result());
    }

    /** Whether the service may have run out of stack: unwinding a deep one takes up to a second, which no meter counts. */
    static boolean isError(Reply reply) {
        return reply.is(CoreStatus.SERVICE_FAILED) && reply.text().equals(ERROR_NAME);
    }

    /** Failures since they were last taken; the first ones, since a service that fails once fails often. */
    static final class Log {
        private static final int KEPT_MAX = 16;

        private final List<ServiceFailure> failures = new ArrayList<>();

        void add(ServiceFailure failure) {
            if (failures.size() < KEPT_MAX) {
                failures.add(failure);
            }
        }

        List<ServiceFailure> take() {
            List<ServiceFailure> taken = ImmutableList.copyOf(failures);
            failures.clear();
            return taken;
        }
    }
}
