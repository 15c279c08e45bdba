package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.node.client.EnvelopeAnswer;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.testing.ServiceHarness;

/** An executor with an authority and four replicas, which executes one command a batch. */
final class GovernedExecutor {
    static final int WINDOW = 3;
    static final Identity AUTHORITY = ServiceHarness.identity("authority");
    static final List<Identity> KEYS = IntStream.range(0, 10)
            .mapToObj(replicaId -> ServiceHarness.identity("replica " + replicaId))
            .toList();
    static final Genesis GENESIS = new Genesis(
            Digest.ZERO.bytes(), KEYS.stream().limit(4).map(Identity::id).toList(), Optional.of(AUTHORITY.id()));
    static final EnvelopeCheck CHECK = new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest());

    BatchExecutor executor;
    private final Genesis genesis;
    private final ExecutionLimits limits;
    private long operation;

    GovernedExecutor() {
        this(GENESIS);
    }

    GovernedExecutor(Genesis genesis) {
        this(genesis, new ExecutionLimits(WINDOW, 10));
    }

    GovernedExecutor(Genesis genesis, ExecutionLimits limits) {
        this.limits = limits;
        this.genesis = genesis;
        this.executor = fresh();
    }

    /** A command deposits one unit for the key that is its payload. */
    private record Deposits(ReplicatedMap<ClientId, Long> held) implements Service {
        @Override
        public Reply apply(Ordered command, Context context) {
            ClientId client = new ClientId(command.payload());
            held.put(client, held.getOrDefault(client, 0L) + 1);
            return Reply.DONE;
        }
    }

    private BatchExecutor fresh() {
        return fresh(options -> options);
    }

    /** An executor at the genesis of this group, for a replica with other options. */
    BatchExecutor fresh(UnaryOperator<ExecutorOptions.Builder> customize) {
        Mount deposits = Mounts.of(1, "deposits", space -> new Deposits(space.map("held", Codec.CLIENT, Codec.LONG)));
        return new BatchExecutor(
                genesis,
                new EnvelopeCheck(genesis.groupId(), Ed25519.fastest()),
                List.of(deposits),
                customize.apply(ExecutorOptions.preset(limits)).build());
    }

    void transferState() throws MalformedStateException {
        StateImage image = executor.snapshot();
        executor = fresh();
        executor.restore(image);
    }

    void recoverFrom(GovernedExecutor old) throws MalformedStateException {
        executor.restore(old.executor.handOver(genesis, new ExecutionLimits(WINDOW, 10), 1_000, 0));
        operation = Limits.operationMax(old.executor.state().sequence());
    }

    ByteString envelope(Identity sender, int tag, ByteString payload) {
        operation++;
        return new EnvelopeSigner(genesis.groupId(), sender)
                .at(executor.state().agreedTimeMicros())
                .sign(operation, operation, List.of(new RequestedOperation(tag, payload)));
    }

    Reply order(Identity sender, ByteString coreCommand) {
        return order(envelope(sender, CoreRequests.TAG, coreCommand));
    }

    Reply order(Identity sender, AuthorityCommands.Command command) {
        return order(
                sender, command.in(executor.state().configurations().newest().number()));
    }

    Reply order(ByteString envelope) {
        BatchOutcome execution =
                executor.apply(DecidedBatch.wrapping(executor.state().sequence() + 1, List.of(envelope.toByteArray())));
        return EnvelopeAnswer.parse(execution.leaves().get(0).leaf())
                .orElseThrow()
                .replies()
                .get(0);
    }

    void idle(int batches) {
        for (int i = 0; i < batches; i++) {
            executor.apply(DecidedBatch.wrapping(executor.state().sequence() + 1, List.of()));
        }
    }

    Reply endorse(Identity voter, Configuration next) {
        return order(
                voter,
                CoreCommands.endorse(
                        voter.sign(executor.state().configurations().statement(next))));
    }

    /** Activates the proposed configuration. */
    void endorseAll() {
        idle(WINDOW);
        KEYS.forEach(voter -> executor.state()
                .toEndorse(voter.id())
                .ifPresent(next -> endorse(voter, next).orThrow()));
        idle(WINDOW);
    }

    void change(AuthorityCommands.Command command) {
        order(AUTHORITY, command).orThrow();
        endorseAll();
    }

    Reply rejoin(int key) {
        return order(KEYS.get(key), CoreCommands.rejoin(Digest.of(new byte[1]).bytes()));
    }

    /** Hands a vote over to the key and the replica id with this number. */
    void rotate(int voter, int successor) {
        change(AuthorityCommands.addSuccessor(
                successor, voter, KEYS.get(successor).id(), ""));
        rejoin(successor).orThrow();
        endorseAll();
    }

    static void expect(CoreStatus status, Reply reply) {
        assertEquals(status.code(), reply.status(), reply::toString);
    }

    static AuthorityCommands.Command permit(Identity key) {
        return AuthorityCommands.request(NamedRequest.payloadOf(
                ClientRequests.PermitClient.signedBy(key, GENESIS.groupId(), "", Permit.KeyRecovery.NONE)));
    }

    static AuthorityCommands.Command revoke(Identity key) {
        return AuthorityCommands.request(NamedRequest.payloadOf(new ClientRequests.RevokeClient(key.id())));
    }
}
