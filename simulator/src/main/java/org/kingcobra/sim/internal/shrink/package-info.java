/** Shrinks a failing scenario to a smaller one that fails in the same way. */
@NullMarked
package org.kingcobra.sim.internal.shrink;

import org.jspecify.annotations.NullMarked;
