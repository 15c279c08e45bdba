package org.kingcobra.spring;

import com.google.common.collect.ImmutableSet;
import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Ends the JVM with the status of {@code kingcobra replica} after the application's replicas have failed, as soon as only the
 * starter keeps it running. Such an application has no liveness probe, and a supervisor would take the status 0 for a clean
 * stop. A web server, or any other thread that is no daemon, keeps the application running.
 */
final class FailureExit {
    private static final Logger LOG = LoggerFactory.getLogger(FailureExit.class);

    private static final int STATUS = 3;
    private static final String THREAD = "kingcobra-failure-exit";
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** These threads only wait. The JVM starts the first one when the main method has returned. */
    private static final ImmutableSet<String> IDLE_THREADS =
            ImmutableSet.of("DestroyJavaVM", KingCobraHttpServer.KEEP_ALIVE_THREAD, THREAD);

    private FailureExit() {}

    /** Returns at once. Nothing happens if the application closes its context first. */
    static void arm(ApplicationContext context) {
        if (context instanceof ConfigurableApplicationContext application) {
            Thread thread = new Thread(() -> exitWhenIdle(application), THREAD);
            thread.setDaemon(false);
            thread.start();
        }
    }

    private static void exitWhenIdle(ConfigurableApplicationContext context) {
        while (context.isActive() && !isIdle()) {
            Uninterruptibles.sleepUninterruptibly(CHECK_INTERVAL);
        }
        if (context.isActive()) {
            LOG.error("The application runs nothing else, so it exits with status {}", STATUS);
            Runtime.getRuntime().exit(STATUS); // The shutdown hook of Spring Boot closes the context.
        }
    }

    private static boolean isIdle() {
        return Thread.getAllStackTraces().keySet().stream()
                .allMatch(thread -> thread.isDaemon()
                        || IDLE_THREADS.contains(thread.getName())
                        || thread.getName().startsWith(Projections.THREAD_PREFIX));
    }
}
