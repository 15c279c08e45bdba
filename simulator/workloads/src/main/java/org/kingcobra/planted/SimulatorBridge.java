package org.kingcobra.planted;

import java.util.List;

/**
 * The simulator's interface across class loaders. It uses only types of the JDK, because every other type exists once
 * on each side. It is safe to use from any thread.
 */
public interface SimulatorBridge {
    /** The violations of the schedule with this replay string, one line each. */
    List<String> violations(String replay);

    /** The lines of a run's report. The first says whether the run violated an invariant. */
    List<String> report(String replay);

    /** The replay string of a schedule that violates the same invariant with fewer faults. */
    String shrunk(String replay);
}
