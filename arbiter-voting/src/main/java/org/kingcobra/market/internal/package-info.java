/**
 * Support code for the clients of the market and the court.
 *
 * <p>Pushed events can be lost, so clients that wait for them also use a {@link Poller} to repeat a query periodically.
 * The code runs in client processes, never in replicas. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.market.internal;

import org.jspecify.annotations.NullMarked;
