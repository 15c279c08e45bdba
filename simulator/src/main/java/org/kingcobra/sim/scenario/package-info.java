/**
 * The input of a run: its group, load and faults, with a replay string as its text form. Start with
 * {@link org.kingcobra.sim.scenario.Scenario}.
 */
@NullMarked
package org.kingcobra.sim.scenario;

import org.jspecify.annotations.NullMarked;
