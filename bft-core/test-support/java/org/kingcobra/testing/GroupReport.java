package org.kingcobra.testing;

import com.google.common.base.Throwables;
import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Queues;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.ILoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/** Adds the log and the status of each {@code LoopbackGroup} to a test's failure. It records only while a group runs. */
public final class GroupReport extends NOP_FallbackServiceProvider implements AfterEachCallback, AfterAllCallback {
    private static final int ENTRIES_MAX = 200;
    private static final Queue<String> LOG = Queues.synchronizedQueue(EvictingQueue.create(ENTRIES_MAX));
    /** Each running group, with its status. This class cannot name the group's type, which the protocol's module lacks. */
    private static final Map<AutoCloseable, Supplier<String>> RUNNING = new ConcurrentHashMap<>();

    /** Must run before the first logger is made. Spring Boot insists on Logback, and prints its own log. */
    static void captureLog() {
        if (GroupReport.class.getResource("/org/springframework/boot/SpringApplication.class") == null) {
            System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
            System.getProperties().putIfAbsent("slf4j.provider", GroupReport.class.getName());
        }
    }

    static void watch(AutoCloseable group, Supplier<String> status) {
        RUNNING.put(group, status);
    }

    static void closing(AutoCloseable group) {
        Supplier<String> status = RUNNING.remove(group);
        if (status != null) {
            LOG.add("The test closes a group:\n" + status.get());
        }
    }

    /** The log of the running test, and the status of its groups. */
    public static String text() {
        StringBuilder text = new StringBuilder(String.join("", List.copyOf(LOG)));
        RUNNING.values().forEach(status -> text.append(status.get()));
        return text.toString();
    }

    @Override
    public void afterEach(ExtensionContext test) {
        test.getExecutionException().filter(failure -> !text().isEmpty()).ifPresent(failure -> {
            AssertionError report = new AssertionError("the log and the status of the replicas:\n" + text());
            report.setStackTrace(new StackTraceElement[0]);
            failure.addSuppressed(report);
        });
        LOG.clear();
    }

    @Override
    public void afterAll(ExtensionContext tests) {
        afterEach(tests);
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return name -> name.startsWith("org.kingcobra.") ? new Recorder() : NOPLogger.NOP_LOGGER;
    }

    private static final class Recorder extends LegacyAbstractLogger {
        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public boolean isInfoEnabled() {
            return !RUNNING.isEmpty();
        }

        @Override
        public boolean isWarnEnabled() {
            return isInfoEnabled();
        }

        @Override
        public boolean isErrorEnabled() {
            return isInfoEnabled();
        }

        @Override
        protected String getFullyQualifiedCallerName() {
            return "";
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level, Marker marker, String pattern, Object[] arguments, Throwable cause) {
            LOG.add(Instant.now() + " " + level + " " + MessageFormatter.basicArrayFormat(pattern, arguments) + "\n"
                    + (cause == null ? "" : Throwables.getStackTraceAsString(cause)));
        }
    }
}
