package org.kingcobra.sim.internal.group;

import static org.kingcobra.sim.check.InvariantId.LINEARIZABILITY;
import static org.kingcobra.sim.check.InvariantId.ONE_SNAPSHOT;
import static org.kingcobra.sim.check.InvariantId.VOTES_ARE_KEPT;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.archive.backup.LogOwner;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.BatchValidation;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.ExecutorOptions;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.HandlerObserver;
import org.kingcobra.bft.internal.execution.machine.MachineHost;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.node.replica.AddressCheck;
import org.kingcobra.bft.internal.node.replica.Boot;
import org.kingcobra.bft.internal.node.replica.ReplicaConfig;
import org.kingcobra.bft.internal.node.replica.ReplicaIo;
import org.kingcobra.bft.internal.node.replica.ReplicaListener;
import org.kingcobra.bft.internal.node.replica.ReplicaNode;
import org.kingcobra.bft.internal.node.replica.ResourceUsage;
import org.kingcobra.bft.internal.node.replica.SplitDetector;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.order.OrderingReplica.Replica;
import org.kingcobra.bft.internal.order.Validation;
import org.kingcobra.bft.internal.order.Validation.Verdict;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.storage.transfer.TransferSettings;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.CheckpointStable;
import org.kingcobra.sim.internal.event.SimEvent.Diverged;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Judged;
import org.kingcobra.sim.internal.event.SimEvent.Reported;
import org.kingcobra.sim.internal.event.SimEvent.RequestArrived;
import org.kingcobra.sim.internal.event.SimEvent.Restored;
import org.kingcobra.sim.internal.event.SimEvent.Started;
import org.kingcobra.sim.internal.event.SimEvent.StateHashed;
import org.kingcobra.sim.internal.event.SimEvent.Suspected;
import org.kingcobra.sim.internal.event.SimEvent.UsageSampled;
import org.kingcobra.sim.internal.kernel.SimClock;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.random.RandomStream;

/** One replica in a simulation: the one that production runs, on simulated links and time. */
public final class SimReplica {
    /** Small, so that every state has several chunks. */
    private static final TransferSettings TRANSFER = new TransferSettings(256, 100_000, 4);

    /** The same chunks, with the timeout and the window of production. */
    private static final TransferSettings DISTANT_TRANSFER = new TransferSettings(
            TRANSFER.chunkBytes(), TransferSettings.DEFAULT.answerMicros(), TransferSettings.DEFAULT.chunksInFlight());

    /** One install in this many is slow. It takes up to as many leader timeouts, as that of a large state does. */
    private static final int SLOW_INSTALLS = 3;

    /** Each start of a replica compiles a codec after 1 to 2,048 uses, or never, so that replicas with and without compiled code meet. */
    private static final int COMPILE_USES_BITS = 12;

    /** The destination of its messages to replicas: the network, or the router of a twin. */
    @FunctionalInterface
    public interface Outbox {
        void send(int to, SimMessage message);
    }

    private final SimGroup group;
    private final int replicaId;
    private final SimClock clock;
    private final BatchValidation validation;

    private final SimDisk disk;
    private final EchoLog echoes;
    private final RandomStream nonces;
    private final ChainCheck chains;
    /** The rest of a step goes on after a crash, so a state machine stays open until the next start, or the end of the run. */
    private final MachineHost machines;

    /** Messages travel as objects, and encoding them is slow. So a quarter of the replicas check that theirs would decode. */
    private final boolean checksCodec;

    private Outbox outbox;
    /** The configurations in its {@code group.yaml}. */
    private ConfigurationChain firstChain;

    private Optional<SimHistory> history = Optional.empty();
    private Optional<ReplicaNode> node = Optional.empty();

    private final ClockReporter clockReporter;
    private final SimReplyRouter replies;
    private Digest latestIncarnation = Digest.ZERO;
    private long runs;
    private int release = Release.NUMBER;
    private final SimLoop loop;
    private final RandomStream installs;
    private final RandomStream compilations;
    private CostModel costs;
    private SimBudgets budgets;
    private SplitWatch splits;
    private CatchUpCheck catchUp = new CatchUpCheck(0, 0);
    private boolean isTickDue;
    private boolean isUsageDue;
    private boolean hasRunSlowHandler;
    private int syncsInInbox;

    /** The highest sequence for which this run has sent an ACCEPT. */
    private long highestAccepted;

