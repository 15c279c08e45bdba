/**
 * The outcome of a run: its violations, its trace hash and the protocol paths that it covered.
 */
@NullMarked
package org.kingcobra.sim.report;

import org.jspecify.annotations.NullMarked;
