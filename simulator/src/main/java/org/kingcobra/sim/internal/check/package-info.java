/**
 * The invariants of every run (docs/explanation/protocol.md). They observe a run from outside, and compute quorums and results
 * themselves. They decode envelopes, signatures and evidence with the library's own code. Start with
 * {@link org.kingcobra.sim.internal.check.Checks}.
 */
@NullMarked
package org.kingcobra.sim.internal.check;

import org.jspecify.annotations.NullMarked;
