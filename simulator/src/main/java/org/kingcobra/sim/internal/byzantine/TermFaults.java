package org.kingcobra.sim.internal.byzantine;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.model.Digest;

/** A faulty replica tries to lead for longer than its term, or out of turn. */
final class TermFaults {
    private TermFaults() {}

    /**
     * Never sends STOP or SUSPECT. When it should have handed over, it keeps proposing empty batches until a peer has
     * moved on.
     */
    static final class Clinging implements Misbehavior {
        private final BehaviorContext context;
        private Optional<Slot> lastProposed = Optional.empty();
        private boolean isOverdue;

        Clinging(BehaviorContext context) {
            this.context = context;
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            if (honest instanceof Message.Propose propose && context.isOwn(propose.vote()) && !isOverdue) {
                lastProposed = Optional.of(propose.vote().slot());
            } else if (honest instanceof Message.Stop) {
                isOverdue = lastProposed.isPresent();
            }
            return honest instanceof Message.Stop || honest instanceof Message.Suspect ? List.of() : List.of(honest);
        }

        @Override
        public void heard(int from, Message message) {
            if (isOverdue && lastProposed.filter(slot -> isLeft(slot, message)).isPresent()) {
                lastProposed = Optional.empty();
                isOverdue = false;
            }
        }

        private static boolean isLeft(Slot led, Message message) {
            return message instanceof Message.Status status
                    && (status.membership() > led.membership() || status.regency() > led.regency());
        }

        @Override
        public void takeInitiative() {
            if (isOverdue) {
                lastProposed = lastProposed.map(slot -> slot.at(slot.sequence() + 1));
                lastProposed.ifPresent(slot -> context.sendToAll(context.propose(slot, Batch.EMPTY)));
            }
        }
    }

    /** Adds to each STATUS a SUSPECT, a STOP and a PROPOSE for the next regency that it would lead. */
    record Usurpation(BehaviorContext context) implements Misbehavior {
        @Override
        public List<Message> instead(int to, Message honest) {
            if (honest instanceof Message.Status status) {
                Membership membership = context.environment.membership().numbered(status.membership());
                for (int ahead = 1; ahead <= membership.size().n(); ahead++) {
                    Slot wanted = membership.slot(status.regency() + ahead, 0);
                    if (membership.leader(wanted.regency()) == context.replicaId()) {
                        return List.of(
                                honest,
                                new Message.Suspect(wanted.membership(), wanted.regency() - 1),
                                new Message.Stop(context.sign(SignedKind.STOP, wanted, Digest.ZERO)),
                                context.propose(wanted.at(status.executed() + 1), Batch.EMPTY));
                    }
                }
            }
            return List.of(honest);
        }
    }
}
