package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.pool.RequestPool;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.AnnouncementProto;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.ServiceProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

/** A key pays for what it makes the replicas do or keep, also if its commands change nothing. */
class FloodsTest {
    private static final Identity MALLORY = ServiceHarness.identity("mallory");
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final int RESULT_BYTES = 530_000;

    record Fail() implements Command<Integer> {}

    record Refuse() implements Command<Integer> {}

    record Positive(int number) implements Command<Integer> {
        Positive {
            if (number <= 0) {
                throw new IllegalArgumentException("expected a positive number");
            }
        }
    }

    /** It succeeds, although the command that it calls is refused. */
    record Wrap() implements Command<Boolean> {}

    record Spend(long steps) implements Command<Integer> {}

    record Large() implements Command<String> {}

    record Crash() implements Query<Integer> {}

    record Ring(String room) implements Command<Integer> {}

    record Rang(int times) {}

    static final class Target {
        Target(Definition service) {
            service.event(Rang.class);
            service.command(Fail.class, (fail, call) -> Integer.parseInt("no number"));
            service.command(Refuse.class, (refuse, call) -> {
                throw new RefusedException(Thread.State.BLOCKED);
            });
            service.command(Positive.class, (positive, call) -> positive.number());
            service.command(Wrap.class, (wrap, call) -> {
                try {
                    return call.call(new Refuse()) > 0;
                } catch (RefusedException e) {
                    return false;
                }
            });
            service.command(Spend.class, (spend, call) -> {
                service.spend(spend.steps());
                return 1;
            });
            service.command(Large.class, (large, call) -> "x".repeat(RESULT_BYTES));
            service.query(Crash.class, crash -> {
                throw new AssertionError("a bug");
            });
            service.command(Ring.class, (ring, call) -> {
                call.publish(ring.room(), new Rang(1));
                return 1;
            });
        }
    }

    private final Mount mount = Services.mount(Target::new);
    private final ServiceHarness harness = ServiceHarness.with(mount).expectingFailures();

    private static RequestedOperation typed(Object request) {
        return new RequestedOperation(NamedRequest.TAG, NamedRequest.payloadOf(request));
    }

    private static ByteString envelope(Identity signer, long first, List<RequestedOperation> operations) {
        return new EnvelopeSigner(ServiceHarness.groupId(), signer).sign(first, 1, operations);
    }

    private static long answered(List<Reply> replies) {
        return replies.stream().filter(reply -> !reply.is(CoreStatus.AHEAD)).count();
    }

    private BatchExecutor executor(ExecutionLimits rules) {
        EnvelopeCheck check = new EnvelopeCheck(ServiceHarness.groupId(), Ed25519.fastest());
        return new BatchExecutor(
                ServiceHarness.genesis(),
                check,
                List.of(mount),
                ExecutorOptions.preset(rules).build());
    }

    static Stream<Named<RequestedOperation>> commandsThatMakeExceptions() {
        ByteString noise = ByteString.fromHex("0f");
        ByteString zero = new NamedRequest(RecordCodec.of(Positive.class).name(), ByteString.EMPTY).encode();
        return Stream.of(
                Named.of("malformed for the executor", new RequestedOperation(CoreRequests.TAG, noise)),
                Named.of("a malformed named request", new RequestedOperation(NamedRequest.TAG, noise)),
                Named.of("a malformed read", new RequestedOperation(0, CoreRequests.read(NamedRequest.TAG, noise))),
                Named.of("a constructor throws", new RequestedOperation(NamedRequest.TAG, zero)),
                Named.of("a handler throws", typed(new Fail())),
                Named.of("a handler refuses", typed(new Refuse())),
                Named.of("a nested call is refused", typed(new Wrap())));
    }

    @ParameterizedTest
    @MethodSource("commandsThatMakeExceptions")
    void aBatchTakesAtMostTwoThousandSuchCommandsOfAKey(RequestedOperation command) {
        long executed = answered(harness.order(envelope(MALLORY, 1, Collections.nCopies(4_096, command))));
        assertTrue(executed > 1_000 && executed <= 2_048, () -> executed + " were executed");
    }

    @Test
    void aCommandForTheExecutorPaysForItsSmallFields() {
        ByteString dense = CoreCommandProto.newBuilder()
                .setAnnounce(AnnouncementProto.newBuilder()
                        .addAllServices(Collections.nCopies(16_000, ServiceProto.getDefaultInstance())))
                .build()
                .toByteString();
        List<Reply> replies = harness.order(
                envelope(MALLORY, 1, Collections.nCopies(64, new RequestedOperation(CoreRequests.TAG, dense))));
        assertTrue(answered(replies) <= 16, () -> answered(replies) + " were parsed");
    }

