/**
 * The simulated world: the event queue, clocks, links, disks and keys. All of it is deterministic.
 */
@NullMarked
package org.kingcobra.sim.internal.kernel;

import org.jspecify.annotations.NullMarked;
