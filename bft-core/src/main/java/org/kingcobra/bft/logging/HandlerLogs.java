package org.kingcobra.bft.logging;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a handler's line once in each process. Every replica of an embedded group executes each command, and executes it again when
 * it replays its log. So a plain logger writes the line four times, and four more times after a crash.
 *
 * <pre>{@code
 * private static final Logger LOG = HandlerLogs.getLogger(Wallets.class);
 * }</pre>
 *
 * <p>This covers commands, timers and listeners. A query is logged by each replica that answers it. A line is no proof that its
 * command took effect, because a later refusal undoes the command and not the line. This class is thread-safe.
 */
@API(status = API.Status.STABLE)
public final class HandlerLogs {
    private static final ThreadLocal<Boolean> IS_REPEAT = ThreadLocal.withInitial(() -> false);

    private HandlerLogs() {}

    /**
     * Returns the SLF4J logger of a class, which writes nothing while {@link #isRepeat()} holds.
     * Its levels stay enabled then, because a handler that asks for them must do the same work in each run.
     *
     * @param type gives the logger its name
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
     * Whether this thread executes a batch that this process, or an earlier run on the same folder, has executed before.
     * It is for the filter of a logging framework. It differs between replicas, so a handler must never call it.
     * For the same reason, the filter must not change the result of {@code isInfoEnabled()} and its like.
     */
    public static boolean isRepeat() {
        return IS_REPEAT.get();
    }

    /** For the replica: executes a batch that has been executed before. */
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
