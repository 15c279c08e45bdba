@NullMarked
package org.kingcobra.sim.protocol;

import org.jspecify.annotations.NullMarked;
