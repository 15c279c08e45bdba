package org.kingcobra.sim.byzantine;

/** A faulty replica proposes late, never, twice or inconsistently. See also {@link Substitution}. */
final class ProposalFaults {
    private ProposalFaults() {}
}
