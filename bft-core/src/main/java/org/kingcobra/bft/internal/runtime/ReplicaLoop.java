package org.kingcobra.bft.internal.runtime;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.backup.GroupRecord;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchValidation;
import org.kingcobra.bft.internal.execution.CheckedEnvelopes;
import org.kingcobra.bft.internal.execution.EnvelopeCheck;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.execution.ServiceFailure;
import org.kingcobra.bft.internal.execution.UnfitServicesException;
import org.kingcobra.bft.internal.log.FileDescriptors;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.order.OrderingReplica.Replica;
import org.kingcobra.bft.internal.replica.Boot;
import org.kingcobra.bft.internal.replica.ForkException;
import org.kingcobra.bft.internal.replica.ReplicaConfig;
import org.kingcobra.bft.internal.replica.ReplicaIo;
import org.kingcobra.bft.internal.replica.ReplicaNode;
import org.kingcobra.bft.internal.runtime.Inbox.Input;
import org.kingcobra.bft.internal.runtime.ReplicaShell.StateTime;
import org.kingcobra.bft.internal.transfer.TransferCodec;
import org.kingcobra.bft.internal.transfer.TransferMessage;
import org.kingcobra.bft.internal.transfer.TransferSettings;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.FormatVersion;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.ArchiveException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread of a {@link SmartReplica} from one start to the next stop. It feeds the inbox to the pure node. Between two turns
 * it runs the network's event loop, which writes the frames of the last turn and fills the inbox for the next.
 */
