package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;
import static org.kingcobra.sim.check.InvariantId.LIVENESS;
import static org.kingcobra.sim.check.InvariantId.ONE_VOTE;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.envelope.CheckedEnvelopes;
import org.kingcobra.bft.internal.envelope.Envelope;
import org.kingcobra.bft.internal.envelope.EnvelopeCheck;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.EnvelopeSigner;
import org.kingcobra.bft.internal.replica.ReplicaNode;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.internal.kernel.Keys;
import org.kingcobra.sim.random.RandomStream;

/** The machines of one group, from its founding or recovery on. */
final class PartyGroup implements AutoCloseable {
    /** The wall clock at the founding: the beginning of 2020. A recovery refuses cards from the real future. */
    static final Instant FOUNDED = Instant.ofEpochSecond(1_577_836_800);

    private static final long STEP_MICROS = 10_000;
    private static final long RETRY_MICROS = 200_000;
    private static final long DEADLINE_MICROS = 300_000_000;

    final EventQueue queue = new EventQueue();
    final RandomStream random;
    final Keys keys;
    final ConsortiumOracle oracle;
    final CheckedEnvelopes envelopes;
    final Forger forger;

    final Cards cards;
    final PartyLinks links;
    final KeptReceipts receipts = new KeptReceipts();

    /** The voters, learners and standbys. During a change it also has the replicas that leave. */
    final List<PartyMachine> machines = new ArrayList<>();

    private final GroupConfig founding;

    /** @param founding its key folder takes all files of this group */
    PartyGroup(GroupConfig founding, List<String> hostile, Cards cards, ConsortiumOracle oracle, RandomStream random) {
        this.founding = founding;
        this.cards = cards;
        this.keys = cards.keys;
        this.links = new PartyLinks(queue, random, () -> oracle.reference().sequence());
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

    /** The newest configuration, which may not have begun yet. */
    Configuration configuration() {
        return oracle.reference().configurations().newest();
    }

    int freeReplicaId() {
        return configuration().members().lastKey() + 1;
    }

    Instant agreedTime() {
        return Instant.EPOCH.plus(oracle.reference().agreedTimeMicros(), ChronoUnit.MICROS);
    }

    Optional<PartyMachine> machine(int replicaId) {
        return machines.stream().filter(each -> each.replicaId == replicaId).findFirst();
    }

    List<PartyMachine> voters() {
        return machines.stream()
                .filter(each -> configuration().votes(configuration().replicaIdOf(each.key.id())))
                .toList();
    }

    PartyMachine voterOf(String party) {
        return voters().stream()
                .filter(each -> each.party.equals(party))
                .findFirst()
                .orElseThrow(() -> new Breach(ONE_VOTE, party + " has lost its vote"));
    }

    /** Sets up a machine for each member that has none, and returns these machines. The caller starts them. */
    List<PartyMachine> addMachines(ConfigurationChain chain) {
        List<PartyMachine> added = new ArrayList<>();
        chain.newest().members().forEach((id, member) -> {
            removeMachines(each -> each.replicaId == id && !each.key.id().equals(member.key()));
            if (machine(id).isEmpty()) {
                added.add(new PartyMachine(this, chain, cards.holderOf(member.key())));
            }
        });
        machines.addAll(added);
        return added;
    }

    void removeMachines(Predicate<PartyMachine> leaves) {
        machines.stream().filter(leaves).forEach(PartyMachine::crash);
        machines.removeIf(leaves);
    }

    List<PartyMachine> running() {
        return machines.stream().filter(PartyMachine::isRunning).toList();
    }

    void send(PartyMachine from, int to, ObjLongConsumer<ReplicaNode> delivery) {
        links.send(from, to, () -> machine(to).ifPresent(peer -> peer.receive(from, delivery)));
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

    /** The replies to the operations of one envelope. */
    List<Reply> callAll(Identity key, List<RequestedOperation> operations) {
        Envelope envelope = sign(key, operations);
        order(List.of(envelope));
        return IntStream.range(0, operations.size())
                .mapToObj(index -> oracle.replyTo(envelope.operationId(index)).orElseThrow())
                .toList();
    }

    Reply call(Identity key, RequestedOperation operation) {
        return callAll(key, List.of(operation)).get(0);
    }

    /** The answer to a request that the group must accept. */
    <R> R call(Identity key, Request<R> request) {
        Reply reply = call(key, RequestDraws.named(request));
        Breach.unless(reply.isDone(), CORRECT_REPLIES, "%s gets %s", request, reply);
        return NamedRequest.answer(request, reply).orThrow();
    }

    /** Orders a clock reading of each replica that votes and is not silent. A hostile one reports any time. */
    void advanceClocks(long micros) {
        long now = micros
                + Math.max(oracle.reference().agreedTimeMicros(), TimeUnit.SECONDS.toMicros(FOUNDED.getEpochSecond()));
        order(voters().stream()
                .filter(machine -> machine.isVoting() && !links.isSilent(machine.party))
                .map(machine -> sign(
                        machine.key,
                        List.of(new RequestedOperation(
                                CoreCommands.TAG,
                                CoreCommands.clockReading(
                                        forger.runs(machine) ? random.below(3) * now : now,
                                        /* isRunning= */ !forger.runs(machine) || random.below(2) == 0)))))
                .toList());
    }

    /** Waits until all replicas have joined and have the newest batch, and until no change is under way. */
    void awaitRest() {
        await(
                "all replicas to converge",
                () -> oracle.reference().nextMembership().isEmpty()
                        && machines.stream().allMatch(PartyMachine::isAtRest),
                () -> {});
    }

    /** Checks {@code liveness}: runs until a condition holds, and repeats an action meanwhile. */
    void await(String what, BooleanSupplier isDone, Runnable retry) {
        for (long waited = 0; !isDone.getAsBoolean(); waited += STEP_MICROS) {
            Breach.unless(
                    waited < DEADLINE_MICROS, LIVENESS, "the consortium waits in vain for %s: %s", what, machines);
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
