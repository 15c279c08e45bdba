package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.common.reflect.Reflection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.RefusedWork;
import org.kingcobra.bft.internal.execution.ServiceFailure;
import org.kingcobra.bft.model.Digest;
import org.slf4j.Logger;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

class FailureLogTest {
    private static final ServiceFailure FAILURE =
            new ServiceFailure("counter", "a test", new IllegalStateException("a bug"));

    private final List<FormattingTuple> lines = new ArrayList<>();
    private final Digest group = Digest.of(Identities.nonce());
    private final FailureLog log = log(0);

    private FailureLog log(int replica) {
        Logger logger = Reflection.newProxy(Logger.class, (proxy, method, arguments) -> {
            Object[] values =
                    arguments[1] instanceof Object[] many ? many : Arrays.copyOfRange(arguments, 1, arguments.length);
            FormattingTuple line = MessageFormatter.arrayFormat((String) arguments[0], values);
            assertEquals(line.getThrowable() == null ? "warn" : "error", method.getName());
            lines.add(line);
            return null;
        });
        return new FailureLog(group, replica, logger);
    }

    private int write(int failures, long seconds) {
        List<ServiceFailure> many = Collections.nCopies(failures, FAILURE);
        return log.write(many, TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void aFailureIsOneLineWithItsOriginMessageAndStack() {
        assertEquals(1, write(1, 0));
        assertEquals(
                List.of("replica 0: service counter failed at a test: fix this bug in the service"),
                lines.stream().map(FormattingTuple::getMessage).toList());
        assertSame(FAILURE.thrown(), lines.get(0).getThrowable());
    }

    @Test
    void aFailureThatAllReplicasOfAProcessShareIsLoggedOnce() {
        ServiceFailure other = new ServiceFailure("counter", "another test", FAILURE.thrown());
        assertEquals(1, log(2).write(List.of(FAILURE), 0));
        assertEquals(0, log(0).write(List.of(FAILURE), 0));
        assertEquals(1, log(3).write(List.of(FAILURE, other), 0));
        assertEquals(2, lines.size());
    }

    /** Otherwise a client could fill the disk of every replica with one command. */
    @Test
    void aServiceThatFailsOverAndOverFillsNoDisk() {
        assertEquals(10, write(1_000, 5));
        assertEquals(0, write(1_000, 6));
        assertEquals(1, write(1_000, 15));
        assertEquals(3, write(1_000, 46));
        assertEquals(0, write(1_000, 54));
        assertEquals(1, write(1_000, 55));
        assertEquals(10, write(1_000, 10_000));
    }

    @Test
    void refusedTimersAreLoggedOrCountedAndHideNoBug() {
        RefusedWork refused =
                new RefusedWork("counter", "a timer", Reply.refused(CoreStatus.KEY_TOO_LONG), "it has ended");
        log.warn(Collections.nCopies(25, refused), 0);
        assertEquals(1, write(1, 0));
        log.warn(List.of(), TimeUnit.SECONDS.toNanos(10));
        assertEquals(
                "replica 0: service counter refused a timer (KEY_TOO_LONG): it has ended",
                lines.get(0).getMessage());
        assertEquals(
                "replica 0: at least 15 more timers or expiries were refused, and are not logged",
                lines.get(11).getMessage());
    }
}
