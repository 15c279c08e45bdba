/**
 * The faults of a run, as values with a text form. They are drawn at random or written by hand. Start with
 * {@link org.kingcobra.sim.fault.Fault}.
 */
@NullMarked
package org.kingcobra.sim.fault;

import org.jspecify.annotations.NullMarked;
