package org.kingcobra.bft.internal.node.replica;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.BatchReplies;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.message.EnvelopeHeader;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.message.Routing;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.schema.Lazy;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/**
 * Decides whether this replica sends a client a reply, or a hint about the current leader.
 *
 * <p>Normally only the f+1 replicas that the client has selected reply. Every replica caches its latest batches, so it
 * can still supply a signed reply if the client asks later. This class is not thread-safe. See rule 23 in
 * {@code docs/internals/protocol.md}.
 */
public final class ReplyRouter {
    /** Beyond this, the oldest request is forgotten. Its client gets the answer when it asks again. */
    static final int REQUESTS_MAX = 1 << 14;

    /** The links to the clients. */
    public interface Out {
        /** Sends an answer to its client. The first call of a supplier signs its batch. */
        void answer(BatchOutcome.Answer answer, Supplier<SignedReply> reply);

        void hint(ClientInstance client, LeaderHint hint);

        /** Tells the subscribers of a topic that the batch with this sequence has events for them. */
        void hintAtEvents(String topic, long sequence);
    }

    /** A request whose envelope is not executed yet. It has asked for an answer, unless it came only to be proposed. */
    private record OpenRequest(ClientInstance client, boolean hasAsked) {}

    private final int replica;
    private final Identity identity;
    private final Out out;
    private final LinkedHashMap<Digest, OpenRequest> requests = new LinkedHashMap<>();
    private final ReplyCache answers = new ReplyCache();
    private LeaderHint current = LeaderHint.NONE;

    public ReplyRouter(int replica, Identity identity, Out out) {
        this.replica = replica;
        this.identity = identity;
        this.out = out;
    }

    /** On losing the lead: send a hint to each client whose envelope has come here alone and is not executed. */
    public void follow(LeaderHint installed) {
        boolean hasLostLead = current.leader() == replica && installed.leader() != replica;
        current = installed;
        if (hasLostLead) {
            requests.values().stream()
                    .filter(request -> !request.hasAsked())
                    .map(OpenRequest::client)
                    .distinct()
                    .toList()
                    .forEach(client -> out.hint(client, installed));
            requests.values().removeIf(request -> !request.hasAsked());
        }
    }

    /**
     * On a client's request, before admission. A request asks for an answer, unless it is the first copy at the replica
     * that the envelope names as leader.
     *
     * @return whether the envelope was executed and is now answered, so that it needs no admission
     */
    public boolean onRequest(ByteString envelope) {
        Optional<Routing> routing = Routing.of(envelope);
        routing.ifPresent(this::correct);
        if (routing.isEmpty() || !routing.get().isToLeader()) {
            return false;
        }
        Digest digest = Digest.of(envelope);
        Optional<ReplyCache.Kept> kept = answers.take(digest);
        if (kept.isPresent()) {
            out.answer(kept.get().answer(), kept.get().reply());
            return true;
        }
        boolean hasAsked =
                routing.get().leader() != replica || current.leader() != replica || requests.containsKey(digest);
        requests.put(digest, new OpenRequest(routing.get().client(), hasAsked));
        if (requests.size() > REQUESTS_MAX) {
            requests.pollFirstEntry();
        }
        return false;
    }

    /** Whether {@link #onRequest} would answer the envelope with this digest, without admission. */
    public boolean hasAnswer(Digest envelope) {
        return answers.has(envelope);
    }

    private void correct(Routing routing) {
        if (routing.leader() != current.leader() && current.leader() != Routing.UNKNOWN) {
            out.hint(routing.client(), current);
        }
    }

    /**
     * On an executed batch: send each answer for which this replica is named or was asked, and a hint for each topic. All replicas
     * send an answer that repeats results, or whose envelope stays pending.
     *
     * @param attestation the statement about the batch that this replica signs, once and only if somebody gets an answer
     */
    public void onExecuted(DecidedBatch batch, BatchOutcome execution, ByteString attestation) {
        Supplier<ByteString> signature = Lazy.of(() -> SignedReplies.sign(identity, attestation));
        Map<ByteString, EnvelopeHeader> routed = routed(batch, execution);
        List<ReplyCache.Kept> kept = new ArrayList<>(routed.size());
        Set<String> topics = new LinkedHashSet<>();
        for (int i = 0; i < execution.leaves().size(); i++) {
            int leaf = i;
            BatchOutcome.Answer answer = execution.leaves().get(leaf);
            if (answer.topic().isPresent()) {
                topics.add(answer.topic().get());
                continue;
            }
            Supplier<SignedReply> reply = () -> BatchReplies.reply(execution, leaf, attestation, signature.get());
            EnvelopeHeader header = routed.get(answer.request());
            if (header == null) {
                out.answer(answer, reply);
                continue;
            }
            Routing routing = header.routing();
            OpenRequest request = requests.get(new Digest(answer.request()));
            if (routing.names(replica) || (request != null && request.hasAsked())) {
                correct(routing);
                out.answer(answer, reply);
            }
            answers.acknowledge(routing.client(), header.floor());
            kept.add(new ReplyCache.Kept(answer, reply, routing.client(), header.lastOperation()));
        }
        routed.keySet().forEach(digest -> requests.remove(new Digest(digest)));
        answers.add(execution, kept);
        topics.forEach(topic -> out.hintAtEvents(topic, execution.sequence()));
    }

    /** The batch's finished envelopes that went to the leader alone, by digest. */
    private static Map<ByteString, EnvelopeHeader> routed(DecidedBatch batch, BatchOutcome execution) {
        Map<ByteString, EnvelopeHeader> routed = new LinkedHashMap<>();
        for (int i = 0; i < batch.envelopes().size(); i++) {
            Digest digest = batch.digests().get(i);
            EnvelopeHeader.of(batch.envelopes().get(i))
                    .filter(header -> header.routing().isToLeader())
                    .ifPresent(header -> routed.put(digest.bytes(), header));
        }
        execution.waitingOn().forEach(digest -> routed.remove(digest.bytes()));
        return routed;
    }
}
