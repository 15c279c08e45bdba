package org.kingcobra.bft.internal.runtime.remote;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.MessageLimits;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.node.replica.BootToken;
import org.kingcobra.bft.internal.node.replica.BootstrapProof;
import org.kingcobra.bft.internal.node.replica.ReplicaNode;
import org.kingcobra.bft.internal.node.replica.SplitDetector;
import org.kingcobra.bft.internal.node.replica.Startup;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.runtime.ClientWorkers;
import org.kingcobra.bft.internal.runtime.GroupClient;
import org.kingcobra.bft.internal.runtime.Inbox;
import org.kingcobra.bft.internal.runtime.Inbox.Input;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.runtime.ReplicaHandle.Self;
import org.kingcobra.bft.internal.runtime.ReplicaSetup;
import org.kingcobra.bft.internal.runtime.RunningReplica;
import org.kingcobra.bft.internal.runtime.net.Connection;
import org.kingcobra.bft.internal.runtime.net.Transport;
import org.kingcobra.bft.internal.runtime.net.TransportHandler;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.internal.util.wire.LinkHello;
import org.kingcobra.bft.internal.util.wire.LinkHistory;
import org.kingcobra.bft.internal.util.wire.LinkReport;
import org.kingcobra.bft.internal.util.wire.LinkWitness;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.BreakerStatus;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.bft.status.Split;

/** Joins a {@link RunningReplica} to its transport: to its peers, to its clients, and as a client of the group itself. */
final class ReplicaEndpoint extends RemoteGroup implements TransportHandler {
    /** The callbacks to the process around the replica. No method may block. */
    interface Owner {
        /**
         * Queues an event for the start-up, because the event loop must not wait for the disk. The event gets the time
         * of its step, in microseconds.
         */
        void stepSoon(ObjLongConsumer<Startup> event);

        /** Empty until the replica has bootstrapped or joined one. */
        Optional<Digest> historyId();

        /** The peers that last announced another history. */
        Set<Integer> foreignPeers();

        /** Whether the peers have had their opportunity to show that the replica's folder is outdated. */
        boolean isCleared();

        /** Runs the task when the tokens and answers so far are handled. */
        void afterBootFrames(Runnable task);

        void retired();

        /** The links through which the replica sends. A test may wrap the direct links to inject faults. */
        Links wrap(Links direct);
    }

    /** Two certificates and the boot tokens of the largest group, with a margin. */
    private static final int HISTORY_BYTES_MAX = 64 << 10;

    /** Any other frame beside ordering and transfer: the replica's own envelope, or the answer to it, with a margin. */
    private static final int OTHER_BYTES_MAX = 2 * Limits.REPLICA_ENVELOPE_BYTES_MAX;

    private static final MessageLimits BOOTSTRAP_LIMITS = OrderSettings.DEFAULT.messageLimits();

    final RunningReplica replica;
    final Transport transport;
    private final Owner owner;

    private final ClientConnections clients;

    ReplicaEndpoint(
            GroupConfig config,
            Self member,
            ReplicaSetup setup,
            ClientWorkers workers,
            Owner owner,
            Function<TransportHandler, Transport> newTransport) {
        super(config, workers);
        this.owner = owner;

        this.transport = newTransport.apply(this);
        this.replica = new RunningReplica(member, setup, owner.wrap(new TransportLinks()), transport.driver());
        this.clients = new ClientConnections(replica, this::configurations);
        replica.dialWith(this::testAddress);
    }

    /** The addresses of the genesis are only in the file. */
    private void testAddress(int peer, Member member) {
        Consumer<Optional<String>> outcome = failure ->
                replica.afterInputs(Inbox.OWN, node -> node.addresses().onDialed(peer, member, failure));
        String address =
                member.address().isEmpty() ? Objects.toString(config.addresses().get(peer), "") : member.address();
        try {
            transport.testAddress(Address.parse(address), member.key(), member.address(), outcome);
        } catch (IllegalArgumentException e) {
            outcome.accept(Optional.of(address + " (" + e.getMessage() + ")"));
        }
    }

