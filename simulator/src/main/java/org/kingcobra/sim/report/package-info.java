/**
 * The results of a simulated run.
 *
 * <p>Start with {@link SimReport}, which lists the violated invariants and the injected faults. Its trace hash is
 * identical for the same scenario on every machine. Each {@link Mark} identifies a protocol path that the run covered,
 * so a test can assert that its faults had an effect.
 */
@NullMarked
package org.kingcobra.sim.report;

import org.jspecify.annotations.NullMarked;
