/**
 * An extension point for simulation workloads that cannot use the standard simulated group.
 *
 * <p>A {@link StandaloneWorkload} builds its own group, and generates its own faults from the seed. It must still be
 * deterministic, so that its failures can be replayed. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.standalone;

import org.jspecify.annotations.NullMarked;