    @Override
    public void reachedBy(ClientId key, String recorded) {
        int peer = configurations().newest().replicaIdOf(key);
        if (peer >= 0) {
            replica.afterInputs(peer, node -> node.reachedBy(peer, key, recorded));
        }
    }

    /** Until the node runs and names its peers, they are those of the chain. */
    void followChain(ConfigurationChain chain) {
        follow(
                chain,
                Maps.filterKeys(chain.newest().members(), replicaId -> replicaId != replica.replicaId()),
                transport);
    }

    /**
     * Whether its votes count and its versions are announced, or it stands by. The group must also have agreed on a time, and
     * the replica needs links to a quorum.
     */
    boolean isReady(ReplicaNode node) {
        Configuration newest = configurations().newest();
        return node.order()
                        .filter(order -> order.isStandingBy()
                                || (order.takesPart() && !order.isDiverged() && node.isAnnounced()))
                        .isPresent()
                && owner.isCleared()
                && !node.isReplaying()
                && node.breakers().vote().isEmpty()
                && node.hasAllPages()
                && node.executor().state().agreedTimeMicros() > 0
                && 1
                                + transport.linkedReplicas().stream()
                                        .filter(newest::votes)
                                        .filter(this::isInOwnHistory)
                                        .count()
                        >= newest.size().quorum();
    }

    private boolean isInOwnHistory(int peer) {
        return !owner.foreignPeers().contains(peer);
    }

    /** Whether ordering and state transfer may use the links to this peer. */
    private boolean ordersWith(int peer) {
        return owner.isCleared() && isInOwnHistory(peer);
    }

    @Override
    boolean isOfAnother(Address address) {
        return !address.equals(config.addresses().get(replica.replicaId()));
    }

    @Override
    void send(int replicaId, FrameKind kind, ByteString payload) {
        boolean isBulk = kind == FrameKind.TRANSFER || (kind == FrameKind.ORDERING && MessageCodec.isBulk(payload));
        transport
                .connection(replicaId, isBulk ? Lane.BULK_LANE : Lane.ORDER_LANE)
                .or(() -> transport.connection(replicaId, Lane.ORDER_LANE))
                .ifPresent(link -> link.send(kind, payload));
    }

    @Override
    public void submitToAll(ByteString envelope) {
        super.submitToAll(envelope);
        replica.receive(new Input.Request(replica.replicaId(), envelope, Inbox.Sender.LOCAL));
    }

    @Override
    public boolean routesToLeader() {
        return false;
    }

    @Override
    public boolean isLinked(int replicaId) {
        return transport.connection(replicaId, Lane.ORDER_LANE).isPresent();
    }

    @Override
    public Optional<Digest> historyId() {
        return owner.historyId();
    }

    @Override
    public long freshOperation() {
        return Math.max(super.freshOperation(), replica.ownOperation());
    }

    @Override
    public void detach(GroupClient closed) {
        replica.replies().detach(closed.instance());
    }

    @Override
    public LinkHello.Builder hello(Optional<LinkHello> peers) {
        return LinkCodec.hello(configurations(), peers.map(LinkHello::getLane).orElse(Lane.ORDER_LANE))
                .setSession(session)
                .setHistory(owner.historyId().map(Digest::bytes).orElse(ByteString.EMPTY))
                .setConfigurations(peers.map(
                                dialer -> configurations().linksAfter(Math.max(0, dialer.getConfiguration())))
                        .orElse(ByteString.EMPTY));
    }

    @Override
    public void learn(ByteString links) {
        if (!links.isEmpty()
                && !replica.afterInputs(Inbox.OWN, node -> node.learn(links, RunningReplica.nowMicros()))) {
            followChain(configurations().extendedBy(links, signatures()));
        }
    }

