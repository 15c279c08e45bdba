/**
 * Byzantine faults in real groups, for tests of applications. Open {@link org.kingcobra.sim.live.FaultyReplicas} first.
 *
 * <p>Stability: <b>stable</b>.
 */
@NullMarked
package org.kingcobra.sim.live;

import org.jspecify.annotations.NullMarked;
