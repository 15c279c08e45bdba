package org.kingcobra.bft.internal.node.replica;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.BatchValidation;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.ExecutorOptions;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.HandlerObserver;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.execution.envelope.CheckedEnvelopes;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderingReplica.Replica;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.log.FirstBoot;
import org.kingcobra.bft.internal.storage.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.storage.log.VoteRing;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.storage.transfer.TransferSettings;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.testing.TestStorage;

/**
 * A group of replicas in memory. Messages arrive in order, disks are synced when the group is idle, and the test
 * injects faults.
 */
final class InMemoryGroup {
    static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(2, 4)
            .withDeferralBytesMax(0)
            .withBatchesUpTo(4, 1 << 16)
            .withPendingEnvelopesMax(64)
            .withTimersMicros(500_000, 50_000, 200_000);
    static final Identity AUTHORITY = Identities.wellKnown("authority");
    private static final TransferSettings TRANSFER = new TransferSettings(64, 100_000, 2);
    private static final int TAG = Mount.FIRST_TAG;
    private static final ByteString LONG = ByteString.copyFromUtf8("long");
    private static final ByteString LONG_RESULT = ByteString.copyFrom(new byte[Limits.RESULT_BYTES_MAX]);

    private final Identity client = Identities.wellKnown("client");
    private final OrderSettings settings;
    private final List<Identity> replicas;
    private final Genesis genesis;
    private final Membership membership;
    private final EnvelopeCheck check;
    private final ArrayDeque<Runnable> todo = new ArrayDeque<>();
    private final List<Node> nodes = new ArrayList<>();
    private final ArrayDeque<Arrival> onTheirWay = new ArrayDeque<>();
    /** The delay of each message. */
    long delayMicros;
    /** Constant data that the service keeps besides its counter. */
    String ballast = "";

    /** The size of a log's segments, which also limits the batches that it retains for lagging peers. */
    int segmentBytes = 1_000;

    /** The work that each command of the service counts. */
    long stepsPerCommand;

    private long nowMicros = 1;
    private long operations;
    private long starts;

    private record Arrival(long atMicros, Runnable what) {}

    InMemoryGroup(int size) {
        this(size, SETTINGS);
    }

    InMemoryGroup(int size, OrderSettings settings) {
        this.settings = settings;
        replicas = IntStream.range(0, size)
                .mapToObj(replicaId -> Identities.wellKnown("replica " + replicaId))
                .toList();
        genesis = new Genesis(
                ByteString.copyFrom(new byte[Genesis.NONCE_BYTES]),
                replicas.stream().map(Identity::id).toList(),
                List.of(AUTHORITY.id()),
                1);
        membership = Membership.first(ConfigurationChain.of(genesis), Ed25519.fastest());
        check = new EnvelopeCheck(genesis.groupId(), Ed25519.fastest());
        for (int number = 0; number < size; number++) {
            nodes.add(new Node(number));
        }
    }

    Node replica(int number) {
        return nodes.get(number);
    }

    Membership membership() {
        return membership;
    }

    Genesis genesis() {
        return genesis;
    }

    Identity identity(int number) {
        return replicas.get(number);
    }

    long nowMicros() {
        return nowMicros;
    }

    /** A counter service, which a test can make miscount at one replica. */
    private BatchExecutor newExecutor(Node at) {
        Mount counter = Mounts.of(TAG, "counter", space -> {
            space.cell("ballast", Codec.STRING, ballast);
            ReplicatedCell<Long> count = space.cell("count", Codec.LONG, 0L);
            return (command, context) -> {
                if (command.payload().equals(LONG)) {
                    return Reply.done(LONG_RESULT);
                }
                space.work().spend(stepsPerCommand);
                count.set(count.get() + (at.miscounts ? 2 : 1));
                // The ballast has another length each time, as in most states.
                return Reply.done(count.get() + "!".repeat(ballast.isEmpty() ? 0 : (int) (count.get() % 7)));
            };
        });
        ExecutionLimits rules = new ExecutionLimits(settings.window(), settings.checkpointInterval());
        ExecutorOptions.Builder options =
                ExecutorOptions.preset(rules.withStoredBytesMax(1 << 30)).asRelease(at.release);
        return new BatchExecutor(
                        genesis,
                        check,
                        List.of(counter),
                        at.customize.apply(options).build())
                .observedBy(new HandlerObserver() {
                    @Override
                    public void entered(Optional<Breaker> run, Supplier<String> description) {
                        if (run.filter(at.exceedsLimit).isPresent()
                                && at.node().breakers().limitFactor(run.get()) == 1) {
                            at.node().giveUp(run.get());
                            throw new OutOfMemoryError();
                        } else if (run.filter(at.overflows).isPresent()) {
                            throw new StackOverflowError();
                        }
                    }
                });
    }

