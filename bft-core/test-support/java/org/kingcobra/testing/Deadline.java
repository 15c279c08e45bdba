package org.kingcobra.testing;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Gives every test a deadline. JUnit's timeout only interrupts, which ends neither a {@code join} nor a read, and jqwik
 * ignores it. So this listener prints all threads and groups, and ends the JVM with its children.
 */
public final class Deadline implements LauncherSessionListener, TestExecutionListener {
    private static final long SECONDS = TimeUnit.MINUTES.toSeconds(20);
    private static final long LONG_FORM_SECONDS = TimeUnit.HOURS.toSeconds(12);
    private CompletableFuture<TestIdentifier> alarm = new CompletableFuture<>();

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        GroupReport.captureLog();
        session.getLauncher().registerTestExecutionListeners(this);
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        boolean isLong = test.getTags().stream().anyMatch(tag -> tag.getName().matches("nightly|release"));
        long seconds = Long.getLong("kingcobra.deadline.seconds", isLong ? LONG_FORM_SECONDS : SECONDS);
        alarm.cancel(false);
        alarm = new CompletableFuture<TestIdentifier>().completeOnTimeout(test, seconds, TimeUnit.SECONDS);
        var _ = alarm.thenAccept(Deadline::halt);
    }

    @Override
    public synchronized void testPlanExecutionFinished(TestPlan plan) {
        alarm.cancel(false);
    }

    private static void halt(TestIdentifier test) {
        // The build redirects System.err into a buffer, which a halt would lose.
        try (PrintStream err =
                new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8)) {
            Thread.getAllStackTraces().forEach((thread, frames) -> {
                err.println(thread.getName());
                List.of(frames).forEach(frame -> err.println("\tat " + frame));
            });
            err.println(GroupReport.text() + test.getUniqueId() + " has not ended by its deadline.");
            ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }
}
