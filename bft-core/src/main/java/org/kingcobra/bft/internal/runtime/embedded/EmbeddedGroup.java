package org.kingcobra.bft.internal.runtime.embedded;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.EngineGuarantees;
import org.kingcobra.bft.EngineGuarantees.Promise;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.determinism.CheckedMounts;
import org.kingcobra.bft.internal.execution.determinism.ReleaseHistory;
import org.kingcobra.bft.internal.node.client.ClientEffect;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.node.replica.PendingReads;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.runtime.GroupClient;
import org.kingcobra.bft.internal.runtime.Inbox;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.runtime.ReplicaHandle.Self;
import org.kingcobra.bft.internal.runtime.ReplicaSetup;
import org.kingcobra.bft.internal.runtime.RunningReplica;
import org.kingcobra.bft.internal.runtime.SharedProgress;
import org.kingcobra.bft.internal.runtime.net.NetworkDriver;
import org.kingcobra.bft.internal.util.wire.LinkRelayOffer;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.status.ReplicaMetrics;

/** A group of {@link RunningReplica}s in one JVM. They order by docs/internals/protocol.md, and pass their messages from thread to thread. */
public final class EmbeddedGroup extends LocalGroup<RunningReplica> {
    /** The name of the library's own engine. */
    static final String ENGINE = "smart";

    /**
     * The replicas that a group starts with.
     *
     * @param outdated the reasons why some of them must distrust their files, by replica id
     */
    record Founders(Genesis genesis, List<Identity> identities, Map<Integer, String> outdated) {}

    private final Links links;
    private final Function<Self, RunningReplica> factory;
    private final int envelopeBytesMax;
    private final Durability durability;

    /** All replicas start together with these, so the releases of earlier processes do not matter. */
    private final List<Mount> firstMounts;

    /** The histories of the replicas that have restarted with other mounts. Only {@link #launch} accesses them. */
    private final Map<Integer, ReleaseHistory> releases = new TreeMap<>();

    private EmbeddedGroup(
            Genesis genesis,
            DirectLinks direct,
            Links links,
            Function<Self, RunningReplica> factory,
            GroupOptions options,
            List<Mount> mounts) {
        super(genesis, () -> direct.chain, direct.replicas, options);
        this.links = links;
        this.factory = factory;
        this.firstMounts = mounts;
        this.envelopeBytesMax = options.settings().envelopeBytesMax();
        this.durability = options.folder().map(GroupOptions.Folder::durability).orElse(Durability.MEMORY);
    }

    /** Starts the replicas, and returns when they have replayed their logs. All messages pass through the wrapper. */
    static EmbeddedGroup start(
            Founders founders, GroupOptions options, List<Mount> mounts, UnaryOperator<Links> wrapper) {
        Genesis genesis = founders.genesis();
        DirectLinks direct = new DirectLinks(genesis);
        List<RunningReplica> replicas = direct.replicas;
        Links links = wrapper.apply(direct);
        SharedSignatureCheck verdicts = new SharedSignatureCheck(Ed25519.fastest());
        SharedProgress progress = new SharedProgress();
        Function<Self, RunningReplica> factory = self -> new RunningReplica(
                        self, ReplicaSetup.embedded(self, mounts, options, verdicts), links, NetworkDriver.NONE)
                .sharing(progress);
        for (Identity identity : founders.identities()) {
            replicas.add(factory.apply(new Self(genesis, replicas.size(), identity)));
        }
        founders.outdated()
                .forEach((replicaId, reason) -> replicas.get(replicaId).distrustFiles(reason));
        boolean isStarted = false;
        try {
            RunningReplica.startAll(replicas);
            EmbeddedGroup group = new EmbeddedGroup(genesis, direct, links, factory, options, mounts);
            group.open();
            isStarted = true;
            return group;
        } catch (OutOfMemoryError e) {
            throw new GroupStartException(
                    "the replicas' states and logs do not fit into the heap: start Java with a larger -Xmx", e);
        } finally {
            if (!isStarted) {
                replicas.forEach(RunningReplica::close); // In mode ASYNC, a log that is not closed counts as lost.
            }
        }
    }

    /** The replicas announce their services before they report their clocks. */
    @Override
    protected void bootstrap() {
        replicas().stream().map(EmbeddedGroup::announce).toList().forEach(CompletableFuture::join);
        super.bootstrap();
    }

    /** The clock's timer runs already, and the group refuses an announcement that a reading has overtaken. */
    private static CompletableFuture<Reply> announce(RunningReplica replica) {
        ByteString announcement = replica.inspect(BatchExecutor::announcement);
        return replica.submitAsReplica(announcement)
                .thenCompose(reply -> reply.is(CoreStatus.UPGRADE_REFUSED)
                        ? announce(replica)
                        : CompletableFuture.completedFuture(reply));
    }

    @Override
    public EngineGuarantees guarantees() {
        return new EngineGuarantees(ENGINE, size().f(), List.of(Promise.values()), durability);
    }

    @Override
    public ReplicaMetrics metrics(int replica) {
        return replicas().get(replica).monitor();
    }

    @Override
    public void restart(int replica) {
        launchAndLink(replica, () -> replicas().get(replica).restart(Optional.empty()));
    }