    @Test
    @Tag("full")
    void repeatsOfSmallResultsUseUpTheKeysShare() {
        List<RequestedOperation> commands = Collections.nCopies(4_096, typed(new Positive(1)));
        assertEquals(4_096, answered(harness.order(envelope(MALLORY, 1, commands))));

        List<Reply> replies = harness.orderTogether(IntStream.range(0, 32)
                .mapToObj(skipped -> envelope(MALLORY, 1 + skipped, commands.subList(skipped, 4_096)))
                .toList());

        assertTrue(answered(replies) <= 65_536, () -> answered(replies) + " were repeated");
    }

    @Test
    void repeatsOfLargeResultsLeaveRoomForTheAnswersOfOthers() {
        List<RequestedOperation> large = Collections.nCopies(8, typed(new Large()));
        List<ByteString> batch = new ArrayList<>(Collections.nCopies(16, envelope(MALLORY, 1, large)));
        batch.add(envelope(ALICE, 1, List.of(typed(new Positive(1)))));

        List<Reply> replies = harness.orderTogether(batch);

        assertTrue(replies.get(replies.size() - 1).isDone());
    }

    @Test
    void anEnvelopesRepeatsNeverKeepItsNextCommandFromAWholeShare() {
        List<RequestedOperation> commands = new ArrayList<>(Collections.nCopies(4, typed(new Large())));
        commands.add(typed(new Spend(EnvelopeWork.CLIENT_STEPS_MAX - 1_000)));
        ByteString envelope = envelope(ALICE, 1, commands);

        assertEquals(4, answered(harness.order(envelope)));
        assertTrue(harness.order(envelope).get(4).isDone());
    }

    /** On a small heap, one envelope of repeats fills the answers of a batch. */
    @Test
    @Tag("full")
    void aKeyThatSeemedCheapAndThenRepeatsLargeResultsDelaysOthersByAFewBatches() {
        BatchExecutor executor = executor(ExecutionLimits.SEQUENTIAL.withinHeap(64 << 20, /* isOnDisk= */ true));
        RequestPool pool = new RequestPool(1_024, 1_024, Limits.ENVELOPE_BYTES_MAX);
        List<RequestedOperation> large = Collections.nCopies(8, typed(new Large()));
        add(pool, MALLORY, envelope(MALLORY, 1, large));
        runBatch(pool, executor);
        for (int cheap = 0; cheap < 20; cheap++) {
            add(pool, MALLORY, envelope(MALLORY, 100 + cheap, List.of(typed(new Positive(1)))));
            runBatch(pool, executor);
        }
        for (int repeat = 1; repeat <= 200; repeat++) {
            List<RequestedOperation> operations = new ArrayList<>(large);
            operations.add(typed(new Positive(repeat))); // It is never reached, so the envelope is never spent.
            add(pool, MALLORY, envelope(MALLORY, 1, operations));
        }
        for (int call = 1; call <= 4; call++) {
            Digest own = add(pool, ALICE, envelope(ALICE, call, List.of(typed(new Positive(1)))));
            for (int batches = 0; pool.find(own).isPresent(); batches++) {
                assertTrue(batches < 3, "call " + call + " still waits");
                runBatch(pool, executor);
            }
        }
    }

    private static Digest add(RequestPool pool, Identity signer, ByteString envelope) {
        Digest digest = Digest.of(envelope);
        assertEquals(
                List.of(), pool.add(new RequestPool.Request(envelope, digest, signer.id(), signer.id(), false), 0));
        return digest;
    }

    private static void runBatch(RequestPool pool, BatchExecutor executor) {
        long sequence = executor.state().sequence() + 1;
        List<RequestPool.Request> batch = pool.take(sequence);
        BatchOutcome execution = executor.apply(new DecidedBatch(
                sequence, batch.stream().map(RequestPool.Request::envelope).toList()));
        pool.executed(sequence, batch.stream().map(RequestPool.Request::digest).toList(), execution.work(), 0);
    }

    @Test
    void anUnorderedReadThatThrowsAnErrorCostsAWholeShare() {
        BatchExecutor executor = executor(ExecutionLimits.SEQUENTIAL);
        assertTrue(executor.state()
                .read(NamedRequest.TAG, NamedRequest.payloadOf(new Crash()))
                .is(CoreStatus.SERVICE_FAILED));
        assertEquals(EnvelopeWork.CLIENT_STEPS_MAX, executor.state().readSteps());
    }

    @Test
    void aSubjectThatNoSubscriptionCouldNameIsRefused() {
        Client client = harness.client(MALLORY);
        int longest =
                Limits.TOPIC_BYTES_MAX - NamedRequest.topic(Rang.class, "").length() - 1;
        assertEquals(1, client.call(new Ring("x".repeat(longest))));

        RefusedException refused =
                assertThrows(RefusedException.class, () -> client.call(new Ring("\u0100" + "x".repeat(longest - 1))));

        assertTrue(refused.reply().is(CoreStatus.MALFORMED_COMMAND));
        assertEquals(1, harness.events().size());
        assertEquals(List.of(), harness.failures());
    }
}
