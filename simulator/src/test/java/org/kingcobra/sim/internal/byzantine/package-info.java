@NullMarked
package org.kingcobra.sim.internal.byzantine;

import org.jspecify.annotations.NullMarked;
