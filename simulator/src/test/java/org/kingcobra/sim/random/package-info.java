@NullMarked
package org.kingcobra.sim.random;

import org.jspecify.annotations.NullMarked;
