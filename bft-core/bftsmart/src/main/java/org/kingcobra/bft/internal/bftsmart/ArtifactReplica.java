package org.kingcobra.bft.internal.bftsmart;

import bftsmart.communication.server.ServersCommunicationLayer;
import bftsmart.tom.MessageContext;
import bftsmart.tom.ReplicaContext;
import bftsmart.tom.ServiceReplica;
import bftsmart.tom.core.TOMLayer;
import bftsmart.tom.core.messages.TOMMessage;
import bftsmart.tom.leaderchange.CertifiedDecision;
import bftsmart.tom.server.Replier;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.EnvelopeId;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.Request;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.Validity;
import org.kingcobra.bft.internal.bftsmart.ArtifactDelivery.ReplicaControl;
import org.kingcobra.bft.internal.bftsmart.ArtifactSettings.Addresses;
import org.kingcobra.bft.internal.bftsmart.ArtifactSettings.ArtifactView;
import org.kingcobra.bft.internal.bftsmart.ArtifactSettings.FreshKeys;
import org.kingcobra.bft.internal.bftsmart.MessageGuard.QueueBytes;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One replica's artifact, from the opening of its port to the end of its last thread. */
final class ArtifactReplica implements ReplicaControl {
    private static final Logger LOG = LoggerFactory.getLogger(ArtifactReplica.class);

    /** No replica has this id, so a connection with it is refused. */
    private static final int UNKNOWN_REPLICA = -2;

    private static final int WAKE_MILLIS = 1_000;

    /**
     * The least time that a proposal may be missing before its voters are asked for it. It is well below the leader
     * timeout.
     */
    private static final long FETCH_DELAY_MILLIS_MIN = 20;

    private static final long DUPLICATE_MILLIS_MAX = 500;

    private final int index;
    private final Group group;
    private final OrderedReplica application;
    private final ArtifactBatch.Limits batchLimits;
    private final Certificates certificates;
    private final ArtifactDelivery delivery;
    private final ReplicaThreads threads;
    private final AtomicBoolean halted = new AtomicBoolean();
    private volatile @Nullable Artifact artifact;
    private volatile @Nullable Thread halting;

    /** The parts of the built artifact. */
    private record Artifact(TOMLayer layer, ArtifactView membership, ArtifactPool pool) {
        ServersCommunicationLayer links() {
            return layer.getCommunication().getServersConn();
        }
    }

    /** The settings that all replicas of a group share. */
    record Group(
            GroupSize size, EngineSettings settings, Addresses addresses, FreshKeys keys, LongSupplier nanoClock) {}

    ArtifactReplica(int index, OrderedReplica application, Group group) {
        this.index = index;
        this.group = group;
        this.application = application;
        this.batchLimits =
                new ArtifactBatch.Limits(group.settings.batchEnvelopesMax(), group.settings.envelopeBytesMax());
        this.certificates = new Certificates(group.size, index);
        this.delivery = new ArtifactDelivery(application, batchLimits, certificates, this);
        this.threads = new ReplicaThreads(index, this::threadDied);
    }

    /** Builds the artifact and opens its port, without dialing any peer. */
    void open() {
        threads.call("open its port", () -> {
            ArtifactView membership =
                    new ArtifactView(index, ArtifactSettings.of(index, group.size, group.addresses, group.keys));
            NoStateTransfer recovery = new NoStateTransfer(layer -> equip(layer, membership), this::halt);
            new CheckedReplica(membership, recovery, delivery);
        });
    }

    /** Connects to all replicas of a lower index; these must have opened. */
    void dial() {
        threads.call("connect", () -> {
            artifact().membership().listLower();
            artifact().links().updateConnections();
        });
    }

    /** Closes the port after every replica has dialed. */
    void shutPort() {
        List<Thread> listeners = listeners();
        threads.call("shut its port", () -> {
            artifact().membership().listNobody();
            artifact().links().shutdown();
            artifact().membership().listAll();
        });
        wakeListener();
        for (Thread listener : listeners) {
            ReplicaThreads.join(listener, ReplicaThreads.CALL_MILLIS);
        }
        for (int peer = 0; peer < group.size.n(); peer++) {
            if (artifact().links().getSecretKey(peer) == null) {
                throw new GroupStartException("replica " + index + " has no key with replica " + peer);
            }
        }
    }

    private List<Thread> listeners() {
        return threads.alive().stream()
                .filter(ServersCommunicationLayer.class::isInstance)
                .toList();
    }

