/**
 * Generators for jqwik properties: {@link org.kingcobra.sim.jqwik.CommandSequence} for a typed service, and
 * {@link org.kingcobra.sim.jqwik.FaultPlans} for the faults of a group. No other package outside tests imports jqwik.
 */
@NullMarked
package org.kingcobra.sim.jqwik;

import org.jspecify.annotations.NullMarked;
