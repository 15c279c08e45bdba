package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * A namespace for the outcome of <i>governed</i> calls, which execute only after enough keys of the group's authority
 * (its administrators) have approved them. They include a service's governed commands and administrative changes made
 * through {@code GroupAuthority}. This type has no state, and is thread-safe.
 */
@API(status = API.Status.STABLE)
public interface Governance {
    /**
     * Thrown when the group has recorded the caller's approval of a command, but requires more approvals to execute it.
     * This is not a refusal: the command executes as soon as enough other administrator keys approve. To withdraw an
     * approval, use {@code GroupAuthority.retract}.
     *
     * <p>The other approvers identify the pending command by its {@linkplain #proposal proposal number}. Alternatively,
     * all approvers send the command with an agreed request id, using {@code RequestIds} or
     * {@code GroupAuthority.withId}.
     *
     * <pre>{@code
     * try {
     *     client.call(new Offer("Hamlet", 100)); // if the service declares Offer as governed
     * } catch (Governance.MoreApprovalsNeededException pending) {
     *     System.out.println("Please approve proposal " + pending.proposal());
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

        /**
         * Identifies the proposal that the other keys must approve.
         *
         * @return the number to pass to {@code kingcobra govern approve}
         */
        public long proposal() {
            return proposal;
        }
    }
}
