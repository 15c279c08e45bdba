package org.kingcobra.bft.internal.runtime;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.archive.history.HistoryUpkeepThreads;
import org.kingcobra.bft.internal.execution.PartyTimeMeter;
import org.kingcobra.bft.internal.execution.RequestMeter;
import org.kingcobra.bft.internal.node.replica.AddressCheck;
import org.kingcobra.bft.internal.node.replica.SenderBudgets;
import org.kingcobra.bft.internal.order.TimeFreshness;
import org.kingcobra.bft.internal.runtime.net.NetworkDriver;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;

/** The parts of a {@link RunningReplica} that outlast each {@link ReplicaLoop}, and the values that the two exchange. */
final class ReplicaContext {
    final Genesis genesis;
    final Links links;
    final NetworkDriver network;
    final ReplySender replies;
    final ReplicaMonitor monitor;
    final RequestMeter requests;
    final PeerFaultLog peerLog;
    final FailureLog failures;
    final SenderBudgets budgets = new SenderBudgets();
    final PartyTimeMeter threadTime = new PartyTimeMeter(System::nanoTime);

    /** The accounts with an inbox queue. Each has needed a change of the configuration, so they are few. */
    final CopyOnWriteArrayList<ClientId> accounts = new CopyOnWriteArrayList<>();

    // Other threads set these for the loop.
    volatile Optional<SharedProgress> process = Optional.empty();
    volatile @Nullable GroupClient client;
    volatile Optional<HistoryUpkeepThreads> keeper = Optional.empty();
    volatile Optional<AddressCheck.Dialer> dialer = Optional.empty();
    volatile boolean sharesJvm = true;
    volatile Optional<Runnable> onServicesFit = Optional.empty();
    volatile TimeFreshness.Sample clockSample = new TimeFreshness.Sample(0, 0, 0);

    // The loop sets these for other threads. The watchdog is that of the last start, which may have failed.
    volatile @Nullable HandlerWatchdog watchdog;
    volatile Set<ClientId> suspendedKeys = Set.of();
    volatile boolean hasServedClient;
    volatile long executedSequence;
    volatile long ownOperation = 1;
    volatile int peerCount;

    ReplicaContext(ReplicaHandle.Self self, ReplicaSetup setup, Links links, NetworkDriver network) {
        this.genesis = self.genesis();
        this.links = links;
        this.network = setup.verifierThreads() == 0 ? network : NetworkDriver.NONE;
        this.replies = new ReplySender(self, links);
        this.monitor = new ReplicaMonitor(self.replicaId(), RunningReplica::nowMicros);
        this.requests = monitor.requestMeter(threadTime);
        this.peerLog = new PeerFaultLog(monitor, setup.group().chain());
        this.failures = new FailureLog(genesis.groupId(), self.replicaId(), FailureLog.LOG);
    }
}