    @Override
    public void linked(int replicaId, Connection connection) {
        replica.replies()
                .attach(ClientInstance.sole(connection.key()), new ClientConnections.FrameSink(connection::send));
        if (owner.isCleared()) { // A restarted peer must learn of a split before the heartbeat makes it ready.
            connection.send(
                    FrameKind.CHAIN_HEAD, LinkCodec.encode(replica.monitor().askSplits(SplitDetector::lastHead)));
        }
        connection.send(FrameKind.HEARTBEAT, progress());
        owner.stepSoon((startup, nowMicros) -> startup.onLinked(replicaId));
        replica.linked(replicaId);
        restore(replicaId);
    }

    @Override
    public void unlinked(int replicaId) {
        replica.unlinked(replicaId);
        owner.stepSoon((startup, nowMicros) -> startup.onUnlinked(replicaId));
    }

    /** The replica's thread limits and charges the frames that it gets. All others are limited and charged here. */
    @Override
    public void fromReplica(int replicaId, FrameKind kind, ByteString payload) throws InvalidProtocolBufferException {
        Transport.Route route = routes().get(replicaId);
        if (route == null) {
            return;
        }
        boolean isForThread = kind == FrameKind.ORDERING || kind == FrameKind.TRANSFER;
        if (isForThread && isInOwnHistory(replicaId)) {
            Links.Topic topic = kind == FrameKind.ORDERING ? Links.Topic.ORDER : Links.Topic.STATE;
            if (ordersWith(replicaId)) {
                replica.receive(new Input.Frame(replicaId, Optional.of(route.key()), topic, payload));
            }
            return;
        }
        int signatures = kind == FrameKind.HISTORY ? BootstrapProof.signaturesMax(genesis()) : 1;
        replica.budgets().charge(route.key(), payload.size(), isForThread ? 0 : signatures, RunningReplica.nowMicros());
        try {
            if (!isForThread) {
                handle(replicaId, kind, limited(kind, payload));
            }
        } catch (InvalidProtocolBufferException e) {
            replica.budgets().malformed(route.key(), RunningReplica.nowMicros());
            throw e;
        }
    }

    private static ByteString limited(FrameKind kind, ByteString payload) throws InvalidProtocolBufferException {
        if (kind != FrameKind.BOOTSTRAP) {
            return LinkCodec.atMost(payload, OTHER_BYTES_MAX);
        } else if (!BOOTSTRAP_LIMITS.admits(payload)) {
            throw new InvalidProtocolBufferException("expected a message within the limits of its kind");
        }
        return payload;
    }

    @Override
    public long pauseMicros(Connection connection) {
        ClientId key = connection.key();
        long micros = replica.budgets().pauseMicros(connection.account(), key, RunningReplica.nowMicros());
        if (micros > 0 && configurations().newest().replicaIdOf(key) >= 0) {
            replica.peerLog().paused(configurations().newest().replicaIdOf(key));
        }
        return micros;
    }

    private void handle(int replicaId, FrameKind kind, ByteString payload) throws InvalidProtocolBufferException {
        switch (kind) {
            case BOOT_TOKEN -> {
                ClientId key = requireNonNull(routes().get(replicaId)).key();
                ByteString token = LinkCodec.sized(payload, BootToken.BYTES);
                owner.stepSoon((startup, nowMicros) -> startup.onToken(replicaId, key, token, nowMicros));
            }
            case WITNESS -> {
                LinkWitness answer = BoundedProtoParser.parse(LinkWitness.getDefaultInstance(), payload);
                owner.stepSoon((startup, nowMicros) -> startup.onWitness(replicaId, answer, nowMicros));
            }
            case HISTORY -> {
                LinkHistory announced = BoundedProtoParser.parse(
                        LinkHistory.getDefaultInstance(), LinkCodec.atMost(payload, HISTORY_BYTES_MAX));
                owner.stepSoon((startup, nowMicros) -> startup.onAnnouncement(replicaId, announced, nowMicros));
            }
            case BOOTSTRAP ->
                owner.stepSoon((startup, nowMicros) -> startup.onBootstrap(replicaId, payload, nowMicros));
            default -> {
                if (isInOwnHistory(replicaId)) {
                    fromPeer(replicaId, kind, payload);
                }
            }
        }
    }

