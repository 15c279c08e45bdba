package org.kingcobra.sim.internal.group;

import java.util.Optional;

/**
 * An operator's steps in a run. The run is not over before they are, and each of them must end in time
 * ({@code liveness}).
 */
interface OperatorScript {
    /** The thing that it waits for; empty when the script is done. */
    Optional<String> awaited();

    /** When a step last ended. */
    long progressMicros();
}
