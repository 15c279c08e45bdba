package org.kingcobra.bft.internal.replica;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchValidation;
import org.kingcobra.bft.internal.execution.CheckedEnvelopes;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.EnvelopeCheck;
import org.kingcobra.bft.internal.execution.EnvelopeSigner;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.execution.ExecutionLimits;
import org.kingcobra.bft.internal.log.FirstBoot;
import org.kingcobra.bft.internal.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.log.TestStorage;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderingReplica.Replica;
import org.kingcobra.bft.internal.transfer.TransferMessage;
import org.kingcobra.bft.internal.transfer.TransferSettings;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedCell;

/** Replicas on a work bench: messages arrive in order, disks are synced when nothing else is to be done, faults are made by hand. */
final class Bench {
    static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(2, 4)
            .withDeferralBytesMax(0)
            .withBatchesUpTo(4, 1 << 16)
            .withPendingEnvelopesMax(64)
            .withTimersMicros(500_000, 50_000, 200_000);
    private static final TransferSettings TRANSFER = new TransferSettings(64, 100_000, 2);
    private static final int SEGMENT_BYTES = 1_000;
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
    private final List<Seat> seats = new ArrayList<>();
    private final ArrayDeque<Arrival> onTheirWay = new ArrayDeque<>();
    /** Of each message. */
    long delayMicros;
    /** What else the service keeps, and nobody changes. */
    String ballast = "";

    private long nowMicros = 1;
    private long operations;
    private long starts;

    private record Arrival(long atMicros, Runnable what) {}

    Bench(int size) {
        this(size, SETTINGS);
    }

    Bench(int size, OrderSettings settings) {
        this.settings = settings;
        replicas = IntStream.range(0, size)
                .mapToObj(replicaId -> Identities.wellKnown("replica " + replicaId))
                .toList();
        genesis = new Genesis(
                ByteString.copyFrom(new byte[Genesis.NONCE_BYTES]),
                replicas.stream().map(Identity::id).toList());
        membership = new Membership(genesis.groupId(), 0, genesis.replicas(), Ed25519.fastest());
        check = new EnvelopeCheck(genesis.groupId(), Ed25519.fastest());
        for (int number = 0; number < size; number++) {
            seats.add(new Seat(number));
        }
    }

    Seat replicaId(int number) {
        return seats.get(number);
    }

    Membership membership() {
        return membership;
    }

    Identity replica(int number) {
        return replicas.get(number);
    }

    long nowMicros() {
        return nowMicros;
    }

    /** A service that counts, at some replica perhaps wrongly. */
    private BatchExecutor newHost(Seat at) {
        Mount counter = new Mount(TAG, "counter", space -> {
            space.cell("ballast", Codec.STRING, ballast);
            ReplicatedCell<Long> count = space.cell("count", Codec.LONG, 0L);
            return (command, context) -> {
                if (command.payload().equals(LONG)) {
                    return Reply.done(LONG_RESULT);
                }
                count.set(count.get() + (at.miscounts ? 2 : 1));
                // beside a ballast of other length each time, as most states are
                return Reply.done(count.get() + "!".repeat(ballast.isEmpty() ? 0 : (int) (count.get() % 7)));
            };
        });
        ExecutionLimits rules = new ExecutionLimits(settings.window(), settings.checkpointInterval());
        return new BatchExecutor(genesis, check, List.of(counter), rules);
    }

    /** A client asks all who run for so many operations, each by itself. */
    void ask(int count) {
        for (int i = 0; i < count; i++) {
            operations++;
            RequestedOperation operation = new RequestedOperation(TAG, ByteString.copyFromUtf8("more"));
            submit(new EnvelopeSigner(genesis.groupId(), client).sign(operations, operations, List.of(operation)));
            settleWithLastVoteWaits();
        }
    }

    /** Of its first operations; a long answer takes as much as the answer to an envelope may. */
    ByteString envelope(Identity who, boolean isLong) {
        List<RequestedOperation> operations = isLong
                ? Collections.nCopies(
                        Limits.ENVELOPE_RESULT_BYTES_MAX / Limits.RESULT_BYTES_MAX, new RequestedOperation(TAG, LONG))
                : List.of(new RequestedOperation(TAG, ByteString.copyFromUtf8("more")));
        return new EnvelopeSigner(genesis.groupId(), who).sign(1, 1, operations);
    }

    /** One operation; its client awaits all before it, too. */
    ByteString envelope(Identity who, long operation) {
        return new EnvelopeSigner(genesis.groupId(), who)
                .sign(operation, 1, List.of(new RequestedOperation(TAG, ByteString.copyFromUtf8("more"))));
    }

