package org.kingcobra.bench.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

class WarmUpTest {
    private static int windows(IntToLongFunction compilerPercent) {
        AtomicInteger count = new AtomicInteger();
        Load load = nanos ->
                Windows.of(1, 1).withCpu(new CpuTime(100, compilerPercent.applyAsLong(count.incrementAndGet())));
        WarmUp.run(new InterleavedRuns.MeasuredSystem("a", "title", "operations", load), 1);
        return count.get();
    }

    @Test
    void theWarmUpEndsWhenTheCompilerIsIdle() {
        assertEquals(4, windows(window -> window < 4 ? 50 : 9));
    }

    @Test
    void theWarmUpTakesAllWindowsIfTheCompilerIsBusyOrNotMeasured() {
        assertEquals(WarmUp.WINDOWS_MAX, windows(window -> 10));
        assertEquals(WarmUp.WINDOWS_MAX, windows(window -> Window.NOT_MEASURED));
    }
}
