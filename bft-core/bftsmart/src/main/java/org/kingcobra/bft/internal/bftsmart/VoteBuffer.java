package org.kingcobra.bft.internal.bftsmart;

import bftsmart.consensus.messages.ConsensusMessage;
import bftsmart.consensus.messages.MessageFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The proposals and votes that cannot be processed yet, and the votes that were counted. It keeps only the first of
 * each sender, within a window of instances and a byte limit. Only the protocol thread uses it.
 */
final class VoteBuffer {
    /** The number of instances ahead of its own for which a replica keeps messages. */
    static final int WINDOW_INSTANCES = 1_000;

    private final TreeMap<Integer, Ballot> voteBuffer = new TreeMap<>();
    private final long heldBytesMax;
    private long heldBytes;
    private int next;

    /**
     * @param heldBytesMax the limit for proposals of later instances. A proposal that does not fit is fetched when its
     *     turn comes
     */
    VoteBuffer(long heldBytesMax) {
        this.heldBytesMax = heldBytesMax;
    }

    /** The identity of a vote. Only the first vote in a slot counts. */
    record Slot(int sender, int epoch, int type) {}

    /** The messages of one instance. */
    private static final class Ballot {
        private final Map<Integer, ConsensusMessage> proposals = new LinkedHashMap<>();
        private final Map<Slot, ConsensusMessage> votes = new LinkedHashMap<>();
        private final Map<Slot, ConsensusMessage> counted = new LinkedHashMap<>();
    }

    void hold(ConsensusMessage message) {
        Ballot ballot = voteBuffer.computeIfAbsent(message.getNumber(), instance -> new Ballot());
        if (message.getType() != MessageFactory.PROPOSE) {
            Slot slot = new Slot(message.getSender(), message.getEpoch(), message.getType());
            if (!ballot.counted.containsKey(slot)) {
                ballot.votes.putIfAbsent(slot, message);
            }
        } else if ((message.getNumber() == next || heldBytes + message.getValue().length <= heldBytesMax)
                && ballot.proposals.putIfAbsent(message.getSender(), message) == null) {
            heldBytes += message.getValue().length;
        }
    }

    Optional<ConsensusMessage> takeProposal(int instance, int leader) {
        Ballot ballot = voteBuffer.get(instance);
        ConsensusMessage proposal = ballot == null ? null : ballot.proposals.remove(leader);
        if (proposal != null) {
            heldBytes -= proposal.getValue().length;
        }
        return Optional.ofNullable(proposal);
    }

    /** Takes the next vote for this digest. No other vote of its sender counts afterwards. */
    Optional<ConsensusMessage> takeVote(int instance, int epoch, byte[] digest) {
        Ballot ballot = voteBuffer.get(instance);
        if (ballot == null) {
            return Optional.empty();
        }
        for (Map.Entry<Slot, ConsensusMessage> held : ballot.votes.entrySet()) {
            ConsensusMessage vote = held.getValue();
            if (vote.getEpoch() == epoch && Arrays.equals(vote.getValue(), digest)) {
                ballot.votes.remove(held.getKey());
                ballot.counted.put(held.getKey(), vote);
                return Optional.of(vote);
            }
        }
        return Optional.empty();
    }

    /** Votes seen for an instance, counted or still held. */
    List<ConsensusMessage> votes(int instance) {
        Ballot ballot = voteBuffer.get(instance);
        List<ConsensusMessage> votes = new ArrayList<>();
        if (ballot != null) {
            votes.addAll(ballot.counted.values());
            votes.addAll(ballot.votes.values());
        }
        return votes;
    }

    /** The number of replicas that have voted in later instances, and so have left this one. */
    long sendersBeyond(int instance) {
        return voteBuffer.tailMap(instance, false).values().stream()
                .flatMap(ballot -> ballot.votes.keySet().stream())
                .mapToInt(Slot::sender)
                .distinct()
                .count();
    }

    /** Makes the instance the next one, and forgets the earlier ones. */
    void forgetBelow(int instance) {
        next = instance;
        while (!voteBuffer.isEmpty() && voteBuffer.firstKey() < instance) {
            Ballot ballot = voteBuffer.pollFirstEntry().getValue();
            for (ConsensusMessage proposal : ballot.proposals.values()) {
                heldBytes -= proposal.getValue().length;
            }
        }
    }
}
