/**
 * The {@code equilibrium} command, which computes the market-clearing prices of a linear Fisher market.
 *
 * <p>Start reading at {@link EquilibriumCommand}. It reads a market from JSON or a table, or generates a random one,
 * and prints the verified solution. The solver is {@link org.kingcobra.mac.economy.price.FisherMarket}, and
 * {@code docs/how-to/analyze-payments.md} describes the input. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.equilibrium;

import org.jspecify.annotations.NullMarked;