    /** A client sends this number of operations to all running replicas, each in its own envelope. */
    void ask(int count) {
        for (int i = 0; i < count; i++) {
            operations++;
            RequestedOperation operation = new RequestedOperation(TAG, ByteString.copyFromUtf8("more"));
            submit(new EnvelopeSigner(genesis.groupId(), client).sign(operations, operations, List.of(operation)));
            settleWithLastVoteWaits();
        }
    }

    /**
     * An envelope with a client's first operations. A long answer has the largest size that an envelope's answer may
     * have.
     */
    ByteString envelope(Identity who, boolean isLong) {
        List<RequestedOperation> operations = isLong
                ? Collections.nCopies(
                        Limits.ENVELOPE_RESULT_BYTES_MAX / Limits.RESULT_BYTES_MAX, new RequestedOperation(TAG, LONG))
                : List.of(new RequestedOperation(TAG, ByteString.copyFromUtf8("more")));
        return new EnvelopeSigner(genesis.groupId(), who).sign(1, 1, operations);
    }

    /** An envelope with one operation. Its client also awaits all earlier ones. */
    ByteString envelope(Identity who, long operation) {
        return new EnvelopeSigner(genesis.groupId(), who)
                .sign(operation, 1, List.of(new RequestedOperation(TAG, ByteString.copyFromUtf8("more"))));
    }

    /** Submits the envelope to all running replicas. */
    void submit(ByteString envelope) {
        for (Node replica : nodes) {
            if (!replica.isCutOff) {
                todo.add(() -> replica.node.ifPresent(node -> node.submit(envelope, nowMicros)));
            }
        }
    }

    /** As {@link #settle}, where a replica is absent: the others wait for its vote in each of the two phases. */
    void settleWithLastVoteWaits() {
        settle();
        for (int phase = 0; phase < 2; phase++) {
            nowMicros += settings.shortcuts().lastVoteWaitMicros();
            settle();
        }
    }

    /** Delivers all messages, and syncs all disks. */
    void settle() {
        boolean isBusy = true;
        while (isBusy) {
            isBusy = !todo.isEmpty();
            while (!todo.isEmpty()) {
                todo.remove().run();
                nodes.forEach(replica -> replica.guarded(node -> node.settle(nowMicros)));
            }
            for (Node replica : nodes) {
                isBusy |= replica.syncIfAsked();
                isBusy |= replica.worksOn();
            }
        }
    }

    private void arrives(Runnable what) {
        if (delayMicros == 0) {
            todo.add(what);
        } else {
            onTheirWay.add(new Arrival(nowMicros + delayMicros, what));
        }
    }

    /** Advances the clock without running any replica. */
    void standStill(long micros) {
        nowMicros += micros;
    }

    /** Advances the clock in steps, and runs the replicas. */
    void pass(long micros) {
        long until = nowMicros + micros;
        while (nowMicros < until) {
            nowMicros += 10_000;
            while (!onTheirWay.isEmpty() && onTheirWay.element().atMicros() <= nowMicros) {
                todo.add(onTheirWay.remove().what());
            }
            for (Node replica : nodes) {
                var _ = replica.worksOn();
            }
            settle();
        }
    }

    /** One replica, with a record of its effects. */
    final class Node implements ReplicaIo, ReplicaListener {
        final int number;
        TestStorage disk = new TestStorage();
        Optional<ReplicaNode> node = Optional.empty();
        final List<Long> restored = new ArrayList<>();
        final List<Long> diverged = new ArrayList<>();
        final List<Long> stable = new ArrayList<>();
        final TreeSet<Integer> suspects = new TreeSet<>();
        final List<Message> sent = new ArrayList<>();
        final List<Long> executed = new ArrayList<>();
        int rejoins;
        boolean isCutOff;

        /** Whether an install cuts it off, as a long one does. */
        boolean isCutOffByInstall;

        UnaryOperator<ExecutorOptions.Builder> customize = UnaryOperator.identity();
        /** The release of its next start. Replicas of different releases do not hear each other. */
        int release = Release.NUMBER;

        /** If set, it takes the reason when the replica stops for its release or its services. */
        Optional<List<String>> stops = Optional.empty();

        boolean miscounts;

        /** The runs of the handler that exceed the limit here. */
        Predicate<Breaker> exceedsLimit = run -> false;

        /** The runs of the handler that overflow the stack here. */
        Predicate<Breaker> overflows = run -> false;

        boolean refusesBreakersFile;
        boolean reportsSlowBatches;
        boolean trustsPeers;
        ByteString breakersFile = ByteString.EMPTY;
        boolean isDiskHung;
        long syncMicros;
        boolean historyFailsAtCheckpoint;
        private boolean hasCertified;
        Optional<Long> asked = Optional.empty();

        private Node(int number) {
            this.number = number;
            FirstBoot.init(disk);
            disk.sync();
        }

        /** Reports an empty inbox to the replica. */
        private boolean worksOn() {
            boolean isDue = node.filter(running -> running.nextWakeMicros() <= nowMicros)
                    .isPresent();
            if (isDue) {
                guarded(running -> running.tick(nowMicros));
            }
            return isDue;
        }

