/**
 * Draws the core commands of faulty replicas, faulty clients and operators. Most commands are nearly valid: one part is
 * wrong, or is a valid piece from elsewhere in the run. Start with {@link org.kingcobra.sim.internal.actors.CoreDraws}.
 */
@NullMarked
package org.kingcobra.sim.internal.actors;

import org.jspecify.annotations.NullMarked;
