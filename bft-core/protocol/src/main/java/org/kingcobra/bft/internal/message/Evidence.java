package org.kingcobra.bft.internal.message;

import java.util.Optional;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;

/**
 * A proof of misbehavior: signed statements that a correct replica would never make, such as two conflicting votes.
 *
 * <p>A third party can verify the proof without trusting the accuser. To confirm that a leader proposed a forged client
 * request, the verifier also requires the group's validity check for requests. See rule 18 in
 * {@code docs/internals/protocol.md}.
 */
public sealed interface Evidence {
    int accused();

    /** The slot in which the accused has signed. */
    Slot slot();

    /** The accused replica's key at that time; empty if the chain does not reach that configuration. */
    default Optional<ClientId> accusedKey(ConfigurationChain chain) {
        return chain.numbered(Membership.configurationOf(slot().membership())).flatMap(then -> then.key(accused()));
    }

    /**
     * Whether the accused has signed these statements, under the membership that they name.
     *
     * @param membership any membership of the group; it supplies the keys
     */
    boolean isSigned(Membership membership);

    /** Two values for one slot. */
    record Equivocation(Vote first, Vote second) implements Evidence {
        @Override
        public int accused() {
            return first.replica();
        }

        @Override
        public Slot slot() {
            return first.slot();
        }

        @Override
        public boolean isSigned(Membership membership) {
            return mayEquivocate(first.kind())
                    && first.contradicts(second)
                    && membership.numbered(first.slot().membership()).verifies(first)
                    && membership.numbered(second.slot().membership()).verifies(second);
        }

        /** A correct replica may sign several statements of the other kinds for one slot. */
        private static boolean mayEquivocate(SignedKind kind) {
            return kind == SignedKind.PROPOSE || kind == SignedKind.WRITE || kind == SignedKind.ACCEPT;
        }
    }

    /** A proposal that holds an envelope. It is proof if the envelope's client has not signed it. */
    record ForgedEnvelope(Vote proposal, Batch batch, int index) implements Evidence {
        @Override
        public int accused() {
            return proposal.replica();
        }

        @Override
        public Slot slot() {
            return proposal.slot();
        }

        @Override
        public boolean isSigned(Membership membership) {
            return proposal.kind() == SignedKind.PROPOSE
                    && proposal.digest().equals(Batch.of(batch.envelopes()).digest())
                    && index >= 0
                    && index < batch.envelopes().size()
                    && membership.numbered(proposal.slot().membership()).verifies(proposal);
        }
    }

    /**
     * An ACCEPT, and the same replica's STOPDATA of a later regency, which denies it (Sheng et al., CCS 2021). A correct replica
     * logs its lock before it sends an ACCEPT, and reports that lock or something newer in each later STOPDATA.
     */
    record HiddenLock(Vote accept, Message.SignedStopData stopData) implements Evidence {
        @Override
        public int accused() {
            return accept.replica();
        }

        @Override
        public Slot slot() {
            return accept.slot();
        }

        @Override
        public boolean isSigned(Membership membership) {
            Slot later = stopData.vote().slot();
            Membership signers = membership.numbered(slot().membership());
            return accept.kind() == SignedKind.ACCEPT
                    && stopData.replica() == accused()
                    && later.regency() > slot().regency()
                    && signers.verifies(accept)
                    && stopData.isSigned(signers, signers.slot(later.regency(), 0))
                    && MessageCodec.decodeStopData(stopData.body())
                            .filter(body -> body.omitsLock(slot()))
                            .isPresent();
        }
    }
}
