package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.BatchReplies;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.node.replica.EventFanOut;
import org.kingcobra.bft.internal.node.replica.RelayOffers;
import org.kingcobra.bft.internal.node.replica.ReplyRouter;
import org.kingcobra.bft.internal.request.SpentEnvelope;
import org.kingcobra.bft.internal.runtime.GroupAccess.ReplySink;
import org.kingcobra.bft.internal.runtime.ReplicaHandle.Self;
import org.kingcobra.bft.internal.util.wire.LinkRelayOffer;
import org.kingcobra.bft.internal.util.wire.LinkRelayReply;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/** Signs one replica's answers and sends them to the clients that listen. */
public final class ReplySender implements ReplyRouter.Out {
    /** For the replica's thread alone. */
    final ReplyRouter router;

    private final Genesis genesis;
    private final int replica;
    private final Identity identity;
    private final Links links;
    private final Map<ClientInstance, ReplySink> clients = new ConcurrentHashMap<>();
    private final Map<String, Set<GroupAccess.EventSink>> subscribers = new ConcurrentHashMap<>();

    private final RelayOffers offers = new RelayOffers();
    private volatile Configuration configuration;
    private volatile Digest historyId;

    private final EventFanOut<GroupAccess.EventSink> fanOut = new EventFanOut<>(GroupAccess.EventSink::reader);

    /** The state after the batch that is being answered; absent between two batches. For the replica's thread alone. */
    private Optional<GroupState> after = Optional.empty();

    /** The envelopes that stay pending after that batch; absent between two batches. For the replica's thread alone. */
    private Optional<List<Digest>> putOff = Optional.empty();

    public ReplySender(Self member, Links links) {
        this.configuration = Configuration.first(member.genesis().replicas());
        this.genesis = member.genesis();
        this.historyId = genesis.groupId();
        this.replica = member.replicaId();
        this.identity = member.identity();
        this.links = links;
        this.router = new ReplyRouter(replica, identity, this);
    }

    public Identity identity() {
        return identity;
    }

    /** The history that this replica's signatures cover. */
    Digest historyId() {
        return historyId;
    }

    /** To be called before the replica starts. */
    public void enter(Digest known) {
        historyId = known;
    }

    /** Whether the batch held a command of a client. The replicas' own commands, such as clock readings, do not count. */
    public boolean answersClient(BatchOutcome execution) {
        return execution.leaves().stream()
                .anyMatch(answer -> answer.client()
                        .filter(client -> !isReplica(client.client()))
                        .isPresent());
    }

    public boolean isReplica(ClientId client) {
        return configuration.replicaIdOf(client) >= 0;
    }

    void follow(Configuration newest) {
        configuration = newest;
    }

    /** Called on the replica's thread. */
    public void send(DecidedBatch batch, BatchOutcome execution, GroupState state) {
        after = Optional.of(state);
        putOff = Optional.of(execution.waitingOn());
        router.onExecuted(batch, execution, BatchReplies.attestation(genesis, historyId, replica, execution));
        putOff = Optional.empty();
        after = Optional.empty();
    }

    @Override
    public void answer(BatchOutcome.Answer answer, Supplier<SignedReply> reply) {
        answer.client().map(clients::get).ifPresent(sink -> send(sink, reply.get()));
        // The router repeats kept answers of envelopes that went to the leader alone. No relay may get an old answer.
        for (ClientInstance relay :
                putOff.map(pending -> offers.take(answer, pending)).orElse(List.of())) {
            LinkRelayReply.Builder relayed = LinkRelayReply.newBuilder().setDigest(answer.request());
            links.answer(replica, reply.get(), received -> toRelay(relay, relayed.setAnswer(received)));
        }
    }

    @Override
    public void hintAtEvents(String topic, long sequence) {
        Set<GroupAccess.EventSink> sinks = subscribers.get(topic);
        if (sinks != null) {
            ReplicaNotice.EventHint hint = new ReplicaNotice.EventHint(topic, sequence);
            fanOut.receivers(topic, sinks, after.orElseThrow(), RunningReplica.nowMicros())
                    .forEach(sink -> links.notice(replica, hint, received -> sink.receive(replica, hint)));
        }
    }

    @Override
    public void hint(ClientInstance client, LeaderHint hint) {
        Optional.ofNullable(clients.get(client)).ifPresent(sink -> notice(sink, new ReplicaNotice.Leader(hint)));
    }

    /** On an offer to relay an envelope: send the verdict, and keep an open offer. Called on the replica's thread. */
    void offered(ClientInstance relay, LinkRelayOffer offer, GroupState state) {
        LinkRelayReply.Verdict verdict = RelayOffers.judge(offer, state);
        if (verdict == LinkRelayReply.Verdict.OPEN) {
            offers.add(relay, state.turnOf(relay.client()), offer);
        }
        toRelay(
                relay,
                LinkRelayReply.newBuilder()
                        .setDigest(offer.getDigest())
                        .setVerdict(verdict)
                        .setAccount(
                                state.turnOf(new ClientId(offer.getClient())).key()));
    }

    /** Whether this client may send another key's envelope. */
    public boolean expects(ClientInstance relay, ByteString envelope) {
        return offers.expects(relay, envelope);
    }

    private void toRelay(ClientInstance relay, LinkRelayReply.Builder reply) {
        Optional.ofNullable(clients.get(relay)).ifPresent(sink -> sink.relayed(replica, reply.build()));
    }

    /** Answers BUSY for each envelope that has found no room, or has lost it. */
    void admitted(ByteString envelope, Admission admission) {
        if (admission.outcome() == Admission.Outcome.BUSY) {
            busy(envelope, admission.reason());
        }
        admission.displaced().forEach(dropped -> busy(dropped, Admission.DISPLACED));
    }

    private void busy(ByteString envelope, String reason) {
        ReplicaNotice.Busy.of(envelope, reason)
                .ifPresent(
                        busy -> Optional.ofNullable(clients.get(busy.client())).ifPresent(sink -> notice(sink, busy)));
    }

    public void notice(ReplySink sink, ReplicaNotice notice) {
        links.notice(replica, notice, received -> sink.notice(replica, received));
    }

    /** Tells a client that the envelope which it has repeated is spent. */
    void spent(SpentEnvelope envelope) {
        Optional.ofNullable(clients.get(envelope.sender()))
                .ifPresent(sink -> notice(sink, new ReplicaNotice.Spent(envelope)));
    }

    private void send(ReplySink sink, SignedReply reply) {
        links.answer(replica, reply, received -> sink.receive(replica, received));
    }

    public void attach(ClientInstance client, ReplySink sink) {
        clients.put(client, sink);
    }

    /** Leaves a newer sink of the same client in place. */
    public void detach(ClientInstance client, ReplySink sink) {
        clients.remove(client, sink);
    }

    public void detach(ClientInstance client) {
        clients.remove(client);
    }

    public void subscribe(String topic, GroupAccess.EventSink sink) {
        subscribers.compute(topic, (_, sinks) -> {
            Set<GroupAccess.EventSink> all = sinks == null ? new CopyOnWriteArraySet<>() : sinks;
            all.add(sink);
            return all;
        });
    }

    public void unsubscribe(String topic, GroupAccess.EventSink sink) {
        subscribers.computeIfPresent(topic, (_, sinks) -> {
            sinks.remove(sink);
            return sinks.isEmpty() ? null : sinks;
        });
    }
}