        ReplicaNode node() {
            return node.orElseThrow();
        }

        ReplicaConfig config() {
            return new ReplicaConfig(
                    new Replica(membership, number, replicas.get(number)),
                    settings,
                    TRANSFER,
                    () -> newExecutor(this),
                    state -> new BatchValidation(new CheckedEnvelopes(check), state));
        }

        LogSettings log() {
            ByteString owner = genesis.groupId().bytes().concat(ByteString.copyFromUtf8("" + number));
            return new LogSettings(owner, 0x5eed_0000_0000L + starts, segmentBytes, VoteRing.Capacity.DEFAULT, release);
        }

        /** The boot from the present disk. This changes the disk as a start does. */
        Optional<Boot> read(Durability durability) {
            starts++;
            return Boot.from(disk, log(), durability, config(), nonce());
        }

        /** The nonce of the incarnation that began at the latest start, if one began. */
        Digest nonce() {
            return Digest.hasher().add(number).add(starts).digest();
        }

        void start(Durability durability) {
            boot(durability);
            settle();
        }

        /** Starts the replica, and runs it only until it reports the end of its replay. */
        void replay() {
            boot(Durability.DURABLE);
            while (node().isReplaying() && syncIfAsked()) {
                guarded(running -> running.settle(nowMicros));
            }
        }

        private void boot(Durability durability) {
            Boot start = read(durability).orElseThrow();
            node = Optional.of(new ReplicaNode(config(), this, this, start));
            node().start(nowMicros);
        }

        /** Cuts the power. The given percentage of the unsynced bytes survives. */
        void crash(int percent) {
            node = Optional.empty();
            asked = Optional.empty();
            disk.crash(percent);
        }

        long sequence() {
            return node().executor().state().sequence();
        }

        Digest chainHead() {
            return node().executor().state().chainHead();
        }

        private boolean syncIfAsked() {
            if (isDiskHung) {
                return false;
            }
            Optional<Long> position = asked;
            asked = Optional.empty();
            position.ifPresent(upTo -> {
                disk.sync();
                guarded(running -> running.synced(upTo, syncMicros, nowMicros));
            });
            return position.isPresent();
        }

        private boolean isHeard(int to) {
            return !isCutOff && !nodes.get(to).isCutOff && nodes.get(to).release == release;
        }

        @Override
        public void send(int to, Message message) {
            sent.add(message);
            if (isHeard(to)) {
                arrives(() -> nodes.get(to).guarded(other -> other.receive(number, message, nowMicros)));
            }
        }

        @Override
        public void send(int to, TransferMessage message) {
            if (isHeard(to)) {
                arrives(() -> nodes.get(to).guarded(other -> other.receive(number, message, nowMicros)));
            }
        }

        @Override
        public ByteString readBreakers() {
            return breakersFile;
        }

        @Override
        public boolean storeBreakers(ByteString file) {
            breakersFile = refusesBreakersFile ? breakersFile : file;
            return !refusesBreakersFile;
        }

        @Override
        public boolean trustsPeers() {
            return trustsPeers;
        }

        @Override
        public boolean wasBatchSlow() {
            return reportsSlowBatches;
        }

        /** Runs a step as a shell does, which ends the process after a handler was given up, and restarts a stale replica. */
        void guarded(Consumer<ReplicaNode> step) {
            try {
                node.ifPresent(step);
            } catch (OutOfMemoryError givenUp) {
                crash(100);
            } catch (IncompatibleServicesException unfit) {
                stops.orElseThrow(() -> unfit).add(String.valueOf(unfit.getMessage()));
                node().stop();
                crash(100);
            } catch (StaleExecutionException stale) {
                crash(100);
                todo.add(() -> start(Durability.DURABLE));
            }
        }

        @Override
        public void certified(Snapshot snapshot) {
            hasCertified = true;
        }

        @Override
        public boolean writeHistory() {
            return !(historyFailsAtCheckpoint && hasCertified);
        }

        @Override
        public void sync(long position) {
            asked = Optional.of(position);
        }

        @Override
        public void executed(DecidedBatch batch, BatchOutcome execution) {
            executed.add(batch.sequence());
        }

        @Override
        public void reached(long sequence, Digest state) {}

        @Override
        public void stable(long sequence) {
            stable.add(sequence);
        }

        @Override
        public void restored(GroupState state) {
            restored.add(state.sequence());
            isCutOff |= isCutOffByInstall;
        }

        @Override
        public void report(Evidence evidence, Membership known) {
            throw new AssertionError("no replica is faulty here: " + evidence);
        }

        @Override
        public void suspect(int replica, String why) {
            suspects.add(replica);
        }

        @Override
        public void diverged(long sequence) {
            diverged.add(sequence);
        }

        @Override
        public void rejoin(ByteString command, long operation) {
            rejoins++;
            submit(new EnvelopeSigner(genesis.groupId(), replicas.get(number))
                    .sign(operation, operation, List.of(new RequestedOperation(CoreRequests.TAG, command))));
        }
    }
}
