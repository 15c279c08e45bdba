/**
 * Simulation workloads that test the ledger and sensor fusion under faults.
 *
 * <p>Start reading at {@link org.kingcobra.workload.ledger.LedgerWorkload}, which checks that money is never duplicated or lost.
 * {@link SensorWorkload} checks that faulty sensors cannot corrupt a fused result. Both build on
 * {@link org.kingcobra.sim.workload} and {@link org.kingcobra.sim.check}.
 *
 * <p>The code runs on the single thread of a simulation, and takes all randomness from its seed. This package is not a
 * library API.
 */
@NullMarked
package org.kingcobra.workload;

import org.jspecify.annotations.NullMarked;
