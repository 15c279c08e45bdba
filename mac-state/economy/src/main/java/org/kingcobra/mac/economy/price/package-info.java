/**
 * Value and prices: bills of materials, market equilibria, price adjustment, trading networks and indices.
 * All are deterministic functions without replicated state. See docs/reference/economy.md.
 */
@NullMarked
package org.kingcobra.mac.economy.price;

import org.jspecify.annotations.NullMarked;
