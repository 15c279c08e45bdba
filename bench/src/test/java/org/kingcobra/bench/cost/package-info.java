/**
 * Measures the most expensive envelope of each command on one replica. Each service lists its commands in a {@link
 * org.kingcobra.bench.cost.ServiceCosts}, and {@code CommandCostsIT} runs them.
 */
@NullMarked
package org.kingcobra.bench.cost;

import org.jspecify.annotations.NullMarked;
