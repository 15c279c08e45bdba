package org.kingcobra.bench.measure;

import com.google.common.base.Suppliers;
import java.util.function.Supplier;

/** Keeps something busy for a while. Called by one thread at a time. */
@FunctionalInterface
public interface Load {
    /** Returns when the time is over and every request is answered. */
    Window run(long nanos);

    /** Runs, and adds the CPU time of this process unless the load has measured its own. */
    default Window measure(long nanos) {
        CpuTime before = CpuTime.now();
        Window window = run(nanos);
        return window.cpu().nanos() >= 0 ? window : window.withCpu(CpuTime.now().since(before));
    }

    /** A load that is set up when it first runs. */
    static Load lazy(Supplier<Load> setUp) {
        Supplier<Load> once = Suppliers.memoize(setUp::get);
        return nanos -> once.get().measure(nanos);
    }
}
