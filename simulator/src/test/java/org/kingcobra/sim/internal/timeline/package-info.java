@NullMarked
package org.kingcobra.sim.internal.timeline;

import org.jspecify.annotations.NullMarked;
