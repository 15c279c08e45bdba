package org.kingcobra.bft.internal.runtime.remote;

import com.google.common.collect.MapMaker;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.node.replica.PendingReads;
import org.kingcobra.bft.internal.node.replica.SubscriptionQuotas;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.runtime.GroupAccess;
import org.kingcobra.bft.internal.runtime.GroupAccess.ReplySink;
import org.kingcobra.bft.internal.runtime.Inbox;
import org.kingcobra.bft.internal.runtime.Inbox.Input;
import org.kingcobra.bft.internal.runtime.RunningReplica;
import org.kingcobra.bft.internal.runtime.net.Connection;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.internal.util.wire.LinkEventHint;
import org.kingcobra.bft.internal.util.wire.LinkRead;
import org.kingcobra.bft.internal.util.wire.LinkRelayOffer;
import org.kingcobra.bft.internal.util.wire.LinkRelayReply;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.ReplicaFault;

/** The clients that are connected to one replica. It runs on the transport's event loop. */
final class ClientConnections {
    /** A replaced key stays connected for this many checks, about one a second. It may still lack the answer to its replacement. */
    private static final int CHECKS_AFTER_REPLACEMENT = 10;

    /** The refusal of a key that the client policy does not serve. */
    static final String NOT_PERMITTED = CoreStatus.CLIENT_NOT_PERMITTED + ": the group does not serve this key";

    static final String SUSPENDED = "its party is suspended, so " + NOT_PERMITTED;

    /** Sends a replica's answers as frames. */
    record FrameSink(BiConsumer<FrameKind, ByteString> out) implements ReplySink {
        @Override
        public void receive(int replica, SignedReply reply) {
            out.accept(FrameKind.REPLY, reply.toByteString());
        }

        @Override
        public void relayed(int replica, LinkRelayReply reply) {
            out.accept(FrameKind.RELAY_REPLY, reply.toByteString());
        }

        @Override
        public void notice(int replica, ReplicaNotice notice) {
            switch (notice) {
                case ReplicaNotice.ReadReply read -> out.accept(FrameKind.READ_REPLY, LinkCodec.encode(read));
                case ReplicaNotice.Busy busy -> out.accept(FrameKind.BUSY, LinkCodec.encode(busy));
                case ReplicaNotice.Spent spent -> out.accept(FrameKind.SPENT, LinkCodec.encode(spent));
                case ReplicaNotice.Leader(var hint) -> out.accept(FrameKind.LEADER, LinkCodec.encode(hint));
                case ReplicaNotice.EventHint _ -> {} // A subscription has its own receiver.
            }
        }
    }

    /** One instance of a client. Its answers leave on its newest open connection. */
    private final class ConnectedClient implements Inbox.Sender {
        volatile Connection connection;
        final ArrayDeque<Connection> connections = new ArrayDeque<>();
        final ReplySink sink;
        final Map<String, TopicSink> topics = new HashMap<>();
        final Set<ReplicaFault> sentProofs = new HashSet<>();
        long configuration;
        volatile boolean isPermitted;

        /** Only the replica's thread uses it. */
        int failedChecks;

        private final ConnectedKey key;
        private final ClientId account;

        ConnectedClient(Connection first, ConnectedKey key) {
            this.key = key;
            account = first.account();
            connection = first;
            sink = new FrameSink((kind, payload) -> connection.send(kind, payload));
        }

        @Override
        public void sentForgery() {
            ban("it sent an envelope with an invalid signature");
        }

        @Override
        public void sentInVain(int bytes) {
            charge(bytes, 1);
        }

        void charge(int bytes, int signatures) {
            replica.budgets()
                    .chargeClient(
                            connection.account(), connection.key(), bytes, signatures, RunningReplica.nowMicros());
        }

        void pass(Input input) {
            replica.receive(input, connection.key());
        }

        @Override
        public boolean owns(ByteString envelope) {
            return EnvelopeCheck.names(envelope, connection.key());
        }

        void ban(String reason) {
            key.isBanned = true;
            connection.banKey(reason);
        }

        @Override
        public boolean isBanned() {
            return key.isBanned;
        }
    }

    /** Sends the hints at one topic as frames. */
    private record TopicSink(ConnectedClient connected, String topic) implements GroupAccess.EventSink {
        @Override
        public ClientId reader() {
            return connected.connection.key();
        }

        @Override
        public void receive(int replica, ReplicaNotice.EventHint hint) {
            if (connected.isPermitted) {
                connected.connection.send(
                        FrameKind.EVENT_HINT,
                        LinkEventHint.newBuilder()
                                .setTopic(topic)
                                .setSequence(hint.sequence())
                                .build()
                                .toByteString());
            }
        }
    }

    /** The count and the ban that the connected instances of one key share. */
    private static final class ConnectedKey {
        int instances;
        volatile boolean isBanned;
    }

