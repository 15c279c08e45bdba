/**
 * Byzantine faults in real groups, for tests of applications. Open {@link org.kingcobra.sim.live.FaultyReplicas} first.
 */
@NullMarked
package org.kingcobra.sim.live;

import org.jspecify.annotations.NullMarked;
