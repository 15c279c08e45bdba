package org.kingcobra.bench.compare;

import org.kingcobra.bench.measure.Load;

/** A running group and its clients, inside the JVM of its system. */
interface MeasuredGroup extends AutoCloseable {
    /** Connects the clients that are still missing, so that no window pays for that. */
    Load load(Traffic traffic, int clients);

    @Override
    void close();
}
