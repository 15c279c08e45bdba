package org.kingcobra.spring;

import static java.util.Objects.requireNonNull;

import com.google.common.reflect.Reflection;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Arrays;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Replaces U+0000, which PostgreSQL cannot store, in all text that an initial load sends through JDBC.
 * The answers to the load's queries must stay as they are, because it passes their keys back to get the next page.
 */
final class NulReplacement {
    static final char SYMBOL = '\u2400';

    private NulReplacement() {}

    /** Runs the writes in the current transaction, whose connection is wrapped meanwhile. */
    static void during(DataSource source, Runnable writes) {
        ConnectionHolder plain = (ConnectionHolder) TransactionSynchronizationManager.unbindResource(source);
        try {
            ConnectionHolder wrapped =
                    new ConnectionHolder(wrap(Connection.class, plain.getConnection()), /* transactionActive= */ true);
            wrapped.setSynchronizedWithTransaction(true);
            if (plain.hasTimeout()) {
                wrapped.setTimeoutInMillis(plain.getTimeToLiveInMillis());
            }
            TransactionSynchronizationManager.bindResource(source, wrapped);
            writes.run();
            if (wrapped.isRollbackOnly()) {
                plain.setRollbackOnly();
            }
        } finally {
            TransactionSynchronizationManager.unbindResourceIfPossible(source);
            TransactionSynchronizationManager.bindResource(source, plain);
        }
    }

    private static <T> T wrap(Class<T> type, Object target) {
        return Reflection.newProxy(type, (_, method, arguments) -> invoke(target, method, arguments));
    }

    private static @Nullable Object invoke(Object target, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        try {
            Object result = method.invoke(target, (Object[]) replaced(arguments));
            return result != null && Statement.class.isAssignableFrom(method.getReturnType())
                    ? wrap(method.getReturnType(), result)
                    : result;
        } catch (InvocationTargetException e) {
            throw requireNonNull(e.getCause());
        }
    }

    private static @Nullable Object replaced(@Nullable Object value) {
        if (value instanceof Object[] array) {
            @Nullable Object[] copy = array.clone();
            Arrays.setAll(copy, i -> replaced(array[i]));
            return copy;
        }
        return value instanceof String text ? text.replace('\0', SYMBOL) : value;
    }
}
