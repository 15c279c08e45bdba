package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;

/** A client's work in one batch is limited, and the rest waits without a trace. */
class WorkSharesTest {
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final Identity BOB = ServiceHarness.identity("bob");
    private static final String QUARTER = Long.toString(EnvelopeWork.CLIENT_STEPS_MAX / 4);
    private static final String MORE_THAN_A_SHARE = Long.toString(EnvelopeWork.CLIENT_STEPS_MAX);

    /** Spends the work that the command names, and counts its commands. */
    private static final class Miner implements Service {
        static final Mount MOUNT = Mounts.of(1, "miner", Miner::new);
        private final ReplicatedCell<Long> done;
        private final StateSpace space;

        Miner(StateSpace space) {
            this.space = space;
            done = space.cell("done", Codec.LONG, 0L);
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            String what = command.payload().toStringUtf8();
            if (what.equals("error")) {
                throw new AssertionError("a bug");
            }
            for (int i = 0; i < 1_000 && what.equals("broadcast"); i++) {
                context.broadcast(new Object());
            }
            if (what.equals("publish")) {
                context.publish("news", ByteString.copyFrom(new byte[100_000]));
            }
            if (!what.matches("\\d+")) {
                return Reply.DONE;
            }
            done.set(done.get() + 1);
            space.work().spend(Long.parseLong(what));
            return Reply.done(Long.toString(done.get()));
        }
    }

    private final ServiceHarness harness = ServiceHarness.with(Miner.MOUNT);

    /** A replay compares this figure, because the work of timers decides how many of them one clock reading fires. */
    @Test
    void theWorkOfABatchIncludesThatWhichHasFallenDue() {
        BatchExecutor executor = ServiceHarness.with(Mounts.of(1, "ticker", space -> new Service() {
                    @Override
                    public Reply apply(Ordered command, Context context) {
                        return Reply.DONE;
                    }

                    @Override
                    public void onTime(Ordered cause, Context context) {
                        space.work().spend(77);
                    }
                }))
                .unwrap(BatchExecutor.class);
        ByteString reading = new EnvelopeSigner(ServiceHarness.groupId(), ServiceHarness.identity("replica 0"))
                .sign(1, 1, List.of(new RequestedOperation(CoreRequests.TAG, CoreCommands.clockReading(5))));
        BatchOutcome execution = executor.apply(DecidedBatch.wrapping(1, List.of(reading.toByteArray())));
        assertEquals(77, execution.steps() - execution.work().get(0).steps());
    }

    private static ByteString envelope(Identity signer, int operations, String steps) {
        RequestedOperation operation = new RequestedOperation(1, ByteString.copyFromUtf8(steps));
        return new EnvelopeSigner(ServiceHarness.groupId(), signer)
                .sign(1, 1, Collections.nCopies(operations, operation));
    }

    private static List<String> texts(List<Reply> replies) {
        return replies.stream()
                .map(reply -> reply.is(CoreStatus.AHEAD) ? "ahead" : reply.text())
                .toList();
    }

    @Test
    void workBeyondAClientsShareWaitsForTheNextBatchWithoutATrace() {
        ByteString envelope = envelope(ALICE, 6, QUARTER);

        assertEquals(List.of("1", "2", "3", "ahead", "ahead", "ahead"), texts(harness.order(envelope)));
        assertEquals(List.of("1", "2", "3", "4", "5", "6"), texts(harness.order(envelope)));
    }

    @Test
    void anEighthOfAShareIsLeftAfterTheMostExpensiveClient() {
        String small = Long.toString(EnvelopeWork.CLIENT_STEPS_MAX / 32);
        List<Reply> replies = harness.orderTogether(List.of(envelope(ALICE, 4, QUARTER), envelope(BOB, 3, small)));
        assertEquals(List.of("1", "2", "3", "ahead", "4", "5", "6"), texts(replies));
    }

    @Test
    void theInstancesOfAKeyHaveOneShare() {
        List<RequestedOperation> two =
                Collections.nCopies(2, new RequestedOperation(1, ByteString.copyFromUtf8(QUARTER)));
        List<Reply> replies = harness.orderTogether(List.of(
                new EnvelopeSigner(ServiceHarness.groupId(), ALICE, 1).sign(1, 1, two),
                new EnvelopeSigner(ServiceHarness.groupId(), ALICE, 2).sign(1, 1, two)));

        assertEquals(List.of("1", "2", "3", "ahead"), texts(replies));
    }

    @Test
    void aCommandThatNoBatchCanAffordIsRefusedPermanently() {
        assertTrue(harness.order(envelope(ALICE, 1, MORE_THAN_A_SHARE)).get(0).is(CoreStatus.TOO_MUCH_WORK));
        assertEquals("1", harness.execute(BOB, 1, ByteString.copyFromUtf8("0")).text());
    }

    /** Both cost every replica time, and published events are signed and sent as well. */
    @Test
    void emittedAndPublishedEventsCountAsWork() {
        for (String what : List.of("broadcast", "publish")) {
            int fit = 0;
            ByteString command = ByteString.copyFromUtf8(what);
            List<Reply> replies =
                    harness.order(new EnvelopeSigner(ServiceHarness.groupId(), ServiceHarness.identity(what))
                            .sign(1, 1, Collections.nCopies(1_000, new RequestedOperation(1, command))));
            for (Reply reply : replies) {
                fit += reply.isDone() ? 1 : 0;
            }
            assertTrue(fit > 0 && fit < 1_000, what + ": " + fit);
        }
    }

    /** Otherwise one envelope of such commands keeps a replica busy for hours. */
    @Test
    void aCommandThatThrowsAnErrorTakesAllThatIsLeftOfItsClientsShare() {
        harness.expectingFailures();
        RequestedOperation error = new RequestedOperation(1, ByteString.copyFromUtf8("error"));
        ByteString envelope = new EnvelopeSigner(ServiceHarness.groupId(), ALICE).sign(1, 1, List.of(error, error));

        List<Reply> replies = harness.order(envelope);

        assertTrue(
                replies.get(0).is(CoreStatus.SERVICE_FAILED) && replies.get(1).is(CoreStatus.AHEAD));
    }

    @Test
    void allClientsTogetherAreBoundedAsWell() {
        ByteString second = envelope(BOB, 3, QUARTER);
        List<Reply> replies = harness.orderTogether(List.of(envelope(ALICE, 3, QUARTER), second));
        assertEquals(List.of("1", "2", "3", "4", "ahead", "ahead"), texts(replies));
        assertEquals(List.of("4", "5", "6"), texts(harness.order(second)));
    }

    @Test
    void aReplicasKeyHasAClientsShareForTheCommandsOfAService() {
        Identity replica = ServiceHarness.identity("replica 0");
        assertEquals(
                List.of("1", "2", "3", "ahead", "ahead", "ahead"), texts(harness.order(envelope(replica, 6, QUARTER))));
        ByteString reading = new EnvelopeSigner(ServiceHarness.groupId(), replica)
                .sign(7, 1, List.of(new RequestedOperation(CoreRequests.TAG, CoreCommands.clockReading(1))));
        assertTrue(harness.order(reading).get(0).isDone(), "the key is a replica's");
    }
}
