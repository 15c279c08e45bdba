package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.execution.DecidedBatch;

class ServiceThreadTest {
    private final ServiceThread services = new ServiceThread(0);

    @AfterEach
    void close() {
        services.close();
    }

    private static <T> Optional<T> call(ServiceThread services, int envelopeBytes, Supplier<T> task) {
        return services.call(DecidedBatch.wrapping(1, List.of(new byte[envelopeBytes])), task);
    }

    private static int depth(int levels) {
        return levels == 0 ? 0 : 1 + depth(levels - 1);
    }

    /** On a stack of the default size a fraction of that overflows, at some replicas sooner than at others. */
    @Test
    void aServiceMayRecurseOverEachByteOfItsInput() {
        for (int bytes : List.of(300_000, 1_000_000)) {
            assertEquals(Optional.of(bytes), call(services, bytes, () -> depth(bytes)));
        }
    }

    @Test
    void anExceptionOfTheExecutionReachesTheEngine() {
        for (int bytes : List.of(1, 1_000_000)) {
            assertThrows(
                    OutOfMemoryError.class,
                    () -> call(services, bytes, () -> {
                        throw new OutOfMemoryError("a test");
                    }));
        }
    }

    @Test
    void afterTheEndNothingIsExecuted() {
        services.close();
        assertEquals(Optional.empty(), call(services, 1, () -> 1));
    }
}