    /** To all who run. */
    void submit(ByteString envelope) {
        for (Seat replicaId : seats) {
            if (!replicaId.isCutOff) {
                todo.add(() -> replicaId.node.ifPresent(node -> node.submit(envelope, nowMicros)));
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

    /** All messages arrive, and all that was written gets to the disks. */
    void settle() {
        boolean isBusy = true;
        while (isBusy) {
            isBusy = !todo.isEmpty();
            while (!todo.isEmpty()) {
                todo.remove().run();
                seats.forEach(replicaId -> replicaId.node.ifPresent(node -> node.settle(nowMicros)));
            }
            for (Seat replicaId : seats) {
                isBusy |= replicaId.syncIfAsked();
                isBusy |= replicaId.worksOn();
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

    /** So much time passes, and nobody notices. */
    void standStill(long micros) {
        nowMicros += micros;
    }

    /** So much time passes, in steps. */
    void pass(long micros) {
        long until = nowMicros + micros;
        while (nowMicros < until) {
            nowMicros += 10_000;
            while (!onTheirWay.isEmpty() && onTheirWay.element().atMicros() <= nowMicros) {
                todo.add(onTheirWay.remove().what());
            }
            for (Seat replicaId : seats) {
                replicaId
                        .node
                        .filter(node -> node.nextWakeMicros() <= nowMicros)
                        .ifPresent(node -> node.tick(nowMicros));
            }
            settle();
        }
    }

    /** One replica and what it did. */
    final class Seat implements ReplicaIo {
        final int number;
        TestStorage disk = new TestStorage();
        Optional<ReplicaNode> node = Optional.empty();
        final List<Long> restored = new ArrayList<>();
        final List<Long> diverged = new ArrayList<>();
        final List<Long> stable = new ArrayList<>();
        final TreeSet<Integer> suspects = new TreeSet<>();
        final List<Message> said = new ArrayList<>();
        final List<Long> executed = new ArrayList<>();
        int rejoins;
        boolean isCutOff;
        boolean miscounts;
        Optional<Long> asked = Optional.empty();

        private Seat(int number) {
            this.number = number;
            FirstBoot.init(disk);
            disk.sync();
        }

        /** It does what can wait until nothing else happens. */
        private boolean worksOn() {
            boolean isDue = node.filter(running -> running.nextWakeMicros() <= nowMicros)
                    .isPresent();
            if (isDue) {
                node().tick(nowMicros);
            }
            return isDue;
        }

        ReplicaNode node() {
            return node.orElseThrow();
        }

        ReplicaConfig parts() {
            return new ReplicaConfig(
                    new Replica(membership, number, replicas.get(number)),
                    settings,
                    TRANSFER,
                    () -> newHost(this),
                    host -> new BatchValidation(new CheckedEnvelopes(check), host));
        }

        LogSettings log() {
            ByteString owner = genesis.groupId().bytes().concat(ByteString.copyFromUtf8("" + number));
            return new LogSettings(owner, 0x5eed_0000_0000L + starts, SEGMENT_BYTES);
        }

        /** What it would start with; changes the disk as a start does. */
        Optional<Boot> read(Durability durability) {
            starts++;
            return Boot.from(disk, log(), durability, parts(), nonce());
        }

        /** Of the incarnation that begins at the latest start, if one has begun. */
        Digest nonce() {
            return Digest.hasher().add(number).add(starts).digest();
        }

        void start(Durability durability) {
            Boot start = read(durability).orElseThrow();
            node = Optional.of(new ReplicaNode(parts(), this, start));
            node().start(nowMicros);
            settle();
        }

        /** The power fails; of what was not synced so many percent are left. */
        void crash(int percent) {
            node = Optional.empty();
            asked = Optional.empty();
            disk.crash(percent);
        }

        long sequence() {
            return node().host().sequence();
        }

        Digest chainHead() {
            return node().host().chainHead();
        }

        private boolean syncIfAsked() {
            Optional<Long> position = asked;
            asked = Optional.empty();
            position.ifPresent(upTo -> {
                disk.sync();
                node.ifPresent(running -> running.synced(upTo, nowMicros));
            });
            return position.isPresent();
        }

        private boolean isHeard(int to) {
            return !isCutOff && !seats.get(to).isCutOff;
        }

        @Override
        public void send(int to, Message message) {
            said.add(message);
            if (isHeard(to)) {
                arrives(() -> seats.get(to).node.ifPresent(other -> other.receive(number, message, nowMicros)));
            }
        }

        @Override
        public void send(int to, TransferMessage message) {
            if (isHeard(to)) {
                arrives(() -> seats.get(to).node.ifPresent(other -> other.receive(number, message, nowMicros)));
            }
        }

        @Override
        public void sync(long position) {
            asked = Optional.of(position);
        }

        @Override
        public void executed(DecidedBatch batch, Execution execution) {
            executed.add(batch.sequence());
        }

        @Override
        public void reached(long sequence, Digest state) {}

        @Override
        public void stable(long sequence) {
            stable.add(sequence);
        }

        @Override
        public void restored(BatchExecutor state) {
            restored.add(state.sequence());
        }

        @Override
        public void report(Evidence evidence) {
            throw new AssertionError("nobody lies here: " + evidence);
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
                    .sign(operation, operation, List.of(new RequestedOperation(CoreCommands.TAG, command))));
        }
    }
}
