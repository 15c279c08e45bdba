/**
 * Describes the faults that the simulator injects, such as crashes, network partitions, disk damage and Byzantine
 * behavior.
 *
 * <p>Start with {@link Fault}. A {@link FaultPlan} lists all faults of one run, and can be generated randomly or
 * written by hand. {@link Behavior} and {@link ClientFaultKind} list the attacks of Byzantine replicas and clients.
 *
 * <p>Faults are plain values with a text form, such as {@code crash,2,1500}, so that a failing run can be printed and
 * replayed. All times are microseconds of virtual time.
 */
@NullMarked
package org.kingcobra.sim.fault;

import org.jspecify.annotations.NullMarked;