    private void fromPeer(int replicaId, FrameKind kind, ByteString payload) throws InvalidProtocolBufferException {
        switch (kind) {
            case REQUEST -> request(replicaId, payload);
            case CHAIN_HEAD -> {
                SplitDetector.ChainHead head = LinkCodec.chainHead(payload);
                replica.monitor().tellSplits(detector -> detector.onHead(replicaId, head));
            }
            default -> receive(replicaId, kind, payload);
        }
    }

    /** A peer's link carries its own envelopes only. A peer is never banned: it stays within its budget. */
    private void request(int replicaId, ByteString envelope) {
        Transport.Route route = routes().get(replicaId);
        if (route != null && EnvelopeCheck.names(envelope, route.key())) {
            replica.receive(new Input.Request(
                    replicaId, envelope, () -> replica.peerLog().refused(replicaId, Refusal.INVALID_SIGNATURE)));
        } else {
            replica.peerLog().refused(replicaId, Refusal.MALFORMED);
            Optional.ofNullable(route)
                    .ifPresent(known -> replica.budgets().malformed(known.key(), RunningReplica.nowMicros()));
        }
    }

    @Override
    public void admit(Connection connection, Consumer<Optional<String>> verdict) {
        clients.admit(connection, verdict);
    }

    @Override
    public Optional<String> refusal(Connection connection) {
        return clients.refusal(connection);
    }

    @Override
    public boolean isOperator(ClientId key) {
        return configurations().newest().replicaIdOf(key) >= 0
                || configurations().newest().isAuthorityKey(key);
    }

    @Override
    public void clientOpened(Connection connection) {
        clients.open(connection);
    }

    @Override
    public void fromClient(Connection connection, FrameKind kind, ByteString payload)
            throws InvalidProtocolBufferException {
        if (replica.isSuspended(connection.key())) {
            replica.budgets().chargeSuspended(connection.key(), payload.size(), RunningReplica.nowMicros());
        }
        switch (kind) {
            case PROBE -> report(connection, LinkCodec.number(payload));
            case BACKUP ->
                serveBackup(connection, BoundedProtoParser.parse(BackupRequest.getDefaultInstance(), payload));
            case READ -> {
                if (owner.isCleared()) { // Old copies of a folder would agree on an old answer.
                    clients.receive(connection, kind, payload);
                }
            }
            default -> clients.receive(connection, kind, payload);
        }
    }

    /** A backup holds all data of the services, so only the authority and the replicas get one. Any client gets a signature. */
    private void serveBackup(Connection connection, BackupRequest request) {
        Configuration newest = configurations().newest();
        BackupResponse.Builder nothing = BackupResponse.newBuilder().setNumber(request.getNumber());
        int replicaId = newest.replicaIdOf(connection.key());
        if (request.hasAttest()
                && !connection.isMonitor()
                && replica.historyKeeper().isPresent()) {
            var _ = replica.historyKeeper()
                    .get()
                    .attest(
                            clients.queueOf(connection),
                            request.getAttest(),
                            replica.replies().identity())
                    .thenAccept(signature -> connection.send(
                            FrameKind.BACKUP,
                            nothing.setSignature(signature).build().toByteString()));
            return;
        } else if (replicaId < 0 && !newest.isAuthorityKey(connection.key())) {
            nothing.setRefusal("key " + connection.key().abbreviated()
                    + " belongs neither to the authority nor to a replica: use one that does");
        } else if (replica.isSuspended(connection.key())) {
            nothing.setRefusal("this key's party is suspended: copy the folder of its own replica instead");
        } else if (owner.isCleared()) {
            int queue = clients.queueOf(connection);
            // Each party has a rate of its own, under the number of its queue.
            var _ = replica.answerBackup(replicaId < 0 ? queue : replicaId, queue, connection.key(), request)
                    .thenAccept(response ->
                            transport.execute(() -> connection.send(FrameKind.BACKUP, response.toByteString())));
            return;
        }
        connection.send(FrameKind.BACKUP, nothing.build().toByteString());
    }

