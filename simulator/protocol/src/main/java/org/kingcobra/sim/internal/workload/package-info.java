/**
 * The workloads of the ordering protocol, which use small services to make protocol bugs visible.
 *
 * <p>Start reading at {@link CounterWorkload}, in which a lost, duplicated or reordered operation changes the next
 * reply. {@link RegisterWorkload} checks linearizability, {@link MapWorkload} exercises the storage engine, and
 * {@link UpgradeWorkload} tests a rolling upgrade.
 *
 * <p>The code runs on the single thread of a simulation, and takes all randomness from its seed. This package is
 * internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.workload;

import org.jspecify.annotations.NullMarked;
