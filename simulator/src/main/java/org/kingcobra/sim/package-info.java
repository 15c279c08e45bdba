/**
 * Runs whole groups in virtual time: the replicas and clients that production runs, on simulated links, disks and
 * clocks. A run is a function of its scenario. Start with {@link org.kingcobra.sim.Simulation}.
 */
@NullMarked
package org.kingcobra.sim;

import org.jspecify.annotations.NullMarked;
