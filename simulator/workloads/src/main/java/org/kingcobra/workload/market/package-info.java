/**
 * Simulation workloads that test the ledger, sensor fusion, the market and the court together, through their production
 * client classes.
 *
 * <p>Start reading at {@link MarketWorkload}, whose participants pay, trade and submit readings. {@link CourtWorkload}
 * concentrates on disputes. {@code MarketInvariants} checks the services after every batch.
 *
 * <p>The code runs on the single thread of a simulation, and takes all randomness from its seed. This package is not a
 * library API.
 */
@NullMarked
package org.kingcobra.workload.market;

import org.jspecify.annotations.NullMarked;
