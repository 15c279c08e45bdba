@NullMarked
package org.kingcobra.sim.internal.check;

import org.jspecify.annotations.NullMarked;
