package org.kingcobra.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.Programs;

public class HeapGuardIT {
    private static final List<long[]> KEPT = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"swallowed", "uncaught"})
    void anErrorOfAnyThreadEndsTheProcessEvenIfTheHeapStaysFull(String error) throws IOException {
        String output =
                Programs.run(ExitCode.GROUP_FAILED, ChildJvm.plain("-Xmx16m").command(HeapGuardIT.class, error));

        assertTrue(output.contains("has run out of memory"), output);
    }

    public static void main(String[] arguments) throws InterruptedException {
        HeapGuard.start(Duration.ZERO);
        new Thread(arguments[0].equals("swallowed") ? HeapGuardIT::fillHeap : HeapGuardIT::failWithFreeHeap).start();
        Thread.sleep(Duration.ofMinutes(1).toMillis());
    }

    private static void fillHeap() {
        for (int length = 1 << 16; length > 0; ) {
            try {
                KEPT.add(new long[length]);
            } catch (OutOfMemoryError e) {
                length /= 16;
            }
        }
    }

    private static void failWithFreeHeap() {
        throw new OutOfMemoryError("unable to create native thread");
    }
}
