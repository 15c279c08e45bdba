/**
 * The machines, replicas and clients of a simulated group. It uses neither the scripts that act on a group, nor the
 * checks that judge one.
 *
 * <p>Start reading at {@link SimGroup}, which assembles the parts. {@link SimReplica} and {@link SimClient} host the
 * production state machines. {@link SimMachines} starts and ends processes, {@link SimTransport} carries messages, and
 * {@link FaultBudget} tracks which replicas count against the fault bound f.
 *
 * <p>The code runs on the single thread of a simulation, and takes all randomness from its seed. This package is
 * internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.group;

import org.jspecify.annotations.NullMarked;