    private long wakeAtMicros = Long.MAX_VALUE;

    /** @param disk where its log is */
    SimReplica(SimGroup group, int replicaId, SimClock clock, SimDisk disk) {
        this(group, replicaId, clock, disk, new EchoLog(), group.random("replica " + replicaId));
    }

    private SimReplica(
            SimGroup group, int replicaId, SimClock clock, SimDisk disk, EchoLog echoes, RandomStream nonces) {
        this.disk = disk;
        this.echoes = echoes;
        this.nonces = nonces;
        this.chains = new ChainCheck(group);
        this.machines = group.services().newMachineHost(replicaId);
        this.firstChain = ConfigurationChain.of(group.identities().genesis());
        this.checksCodec = group.random("codec " + replicaId).below(4) == 0;
        this.outbox = this::sendUnchanged;
        this.group = group;
        this.replicaId = replicaId;
        this.clock = clock;
        this.loop = new SimLoop(clock, group.random("inbox " + replicaId), new Turns());
        this.costs = new CostModel(loop::charge);
        this.budgets = new SimBudgets(group, replicaId, clock, this::offer);
        this.splits = new SplitWatch(group, replicaId);
        this.installs = group.random("installs " + replicaId);
        this.compilations = group.random("compilations " + replicaId);
        this.clockReporter = new ClockReporter(group, replicaId, clock);
        this.replies = new SimReplyRouter(group, replicaId, clockReporter);
        this.validation = new BatchValidation(
                group.identities().envelopes(), () -> node().executor().state());
    }

    /** A second replica with the same id, key and clock, and a disk of its own. */
    public SimReplica twin(SimDisk own) {
        return new SimReplica(group, replicaId, clock, own, echoes, nonces);
    }

    public SimClock clock() {
        return clock;
    }

    public SimDisk disk() {
        return disk;
    }

    public EchoLog echoes() {
        return echoes;
    }

    /** From its next start, the replica knows these configurations and keeps a history. */
    public void install(ConfigurationChain chain, SimHistory archive) {
        firstChain = chain;
        history = Optional.of(archive);
    }

    /** The shipped tools expect the chunks of production in the files of a group with a {@code group.yaml}. */
    private TransferSettings transfer() {
        if (group.setup().isPresent()) {
            return TransferSettings.DEFAULT;
        }
        return group.deployment().geography().isNone() ? TRANSFER : DISTANT_TRANSFER;
    }

    private ReplicaConfig config() {
        Replica replica = new Replica(
                Membership.first(
                                firstChain,
                                budgets.counting(
                                        costs.metered(group.identities().keys())))
                        .inHistory(group.identities().historyId()),
                replicaId,
                costs.metered(group.identities().replica(replicaId)));
        List<Mount> mounts = group.services().mounts(replicaId);
        return new ReplicaConfig(
                replica,
                group.settings(),
                transfer(),
                () -> newExecutor(mounts),
                state -> new ObservedValidation(
                        new BatchValidation(group.identities().envelopes(), state)));
    }

    private BatchExecutor newExecutor(List<Mount> mounts) {
        ExecutorOptions.Builder options = group.releases()
                .actAs(release, group.services().executorOptions())
                .compilingCodecsAfter(usesToCompile())
                .hostedBy(machines);
        return group.services().newExecutor(mounts, options).observedBy(new Watchdog());
    }

    private int usesToCompile() {
        int bits = compilations.below(COMPILE_USES_BITS + COMPILE_USES_BITS / 3);
        return bits < COMPILE_USES_BITS ? 1 << bits : Integer.MAX_VALUE;
    }

    /** Gives up the handlers that the run lets hang, as the watchdog of production does. */
    private final class Watchdog implements HandlerObserver {
        private Optional<Breaker> running = Optional.empty();

        @Override
        public void entered(Optional<Breaker> run, Supplier<String> description) {
            running = run.filter(any -> node.isPresent()); // The rest of a step goes on after a crash.
            if (running.isPresent()) {
                hasRunSlowHandler |= group.machines().handlerFaults().enter(replicaId, node(), running.get());
            }
        }

        @Override
        public void exhaustedHeap() {
            running.ifPresent(run -> node().giveUp(run));
            running = Optional.empty();
        }
    }

    public ReplicaNode node() {
        return node.orElseThrow();
    }