    private void wakeListener() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), group.addresses.listeningPort(index))) {
            socket.setSoTimeout(WAKE_MILLIS);
            new DataOutputStream(socket.getOutputStream()).writeInt(UNKNOWN_REPLICA);
            socket.getInputStream().read(); // This waits until the listener closes the connection.
        } catch (IOException e) {
            LOG.debug("the listener of replica {} had gone already", index, e);
        }
    }

    /** Called back from within {@link #open}, before any of the artifact's threads reads a message. */
    private void equip(TOMLayer built, ArtifactView membership) {
        built.md = Digest.newSha256(); // The artifact's default is MD5.
        LeaderWatch watch =
                new LeaderWatch(built, group.settings.leaderTimeout().toMillis(), group.nanoClock);
        built.requestsTimer = watch;
        QueueBytes bytes = QueueBytes.ofThisMachine(group.size.n());
        ArtifactPool pool = new ArtifactPool(
                ArtifactPool.ReplicaAccess.of(built, group.nanoClock), poolLimits(bytes), application::admits);
        artifact = new Artifact(built, membership, pool);
        Validity validity = new Validity(batchLimits, pool, application::admits);
        certificates.linked(built.getCommunication().getServersConn());
        MessageGuard.Collaborators collaborators =
                new MessageGuard.Collaborators(pool, watch, validity, certificates, this);
        long fetchDelayMillis =
                Math.max(FETCH_DELAY_MILLIS_MIN, group.settings.leaderTimeout().toMillis() / 4);
        new MessageGuard(built, group.size, collaborators, bytes, fetchDelayMillis).install();
    }

    private ArtifactPool.Limits poolLimits(QueueBytes bytes) {
        return new ArtifactPool.Limits(
                bytes.waiting(),
                group.settings.batchEnvelopesMax(),
                bytes.batch(),
                Math.min(group.settings.leaderTimeout().toMillis(), DUPLICATE_MILLIS_MAX));
    }

    void submit(Request request) {
        if (!isHalted()) {
            artifact().layer().requestReceived(request.message());
        }
    }

    @Override
    public void orderAgain(byte[] envelope) {
        Request request = Request.of(envelope);
        artifact().pool().forgetOrdered(EnvelopeId.of(request.message()));
        submit(request);
    }

    @Override
    public boolean isHalted() {
        return halted.get();
    }

    @Override
    public void halt(String reason) {
        if (!halted.compareAndSet(false, true)) {
            return;
        }
        LOG.warn("replica {} stops: {}", index, reason);
        Thread thread = new Thread(
                () -> {
                    shutDown();
                    application.halted(reason);
                },
                "bftsmart-halt-" + index);
        halting = thread;
        thread.start();
    }

    /** Stops at once, as in a crash, and returns when all its threads have ended. */
    void stop() {
        halted.set(true);
        shutDown();
        Thread other = halting;
        if (other != null && other != Thread.currentThread()) {
            ReplicaThreads.join(other, ReplicaThreads.END_MILLIS);
        }
    }

    private void threadDied(Thread thread, Throwable cause) {
        if (isHalted()) {
            LOG.debug("thread {} of replica {} ended with an exception", thread.getName(), index, cause);
        } else if (thread.getName().contains(" for ")) {
            LOG.warn("replica {} lost a link: {}", index, thread.getName(), cause); // Only this peer's link is lost.
        } else {
            halt("its thread " + thread.getName() + " died of " + cause);
        }
    }

    private void shutDown() {
        group.addresses.markConnected(); // Further attempts to dial are refused.
        if (!threads.end(this::signalShutdown)) {
            LOG.warn("replica {} left threads behind: {}", index, threads.alive());
        }
    }

    /**
     * The artifact signals each thread once, and misses one that is not waiting yet. So this is repeated until all have
     * ended.
     */
    private void signalShutdown() {
        Artifact built = artifact;
        if (built != null) {
            built.membership().listAll();
            built.links().shutdown();
            if (!listeners().isEmpty()) {
                wakeListener(); // After a failed start the listener would wait for ten seconds.
            }
            built.layer().shutdown(); // This ends in an exception at the client port, which was never opened.
        }
    }

    /** For tests that make this replica Byzantine. */
    TOMLayer layer() {
        return artifact().layer();
    }

    /** For tests that check whether the port is open. */
    int port() {
        return group.addresses.listeningPort(index);
    }

    private Artifact artifact() {
        Artifact built = artifact;
        if (built == null) {
            throw new IllegalStateException("replica " + index + " was never opened");
        }
        return built;
    }

    /** The artifact's replica, whose decisions go to our {@link ArtifactDelivery} and whose replies go nowhere. */
    static final class CheckedReplica extends ServiceReplica {
        private final ArtifactDelivery delivery;

        CheckedReplica(ArtifactView membership, NoStateTransfer recovery, ArtifactDelivery delivery) {
            super(membership, (command, context) -> new byte[0], recovery, bytes -> true, new NoReplies());
            this.delivery = delivery;
        }

        @Override
        public void receiveMessages(
                int[] consensus,
                int[] regencies,
                int[] leaders,
                CertifiedDecision[] decisions,
                TOMMessage[][] requests) {
            for (CertifiedDecision decision : decisions) {
                delivery.execute(decision);
            }
        }

        private static final class NoReplies implements Replier {
            @Override
            public void setReplicaContext(ReplicaContext context) {
                // The context is not needed.
            }

            @Override
            public void manageReply(TOMMessage request, MessageContext context) {
                // The executor sends the replies.
            }
        }
    }
}
