/**
 * A simulated group with its replicas, clients, operators and injected faults. Start with
 * {@link org.kingcobra.sim.internal.group.SimRun}.
 */
@NullMarked
package org.kingcobra.sim.internal.group;

import org.jspecify.annotations.NullMarked;
