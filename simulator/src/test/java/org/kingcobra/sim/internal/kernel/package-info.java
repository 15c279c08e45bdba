@NullMarked
package org.kingcobra.sim.internal.kernel;

import org.jspecify.annotations.NullMarked;
