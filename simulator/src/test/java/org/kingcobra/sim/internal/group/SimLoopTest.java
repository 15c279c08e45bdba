package org.kingcobra.sim.internal.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.internal.kernel.SimClock;
import org.kingcobra.sim.random.RandomStream;

class SimLoopTest {
    private final EventQueue queue = new EventQueue();
    private final SimClock clock = new SimClock(queue);
    private final List<String> steps = new ArrayList<>();
    private final SimLoop loop = new SimLoop(clock, RandomStream.named(1, "loop"), new SimLoop.Turn() {
        @Override
        public void tick() {
            steps.add("tick");
        }

        @Override
        public void settle() {
            steps.add("settle");
        }

        @Override
        public void guard(Runnable step) {
            step.run();
        }
    });

    private void offer(String name, long costMicros) {
        loop.offer(() -> {
            steps.add(name + " at " + queue.nowMicros() / 10_000 * 10 + " ms"); // A preemption shifts it by about 1 ms.
            loop.charge(costMicros * 1_000);
        });
    }

    private void runToEnd() {
        boolean more = true;
        while (more) {
            more = queue.runNext(1_000_000);
        }
    }

    @Test
    void aBusyReplicaHandlesItsNextInputLaterAndItsTimersAfterThat() {
        offer("first", 40_000);
        offer("second", 20_000);
        offer("third", 0);
        runToEnd();

        assertEquals(List.of("first at 0 ms", "second at 40 ms", "third at 60 ms", "tick", "settle"), steps);
    }

    @Test
    void aFloodDoesNotKeepTheReplicaFromSettling() {
        clock.pause();
        for (int i = 0; i < 600; i++) {
            offer("input", 1);
        }
        clock.resume();
        runToEnd();

        assertTrue(steps.indexOf("settle") <= 256, () -> "it settles first after " + steps.indexOf("settle"));
    }

    @Test
    void aCrashLosesTheInputsThatWait() {
        offer("first", 40_000);
        offer("lost", 0);
        loop.reset();
        offer("after the restart", 0);
        runToEnd();

        assertEquals(List.of("first at 0 ms", "after the restart at 0 ms", "tick", "settle"), steps);
    }
}