    private void sendUnchanged(int to, SimMessage message) {
        if (checksCodec
                && message instanceof SimMessage.Ordering ordering
                && !ordering.read(ordering.bytes()).equals(Optional.of(ordering))) {
            String kind = ordering.message().getClass().getSimpleName();
            group.log().violate(VOTES_ARE_KEPT, replicaId, "replica " + to + " cannot read what it sends: " + kind);
        }
        group.transport().send(replicaId, to, message);
    }

    public void speakThrough(Outbox other) {
        outbox = other;
    }

    public boolean isCrashed() {
        return node.isEmpty();
    }

    /** Ends the process. The replica receives and sends nothing until it starts again. */
    public void crash() {
        history.ifPresent(SimHistory::close);
        node = Optional.empty();
        runs++;
        syncsInInbox = 0;
        loop.reset();
        budgets.close();
    }

    /** On a failed read: stop the replica if a new start can fix that, as its shell does in production. */
    boolean stopForRestart() {
        Optional<ReplicaNode> damaged = node.filter(ReplicaNode::needsRestart);
        damaged.ifPresent(ReplicaNode::stop);
        return damaged.isPresent();
    }

    /** Starts from the disk. The replica stays down if the disk is too full for the first record. */
    public void start() {
        start(Optional.empty());
    }

    /** @param distrust the reason to quarantine the files, although they look intact */
    void start(Optional<String> distrust) {
        if (!group.machines().isOn(replicaId) || !group.releases().opens(replicaId, disk)) {
            return;
        }
        release = group.releases().installed(replicaId);
        costs = new CostModel(loop::charge);
        budgets = new SimBudgets(group, replicaId, clock, this::offer);
        catchUp = new CatchUpCheck(group.settings().leaderTimeoutMicros(), clock.nowMicros());
        ReplicaConfig config = config();
        LogSettings log = new LogSettings(logOwner(), nonces.nextLong(), SimDisk.SEGMENT_BYTES, SimDisk.RING, release);
        Digest nonce = Digest.hasher().add(replicaId).add(nonces.nextLong()).digest();
        Durability durability = group.deployment().durability();
        Optional<Boot> start = distrust.isPresent()
                ? Boot.amnesiac(disk, log, durability, config, new Boot.Amnesia(nonce, distrust.get()))
                : Boot.from(disk, log, durability, config, nonce);
        if (start.isPresent()) {
            runs++;
            latestIncarnation = start.get().incarnation().nonce();
            wakeAtMicros = Long.MAX_VALUE;
            group.log()
                    .publish(new Started(
                            group.nowMicros(), replicaId, start.get().incarnation()));
            long highestLogged = start.get().highestSequence();
            splits = new SplitWatch(group, replicaId);
            Io io = new Io();
            node = Optional.of(new ReplicaNode(config, io, io, start.get()));
            history.ifPresent(archive -> archive.open(node()));
            isTickDue = false;
            highestAccepted = 0;
            replies.restart();
            boolean isTimeOld = clockReporter.start(node(), highestLogged);
            handle(ReplicaNode::start);
            if (isTimeOld) {
                offer(() -> clockReporter.report(node()));
            }
            reportClockLater(runs);
            IntStream.range(0, group.replicaCount())
                    .filter(other -> other != replicaId) // A new process has new links.
                    .filter(other -> group.releases().link(replicaId, other))
                    .forEach(other -> group.replica(other).handle((peer, now) -> peer.linked(replicaId, now)));
            group.clients().all().forEach(client -> client.linked(replicaId));
        }
    }

    /** The release of KingCobra that it has started last. */
    public int release() {
        return release;
    }

    ByteString logOwner() {
        return new LogOwner(
                        group.identities().groupId(),
                        replicaId,
                        group.identities().historyId())
                .encode();
    }

    /** Queues an input from the runtime, which gets the time of the replica's clock. */
    public void handle(ObjLongConsumer<ReplicaNode> input) {
        offer(() -> input.accept(node(), clock.nowMicros()));
    }

    /** Queues an input for the replica's thread. It is lost if the replica is down, or crashes first. */
    public void offer(Runnable input) {
        if (node.isPresent()) {
            loop.offer(input);
        }
    }

    /** Queues a frame from another node. It waits while its sender is paused. */
    void offer(int from, Runnable frame) {
        offer(budgets.arrived(from, frame));
    }

    CostModel costs() {
        return costs;
    }

