package org.kingcobra.sim.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.EvidenceCheck;
import org.kingcobra.bft.internal.request.MerkleTree;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.RunContext.ReplicaView;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.ReceivedFromFaulty;
import org.kingcobra.sim.internal.event.SimEvent.ReplicaState;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.internal.kernel.Keys.SimKeys;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.random.RandomStream;

/**
 * Four executors of a counter, of which the last is faulty, and two clients. A test passes events to the checks by
 * hand.
 */
final class CheckFixture {
    static final int FAULTY = 3;
    static final Slot SLOT = new Slot(0, FAULTY, 1);
    static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(4, 8)
            .withDeferralBytesMax(0)
            .withBatchesUpTo(16, 1 << 20)
            .withPendingEnvelopesMax(16)
            .withTimersMicros(200_000, 50_000, 500_000);

    private final SimKeys keys = new SimKeys(RandomStream.named(1, "keys"));
    final List<Identity> replicas = IntStream.range(0, 4)
            .mapToObj(replicaId -> keys.identity("replica " + replicaId))
            .toList();
    final Identity alice = keys.identity("alice");
    final Identity bob = keys.identity("bob");
    final Genesis genesis = new Genesis(
            Digest.hasher().digest().bytes(),
            replicas.stream().map(Identity::id).toList());
    final Membership membership = new Membership(genesis.groupId(), 0, genesis.replicas(), keys);
    private final List<BatchExecutor> executors = new ArrayList<>();
    final Checks checks = new Checks(
            new RunContext(
                    genesis.replicas().size(),
                    SETTINGS,
                    new ExecutionLimits(1, 1, 8, 1 << 20),
                    new Replicas(),
                    bytes -> Optional.empty(),
                    (replica, reply) -> SignedReplies.verify(
                                    reply, genesis.groupId(), Configuration.first(genesis.replicas()), keys)
                            .toOptional()
                            .filter(signed -> signed.replica() == replica)
                            .isPresent(),
                    evidence -> EvidenceCheck.proves(evidence, membership, new EnvelopeCheck(genesis.groupId(), keys)),
                    () -> membership),
            Set.of(1),
            counted(),
            (findings, order) -> List.of());
    final EventQueue queue = new EventQueue();
    final List<SimDisk> disks = IntStream.range(0, 4)
            .mapToObj(replicaId -> new SimDisk(queue, RandomStream.named(replicaId, "disk")))
            .toList();
    private final List<ReplicatedCell<Long>> hidden = new ArrayList<>();
    final TreeSet<Integer> amnesiac = new TreeSet<>();
    /** The amnesiac replicas that do not know of their loss. */
    final TreeSet<Integer> deceived = new TreeSet<>();

    boolean keeps = true;
    boolean judges = true;
    boolean spent;
    long nowMicros;

    CheckFixture() {
        EnvelopeCheck check = new EnvelopeCheck(genesis.groupId(), keys);
        replicas.forEach(replica -> executors.add(new BatchExecutor(genesis, check, List.of(counter()))));
    }

    private static Model counted() {
        int[] count = {0};
        return (service, command) -> Optional.of(Reply.done(Integer.toString(++count[0])));
    }

    /** Changes a replica's state in a way that no reply and no chain head shows. */
    void hide(int replicaId) {
        hidden.get(replicaId).set(1L);
    }

    private Mount counter() {
        return Mounts.of(1, "counter", space -> {
            var count = space.cell("count", Codec.LONG, 0L);
            hidden.add(space.cell("hidden", Codec.LONG, 0L));
            return (command, context) -> {
                count.set(count.get() + 1);
                return Reply.done(count.get().toString());
            };
        });
    }

    BatchExecutor executor(int replicaId) {
        return executors.get(replicaId);
    }

    /** An envelope of which the checks get no event. */
    ByteString secretly(Identity client, long first, int count) {
        return new EnvelopeSigner(genesis.groupId(), client).sign(first, first, operations(count));
    }

