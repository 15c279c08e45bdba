/** {@code kingcobra sim}: runs, replays and explains schedules, and plants bugs. Open {@link org.kingcobra.cli.sim.SimCommand} first. */
@NullMarked
package org.kingcobra.cli.sim;

import org.jspecify.annotations.NullMarked;