    /** The cost so far of the step that it is taking; 0 between steps. */
    long spentMicros() {
        return loop.spentMicros();
    }

    /** Whether the replica runs and its votes count. */
    public boolean takesPart() {
        return node.filter(ReplicaNode::takesPart).isPresent();
    }

    boolean hasForgotten(Certificate vote) {
        return node.filter(running -> running.hasForgotten(vote)).isPresent();
    }

    public boolean isStandingBy() {
        return node.filter(ReplicaNode::isStandingBy).isPresent();
    }

    /** Whether the replica has noticed its amnesia, and has become a member again. */
    public boolean hasRejoined() {
        return node.filter(running -> running.isLaterIncarnation() && running.takesPart())
                .isPresent();
    }

    /** The replica's incarnation, if it is a member and no crash can undo that. */
    Optional<Digest> durableMember() {
        return node.filter(ReplicaNode::isDurableMember)
                .filter(ReplicaNode::isAtRest)
                .map(running -> latestIncarnation);
    }

    /** The incarnation that it began last, whether or not it has crashed since. */
    Digest latestIncarnation() {
        return latestIncarnation;
    }

    /** The replica's executor; empty while it is down. */
    public Optional<BatchExecutor> executor() {
        return node.map(ReplicaNode::executor);
    }

    public boolean hasAllPages() {
        return node.filter(ReplicaNode::hasAllPages).isPresent();
    }

    public long executed() {
        return node.map(running -> running.executor().state().sequence()).orElse(0L);
    }

    public Digest chainHead() {
        return node.map(running -> running.executor().state().chainHead()).orElse(Digest.ZERO);
    }

    /** The chain head that it claims in a heartbeat. */
    SplitDetector.ChainHead lastHead() {
        return splits.detector().lastHead();
    }

    /** The replica's use of memory; empty while it is down. */
    public Optional<ResourceUsage> usage() {
        return node.map(ReplicaNode::holdings);
    }

    /** Whether the replica handles messages. It does not while it is down or its disk is full. */
    public boolean hears() {
        return order().isPresent();
    }

    /** The replica's regency, as its slot 0; empty while it is down. */
    public Optional<Slot> regency() {
        return node.map(ReplicaNode::regency);
    }

    /** The replica's ordering protocol, for inspection; empty while it is down or its disk is full. */
    public Optional<OrderingReplica> order() {
        return node.flatMap(ReplicaNode::order);
    }

    /** Whether the replica has nothing of an envelope left to execute. It is true while the replica is down. */
    public boolean isSpent(ByteString envelope) {
        return node.isEmpty() || validation.isSpent(envelope, group.identities().digest(envelope));
    }

    @Override
    public String toString() {
        return node.map(ReplicaNode::toString).orElse("replica " + replicaId + ", crashed");
    }

    /** To be called in an {@linkplain #offer input}. */
    public void receive(int from, SimMessage message) {
        if (node.isEmpty()) {
            return; // Admitting the link has sent a message, at which a planned crash was due.
        }
        costs.received(message);
        boolean isOfPeer = group.isReplica(from);
        switch (message) {
            case SimMessage.Ordering ordering when isOfPeer -> deliver(from, ordering);
            case SimMessage.Transfer transfer when isOfPeer -> budgets.deliver(from, transfer, node());
            case SimMessage.Request request -> submit(from, request);
            case SimMessage.Read read when !isOfPeer -> node().read(replies.answerable(from, read), clock.nowMicros());
            // A node of the wrong kind has sent these.
            case SimMessage.Ordering _, SimMessage.Transfer _, SimMessage.Read _ -> {}
            // Only clients take these.
            case SimMessage.Answer _,
                    SimMessage.ReadAnswer _,
                    SimMessage.Hint _,
                    SimMessage.EventHint _,
                    SimMessage.Refusal _,
                    SimMessage.Spent _ -> {}
        }
    }

    private void deliver(int from, SimMessage.Ordering ordering) {
        ReplicaNode receiver = node();
        if (ordering.message() instanceof Message.Status status && hears()) {
            catchUp.received(from, status);
        }
        order().ifPresent(order ->
                splits.received(from, ordering.message(), order.membership().voters()));
        budgets.deliver(from, ordering, receiver);
        if (ordering.message() instanceof Message.Echo echo) {
            echoes.received(from, receiver.awakeMicros() - echo.sentMicros());
            echoes.reported(from, echo.syncMicros());
        }
    }

