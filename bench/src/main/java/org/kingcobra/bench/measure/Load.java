package org.kingcobra.bench.measure;

/** A load generator that runs for a given time. One thread calls it at a time. */
@FunctionalInterface
public interface Load {
    /** Returns when the time is over and every request is answered. */
    Window run(long nanos);

    /** Runs, and adds the CPU time of this process unless the load has measured its own. */
    default Window measure(long nanos) {
        return CpuTime.addedTo(() -> run(nanos));
    }
}
