package org.kingcobra.bench.measure;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** A load generator that runs for a given time. One thread calls it at a time. */
@FunctionalInterface
public interface Load {
    /** Returns when the time is over and every request is answered. */
    Window run(long nanos);

    /** Runs, and adds the CPU time of this process unless the load has measured its own. */
    default Window measure(long nanos) {
        return CpuTime.addedTo(() -> run(nanos));
    }

    /** A load that is set up when it first runs. */
    static Load lazy(Supplier<Load> setUp) {
        AtomicReference<Load> once = new AtomicReference<>();
        return nanos -> {
            Load load = Objects.requireNonNullElseGet(once.get(), setUp);
            once.set(load);
            return load.measure(nanos);
        };
    }
}
