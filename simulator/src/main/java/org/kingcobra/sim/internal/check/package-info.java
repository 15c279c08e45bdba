/**
 * Checks the invariants that must hold in every simulated run, such as agreement, linearizability and bounded memory.
 *
 * <p>Start reading at {@link Checks}, which distributes the run's events to checks such as {@link AgreementCheck} and
 * {@link VoteSafetyCheck}. {@code docs/internals/invariants-and-faults.md} lists the invariants.
 *
 * <p>The checks only observe. They compute quorums and expected results independently, so that a bug in the library
 * cannot hide itself. They do reuse the library's code to decode requests, signatures and evidence. This package is
 * internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.check;

import org.jspecify.annotations.NullMarked;
