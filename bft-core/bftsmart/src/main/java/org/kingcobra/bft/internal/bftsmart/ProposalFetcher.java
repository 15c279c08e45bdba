package org.kingcobra.bft.internal.bftsmart;

import static java.util.Objects.requireNonNull;

import bftsmart.consensus.messages.ConsensusMessage;
import bftsmart.consensus.messages.MessageFactory;
import bftsmart.tom.core.TOMLayer;
import bftsmart.tom.leaderchange.LCMessage;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.EnvelopeId;
import org.kingcobra.bft.model.GroupSize;

/**
 * Fetches a missed proposal from the replicas that voted for it. So a proposal on which replicas are locked is decided
 * before the leader changes. f+1 votes for one digest show that the leader has proposed it. Only the protocol thread
 * uses this class.
 */
final class ProposalFetcher {
    /** Two message types that the artifact lacks. Both carry the instance in the field for the regency. */
    static final int FETCH = 101;

    static final int VALUE = 102;

    private static final int KEPT_VALUES_MAX = VoteBuffer.WINDOW_INSTANCES;

    /** This many proposals are kept regardless of their size, because a replica that has missed one asks soon. */
    private static final int KEPT_VALUES_MIN = 4;

    private final TOMLayer layer;
    private final GroupSize size;
    private final int self;
    private final VoteBuffer voteBuffer;
    private final long keptBytesMax;
    private final long fetchDelayNanos;
    private final SequencedMap<Integer, byte[]> kept = new LinkedHashMap<>();
    private final Set<Served> served = new HashSet<>();
    private long keptBytes;
    private int waitingFor = -1;
    private long waitingSinceNanos;
    private boolean asked;

    private record Served(int sender, int instance) {}

    ProposalFetcher(TOMLayer layer, GroupSize size, VoteBuffer voteBuffer, long keptBytesMax, long fetchDelayMillis) {
        this.layer = layer;
        this.size = size;
        this.self = layer.controller.getStaticConf().getProcessId();
        this.voteBuffer = voteBuffer;
        this.keptBytesMax = keptBytesMax;
        this.fetchDelayNanos = TimeUnit.MILLISECONDS.toNanos(fetchDelayMillis);
    }

    /** Keeps a valid proposal for replicas that may ask for it. */
    void keep(int instance, byte[] value) {
        if (kept.putIfAbsent(instance, value) == null) {
            keptBytes += value.length;
        }
        while ((keptBytes > keptBytesMax && kept.size() > KEPT_VALUES_MIN) || kept.size() > KEPT_VALUES_MAX) {
            int oldest = kept.firstEntry().getKey();
            keptBytes -= requireNonNull(kept.remove(oldest)).length;
            served.removeIf(request -> request.instance() <= oldest);
        }
    }

    /** Asks the voters for the next instance's proposal, if it has been missing for longer than it should. */
    void askIfMissing(int instance) {
        Optional<byte[]> digest = vouchedDigest(instance);
        if (digest.isEmpty()) {
            return;
        }
        long now = System.nanoTime();
        if (waitingFor != instance) {
            boolean missesOneAfterTheOther = asked && waitingFor == instance - 1;
            waitingFor = instance;
            asked = false;
            waitingSinceNanos = missesOneAfterTheOther ? now - fetchDelayNanos : now;
        }
        if (now - waitingSinceNanos >= fetchDelayNanos) {
            waitingSinceNanos = now;
            asked = true;
            int[] voters = voteBuffer.votes(instance).stream()
                    .filter(vote -> Arrays.equals(vote.getValue(), digest.get()))
                    .mapToInt(ConsensusMessage::getSender)
                    .filter(sender -> sender != self)
                    .distinct()
                    .toArray();
            layer.getCommunication().send(voters, new LCMessage(self, FETCH, instance, new byte[0]));
        }
    }

    /** The digest for which f+1 replicas voted in the first epoch: one of them is correct and has the proposal. */
    private Optional<byte[]> vouchedDigest(int instance) {
        Map<EnvelopeId, Set<Integer>> voters = new HashMap<>();
        for (ConsensusMessage vote : voteBuffer.votes(instance)) {
            EnvelopeId digest = EnvelopeId.of(vote.getValue(), 0, vote.getValue().length);
            Set<Integer> senders = voters.computeIfAbsent(digest, unseen -> new HashSet<>());
            if (vote.getEpoch() == 0 && senders.add(vote.getSender()) && senders.size() >= size.oneCorrect()) {
                return Optional.of(vote.getValue());
            }
        }
        return Optional.empty();
    }

    void answer(LCMessage request) {
        byte[] value = kept.get(request.getReg());
        if (value != null && served.add(new Served(request.getSender(), request.getReg()))) {
            layer.getCommunication()
                    .send(new int[] {request.getSender()}, new LCMessage(self, VALUE, request.getReg(), value));
        }
    }

    /** The sender does not matter, because f+1 replicas have voted for the value's digest. */
    void accept(LCMessage response, int instance) {
        boolean wanted = response.getReg() == instance
                && vouchedDigest(instance)
                        .filter(digest -> Arrays.equals(digest, EnvelopeId.sha256(response.getPayload())))
                        .isPresent();
        if (wanted) {
            int leader = layer.execManager.getCurrentLeader();
            voteBuffer.hold(new ConsensusMessage(MessageFactory.PROPOSE, instance, 0, leader, response.getPayload()));
        }
    }
}