final class ReplicaLoop implements ReplicaIo, Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(SmartReplica.class);

    /** After so many inputs a leader proposes, whether or not more wait. */
    private static final int INPUTS_TOGETHER = 256;

    private static final Duration END_TIMEOUT = Duration.ofSeconds(10);
    private static final long ORIGIN_NANOS = System.nanoTime();

    /** For the node. Fair: otherwise a reader of the state would wait until the load ends. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final SmartReplica shell;
    private final int replicaId;
    private final ReplicaDisk disk;
    private final Inbox inbox;
    private final RecallQuota recalls = new RecallQuota();
    private final Thread thread;
    private final CheckedEnvelopes envelopes;
    private final BatchValidation validation;
    private final ReplicaConfig parts;

    private final CountDownLatch handedOver = new CountDownLatch(1);
    /** Completes when the log is replayed, or the thread has ended. It holds the reason if the services do not fit. */
    private final CompletableFuture<Optional<String>> replayed = new CompletableFuture<>();

    private ReplicaNode node;
    private Map<Integer, ClientId> peerKeys = Map.of();
    private boolean isHandingOver;
    private long describedConfiguration = -1;
    private volatile boolean isAlive = true;
    private volatile boolean isClosing;
    private @Nullable Message lastSent;
    private FormatVersion lastSentFormat = FormatVersion.NEWEST;
    private ByteString lastSentBytes = ByteString.EMPTY;
    private CompletableFuture<Reply> rejoining = CompletableFuture.completedFuture(Reply.DONE);

    ReplicaLoop(SmartReplica shell, Genesis genesis, SmartReplica.Setup setup) {
        this.shell = shell;
        replicaId = shell.replicaId;
        disk = setup.disk();
        inbox = new Inbox(setup.inboxBytes());
        thread = ServiceThread.ordinary(replicaId, this, shell.network);

        envelopes = new CheckedEnvelopes(
                new EnvelopeCheck(genesis.groupId(), setup.signatures(), setup.envelopeBytesMax()), setup.inboxBytes());
        Membership membership =
                Membership.first(setup.group().chain(), setup.signatures()).inHistory(shell.replies.history());
        Supplier<BatchExecutor> newHost = () -> BatchExecutor.upgradable(
                        genesis, envelopes.decided(), setup.mounts(), setup.rules(), setup.signatures())
                .inHistory(membership.history());

        parts = new ReplicaConfig(
                new Replica(membership, replicaId, shell.replies.identity()),
                setup.settings(),
                TransferSettings.DEFAULT,
                newHost,
                host -> new BatchValidation(envelopes, host));
        Boot start = disk.start(parts);
        long known = start.highestSequence();
        shell.goesOnAfter(known == 0 ? 0 : known + 1);
        shell.monitor.reached(StateTime.of(start.host()));
        start.repairs().forEach(this::damaged);
        node = new ReplicaNode(parts, this, start);
        validation = new BatchValidation(envelopes, () -> node.host());
    }

    static long nowMicros() {
        return (System.nanoTime() - ORIGIN_NANOS) / 1_000;
    }

    void start() {
        thread.start();
    }

    /** Waits until the replica has replayed its log, and returns the reason if its services did not fit that. */
    Optional<String> awaitReplay() {
        return replayed.join();
    }

    boolean isAlive() {
        return isAlive;
    }

    /** Returns whether the inbox had room. */
    boolean put(Input input) {
        boolean hasRoom = inbox.put(input);
        shell.network.wake();
        return hasRoom;
    }

    void handOver(long timeoutMicros) {
        happenSoon(() -> {
            isHandingOver = true;
            node.handOver(nowMicros());
        });
        if (isAlive && !Uninterruptibles.awaitUninterruptibly(handedOver, timeoutMicros, TimeUnit.MICROSECONDS)) {
            LOG.warn("replica {} stops although no other replica has taken the lead", replicaId);
        }
    }

    /** Ends the thread in good order. */
    void close() {
        isClosing = true;
        end();
    }

    @Override
    @SuppressWarnings("IllegalCatch") // whatever stops a replica stops this one alone, and is said
    public void run() {
        try {
            checkAnnouncement();
            step(() -> node.start(nowMicros()));

            while (isAlive) {
                if (!node.isReplaying()) {
                    describeGroup();
                    replayed.complete(Optional.empty());
                }
                long wakeMicros = node.nextWakeMicros();
                long micros = Math.max(0, wakeMicros - nowMicros());
                workOff(nextInputs(TimeUnit.MICROSECONDS.toNanos(micros)), wakeMicros);
            }
            if (isClosing) {
                step(node::stop);
            }
        } catch (UnfitServicesException | ForkException e) {
            stopKeepingFiles(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            shell.halt("its thread was interrupted");
        } catch (Throwable thrown) {
            if (isAlive) {
                LOG.error("replica {} stops", replicaId, thrown);
                shell.halt("batch " + (node.host().sequence() + 1) + " or a message before it failed: " + thrown);
            }
        } finally {
            isAlive = false;
            disk.close();
            replayed.complete(Optional.empty());
        }
    }

    private void checkAnnouncement() {
        int bytes = node.host().announcement().size() + Limits.ENVELOPE_OVERHEAD_BYTES;
        if (bytes > parts.order().batchBytesMax()) {
            throw new UnfitServicesException(
                    "the announcement of its services needs an envelope of " + bytes + " bytes, and the group allows "
                            + parts.order().batchBytesMax()
                            + ": raise envelopeBytesMax for a new group, or use fewer collections",
                    /* lacksVersion= */ false);
        }
    }

    /** The log is closed in good order, so that another release goes on from it in mode ASYNC too. */
    private void stopKeepingFiles(String reason) {
        isAlive = false;
        try {
            step(node::stop);
        } finally {
            shell.halt(reason);
            replayed.complete(Optional.of(reason));
        }
    }

    /** With this record, the folder alone is enough for a recovery. It is written once the services are known to fit the log. */
    private void describeGroup() {
        ConfigurationChain chain = node.configurations();
        if (describedConfiguration != chain.newest().number()) {
            describedConfiguration = chain.newest().number();
            try {
                if (disk.describe(shell.record(chain))) {
                    damaged("has replaced the damaged file '" + GroupRecord.FILE + "' in its folder");
                }
            } catch (IOException | UncheckedIOException e) {
                warn("cannot write the file '" + GroupRecord.FILE
                        + "' in its folder, so a recovery from there needs the newest group.yaml: " + e);
            }
        }
    }

    /** Looks at the node between two steps, from any thread. */
    <T> T look(Function<ReplicaNode, T> view) {
        lock.lock();
        try {
            return view.apply(node);
        } finally {
            lock.unlock();
        }
    }

    private void step(Runnable action) {
        lock.lock();
        try {
            action.run();
        } catch (ArchiveException e) {
            reboot(e);
        } finally {
            lock.unlock();
        }
        if (Thread.interrupted()) { // Every replica would stop at the same command, and again at each restart.
            String during = "a call after batch " + node.host().sequence();
            shell.log(List.of(
                    new ServiceFailure("a service", during, new InterruptedException("it interrupted its thread"))));
        }
    }

    /** A batch has met a lost archive file and is half executed. The replica starts from its disk, and fetches the file first. */
    private void reboot(ArchiveException cause) {
        if (!node.host().archive().hasLost()) {
            throw cause; // The device has failed, so another start would end alike.
        }
        LOG.warn("replica {} starts again from its log: {}", replicaId, cause.getMessage());
        node.stop();
        Boot start = disk.start(parts);
        start.repairs().forEach(this::damaged);
        node = new ReplicaNode(parts, this, start);
        node.start(nowMicros());
    }

    private List<Input> nextInputs(long waitNanos) throws InterruptedException {
        return inbox.take(shell.network.poll(waitNanos, inbox::isEmpty) ? 0 : waitNanos);
    }

    /** What arrives meanwhile is handled before the timers: it may be what they wait for. */
    private void workOff(Iterable<Input> inputs, long wakeMicros) throws InterruptedException {
        step(() -> happenAll(inputs));
        boolean isTimerDue = nowMicros() >= wakeMicros;
        Iterable<Input> later = isTimerDue ? nextInputs(0) : inbox.take(0);
        step(() -> {
            happenAll(later);
            if (isAlive && isTimerDue && nowMicros() >= node.nextWakeMicros()) {
                node.tick(nowMicros());
            }
            if (isAlive) {
                node.settle(nowMicros());
                shell.log(node.host().takeFailures());
                shell.monitor.turned(node, nowMicros());
                shell.replies.router.follow(node.leaderHint());
            }
            if (isHandingOver && node.hasHandedOver()) {
                handedOver.countDown();
            }
        });
    }

    private void happenAll(Iterable<Input> inputs) {
        Iterator<Input> rest = inputs.iterator();
        for (int count = 1; isAlive && rest.hasNext(); count++) {
            happen(rest.next());
            if (isAlive && count % INPUTS_TOGETHER == 0) {
                node.settle(nowMicros());
            }
        }
    }

    private void happen(Input input) {
        if (input instanceof Input.Request request) {
            submit(request.bytes(), request.sender());
        } else if (input instanceof Input.Frame frame && frame.isStale(peerKeys)) {
            LOG.debug("replica {} drops a frame of a key that has lost seat {}", replicaId, frame.from());
        } else if (input instanceof Input.Frame frame && frame.topic() == Links.Topic.STATE) {
            TransferCodec.decode(frame.bytes())
                    .ifPresentOrElse(
                            message -> node.receive(frame.from(), message, nowMicros()),
                            () -> shell.peers.refused(frame.from(), Refusal.MALFORMED));
        } else if (input instanceof Input.Frame frame) {
            MessageCodec.decode(frame.bytes(), disk.format)
                    .map(message -> {
                        shell.monitor.received(frame.from(), message);
                        return node.receive(frame.from(), message, nowMicros());
                    })
                    .orElse(Optional.of(Refusal.MALFORMED))
                    .ifPresent(reason -> shell.peers.refused(frame.from(), reason));
        } else if (input instanceof Input.Query query) {
            node.read(query.request(), nowMicros());
        } else if (input instanceof Input.Link link) {
            node.linked(link.from(), nowMicros());
        } else if (input instanceof Input.Unlink link) {
            node.unlinked(link.from(), nowMicros());
        } else if (input instanceof Input.Task task) {
            task.action().run();
        }
    }

    /** A client that retries has missed the answer, which is in no further batch. */
    private void submit(ByteString envelope, Inbox.Sender sender) {
        if (sender.isBanned() || shell.replies.router.onRequest(envelope)) {
            return;
        }
        Admission admission = node.submit(envelope, nowMicros());
        shell.monitor.admitted(admission);
        if (admission.reason().equals(EnvelopeCheck.UNSIGNED)) {
            sender.sentForgery();
            return;
        }
        recalls.within(envelope, nowMicros(), () -> validation.answerToSpent(envelope, admission))
                .ifPresentOrElse(shell.replies::sendAgain, () -> shell.replies.admitted(envelope, admission));
    }

    void end() {
        isAlive = false;
        if (Thread.currentThread() != thread) {
            happenSoon(() -> {});
            Uninterruptibles.joinUninterruptibly(thread, END_TIMEOUT);
        }
    }

    @Override
    public void send(int to, Message message) {
        FormatVersion format = Comparators.min(disk.format, shell.links.format(to));
        if (message != lastSent || format != lastSentFormat) {
            lastSentFormat = format;
            lastSent = message;
            shell.monitor.sent(message);
            lastSentBytes = MessageCodec.encode(message, format);
        }
        transmit(to, Links.Topic.ORDER, lastSentBytes);
    }

    @Override
    public void send(int to, TransferMessage message) {
        transmit(to, Links.Topic.STATE, TransferCodec.encode(message));
    }

    private void transmit(int to, Links.Topic topic, ByteString bytes) {
        if (isAlive) {
            shell.links.send(replicaId, to, topic, bytes);
        }
    }

    @Override
    public void sync(long position) {
        ReplicaNode asking = node;
        disk.sync(
                shell.monitor.timingSync(() -> happenSoon(() -> {
                    if (node == asking) {
                        node.synced(position, nowMicros());
                    }
                })),
                failure -> happenSoon(() -> shell.halt(
                        failure instanceof FileDescriptors.ShortageException
                                ? String.valueOf(failure.getMessage())
                                : "its disk failed: " + failure)));
    }

    private void happenSoon(Runnable action) {
        var unused = put(new Input.Task(Inbox.OWN, action));
    }

    @Override
    public Execution execute(DecidedBatch batch, Supplier<Execution> execution) {
        shell.network.flush(); // Peers may need this replica's vote for the same batch.
        shell.monitor.executing(batch);
        return ServiceThread.callFromOrdinary(replicaId, batch, execution);
    }

    @Override
    public void executed(DecidedBatch batch, Execution execution) {
        shell.monitor.executed(execution.sequence(), execution.chainHead());
        shell.monitor.reached(StateTime.of(node.host()));
        shell.executed(batch, execution);
        logSwitches();
        shell.ownOperation =
                node.host().firstFreeOperation(shell.replies.identity().id());
        envelopes.forget(batch.digests(), execution.waitingOn());
    }

    private void logSwitches() {
        if (replayed.isDone()) {
            node.host()
                    .switched()
                    .forEach(service -> LOG.info(
                            "replica {} runs version {} of the service {} from batch {}",
                            replicaId,
                            service.versionInForce(),
                            service.name(),
                            service.sinceSequence()));
        }
    }

    @Override
    public void restored(BatchExecutor state) {
        shell.monitor.restored(state.sequence());
        shell.monitor.reached(StateTime.of(state));
    }

    @Override
    public void configured(ConfigurationChain chain, SortedMap<Integer, Member> peers) {
        shell.replies.follow(chain.newest());
        peerKeys = Map.copyOf(Maps.transformValues(peers, Member::key));
        shell.monitor.configured(peerKeys);
        shell.links.configured(replicaId, chain, peers);
    }

    @Override
    public void retired() {
        shell.links.retired(replicaId);
    }

    @Override
    public void report(Evidence evidence) {
        shell.peers.report(evidence, parts.replica().membership().knowing(node.configurations()));
    }

    @Override
    public void suspect(int replica, String why) {
        shell.peers.suspect(replica, why);
    }

    @Override
    public void warn(String what) {
        LOG.warn("replica {} {}", replicaId, what);
    }

    @Override
    public void damaged(String what) {
        shell.monitor.damaged(what);
    }

    @Override
    public void diverged(long sequence) {
        shell.monitor.diverged(sequence);
    }

    @Override
    public void rejoin(ByteString command, long operation) {
        shell.ownOperation = operation;
        if (rejoining.isDone() && isAlive && shell.hasClient()) {
            try {
                rejoining = shell.submitAsReplica(command).thenApply(reply -> {
                    if (reply.is(CoreStatus.REJOINED_TOO_SOON)) { // an idle group gets there by being asked
                        happenSoon(() -> {
                            rejoining = CompletableFuture.completedFuture(reply);
                            rejoin(command, operation);
                        });
                    }
                    return reply;
                });
            } catch (ClientException e) {
                LOG.debug("the group ended while replica {} was to rejoin", replicaId);
            }
        }
    }
}
