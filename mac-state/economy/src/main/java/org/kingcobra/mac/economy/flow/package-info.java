/**
 * Analyses of the payments between parties. All results are exact and deterministic, and are checked before they are
 * returned. The package does no input or output. Open {@link org.kingcobra.mac.economy.flow.MoneyFlowGraph} first.
 */
@NullMarked
package org.kingcobra.mac.economy.flow;

import org.jspecify.annotations.NullMarked;
