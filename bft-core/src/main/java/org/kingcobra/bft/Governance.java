package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * Declares the outcome that all governed calls share. A governed command of a service, and a change through
 * {@code GroupAuthority}, both run only after enough keys of the authority have approved them.
 */
@API(status = API.Status.STABLE)
public interface Governance {
    /**
     * The group has recorded the caller's approval, but the command has not run yet. This is not a refusal: the command runs as
     * soon as enough other keys approve its {@link Proposal}. {@code GroupAuthority.retract} takes the approval back.
     * They name it by its number, or by an id that all have chosen: see {@code GroupAuthority.withId} and {@code RequestIds}.
     *
     * <pre>{@code
     * try {
     *     client.call(new PayOut(100));
     * } catch (MoreApprovalsNeededException pending) {
     *     askOtherParties(pending.proposal());
     * }
     * }</pre>
     */
    final class MoreApprovalsNeededException extends RuntimeException {
        private final long proposal;

        MoreApprovalsNeededException(long proposal, String message) {
            super(message + ". The other key holders approve it with kingcobra govern approve " + proposal
                    + ", or by sending the same card or id");
            this.proposal = proposal;
        }

        /** The {@linkplain Proposal#number() number} of the proposal that the other keys must approve. */
        public long proposal() {
            return proposal;
        }
    }
}