    private void submit(int from, SimMessage.Request request) {
        if (!replies.router().onRequest(request.bytes())) {
            group.log().publish(new RequestArrived(group.nowMicros(), replicaId, request.bytes()));
            Admission admission = node().submit(request.bytes(), clock.nowMicros());
            validation
                    .asSpent(request.bytes(), admission)
                    .ifPresentOrElse(
                            spent -> replies.spent(from, spent), () -> replies.admitted(from, request, admission));
        }
    }

    /** The replica's work in a turn of its thread, beside its inputs. */
    private final class Turns implements SimLoop.Turn {
        @Override
        public void tick() {
            if (isTickDue) {
                isTickDue = false;
                node().tick(clock.nowMicros());
                isUsageDue = true;
                reportUsage();
            }
        }

        @Override
        public void settle() {
            node().settle(clock.nowMicros());
            node.ifPresent(running -> replies.router().follow(running.leaderHint()));
            wakeLater();
        }

        @Override
        public void guard(Runnable step) {
            group.machines().guard(replicaId, SimReplica.this, step);
        }
    }

    private void wakeLater() {
        if (node.isEmpty()) {
            return; // It has crashed during this step.
        }

        long wanted = Math.max(node().nextWakeMicros(), clock.nowMicros() + 1);
        if (wanted < wakeAtMicros || wakeAtMicros <= clock.nowMicros()) {
            wakeAtMicros = wanted;
            long run = runs;
            clock.after(wanted - clock.nowMicros(), () -> wake(wanted, run));
        }
    }

    private void wake(long wanted, long run) {
        if (wanted == wakeAtMicros && run == runs) {
            wakeAtMicros = Long.MAX_VALUE;
            isTickDue = true;
            loop.wake();
        }
    }

    private void reportClockLater(long run) {
        if (clockReporter.isOn()) {
            clock.after(clockReporter.periodMicros(), () -> {
                if (run == runs) {
                    offer(() -> clockReporter.tick(node()));
                    reportClockLater(run);
                }
            });
        }
    }

    /** Answers the authority at once, because a backup blocks while it asks. */
    public BackupResponse.Builder answerBackup(ClientId key, BackupRequest request) {
        BackupResponse.Builder response = node().answerBackup(-1, key, request, clock.nowMicros());
        wakeLater(); // Otherwise the idle time counts as a pause, and renews no quota.
        return response;
    }

    public Optional<ConfigurationChain> configurations() {
        return node.map(ReplicaNode::configurations);
    }

    /** Takes the links that a peer knows, as the handshake of a refused link does. */
    void learnFrom(SimReplica peer) {
        node.ifPresent(running -> peer.configurations()
                .ifPresent(chain -> running.learn(
                        chain.linksAfter(running.configurations().newest().number()), clock.nowMicros())));
    }

    /** Submits one of the replica's own commands to it, like a client's. */
    private void submitOwn(ByteString envelope) {
        handle((running, now) -> {
            group.log().publish(new RequestArrived(group.nowMicros(), replicaId, envelope));
            running.submit(envelope, now);
        });
    }

    /**
     * Charges an answer to a fast read. The invariant {@code linearizability}: only a replica that knows all its
     * ACCEPTs answers, and its mark covers them.
     */
    void answersRead(ReadResponse answer) {
        ReadMark mark = answer.mark();
        costs.read(answer.result().isPresent() ? node().executor().state().readSteps() : 0);
        if (!group.faultBudget().isByzantine(replicaId) && (!takesPart() || mark.accepted() < highestAccepted)) {
            String fault = takesPart() ? "has sent an ACCEPT for " + highestAccepted : "does not take part";
            group.log().violate(LINEARIZABILITY, replicaId, "it answers a read with " + mark + ", but " + fault);
        }
    }

    /** The replica deletes files when it learns of a sync. So its usage is compared only once it knows what its disk knows. */
    private void reportUsage() {
        if (isUsageDue && syncsInInbox == 0) {
            isUsageDue = false;
            node.ifPresent(
                    running -> group.log().publish(new UsageSampled(group.nowMicros(), replicaId, running.holdings())));
        }
    }

    /** The effects of one run of the replica's process. After a crash they are dropped. */
    private final class Io implements ReplicaIo, ReplicaListener {
        private final long run = runs;
        private Optional<SimMessage.Ordering> latest = Optional.empty();
        private boolean hasSynced;

