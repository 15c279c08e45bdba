package org.kingcobra.bft.internal.bftsmart;

import bftsmart.communication.MessageHandler;
import bftsmart.communication.ServerCommunicationSystem;
import bftsmart.communication.SystemMessage;
import bftsmart.consensus.Consensus;
import bftsmart.consensus.Epoch;
import bftsmart.consensus.messages.ConsensusMessage;
import bftsmart.consensus.messages.MessageFactory;
import bftsmart.tom.core.TOMLayer;
import bftsmart.tom.core.messages.ForwardedMessage;
import bftsmart.tom.leaderchange.LCMessage;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.EnvelopeId;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.Request;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.Validity;
import org.kingcobra.bft.internal.bftsmart.ArtifactDelivery.ReplicaControl;
import org.kingcobra.bft.model.GroupSize;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Filters the artifact's incoming messages. It passes on only those that a correct replica may have sent, and only when
 * the artifact can take them. A proposal passes when its instance is next and its batch is valid. A vote passes when it
 * is for the current proposal. All methods run on the replica's protocol thread.
 */
final class MessageGuard extends MessageHandler {
    private static final Logger LOG = LoggerFactory.getLogger(MessageGuard.class);

    private final TOMLayer layer;
    private final GroupSize size;
    private final int self;
    private final Collaborators collaborators;
    private final VoteBuffer voteBuffer;
    private final ProposalFetcher fetcher;
    private final Set<Integer> farAhead = new HashSet<>();
    private @Nullable LeaderChangeRules leaderChanges;
    private long dropped;

    /** The guard's collaborators. */
    record Collaborators(
            ArtifactPool pool,
            LeaderWatch watch,
            Validity validity,
            Certificates certificates,
            ReplicaControl control) {}

    MessageGuard(TOMLayer layer, GroupSize size, Collaborators collaborators, QueueBytes bytes, long fetchDelayMillis) {
        this.layer = layer;
        this.size = size;
        this.self = layer.controller.getStaticConf().getProcessId();
        this.collaborators = collaborators;
        this.voteBuffer = new VoteBuffer(bytes.ahead());
        this.fetcher = new ProposalFetcher(layer, size, voteBuffer, bytes.kept(), fetchDelayMillis);
    }

    /** Replaces the artifact's message handler. It must be called before the communication system's thread runs. */
    void install() {
        ArtifactSettings.set(ServerCommunicationSystem.class, "messageHandler", layer.getCommunication(), this);
    }

    /** The artifact hands over its ordering layer when that is complete and before anything runs. */
    @Override
    public void setTOMLayer(TOMLayer complete) {
        super.setTOMLayer(complete);
        complete.clientsManager = collaborators.pool;
        leaderChanges = new LeaderChangeRules(complete, size, collaborators.validity, collaborators.certificates);
    }

    @Override
    protected void processData(SystemMessage message) {
        guarded(() -> route(message));
    }

    /** The artifact calls this when nothing has arrived for {@link ServerCommunicationSystem#MESSAGE_WAIT_TIME}. */
    @Override
    protected void verifyPending() {
        guarded(() -> {
            advance();
            haltOnEquivocation();
            collaborators.watch.checkTimeout(collaborators.pool);
        });
    }

    // A callback boundary: no message may end the protocol thread.
    @SuppressWarnings("IllegalCatch")
    private void guarded(Runnable step) {
        if (collaborators.control.isHalted()) {
            return;
        }
        try {
            step.run();
        } catch (Throwable e) {
            LOG.warn("replica {} dropped a message that could not be processed", self, e);
        }
    }

    private void route(SystemMessage message) {
        int sender = message.getSender();
        boolean fromMember = sender >= 0 && sender < size.n() && (message.authenticated || sender == self);
        switch (message) {
            case ConsensusMessage consensus when fromMember -> consider(consensus);
            case LCMessage change when fromMember -> change(change);
            case ForwardedMessage forwarded when fromMember -> forwarded(forwarded);
            default -> drop(message);
        }
    }

    private void consider(ConsensusMessage message) {
        int next = layer.getLastExec() + 1;
        int ahead = message.getNumber() - next;
        if (message.getNumber() < next || ahead < 0 || !isWellFormed(message)) {
            drop(message);
            return;
        }
        if (ahead >= VoteBuffer.WINDOW_INSTANCES) {
            farAhead.add(message.getSender());
            drop(message);
            if (farAhead.size() >= size.oneCorrect()) {
                collaborators.control.halt("it fell more than " + VoteBuffer.WINDOW_INSTANCES + " batches behind");
            }
            return;
        }
        voteBuffer.hold(message);
        advance();
        if (message.getType() == MessageFactory.ACCEPT) {
            haltOnEquivocation();
        }
    }

    private boolean isWellFormed(ConsensusMessage message) {
        if (message.getValue() == null) {
            return false;
        }
        return switch (message.getType()) {
            case MessageFactory.PROPOSE -> message.getEpoch() == 0;
            case MessageFactory.WRITE, MessageFactory.ACCEPT ->
                message.getValue().length == EnvelopeId.DIGEST_BYTES
                        && message.getEpoch() >= 0
                        && message.getEpoch()
                                <= layer.getSynchronizer().getLCManager().getNextReg() + 1;
            default -> false;
        };
    }

