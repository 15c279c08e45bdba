/**
 * Economic models that compute values, equilibrium prices and inflation. Start with the class that matches your
 * question:
 *
 * <ul>
 *   <li>{@link BillOfMaterials} derives an item's value from its components.
 *   <li>{@link FisherMarket} computes market-clearing prices from budgets and utilities.
 *   <li>{@link PriceAdjustment} models how supply and demand move prices over time.
 *   <li>{@link TradingNetwork} models trade through intermediaries that set prices.
 *   <li>{@link PriceIndex} and {@link Inflation} compare prices between periods.
 * </ul>
 *
 * <p>All models are deterministic functions that require no group and no replicated state. See
 * {@code docs/how-to/analyze-payments.md}.
 */
@NullMarked
package org.kingcobra.mac.economy.price;

import org.jspecify.annotations.NullMarked;