    private final RunningReplica replica;
    private final Supplier<ConfigurationChain> chain;
    private final Map<ClientInstance, ConnectedClient> connectedClients = new HashMap<>();
    private final Map<ClientId, ConnectedKey> keys = new HashMap<>();
    private final SubscriptionQuotas subscriptions = new SubscriptionQuotas();

    /** The connections whose key had replaced another when they were admitted. Only these have surely learned their client's id. */
    private final Set<Connection> ofSuccessorKeys =
            Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

    ClientConnections(RunningReplica replica, Supplier<ConfigurationChain> chain) {
        this.replica = replica;
        this.chain = chain;
    }

    /** On HELLO: asks the client policy. A replica without a state admits everybody, and asks again each second. */
    void admit(Connection connection, Consumer<Optional<String>> verdict) {
        ClientId key = connection.key();
        if (!replica.afterInputs(node -> {
            connection.chargeTo(node.executor().state().turnOf(key));
            if (isSuccessor(key, node.executor().state())) {
                ofSuccessorKeys.add(connection);
            }
            String refusal = node.executor().state().isSuspended(key) ? SUSPENDED : NOT_PERMITTED;
            verdict.accept(node.executor().state().permits(key) ? Optional.empty() : Optional.of(refusal));
        })) {
            verdict.accept(Optional.empty());
        }
    }

    /** The inbox queue of a connection. A party has one for its clients, and one for its own key. */
    int queueOf(Connection connection) {
        ClientId account = connection.account();
        return account.isKeyless() || chain.get().newest().parties().containsKey(account)
                ? replica.queueOf(account)
                : Inbox.CLIENTS;
    }

    /** Refuses one instance too many of a key. The instances that are connected stay. */
    Optional<String> refusal(Connection connection) {
        ConnectedKey key = keys.get(connection.key());
        boolean isOneTooMany = connection.hello().getLane() == Lane.CLIENT_LANE
                && key != null
                && key.instances >= Limits.CONNECTED_INSTANCES_MAX
                && !connectedClients.containsKey(instanceOf(connection));
        return isOneTooMany
                ? Optional.of("this key has " + Limits.CONNECTED_INSTANCES_MAX
                        + " connected instances, which is the limit: close one, or use another key")
                : Optional.empty();
    }

    private static ClientInstance instanceOf(Connection connection) {
        return new ClientInstance(connection.key(), connection.hello().getSession());
    }

    /** A monitor is no client: it only probes. */
    void open(Connection connection) {
        if (connection.hello().getLane() != Lane.CLIENT_LANE) {
            return;
        }
        if (replica.replies().isReplica(connection.key())) {
            connection.close("a client cannot use the key of a replica");
            return;
        }
        ConnectedClient connected = connectedClients.computeIfAbsent(instanceOf(connection), instance -> {
            ConnectedKey key = keys.computeIfAbsent(instance.client(), _ -> new ConnectedKey());
            key.instances++;
            return new ConnectedClient(connection, key);
        });
        connected.connections.add(connection);
        connected.connection = connection;
        connected.configuration = Math.max(0, connection.hello().getConfiguration());
        connected.sentProofs.clear();
        replica.replies().attach(instanceOf(connection), connected.sink);
        inform(connected, replica.peerLog().proofs());
    }

    void close(Connection connection) {
        ConnectedClient connected = connectedClients.get(instanceOf(connection));
        if (connected == null || !connected.connections.remove(connection)) {
            return;
        }
        if (!connected.connections.isEmpty()) {
            connected.connection = connected.connections.getLast();
        } else {
            connectedClients.remove(instanceOf(connection));
            if (--connected.key.instances == 0) {
                keys.remove(connection.key());
            }
            replica.replies().detach(instanceOf(connection), connected.sink);
            connected.topics.forEach(replica.replies()::unsubscribe);
            subscriptions.remove(connected.account, instanceOf(connection), connected.topics.size());
        }
    }

    /** Sends each client the configurations and the proofs that it lacks, and disconnects those that lost their permit. */
    void informAll() {
        checkPermissions(List.copyOf(connectedClients.values()));
        List<ReplicaFault> proofs = replica.peerLog().proofs();
        connectedClients.values().forEach(connected -> inform(connected, proofs));
    }

    private void inform(ConnectedClient connected, List<ReplicaFault> proofs) {
        ConfigurationChain known = chain.get();
        if (connected.configuration < known.newest().number()) { // One page; the client's heartbeat asks for the next.
            connected.connection.send(FrameKind.CONFIGURATIONS, known.linksAfter(connected.configuration));
        } else {
            proofs.stream()
                    .filter(connected.sentProofs::add)
                    .forEach(proof -> connected.connection.send(FrameKind.EVIDENCE, proof.evidence()));
        }
    }

