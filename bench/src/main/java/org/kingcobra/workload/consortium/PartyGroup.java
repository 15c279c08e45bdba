package org.kingcobra.workload.consortium;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.CheckedEnvelopes;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.Envelope;
import org.kingcobra.bft.internal.execution.EnvelopeCheck;
import org.kingcobra.bft.internal.execution.EnvelopeSigner;
import org.kingcobra.bft.internal.replica.ReplicaNode;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.internal.kernel.Keys;
import org.kingcobra.sim.random.RandomStream;

/** The machines of one group, from its founding or recovery on, and the lossy links between them. */
final class PartyGroup implements AutoCloseable {
    /** The wall clock at the founding: the beginning of 2020. A recovery refuses cards from the real future. */
    static final Instant FOUNDED = Instant.ofEpochSecond(1_577_836_800);

    private static final long STEP_MICROS = 10_000;
    private static final long RETRY_MICROS = 200_000;
    private static final long DEADLINE_MICROS = 300_000_000;
    private static final int DELAY_MICROS_MAX = 1_000;
    private static final int ONE_IN_IS_LOST = 300;

    final EventQueue queue = new EventQueue();
    final RandomStream random;
    final Keys keys;
    final ConsortiumOracle oracle;
    final CheckedEnvelopes envelopes;
    final Forger forger;

    /** By replica id. */
    final List<PartyMachine> machines = new ArrayList<>();

    private final GroupConfig founding;

    /** @param founding its key folder takes all files of this group */
    PartyGroup(GroupConfig founding, String hostile, Keys keys, ConsortiumOracle oracle, RandomStream random) {
        this.founding = founding;
        this.keys = keys;
        this.oracle = oracle;
        this.random = random;
        this.envelopes = new CheckedEnvelopes(
                new EnvelopeCheck(id(), keys, founding.rules().envelopeBytesMax()));
        this.forger = new Forger(this, hostile);
    }

    Digest id() {
        return founding.genesis().groupId();
    }

    Digest historyId() {
        return founding.historyId().orElseThrow();
    }

    /** The {@code group.yaml} of the first day. */
    GroupConfig founding() {
        return founding;
    }

    /** The {@code group.yaml} with all configurations so far. */
    GroupConfig config() {
        return founding.withChain(oracle.reference().configurations());
    }

    /** A path that no file has. */
    Path newPath() {
        return founding.keyFolder().resolve(Long.toHexString(random.nextLong()));
    }

    List<PartyMachine> running() {
        return machines.stream().filter(PartyMachine::isRunning).toList();
    }

    void send(PartyMachine from, int to, ObjLongConsumer<ReplicaNode> delivery) {
        if (random.below(ONE_IN_IS_LOST) > 0) {
            queue.after(random.below(DELAY_MICROS_MAX), () -> machines.get(to).receive(from, delivery));
        }
    }

    Envelope read(ByteString envelope) {
        return envelopes.check(envelope).toOptional().orElseThrow();
    }

    /** The next envelope of a key that has none in flight. */
    Envelope sign(Identity key, List<RequestedOperation> operations) {
        return sign(key, oracle.reference().firstFreeOperation(key.id()), operations);
    }

    Envelope sign(Identity key, long number, List<RequestedOperation> operations) {
        return read(new EnvelopeSigner(id(), key)
                .at(oracle.reference().agreedTimeMicros())
                .sign(number, number, operations));
    }

    /** Gives the envelopes to each replica in one turn, so that they compete for one batch. */
    void submit(List<Envelope> some) {
        machines.forEach(machine -> machine.input((node, now) -> some.forEach(each -> node.submit(each.bytes(), now))));
    }

    /** Sends envelopes until the group has executed them. */
    void order(List<Envelope> some) {
        await(
                "the answers to its clients",
                () -> some.stream().allMatch(oracle.reference()::isSpent),
                () -> submit(some));
    }

    Reply call(Identity key, RequestedOperation operation) {
        Envelope envelope = sign(key, List.of(operation));
        order(List.of(envelope));
        return oracle.replyTo(envelope.operationId(0)).orElseThrow();
    }

    /** Orders a clock reading of each replica that votes. The hostile one reports any time. */
    void advanceClocks(long micros) {
        long now = micros
                + Math.max(oracle.reference().agreedTimeMicros(), TimeUnit.SECONDS.toMicros(FOUNDED.getEpochSecond()));
        order(machines.stream()
                .filter(PartyMachine::isVoting)
                .map(machine -> sign(
                        machine.key,
                        List.of(new RequestedOperation(
                                CoreCommands.TAG,
                                CoreCommands.clockReading(
                                        forger.runs(machine) ? random.below(3) * now : now,
                                        /* isRunning= */ !forger.runs(machine) || random.below(2) == 0)))))
                .toList());
    }

    /** Waits until all replicas vote and have the newest batch, and until no change is under way. */
    void awaitRest() {
        await(
                "all replicas to converge",
                () -> oracle.reference().nextMembership().isEmpty()
                        && machines.stream().allMatch(PartyMachine::isAtRest),
                () -> {});
    }

    /** I9: runs until a condition holds, and repeats an action meanwhile. */
    void await(String what, BooleanSupplier isDone, Runnable retry) {
        for (long waited = 0; !isDone.getAsBoolean(); waited += STEP_MICROS) {
            Breach.unless(waited < DEADLINE_MICROS, "I9", "the consortium waits in vain for %s: %s", what, machines);
            if (waited % RETRY_MICROS == 0) {
                retry.run();
            }
            pass(STEP_MICROS);
        }
    }

    void pass(long micros) {
        long untilMicros = queue.nowMicros() + micros;
        boolean hasMore = true;
        while (hasMore) {
            hasMore = queue.runNext(untilMicros);
        }
    }

    @Override
    public void close() {
        machines.forEach(PartyMachine::crash);
    }
}