    /** Passes on every message that the artifact can take now. After a decision it continues with the next instance. */
    private void advance() {
        boolean moved = true;
        while (moved && !collaborators.control.isHalted() && !layer.execManager.stopped()) {
            int instance = layer.getLastExec() + 1;
            voteBuffer.forgetBelow(instance);
            Consensus consensus = layer.execManager.getConsensus(instance);
            moved = offerProposal(instance, consensus) || offerVote(instance, consensus);
        }
    }

    private boolean offerProposal(int instance, Consensus consensus) {
        Epoch first = consensus.getEpoch(0, false, layer.controller);
        if (consensus.getEts() != 0 || (first != null && first.propValue != null)) {
            return false;
        }
        Optional<ConsensusMessage> proposal = voteBuffer.takeProposal(instance, layer.execManager.getCurrentLeader());
        if (proposal.isEmpty()) {
            fetcher.askIfMissing(instance);
            return false;
        }
        if (collaborators.validity.holdsFor(proposal.get().getValue())) {
            fetcher.keep(instance, proposal.get().getValue());
            layer.acceptor.processMessage(proposal.get());
        } else {
            drop(proposal.get());
        }
        return true;
    }

    private boolean offerVote(int instance, Consensus consensus) {
        Epoch epoch = consensus.getLastEpoch();
        boolean running = epoch != null
                && epoch.propValueHash != null
                && epoch.deserializedPropValue != null
                && layer.getInExec() == instance;
        if (!running) {
            return false;
        }
        if (!collaborators.certificates.mayAccept(instance, epoch.propValueHash)) {
            collaborators.control.halt(
                    "a leader change would make it accept a second value for batch " + (instance + 1));
            return false;
        }
        Optional<ConsensusMessage> vote = voteBuffer.takeVote(instance, epoch.getTimestamp(), epoch.propValueHash);
        if (vote.isEmpty()) {
            return false;
        }
        boolean completesQuorum = vote.get().getType() == MessageFactory.WRITE
                && epoch.countWrite(epoch.propValueHash) + 1 >= size.quorum();
        if (completesQuorum) {
            collaborators.certificates.accepted(
                    instance, epoch.propValueHash); // The artifact sends its ACCEPT within the next call.
        }
        layer.acceptor.processMessage(vote.get());
        return true;
    }

    /**
     * Stops the replica if it holds another proposal than the decided one. That is certain if a quorum has accepted the
     * other. It is also assumed if f+1 replicas have accepted the other, and f+1 have left this instance.
     */
    private void haltOnEquivocation() {
        int instance = layer.getLastExec() + 1;
        Epoch epoch = layer.execManager.getConsensus(instance).getLastEpoch();
        if (epoch == null || epoch.propValueHash == null) {
            return;
        }
        long others = voteBuffer.votes(instance).stream()
                .filter(vote -> vote.getType() == MessageFactory.ACCEPT
                        && vote.getEpoch() == epoch.getTimestamp()
                        && !Arrays.equals(vote.getValue(), epoch.propValueHash))
                .count();
        boolean deceived = others >= size.quorum()
                || (others >= size.oneCorrect() && voteBuffer.sendersBeyond(instance) >= size.oneCorrect());
        if (deceived) {
            collaborators.control.halt(
                    "the leader has sent it and its peers different proposals for batch " + (instance + 1));
        }
    }

    private void change(LCMessage message) {
        LeaderChangeRules rules = leaderChanges;
        if (message.getType() == ProposalFetcher.FETCH) {
            fetcher.answer(message);
        } else if (message.getType() == ProposalFetcher.VALUE) {
            fetcher.accept(message, layer.getLastExec() + 1);
            advance();
        } else if (rules != null && rules.allow(message)) {
            layer.getSynchronizer().deliverTimeoutRequest(message);
            advance();
        } else {
            drop(message);
        }
    }

    private void forwarded(ForwardedMessage message) {
        boolean whole = message.getRequest() != null
                && message.getRequest().getContent() != null
                && Request.of(message.getRequest().getContent()).isEncodedAs(message.getRequest().serializedMessage);
        if (whole) {
            layer.requestReceived(message.getRequest());
        } else {
            drop(message);
        }
    }

    private void drop(SystemMessage message) {
        dropped++;
        LOG.debug("replica {} dropped {} from {} ({} so far)", self, message.getClass(), message.getSender(), dropped);
    }

    /**
     * The byte limits of one replica's queues. They are shares of the heap, because all replicas of a group run in one
     * JVM. The artifact itself keeps three copies of each of the last four batches.
     *
     * @param waiting for pending requests
     * @param batch for the envelopes of one proposal; a single envelope may be larger
     * @param ahead for proposals of later instances
     * @param kept for past proposals, which other replicas may have missed
     */
    record QueueBytes(long waiting, long batch, long ahead, long kept) {
        private static final long MIB = 1L << 20;

        static QueueBytes ofThisMachine(int replicas) {
            long heapShare = Runtime.getRuntime().maxMemory() / replicas;
            return new QueueBytes(
                    Math.min(128 * MIB, heapShare / 8),
                    Math.min(8 * MIB, heapShare / 64),
                    Math.min(64 * MIB, heapShare / 16),
                    Math.min(16 * MIB, heapShare / 64));
        }
    }
}