    @Override
    public void restart(int replica, Mount... mounts) {
        List<Mount> checked = CheckedMounts.beforeStart(List.of(mounts), /* isAlone= */ false);
        launchAndLink(replica, () -> {
            ReleaseHistory next = releases.getOrDefault(replica, ReleaseHistory.EMPTY.afterStart(replica, firstMounts))
                    .afterStart(replica, checked);
            replicas().get(replica).restart(Optional.of(checked));
            releases.put(replica, next);
        });
    }

    @Override
    public void start(int replicaId, Identity identity) {
        checkArgument(
                configurations().newest().key(replicaId).equals(Optional.of(identity.id()))
                        && !hasClient(identity.id()),
                "expected a new key to which the authority has given replica id %s",
                replicaId);
        launchAndLink(replicaId, () -> startNewcomer(new Self(genesis(), replicaId, identity)));
    }

    /** The folder holds the keys of the first replicas alone, so the group could not start again with others. */
    @Override
    public void checkSupported(RequestedOperation operation) {
        if (durability != Durability.MEMORY && CoreRequests.changesReplicas(operation)) {
            throw new UnsupportedOperationException(
                    "an embedded group in a folder keeps its replicas. To change their number or keys, move its state to a new folder with Backups.recover");
        }
    }

    private void launchAndLink(int replica, Runnable start) {
        launch(replica, () -> {
            start.run();
            replicas().stream().filter(other -> other.replicaId() != replica).forEach(other -> other.linked(replica));
        });
    }

    /** Starts a replica with a new key, and stops the replica that had its id before. */
    private void startNewcomer(Self self) {
        List<RunningReplica> replicas = replicas();
        int replicaId = self.replicaId();
        checkArgument(
                replicaId <= replicas.size(),
                "expected replica %s to be started before replica %s",
                replicas.size(),
                replicaId);
        RunningReplica newcomer = factory.apply(self);
        releases.remove(replicaId);
        connect(newcomer);
        if (replicaId < replicas.size()) {
            RunningReplica old = replicas.get(replicaId);
            old.stop("it was replaced");
            old.closeClient();
            replicas.set(replicaId, newcomer);
        } else {
            replicas.add(newcomer);
        }
        newcomer.start();
    }

    @Override
    protected void crashEngine(int replica) {
        replicas().get(replica).end();
    }

    @Override
    protected void beforeClose() {
        if (durability != Durability.MEMORY) {
            FinalCheckpoint.take(replicas(), size());
        }
    }

    @Override
    protected void closeEngine() {
        replicas().forEach(RunningReplica::close);
    }

    @Override
    public void submitToAll(ByteString envelope) {
        for (int replica = 0; replica < replicas().size(); replica++) {
            submitTo(replica, envelope);
        }
    }

    @Override
    public void submitTo(int replica, ByteString envelope) {
        setTimer();
        if (envelope.size() <= envelopeBytesMax) {
            links.request(replica, envelope);
        }
    }

    @Override
    public boolean routesToLeader() {
        return true;
    }

    @Override
    public boolean readsUnordered() {
        return true;
    }

    @Override
    public void read(GroupClient client, ClientEffect.SendRead<?> read) {
        RunningReplica replica = replicas().get(read.replica());
        replica.receive(new Inbox.Input.Query(
                Inbox.CLIENTS,
                new PendingReads.ReadRequest(
                        new PendingReads.ReadId(client.instance(), read.number()),
                        read.minimum(),
                        read.query(),
                        answer ->
                                replica.replies().notice(client, new ReplicaNotice.ReadReply(read.number(), answer)))));
    }

    @Override
    public void offer(GroupClient relay, int replica, LinkRelayOffer offer) {
        if (isLinked(replica)) {
            replicas().get(replica).receive(new Inbox.Input.Offer(Inbox.CLIENTS, relay.instance(), offer));
        }
    }

    /** Several replicas may hold proof of the same fault. The first one counts. */
    @Override
    public List<ReplicaFault> reported() {
        Map<String, ReplicaFault> first = new TreeMap<>();
        for (RunningReplica replica : replicas()) {
            for (ReplicaFault fault : replica.peerLog().proofs()) {
                first.putIfAbsent(
                        fault.replica() + " " + fault.kind() + " "
                                + fault.accused().key().toHex(),
                        fault);
            }
        }
        return List.copyOf(first.values());
    }

    /** Puts each message into the receiver's inbox, and keeps the newest configuration that a replica has reached. */
    private static final class DirectLinks implements Links {
        private final List<RunningReplica> replicas = new CopyOnWriteArrayList<>();
        private volatile ConfigurationChain chain;

        DirectLinks(Genesis genesis) {
            chain = ConfigurationChain.of(genesis);
        }

        @Override
        public void send(int from, int to, Topic topic, ByteString message) {
            deliver(to, new Inbox.Input.Frame(from, Optional.empty(), topic, message));
        }

        @Override
        public void request(int to, ByteString envelope) {
            deliver(to, new Inbox.Input.Request(envelope));
        }

        private void deliver(int to, Inbox.Input input) {
            if (to < replicas.size()) { // A learner may not have been started yet.
                replicas.get(to).receive(input);
            }
        }

        @Override
        public synchronized void configured(int replicaId, ConfigurationChain known, SortedMap<Integer, Member> peers) {
            chain = known.newest().number() > chain.newest().number() ? known : chain;
        }

        @Override
        public void retired(int replicaId) {
            replicas.get(replicaId).stop("it has retired from the group");
        }
    }
}
