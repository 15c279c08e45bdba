package org.kingcobra.bft.internal.runtime.remote;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.node.client.ClientEffect;
import org.kingcobra.bft.internal.node.client.ReplicaNotice.EventHint;
import org.kingcobra.bft.internal.node.replica.SubscriptionQuotas;
import org.kingcobra.bft.internal.request.EvidenceCheck;
import org.kingcobra.bft.internal.runtime.ClientRuntime;
import org.kingcobra.bft.internal.runtime.ClientWorkers;
import org.kingcobra.bft.internal.runtime.GroupClient;
import org.kingcobra.bft.internal.runtime.HeapShares;
import org.kingcobra.bft.internal.runtime.HeapShares.MemoryBudget;
import org.kingcobra.bft.internal.runtime.net.Transport;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.LinkEventHint;
import org.kingcobra.bft.internal.util.wire.LinkRelayOffer;
import org.kingcobra.bft.internal.util.wire.LinkRelayReply;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.ReplicaFault;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A group as one {@link GroupClient} sees it through a transport: in an application, or in a replica. */
abstract class RemoteGroup extends ClientRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteGroup.class);

    final GroupConfig config;
    /** Distinguishes this process from another one with the same key. */
    final long session = new SecureRandom().nextLong();

    private final Map<Integer, Long> sequences = new ConcurrentHashMap<>();
    private final Map<ClientId, Long> agreedTimes = new ConcurrentHashMap<>();
    private final Map<String, Set<EventSink>> topics = new ConcurrentHashMap<>();
    private final Map<ClientId, ReplicaFault> proofs = new ConcurrentHashMap<>();
    private volatile ConfigurationChain chain;
    private volatile SortedMap<Integer, Transport.Route> routes = new TreeMap<>();
    private volatile Optional<GroupClient> client = Optional.empty();
    private volatile long sequence;
    private volatile long agreedMicros;

    RemoteGroup(GroupConfig config, ClientWorkers workers) {
        super(workers, HeapShares.ofThisMachine(1), config.rules().envelopeBytesMax());
        this.config = config;
        this.chain = config.chain();
    }

    /** Sends a frame to one replica, if it has a link. */
    abstract void send(int replicaId, FrameKind kind, ByteString payload);

    final void broadcast(FrameKind kind, ByteString payload) {
        routes.keySet().forEach(replicaId -> send(replicaId, kind, payload));
    }

    final GroupClient open(Identity identity, ClientOptions options, MemoryBudget budget, long instance) {
        GroupClient opened = new GroupClient(this, options, identity, budget, new GroupClient.Numbering(instance, 1));
        client = Optional.of(opened);
        return opened;
    }

    final Optional<GroupClient> client() {
        return client;
    }

    final SortedMap<Integer, Transport.Route> routes() {
        return routes;
    }

    /** Routes the transport to these members. An address that the group has ordered is tried before that of the file. */
    final void follow(ConfigurationChain newer, Map<Integer, Member> members, Transport transport) {
        SortedMap<Integer, Transport.Route> found = new TreeMap<>();
        members.forEach((replicaId, holder) -> {
            List<Address> known = Stream.concat(
                            orderedAddress(replicaId, holder).stream(),
                            Stream.ofNullable(config.addresses().get(replicaId)))
                    .distinct()
                    .toList();
            if (!known.isEmpty()) {
                found.put(replicaId, new Transport.Route(holder.key(), known));
            }
        });
        sequences
                .keySet()
                .removeIf(replicaId ->
                        !chain.newest().key(replicaId).equals(newer.newest().key(replicaId)));
        chain = newer;
        routes = found;
        transport.route(found);
    }

    private static Optional<Address> orderedAddress(int replicaId, Member holder) {
        try {
            if (!holder.address().isEmpty()) {
                return Optional.of(Address.parse(holder.address()));
            }
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "the address of replica {} is unusable ({}): correct it with 'kingcobra govern move'",
                    replicaId,
                    e.getMessage());
        }
        return Optional.empty();
    }

    /** Without links to f+1 replicas, the chain may be out of date. The file may know newer addresses. */
    final void searchIfLost(Transport transport) {
        if (transport.linkedReplicas().size() < chain.newest().size().oneCorrect()) {
            config.addresses().values().stream()
                    .filter(address -> routes.values().stream()
                            .noneMatch(route -> route.address().equals(address)))
                    .filter(this::isOfAnother)
                    .forEach(transport::askForConfigurations);
        }
    }

    /** Whether the address is not this process's own. */
    boolean isOfAnother(Address address) {
        return true;
    }

    /** Resends the frames that the replica's earlier connection may have lost. */
    final void restore(int replicaId) {
        synchronized (topics) {
            topics.keySet().forEach(topic -> send(replicaId, FrameKind.SUBSCRIBE, ByteString.copyFromUtf8(topic)));
        }
        client.ifPresent(own -> own.linked(replicaId));
    }

    /** Runs the task when the client has processed the replies so far. */
    final void afterReplies(Runnable task) {
        client.ifPresentOrElse(own -> own.afterReplies(task), task);
    }

    final void receive(int replicaId, FrameKind kind, ByteString payload) throws InvalidProtocolBufferException {
        if (kind == FrameKind.HEARTBEAT) {
            ByteBuffer beat = LinkCodec.sized(payload, 2 * Long.BYTES).asReadOnlyByteBuffer();
            reached(replicaId, beat.getLong());
            reachedTime(replicaId, beat.getLong());
        } else if (client.isPresent()) {
            GroupClient receiver = client.get();
            switch (kind) {
                case REPLY ->
                    receiver.receive(replicaId, BoundedProtoParser.parse(SignedReply.getDefaultInstance(), payload));
                case BUSY -> receiver.notice(replicaId, LinkCodec.busy(receiver.instance(), payload));
                case SPENT -> receiver.notice(replicaId, LinkCodec.spent(receiver.instance(), payload));
                case LEADER -> receiver.notice(replicaId, LinkCodec.leader(payload));
                case READ_REPLY -> receiver.notice(replicaId, LinkCodec.readReply(payload));
                case RELAY_REPLY ->
                    receiver.relayed(replicaId, BoundedProtoParser.parse(LinkRelayReply.getDefaultInstance(), payload));
                case EVENT_HINT -> {
                    LinkEventHint sent = BoundedProtoParser.parse(LinkEventHint.getDefaultInstance(), payload);
                    EventHint hint = new EventHint(sent.getTopic(), sent.getSequence());
                    topics.getOrDefault(hint.topic(), Set.of()).forEach(sink -> sink.receive(replicaId, hint));
                }
                default -> throw LinkCodec.unexpected(kind);
            }
        }
    }

    private synchronized void reached(int replicaId, long executed) {
        sequences.put(replicaId, executed);
        sequence = chain.newest().vouchedFor(voter -> sequences.getOrDefault(voter, 0L));
    }

    /** The (f+1)-th latest claim counts, so faulty replicas cannot extend a deadline. */
    final synchronized void reachedTime(int replicaId, long epochMicros) {
        Configuration newest = chain.newest();
        newest.key(replicaId).ifPresent(key -> agreedTimes.put(key, epochMicros));
        agreedMicros = newest.vouchedFor(
                voter -> agreedTimes.getOrDefault(newest.key(voter).orElseThrow(), 0L));
    }

    @Override
    public long agreedTimeMicros() {
        return agreedMicros;
    }

    /** A sequence that a correct replica has executed: the (f+1)-th highest of the heartbeats. */
    final long sequence() {
        return sequence;
    }

    /** Whether Q-1 other voters have sent a heartbeat, and at most f of them were more than a window ahead. */
    final synchronized boolean isLevel(long executed) {
        Configuration newest = chain.newest();
        return 1 + sequences.keySet().stream().filter(newest::votes).count()
                        >= newest.size().quorum()
                && executed + config.rules().window() >= sequence;
    }

    /** Keeps the first proof against each key. Evidence that proves nothing is a malformed frame. */
    final void judge(ByteString evidence) throws InvalidProtocolBufferException {
        ClientId convicted = EvidenceCheck.convicted(evidence, chain, signatures())
                .orElseThrow(() -> new InvalidProtocolBufferException("expected evidence that convicts a replica"));
        if (chain.newest().replicaIdOf(convicted) < 0) {
            return; // A retired key may sign anything, and another key may hold its replica id.
        }
        proofs.putIfAbsent(
                convicted,
                EvidenceCheck.faultOf(MessageCodec.decodeEvidence(evidence).orElseThrow(), evidence, chain));
    }

    @Override
    public List<ReplicaFault> reported() {
        return proofs.values().stream()
                .sorted(Comparator.comparingInt(ReplicaFault::replica))
                .toList();
    }

    @Override
    public void submitToAll(ByteString envelope) {
        setTimer();
        broadcast(FrameKind.REQUEST, envelope);
    }

    @Override
    protected final Collection<GroupClient> openClients() {
        return client.stream().toList();
    }

    @Override
    public void submitTo(int replica, ByteString envelope) {
        setTimer();
        send(replica, FrameKind.REQUEST, envelope);
    }

    @Override
    public void read(GroupClient reader, ClientEffect.SendRead<?> read) {
        send(read.replica(), FrameKind.READ, LinkCodec.encode(read));
    }

    @Override
    public void offer(GroupClient relay, int replica, LinkRelayOffer offer) {
        send(replica, FrameKind.RELAY_OFFER, offer.toByteString());
    }

    @Override
    public void relayTo(int replica, ByteString envelope) {
        send(replica, FrameKind.RELAY, envelope);
    }

    @Override
    public void subscribe(String topic, EventSink sink) {
        ByteString name = ByteString.copyFromUtf8(topic);
        synchronized (topics) {
            checkArgument(
                    name.size() <= Limits.TOPIC_BYTES_MAX,
                    "expected a topic of at most %s bytes",
                    Limits.TOPIC_BYTES_MAX);
            checkState(
                    topics.size() < SubscriptionQuotas.TOPICS_MAX || topics.containsKey(topic),
                    "too many subscriptions: a client may have at most %s topics. Close a subscription",
                    SubscriptionQuotas.TOPICS_MAX);
            topics.computeIfAbsent(topic, _ -> new CopyOnWriteArraySet<>()).add(sink);
            broadcast(FrameKind.SUBSCRIBE, name);
        }
    }

    @Override
    public void unsubscribe(String topic, EventSink sink) {
        synchronized (topics) {
            Set<EventSink> sinks = topics.get(topic);
            if (sinks != null && sinks.remove(sink) && sinks.isEmpty()) {
                topics.remove(topic);
                broadcast(FrameKind.UNSUBSCRIBE, ByteString.copyFromUtf8(topic));
            }
        }
    }

    @Override
    public Genesis genesis() {
        return config.genesis();
    }

    @Override
    public ConfigurationChain configurations() {
        return chain;
    }

    @Override
    public long freshOperation() {
        return Limits.freshOperation(sequence);
    }

    @Override
    public boolean readsUnordered() {
        return true;
    }

    @Override
    public long pastBytesMax() {
        return heap.past(ClientThreads.users());
    }
}
