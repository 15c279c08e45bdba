/**
 * What the dearest envelope of each command costs one replica: the subcommand {@code bench costs}. A service adds its commands to a
 * {@link org.kingcobra.bench.cost.ServiceCosts} of its own. Open that first.
 */
@NullMarked
package org.kingcobra.bench.cost;

import org.jspecify.annotations.NullMarked;