    /** A monitor is no client, so its frames are dropped. */
    void receive(Connection connection, FrameKind kind, ByteString payload) throws InvalidProtocolBufferException {
        ConnectedClient connected = connectedClients.get(instanceOf(connection));
        if (connected == null || !connected.connections.contains(connection)) {
            return;
        }
        switch (kind) {
            case HEARTBEAT -> connected.configuration = Math.max(connected.configuration, LinkCodec.number(payload));
            case REQUEST -> request(connected, payload);
            case RELAY_OFFER ->
                offer(connected, BoundedProtoParser.parse(LinkRelayOffer.getDefaultInstance(), payload));
            case RELAY -> relay(connected, payload);
            case READ -> read(connected, BoundedProtoParser.parse(LinkRead.getDefaultInstance(), payload));
            case SUBSCRIBE ->
                subscribe(
                        connected,
                        LinkCodec.atMost(payload, Limits.TOPIC_BYTES_MAX).toStringUtf8());
            case UNSUBSCRIBE ->
                unsubscribe(
                        connected,
                        LinkCodec.atMost(payload, Limits.TOPIC_BYTES_MAX).toStringUtf8());
            default -> throw LinkCodec.unexpected(kind);
        }
    }

    /** A REQUEST holds an envelope of the connection's own key. So the policy and a ban reach the key that pays for them. */
    private void request(ConnectedClient connected, ByteString envelope) {
        if (EnvelopeCheck.names(envelope, connected.connection.key())) {
            connected.pass(new Input.Request(queueOf(connected.connection), envelope, connected));
        } else {
            connected.ban("it sent a request that is no envelope of its own key");
        }
    }

    private void offer(ConnectedClient connected, LinkRelayOffer offer) throws InvalidProtocolBufferException {
        if (offer.getDigest().size() != Digest.BYTES
                || offer.getClient().size() != ClientId.BYTES
                || offer.getOperation() < 1) {
            throw new InvalidProtocolBufferException("expected an offer with a digest, a key and an operation");
        }
        connected.pass(new Input.Offer(queueOf(connected.connection), instanceOf(connected.connection), offer));
    }

    /** A forgery bans the relay, which must have checked the signature. A batch may overtake an envelope, and end its offer. */
    private void relay(ConnectedClient connected, ByteString envelope) {
        if (replica.replies().expects(instanceOf(connected.connection), envelope)) {
            connected.pass(new Input.Request(queueOf(connected.connection), envelope, connected));
        } else {
            connected.charge(envelope.size(), 0);
        }
    }

    private void read(ConnectedClient connected, LinkRead read) throws InvalidProtocolBufferException {
        Optional<RequestedOperation> query = read.hasQuery()
                ? Optional.of(new RequestedOperation(
                        read.getService(), LinkCodec.atMost(read.getQuery(), Limits.UNORDERED_QUERY_BYTES_MAX)))
                : Optional.empty();
        connected.pass(new Input.Query(
                queueOf(connected.connection),
                new PendingReads.ReadRequest(
                        new PendingReads.ReadId(instanceOf(connected.connection), read.getNumber()),
                        read.getMinimum(),
                        query,
                        answer -> replica.replies()
                                .notice(connected.sink, new ReplicaNotice.ReadReply(read.getNumber(), answer)),
                        () -> connected.connection.hasRoom())));
    }

    private void subscribe(ConnectedClient connected, String topic) {
        if (connected.topics.containsKey(topic)) {
            return;
        }
        ClientInstance subscriber = instanceOf(connected.connection);
        Optional<ClientInstance> loser = subscriptions.add(connected.account, subscriber);
        loser.map(connectedClients::get)
                .ifPresent(client -> List.copyOf(client.connections)
                        .forEach(each -> each.close("it subscribes to too many topics")));
        if (loser.equals(Optional.of(subscriber))) {
            return;
        }
        TopicSink sink = new TopicSink(connected, topic);
        connected.topics.put(topic, sink);
        replica.replies().subscribe(topic, sink);
        if (connected.topics.size() == 1) {
            checkPermissions(List.of(connected));
        }
    }

    /** Hints go to permitted clients only. The node itself checks commands and reads. */
    private void checkPermissions(List<ConnectedClient> some) {
        if (some.isEmpty()) {
            return;
        }
        var _ = replica.afterInputs(
                Inbox.OWN,
                node -> some.forEach(connected -> {
                    GroupState state = node.executor().state();
                    ClientId key = connected.connection.key();
                    connected.isPermitted = state.permits(key);
                    if (!connected.isPermitted
                            && (!state.isReplaced(key) || ++connected.failedChecks > CHECKS_AFTER_REPLACEMENT)) {
                        connected.connection.closeSoon(NOT_PERMITTED);
                    } else if (isSuccessor(key, state) && ofSuccessorKeys.add(connected.connection)) {
                        connected.connection.closeSoon("its key has replaced another, so it must learn its id again");
                    }
                }));
    }

    private static boolean isSuccessor(ClientId key, GroupState state) {
        return state.hasReplacedKeys() && !state.requester(key).client().equals(key);
    }

    private void unsubscribe(ConnectedClient connected, String topic) {
        TopicSink sink = connected.topics.remove(topic);
        if (sink != null) {
            subscriptions.remove(connected.account, instanceOf(connected.connection), 1);
            replica.replies().unsubscribe(topic, sink);
        }
    }
}
