/**
 * Ledger, fusion, market and court in one group, used through the client classes that are shipped. Knows the services,
 * {@code sim.workload} and {@code sim.check}. Pure; open {@link org.kingcobra.workload.market.MarketWorkload} first.
 */
@NullMarked
package org.kingcobra.workload.market;

import org.jspecify.annotations.NullMarked;
