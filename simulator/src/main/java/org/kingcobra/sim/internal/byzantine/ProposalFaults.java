package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.wire.StopDataBodyProto;
import org.kingcobra.sim.internal.byzantine.LeaderChangeFaults.OldLocks;
import org.kingcobra.sim.internal.kernel.ReplicaSet;

/** A faulty replica proposes late, never, twice or inconsistently. See also {@link BatchSubstitution}. */
final class ProposalFaults {
    private ProposalFaults() {}

    /**
     * A leader that collects just enough WRITEs for a lock, and hides the lock from the next leader. The others then
     * vote for another value. It reveals the lock to the leader after that.
     */
    static final class Hoarding implements Misbehavior {
        private static final int PROPOSALS_KEPT = 256;

        private final BehaviorContext context;
        private final OldLocks hoard;
        private final Map<Slot, Batch> proposals = new HashMap<>(); // never iterated

        Hoarding(BehaviorContext context) {
            this.context = context;
            this.hoard = new OldLocks(context);
        }

        @Override
        public void heard(int from, Message message) {
            Votes.in(message).ifPresent(hoard::heard);
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            if (honest instanceof Message.Propose propose && context.isOwn(propose.vote())) {
                Slot slot = propose.vote().slot();
                return isNeeded(to) ? List.of(context.propose(slot, proposal(slot, propose.batch()))) : List.of();
            }
            if (honest instanceof Message.VoteMessage cast && context.isOwn(cast.vote()) && isKeptBack(cast.vote())) {
                return List.of();
            }
            return honest instanceof Message.StopData stopData
                    ? List.of(new Message.StopData(shown(stopData.data())))
                    : List.of(honest);
        }

        private boolean isNeeded(int peer) {
            int distance = Math.floorMod(peer - context.replicaId(), context.replicas());
            return distance < context.environment.membership().size().quorum();
        }

        /** A batch that differs from the one that the next leader would propose. */
        private Batch proposal(Slot slot, Batch honest) {
            if (proposals.size() > PROPOSALS_KEPT) {
                proposals.clear();
            }
            return proposals.computeIfAbsent(slot, any -> BatchSubstitution.varied(honest, context));
        }

        /** Whether the vote is withheld: each one in its own regency, and each ACCEPT against a hidden lock. */
        private boolean isKeptBack(Vote vote) {
            Slot slot = vote.slot();
            boolean leads =
                    context.environment.membership().numbered(slot.membership()).leader(slot.regency())
                            == context.replicaId();
            return leads || (vote.kind() == SignedKind.ACCEPT && hoard.isAnother(slot, vote.digest()));
        }

        private SignedStopData shown(SignedStopData honest) {
            try {
                Slot slot = honest.vote().slot();
                StopDataBodyProto.Builder body = StopDataBodyProto.parseFrom(honest.body()).toBuilder();
                hoard.putInto(body, slot.membership(), slot.regency() - 1);
                return context.stopData(slot, body.build().toByteString());
            } catch (InvalidProtocolBufferException e) {
                return honest; // Another behavior has damaged it.
            }
        }
    }

    /**
     * A leader that sends all peers the same proposal, and a different one to a peer that sends a STATUS. That peer may
     * have restarted, and forgotten its vote for the first.
     */
    static final class Recantation implements Misbehavior {
        private static final int PROPOSALS_KEPT = 32;

        private final BehaviorContext context;
        private final TreeMap<Long, Message.Propose> proposed = new TreeMap<>();

        Recantation(BehaviorContext context) {
            this.context = context;
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            if (honest instanceof Message.Propose propose && context.isOwn(propose.vote())) {
                proposed.put(propose.vote().slot().sequence(), propose);
                if (proposed.size() > PROPOSALS_KEPT) {
                    proposed.pollFirstEntry();
                }
            }
            return List.of(honest);
        }

        @Override
        public void heard(int from, Message message) {
            if (message instanceof Message.Status status) {
                proposed.tailMap(status.executed(), false).values().forEach(first -> proposeOther(from, first));
            }
        }