    /** A monitor gets an answer at once if the replica's thread is busy or stuck, or installs a snapshot. */
    private void report(Connection connection, long probe) {
        Health health = replica.monitor().health();
        LinkReport.Builder report = LinkReport.newBuilder()
                .setNumber(probe)
                .setHistory(owner.historyId().map(Digest::bytes).orElse(ByteString.EMPTY))
                .setHealth(LinkCodec.encode(replica.isStarted() ? health : Health.STARTING))
                .setDamagedFiles(replica.monitor().count(ReplicaMetrics.Count.DAMAGED_FILES))
                .setEnvelopes(replica.monitor().count(ReplicaMetrics.Count.ENVELOPES))
                .setHistoryMissingBatches(replica.monitor().level(ReplicaMetrics.Level.HISTORY_MISSING_BATCHES))
                .addAllForeignPeers(owner.foreignPeers())
                .setChainHead(genesis().groupId().bytes())
                .setLeader(-1)
                .setLinkedPeers(transport.linkedReplicas().size());
        ClientId asker = connection.key();
        boolean isMonitor = connection.hello().getLane() == Lane.MONITOR_LANE;
        if (isMonitor && isOperator(asker)) {
            report.putAllThreadNanos(Maps.transformValues(replica.monitor().threadTime(), Duration::toNanos));
        }
        if (isMonitor) {
            replica.monitor().catchUpProgress().map(LinkCodec::encode).ifPresent(report::setCatchUp);
            report.addAllDistrustedPeers(replica.monitor().distrustedPeers());
            Split.Trace trace = replica.monitor().askSplits(SplitDetector::trace);
            report.setHeads(LinkCodec.ofPrefixes(trace.heads())).setStates(LinkCodec.ofPrefixes(trace.states()));
            replica.monitor()
                    .storage()
                    .forEach((name, usage) -> report.addStoresBuilder()
                            .setName(name)
                            .setUsedBytes(usage.bytes())
                            .setCapacityBytes(usage.capacityBytes()));
        }
        if (isMonitor && replica.monitor().isBlocked()) {
            SplitDetector.ChainHead last = replica.monitor().askSplits(SplitDetector::lastHead);
            connection.send(
                    FrameKind.REPORT,
                    report.setSequence(last.sequence())
                            .setChainHead(last.head().bytes())
                            .build()
                            .toByteString());
        } else if (!replica.afterInputs(
                clients.queueOf(connection),
                connection.key(),
                node -> connection.send(FrameKind.REPORT, complete(report, node, asker, isMonitor)))) {
            connection.send(FrameKind.REPORT, report.build().toByteString());
        }
    }

