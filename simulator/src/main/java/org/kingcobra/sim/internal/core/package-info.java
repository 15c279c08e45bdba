/**
 * The schedules of the workload {@code core}. They run the library's executor without a network: the order is drawn, as
 * a faulty leader might choose it, and any key may sign any command. Start with
 * {@link org.kingcobra.sim.internal.core.CoreRun}.
 */
@NullMarked
package org.kingcobra.sim.internal.core;

import org.jspecify.annotations.NullMarked;