        /** Whether this run of the replica continues. The replica may crash between two effects of one step. */
        private boolean isAlive() {
            return run == runs;
        }

        private void publishIfAlive(SimEvent event) {
            if (isAlive()) {
                group.log().publish(event);
            }
        }

        @Override
        public void sync(long position) {
            if (isAlive()) {
                long begunMicros = group.nowMicros();
                disk.sync(() -> {
                    long tookMicros = group.nowMicros() - begunMicros;
                    hasSynced = true;
                    if (disk.showsBytesOfAFailedSync()) {
                        group.log()
                                .violate(VOTES_ARE_KEPT, replicaId, "it takes the bytes of a failed sync for durable");
                    }
                    if (isAlive()) {
                        syncsInInbox++;
                        handle((running, now) -> {
                            syncsInInbox--;
                            running.synced(position, tookMicros, now);
                            reportUsage();
                        });
                    }
                });
            }
        }

        @Override
        public void send(int to, Message message) {
            if (isAlive()) {
                if (!hasSynced && message instanceof Message.VoteMessage) { // A kill leaves readable, unsynced records.
                    group.log().violate(VOTES_ARE_KEPT, replicaId, "it votes before its first sync");
                }
                if (message instanceof Message.VoteMessage cast
                        && cast.vote().kind() == SignedKind.ACCEPT
                        && cast.vote().replica() == replicaId) {
                    highestAccepted =
                            Math.max(highestAccepted, cast.vote().slot().sequence());
                }
                if (message instanceof Message.Checkpoint own) {
                    splits.detector().onOwnCheckpoint(own);
                }
                outbox.send(to, wrapped(message));
            }
        }

        /** All peers of a broadcast get the same object. */
        @SuppressWarnings("ReferenceEquality") // It asks whether this is the same object.
        private SimMessage wrapped(Message message) {
            if (latest.isEmpty() || latest.get().message() != message) {
                latest = Optional.of(new SimMessage.Ordering(message));
            }
            return latest.get();
        }

        @Override
        public void send(int to, TransferMessage message) {
            // A script makes the claims of a Byzantine replica.
            if (isAlive()
                    && !(message instanceof TransferMessage.BatchFinished
                            && group.faultBudget().isByzantine(replicaId))) {
                budgets.sent(to, message);
                outbox.send(to, new SimMessage.Transfer(message));
            }
        }

        @Override
        public void executed(DecidedBatch batch, BatchOutcome execution) {
            if (isAlive()) {
                BatchExecutor executor = node().executor();
                chains.verify(replicaId, executor.state().configurations());
                group.identities().learn(executor.state().newestMembership());
                catchUp.progressed(clock.nowMicros());
                budgets.executed(batch);
                splits.detector().onExecuted(execution.sequence(), execution.chainHead());
                costs.executed(batch.envelopes(), execution);
                group.log().publish(new Executed(group.nowMicros(), replicaId, batch.envelopes(), execution, executor));
                replies.answer(batch, execution);
            }
        }

        @Override
        public void chained(Message.Decided decided, Digest previousHead, BatchOutcome execution) {
            if (isAlive()) {
                history.ifPresent(archive -> archive.append(decided, previousHead, execution));
            }
        }

        @Override
        public void certified(Snapshot snapshot) {
            if (isAlive()) {
                history.ifPresent(archive -> archive.certify(snapshot, node().configurations()));
            }
        }

        @Override
        public boolean writeHistory() {
            return history.isEmpty()
                    || (isAlive() && history.get().upkeep().writer().write());
        }

        @Override
        public ByteString readBreakers() {
            return disk.breakers();
        }

        @Override
        public boolean storeBreakers(ByteString file) {
            if (isAlive() && disk.takesWrites()) {
                disk.storeBreakers(file);
            }
            return disk.takesWrites();
        }

        @Override
        public boolean wasBatchSlow() {
            boolean wasSlow = hasRunSlowHandler;
            hasRunSlowHandler = false;
            return wasSlow;
        }

        @Override
        public void lacksBatch(long sequence) {
            order().filter(order -> isAlive() && !group.faultBudget().isByzantine(replicaId))
                    .flatMap(order -> catchUp.objection(
                            sequence,
                            order.membership(),
                            peer -> !group.faultBudget().isByzantine(peer),
                            clock.nowMicros()))
                    .ifPresent(why -> group.log()
                            .violate(new Violation(ONE_SNAPSHOT, group.nowMicros(), replicaId, sequence, why)));
        }

