/**
 * Buys and sells records on the market. This code runs in client programs, not in replicas. Open {@code TypedMarket} first.
 */
@NullMarked
package org.kingcobra.request.typed;

import org.jspecify.annotations.NullMarked;