    /** Without a mark no client begins. So even the first command runs at an agreed time. */
    private ByteString complete(LinkReport.Builder report, ReplicaNode node, ClientId asker, boolean isMonitor) {
        GroupState state = node.executor().state();
        BreakerStatus breakers = replica.monitor().breakers();
        if (isMonitor && !breakers.equals(BreakerStatus.NONE) && (isOperator(asker) || state.permits(asker))) {
            report.setBreakers(LinkCodec.encode(breakers)); // They name clients.
        }
        node.order().ifPresent(order -> {
            report.setLeader(order.leader());
            order.roundTrips()
                    .byPeerMicros()
                    .forEach((peer, micros) ->
                            report.addRoundTripsBuilder().setPeer(peer).setMicros(micros));
            order.readMark()
                    .filter(mark ->
                            owner.isCleared() && state.agreedTimeMicros() > 0 && mark.executed() == state.sequence())
                    .map(LinkCodec::encode)
                    .ifPresent(report::setMark);
        });
        if (node.order().isEmpty() && replica.monitor().health() != Health.SLOW_DISK) {
            report.setHealth(LinkCodec.encode(Health.DISK_FULL));
        }
        return report.setFirstFree(state.firstFreeOperation(asker))
                .setClient(state.requester(asker).client().key())
                .setSequence(state.sequence())
                .setChainHead(state.chainHead().bytes())
                .setAgreedTimeMicros(state.agreedTimeMicros())
                .setIsReady(isReady(node))
                .addAllUnreachablePeers(node.addresses().unreachable())
                .addAllServices(state.services().stream().map(LinkCodec::encode).toList())
                .build()
                .toByteString();
    }

    @Override
    public void clientClosed(Connection connection) {
        clients.close(connection);
    }

    @Override
    public void afterFrames(Connection connection, Runnable task) {
        OptionalInt peer = connection.peer();
        if (peer.isPresent()) {
            afterFrames(peer.getAsInt(), Inbox.UNNAMED, task);
        } else {
            afterFrames(clients.queueOf(connection), connection.key(), task);
        }
    }

    private void afterFrames(int queue, ClientId client, Runnable task) {
        Runnable rest = () -> afterReplies(() -> owner.afterBootFrames(task));
        if (!replica.afterInputs(queue, client, node -> rest.run())) {
            rest.run();
        }
    }

    @Override
    public ByteString heartbeat() {
        transport.twins().forEach(replica.peerLog()::twin);
        clients.informAll();
        searchIfLost(transport);
        if (isDropped()) {
            owner.retired();
        }
        if (owner.isCleared()) {
            broadcast(FrameKind.CHAIN_HEAD, LinkCodec.encode(replica.monitor().askSplits(SplitDetector::lastHead)));
        }
        return progress();
    }

    /**
     * Whether this replica was removed, and a correct voter no longer needs it. One that was down meanwhile gets no checkpoint
     * at which it could retire. It learns the configurations from the answers that refuse its links.
     */
    private boolean isDropped() {
        ConfigurationChain chain = configurations();
        Configuration newest = chain.newest();
        ClientId key = replica.replies().identity().id();
        return newest.replicaIdOf(key) < 0
                && chain.lastWith(key).isPresent()
                && newest.voters().stream().filter(transport::isStrangerTo).count()
                        >= newest.size().oneCorrect();
    }

    private ByteString progress() {
        return LinkCodec.encode(replica.executed())
                .concat(LinkCodec.encode(replica.stateTime().agreedMicros()));
    }

    private final class TransportLinks implements Links {
        @Override
        public void send(int from, int to, Topic topic, ByteString message) {
            if (ordersWith(to)) {
                ReplicaEndpoint.this.send(to, topic == Topic.ORDER ? FrameKind.ORDERING : FrameKind.TRANSFER, message);
            }
        }

        @Override
        public void request(int to, ByteString envelope) {
            submitTo(to, envelope);
        }

        @Override
        public void configured(int replicaId, ConfigurationChain chain, SortedMap<Integer, Member> peers) {
            transport.execute(() -> {
                Collection<Transport.Route> before = routes().values();
                follow(chain, peers, transport);
                before.stream()
                        .map(Transport.Route::key)
                        .filter(key -> routes().values().stream()
                                .map(Transport.Route::key)
                                .noneMatch(key::equals))
                        .map(ClientInstance::sole)
                        .forEach(replica.replies()::detach);
                clients.informAll();
            });
        }

        @Override
        public void retired(int replicaId) {
            owner.retired();
        }
    }
}