        private void proposeOther(int to, Message.Propose first) {
            Batch other = BatchSubstitution.varied(first.batch(), context);
            context.environment.send(to, context.propose(first.vote().slot(), other));
        }
    }

    /** Repeats earlier messages of any replica, and proposes envelopes that were ordered before. */
    static final class Replay implements Misbehavior {
        private final BehaviorContext context;
        private final BatchSubstitution proposals;

        Replay(BehaviorContext context) {
            this.context = context;
            this.proposals = BatchSubstitution.replaying(context);
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            return proposals.instead(to, honest);
        }

        @Override
        public void takeInitiative() {
            context.messages.any(context.random).ifPresent(old -> context.environment.send(context.anyPeer(), old));
            context.envelopes
                    .any(context.random)
                    .ifPresent(old -> context.environment.send(context.anyPeer(), new Message.Forward(old)));
        }
    }

    /** Votes like any replica, but sends no PROPOSE and no SYNC. */
    static final class SilentLeader implements Misbehavior {
        @Override
        public List<Message> instead(int to, Message honest) {
            boolean isLeading = honest instanceof Message.Propose || honest instanceof Message.Sync;
            return isLeading ? List.of() : List.of(honest);
        }
    }

    /**
     * Leads as late as it can without being suspected. A proposal leaves late, with its envelopes or by their digests. Or it leaves at
     * once by digests, and a peer that lacks an envelope waits for the batch. A SYNC is late too.
     */
    static final class SlowLeader implements Misbehavior {
        private enum Form {
            INLINE,
            BY_DIGESTS,
            FETCHED
        }

        private final BehaviorContext context;
        private final Form form;

        SlowLeader(BehaviorContext context) {
            this.context = context;
            this.form = context.random.pick(Form.class);
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            if (honest instanceof Message.Propose propose) {
                return switch (form) {
                    case INLINE -> late(to, propose);
                    case BY_DIGESTS -> late(to, propose.inlineUpTo(0));
                    case FETCHED -> List.of(propose.inlineUpTo(0));
                };
            }
            return honest instanceof Message.FoundBatch || honest instanceof Message.Sync
                    ? late(to, honest)
                    : List.of(honest);
        }

        private List<Message> late(int to, Message message) {
            long almostTooLateMicros = context.environment.settings().leaderTimeoutMicros() * 9 / 10;
            context.environment.after(almostTooLateMicros, () -> context.environment.send(to, message));
            return List.of();
        }
    }

    /** Sends a batch under a vote for another batch's digest, as if digests could be made to collide. */
    static final class TwinProposals implements Misbehavior {
        private final BehaviorContext context;
        private final ReplicaSet deceived;

        TwinProposals(BehaviorContext context) {
            this.context = context;
            deceived = context.somePeers();
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            if (!deceived.has(to)) {
                return List.of(honest);
            }
            if (honest instanceof Message.Propose propose) {
                Vote vote = propose.vote();
                return List.of(new Message.Propose(vote, twinOf(propose.batch())));
            }
            if (honest instanceof Message.FoundBatch found) {
                return List.of(new Message.FoundBatch(found.sequence(), twinOf(found.batch())));
            }
            if (honest instanceof Message.Decided decided) {
                return List.of(new Message.Decided(decided.certificate(), twinOf(decided.batch())));
            }
            return List.of(honest);
        }

        /** Another batch, or the same but for one byte of one client's signature, which decides whether all find it valid. */
        private Batch twinOf(Batch batch) {
            if (!batch.envelopes().isEmpty() && context.random.below(2) == 0) {
                return touched(batch);
            }
            Batch other = context.batches.any(context.random).orElse(Batch.EMPTY);
            return other.equals(batch) ? Batch.EMPTY : other;
        }

        private Batch touched(Batch batch) {
            List<ByteString> envelopes = new ArrayList<>(batch.envelopes());
            int index = context.random.below(envelopes.size());
            byte[] bytes = envelopes.get(index).toByteArray();
            if (bytes.length > 0) {
                bytes[bytes.length - 1] ^= 1; // The signature is the end of an envelope.
            }
            envelopes.set(index, ByteString.copyFrom(bytes));
            return Batch.of(envelopes);
        }
    }
}