        @Override
        public void restored(GroupState state) {
            if (isAlive()) {
                AtomicLong pages = new AtomicLong();
                state.forEachStoredPage(page -> pages.incrementAndGet());
                long slowMicros = !group.machines().hasSlowInstalls() || installs.below(SLOW_INSTALLS) > 0
                        ? 0
                        : installs.below(Ints.saturatedCast(
                                SLOW_INSTALLS * group.settings().leaderTimeoutMicros()));
                splits.detector().onStateReplaced();
                costs.installed(pages.get(), slowMicros);
                catchUp.progressed(clock.nowMicros());
                group.log().publish(new Restored(group.nowMicros(), replicaId, state.sequence(), state.chainHead()));
            }
        }

        @Override
        public void reached(long sequence, Digest state) {
            publishIfAlive(new StateHashed(group.nowMicros(), replicaId, sequence, state));
        }

        @Override
        public void stable(long sequence) {
            if (isAlive()) {
                splits.detector().onStable(sequence);
            }
            publishIfAlive(new CheckpointStable(group.nowMicros(), replicaId, sequence));
        }

        @Override
        public void report(Evidence evidence, Membership known) {
            publishIfAlive(new Reported(group.nowMicros(), replicaId, evidence));
        }

        @Override
        public void suspect(int replica, String why) {
            publishIfAlive(new Suspected(group.nowMicros(), replicaId, replica, why));
        }

        @Override
        public void diverged(long sequence) {
            publishIfAlive(new Diverged(group.nowMicros(), replicaId, sequence));
        }

        @Override
        public void rejoin(ByteString command, long operation) {
            ByteString envelope = group.identities().sign(replicaId, operation, command);
            if (isAlive()) {
                group.transport().broadcast(replicaId, new SimMessage.Request(envelope));
                if (group.deployment().reconfigures()
                        || group.workload().isUpgraded()
                        || group.releases().isSwitched()
                        || takesPart()) {
                    submitOwn(envelope);
                }
            }
        }

        @Override
        public void configured(ConfigurationChain chain, SortedMap<Integer, Member> peers) {
            if (isAlive()) {
                chains.verifyLearned(replicaId, chain);
                budgets.configured(peers.values());
                splits.configured(peers);
                group.transport().configured(replicaId, peers);
            }
        }

        @Override
        public Optional<AddressCheck.Dialer> dialer() {
            return Optional.of((peer, member) -> {
                if (isAlive()) {
                    Optional<ReplicaNode> reached = group.replica(peer)
                            .node
                            .filter(_ -> group.transport().arrives(replicaId, peer, member));
                    reached.ifPresent(other -> other.reachedBy(
                            replicaId, group.identities().replica(replicaId).id(), member.address()));
                    node().addresses()
                            .onDialed(
                                    peer,
                                    member,
                                    reached.isPresent() ? Optional.empty() : Optional.of(member.address()));
                }
            });
        }

        @Override
        public void retired() {
            group.after(0, () -> {
                if (isAlive()) {
                    group.machines().switchOff(replicaId);
                }
            });
        }
    }

    /** The replica's rules for batches, which publish each verdict. */
    private final class ObservedValidation implements Validation {
        private final Validation rules;

        ObservedValidation(Validation rules) {
            this.rules = rules;
        }

        @Override
        public Verdict judge(Batch batch, long sequence) {
            Verdict verdict = rules.judge(batch, sequence);
            group.log().publish(new Judged(group.nowMicros(), replicaId, sequence, batch.digest(), verdict));
            return verdict;
        }

        @Override
        public boolean isWithinSize(ByteString envelope) {
            return rules.isWithinSize(envelope);
        }

        @Override
        public boolean holdsClients(Batch batch) {
            return rules.holdsClients(batch);
        }

        @Override
        public int forgedEnvelope(Batch batch) {
            return rules.forgedEnvelope(batch);
        }

        @Override
        public Batch proposable(Batch envelopes) {
            return rules.proposable(envelopes);
        }

        @Override
        public Applicant admits(ByteString envelope, Digest digest) {
            return rules.admits(envelope, digest);
        }

        @Override
        public boolean isSpent(ByteString envelope, Digest digest) {
            return rules.isSpent(envelope, digest);
        }
    }
}
