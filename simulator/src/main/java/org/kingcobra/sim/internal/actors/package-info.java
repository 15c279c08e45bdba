/**
 * Fuzzes the library's built-in (<i>core</i>) commands, such as membership changes and accusations, on behalf of faulty
 * replicas, clients and operators.
 *
 * <p>Purely random commands would fail the first validation. Most generated commands are therefore almost valid: one
 * field is wrong, or is copied from elsewhere in the run. Start reading at {@link CoreCommandGenerator}.
 * {@link ReplayMaterial} stores the values that can be copied.
 *
 * <p>The code runs on the single thread of a simulation, and takes all randomness from its seed. This package is
 * internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.actors;

import org.jspecify.annotations.NullMarked;
