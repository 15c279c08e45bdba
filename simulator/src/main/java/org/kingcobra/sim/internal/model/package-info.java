/**
 * A second, naive implementation of the core commands: who may do what, and what the group's own state must then be. It
 * shares value types, codecs and signatures with the library, and no rule. Start with
 * {@link org.kingcobra.sim.internal.model.CoreModel}.
 */
@NullMarked
package org.kingcobra.sim.internal.model;

import org.jspecify.annotations.NullMarked;
