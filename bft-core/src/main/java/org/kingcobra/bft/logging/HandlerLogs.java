package org.kingcobra.bft.logging;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides loggers that suppress duplicate messages from a service's handlers. Every replica of an embedded group
 * executes each command, and executes it again when it replays its write-ahead log. With four replicas, a plain logger
 * therefore writes each message four times, and again after a crash. These loggers write it once per process.
 *
 * <pre>{@code
 * private static final org.slf4j.Logger LOG = HandlerLogs.getLogger(Tickets.class);
 * }</pre>
 *
 * <p>Duplicates are suppressed in commands, timers and event listeners. A query is logged by every replica that answers
 * it. A message does not prove that its command took effect, because a later refusal rolls back the command but not the
 * message.
 *
 * <p>This class is thread-safe.
 */
@API(status = API.Status.STABLE)
public final class HandlerLogs {
    private static final ThreadLocal<Boolean> IS_REPEAT = ThreadLocal.withInitial(() -> false);

    private HandlerLogs() {}

    /**
     * Returns an SLF4J logger that discards messages while {@link #isRepeat()} is {@code true}. Methods such as
     * {@code isInfoEnabled()} are unaffected, because a handler that calls them must do the same work in every
     * execution.
     *
     * @param type the class after which the logger is named
     * @return a wrapper around that class's regular logger
     */
    public static Logger getLogger(Class<?> type) {
        Logger logger = LoggerFactory.getLogger(type);
        return (Logger) Proxy.newProxyInstance(
                Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, (proxy, method, arguments) -> {
                    if (isRepeat() && method.getReturnType() == void.class) {
                        return null;
                    } else if (isRepeat() && method.isDefault()) {
                        return InvocationHandler.invokeDefault(
                                proxy, method, arguments); // The fluent API ends here again.
                    }
                    try {
                        return method.invoke(logger, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    /**
     * Tests whether the current thread is repeating commands, for use in a logging framework's filter. The result
     * differs between replicas, so a handler must never call this method. For the same reason, the filter must not
     * affect methods such as {@code isInfoEnabled()}.
     *
     * @return {@code true} if this process, or an earlier process with the same data folder, has already executed the
     *     current batch of commands
     */
    public static boolean isRepeat() {
        return IS_REPEAT.get();
    }

    /**
     * Executes a batch of commands with duplicate logging suppressed. This method is internal to the replica.
     *
     * @param <T> the type of the result
     * @param batch the work during which {@link #isRepeat()} is {@code true}
     * @return the result of {@code batch}
     */
    @API(status = API.Status.INTERNAL)
    public static <T> T repeat(Supplier<T> batch) {
        IS_REPEAT.set(true);
        try {
            return batch.get();
        } finally {
            IS_REPEAT.set(false);
        }
    }
}
