package org.kingcobra.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.runtime.HandlerWatchdog;

/**
 * Ends a replica's process some time after an {@link OutOfMemoryError} in any thread.
 *
 * <p>Such an error may have ended a thread or dropped a task, so the process must not go on. But {@code -XX:+ExitOnOutOfMemoryError}
 * would end it before the replica has voted against the handler that filled the heap, and so again after each restart.
 *
 * <p>Libraries catch errors, so this also watches a soft reference: Java clears all of those before it reports a full heap. The
 * launchers raise {@code SoftRefLRUPolicyMSPerMB}, so that an idle process does not lose it. The watching thread allocates nothing.
 */
final class HeapGuard {
    /** The grace, in limits of CPU time. It exceeds the limit of a handler whose time goes to the garbage collector. */
    private static final int LIMITS_PER_GRACE = 6;

    private static final long POLL_NANOS = 500_000_000;

    private final SoftReference<Object> canary = new SoftReference<>(new Object());
    private final byte[] lastWords =
            "kingcobra: this process has run out of memory, and exits. If that recurs, raise -Xmx\n".getBytes(UTF_8);
    /** {@code System.err} allocates when it first buffers a text. */
    private final FileOutputStream errors = new FileOutputStream(FileDescriptor.err);

    private final long polls;
    private volatile boolean hasLostThread;

    private HeapGuard(Duration grace) {
        polls = grace.toNanos() / POLL_NANOS;
    }

    /** Guards this process from now on. */
    static void start() {
        int limitSeconds;
        try {
            limitSeconds = HandlerWatchdog.Limit.configured(1).seconds();
        } catch (GroupStartException invalidSetting) {
            return; // The replica reports it, and does not start.
        }
        start(Duration.ofSeconds(limitSeconds).multipliedBy(LIMITS_PER_GRACE));
    }

    static void start(Duration grace) {
        HeapGuard guard = new HeapGuard(grace);
        Thread.setDefaultUncaughtExceptionHandler(guard::onUncaught);
        // The first use of a class or a method may allocate, so the exit is prepared now.
        Runtime runtime = Runtime.getRuntime();
        Thread hook = new Thread(() -> {});
        runtime.addShutdownHook(hook);
        runtime.removeShutdownHook(hook);
        guard.say(0);
        Thread thread = new Thread(() -> guard.watch(runtime), "kingcobra-heap-guard");
        thread.setDaemon(true);
        thread.start();
    }

    /** A lack of threads or of direct memory clears no reference. */
    private void onUncaught(Thread thread, Throwable thrown) {
        if (thrown instanceof OutOfMemoryError) {
            hasLostThread = true;
        }
        System.err.print("Exception in thread \"" + thread.getName() + "\" ");
        thrown.printStackTrace(System.err);
    }

    private void watch(Runtime runtime) {
        try {
            while (canary.get() != null && !hasLostThread) {
                LockSupport.parkNanos(POLL_NANOS);
            }
            for (long poll = 0; poll < polls; poll++) {
                LockSupport.parkNanos(POLL_NANOS);
            }
            say(lastWords.length);
        } finally {
            runtime.halt(ExitCode.GROUP_FAILED);
        }
    }

    private void say(int length) {
        try {
            errors.write(lastWords, 0, length);
        } catch (IOException _) {
            // The exit status still tells it.
        }
    }
}