    private static List<RequestedOperation> operations(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new RequestedOperation(1, ByteString.copyFromUtf8("add")))
                .toList();
    }

    ByteString signed(Identity client, long first, int count) {
        ByteString bytes = secretly(client, first, count);
        Envelope envelope = new Envelope(
                bytes,
                Digest.of(bytes),
                ClientInstance.sole(client.id()),
                first,
                first,
                Limits.ENVELOPE_LIFETIME_MICROS,
                operations(count));
        checks.on(new Signed(nowMicros, 4, envelope, true));
        return bytes;
    }

    /** Executes a batch at a replica, and passes the event to the checks. */
    void execute(int replicaId, ByteString... batch) {
        publish(replicaId, List.of(batch), apply(replicaId, batch));
    }

    void executeEverywhere(ByteString... batch) {
        for (int replicaId = 0; replicaId < executors.size(); replicaId++) {
            execute(replicaId, batch);
        }
    }

    BatchOutcome apply(int replicaId, ByteString... batch) {
        return executors
                .get(replicaId)
                .apply(new DecidedBatch(executors.get(replicaId).state().sequence() + 1, List.of(batch)));
    }

    void publish(int replicaId, List<ByteString> batch, BatchOutcome execution) {
        List<ByteString> copied = batch.stream()
                .map(ByteString::toByteArray)
                .map(UnsafeByteOperations::unsafeWrap)
                .toList();
        checks.on(new Executed(nowMicros, replicaId, copied, execution, executors.get(replicaId)));
    }

    /** The same execution with other leaves. */
    static BatchOutcome saying(BatchOutcome execution, List<ByteString> leaves) {
        List<BatchOutcome.Answer> answers = new ArrayList<>();
        for (int i = 0; i < leaves.size(); i++) {
            answers.add(new BatchOutcome.Answer(
                    execution
                            .leaves()
                            .get(Math.min(i, execution.leaves().size() - 1))
                            .client(),
                    Optional.empty(),
                    leaves.get(i)));
        }
        return new BatchOutcome(execution.sequence(), execution.chainHead(), answers, new MerkleTree(leaves));
    }

    List<Violation> end() {
        List<ReplicaState> standings = IntStream.range(0, executors.size())
                .mapToObj(replicaId -> new ReplicaState(replicaId, Optional.of(executors.get(replicaId)), true))
                .toList();
        checks.on(new RunEnded(nowMicros, standings, List.of()));
        return checks.violations();
    }

    /** Which invariants were violated. */
    static Set<InvariantId> ids(List<Violation> violations) {
        TreeSet<InvariantId> ids = new TreeSet<>();
        violations.forEach(violation -> ids.add(violation.invariant()));
        return ids;
    }

    /** The last replica is Byzantine. A test may make others amnesiac. */
    private final class Replicas implements ReplicaView {
        @Override
        public boolean isFaulty(int replicaId) {
            return replicaId == FAULTY || amnesiac.contains(replicaId);
        }

        @Override
        public boolean isByzantine(int replicaId) {
            return replicaId == FAULTY;
        }

        @Override
        public boolean isAccountable(int replicaId) {
            return replicaId != FAULTY && !deceived.contains(replicaId);
        }

        @Override
        public Optional<Slot> regency(int replicaId) {
            return Optional.of(membership.slot(FAULTY, 0)); // the faulty replica leads it
        }

        @Override
        public boolean keepsProposal(int replicaId, long sequence) {
            return sequence > 0 && keeps;
        }

        @Override
        public boolean judgesProposal(int replicaId, long sequence) {
            return judges;
        }

        @Override
        public long clockMicros(int replicaId) {
            return nowMicros;
        }

        @Override
        public boolean isSpent(int replicaId, ByteString envelope) {
            return spent;
        }

        @Override
        public SimDisk disk(int replicaId) {
            return disks.get(replicaId);
        }
    }

    /** Ends the run and demands that these were violated, and no others. */
    void expect(InvariantId... invariants) {
        nowMicros += FaultReportingCheck.REPORTED_WITHIN_MICROS;
        List<Violation> violations = end();
        assertEquals(Set.of(invariants), ids(violations), violations.toString());
    }

    /** A vote in a regency that the faulty replica leads. */
    Vote vote(int replicaId, SignedKind kind, String value) {
        Digest digest = Digest.of(ByteString.copyFromUtf8(value));
        return membership.sign(replicaId, replicas.get(replicaId), kind, SLOT, digest);
    }

    void sent(long atMicros, int from, Message message) {
        checks.on(new Sent(atMicros, from, (from + 1) % replicas.size(), new SimMessage.Ordering(message)));
    }

    void receivedFromFaulty(long atMicros, int replicaId, Message message) {
        checks.on(new ReceivedFromFaulty(atMicros, replicaId, FAULTY, new SimMessage.Ordering(message)));
    }
}
