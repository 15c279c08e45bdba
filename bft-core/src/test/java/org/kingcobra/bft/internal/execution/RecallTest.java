package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.CHECK;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.GENESIS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.KEYS;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.node.client.EnvelopeAnswer;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.testing.ServiceHarness;

/** A lost answer is given again by an ordered command, and so in a batch that the group can judge. */
class RecallTest {
    private static final Identity ALICE = ServiceHarness.identity("alice");

    /** An answer of this size comes with an event. */
    private static final int PUBLISHES = 77;

    /** Answers with as many bytes as the command names, and with the number of its batch. */
    private static final class Filler implements Service {
        @Override
        public Reply apply(Ordered command, Context context) {
            byte[] result = new byte[Integer.parseInt(command.payload().toStringUtf8())];
            result[0] = (byte) command.sequence();
            if (result.length == PUBLISHES) {
                context.publish("filled", command.payload());
            }
            return Reply.done(ByteString.copyFrom(result));
        }
    }

    private final BatchExecutor executor =
            new BatchExecutor(GENESIS, CHECK, List.of(Mounts.of(1, "filler", space -> new Filler())));

    private static List<RequestedOperation> fill(int count, int bytes) {
        return Collections.nCopies(count, new RequestedOperation(1, ByteString.copyFromUtf8(Integer.toString(bytes))));
    }

    private static List<RequestedOperation> recall(long first, int count) {
        return List.of(new RequestedOperation(CoreRequests.TAG, CoreRequests.recall(first, count)));
    }

    private List<BatchOutcome.Answer> order(
            Identity key, long instance, long first, long floor, List<RequestedOperation> operations) {
        ByteString envelope = new EnvelopeSigner(GENESIS.groupId(), key, instance).sign(first, floor, operations);
        return executor.apply(DecidedBatch.wrapping(executor.state().sequence() + 1, List.of(envelope.toByteArray())))
                .leaves();
    }

    private List<BatchOutcome.Answer> order(long first, long floor, List<RequestedOperation> operations) {
        return order(ALICE, 0, first, floor, operations);
    }

    private static List<Reply> replies(BatchOutcome.Answer answer) {
        return EnvelopeAnswer.parse(answer.leaf()).orElseThrow().replies();
    }

    /** A reply's place in the list is its place in the tree, so no event may come before a recall. */
    @Test
    void theEventsOfABatchShareTheLeafAfterAllAnswersAndRecalls() {
        order(1, 1, fill(1, 8));
        EnvelopeSigner signer = new EnvelopeSigner(GENESIS.groupId(), ALICE, 0);
        BatchOutcome batch = executor.apply(new DecidedBatch(
                2, List.of(signer.sign(2, 1, fill(3, PUBLISHES)), signer.sign(5, 1, recall(1, 1)))));
        List<BatchOutcome.Answer> leaves = batch.leaves();

        assertEquals(
                List.of(false, false, false, true, true, true),
                leaves.stream().map(leaf -> leaf.topic().isPresent()).toList());
        assertEquals(4, batch.tree().leafCount());
        for (int i = 0; i < leaves.size(); i++) {
            List<BatchOutcome.Answer> changed = new ArrayList<>(leaves);
            changed.set(
                    i, new BatchOutcome.Answer(Optional.empty(), leaves.get(i).topic(), ByteString.EMPTY));
            assertNotEquals(
                    batch.tree().root(),
                    BatchOutcome.tree(GENESIS.groupId(), 2, changed).root());
        }
    }

    @Test
    void aRecallRepeatsTheLeafOfTheEnvelopeAndMakesNoReceipt() {
        BatchOutcome.Answer first = order(1, 1, fill(3, 8)).get(0);
        List<BatchOutcome.Answer> again = order(4, 1, recall(1, 3));

        assertEquals(List.of(Reply.DONE), replies(again.get(0)));
        assertEquals(new BatchOutcome.Answer(first.client(), first.topic(), first.leaf()), again.get(1));
    }

    @Test
    void aRecallReportsExpiredNumbersAndStopsAtOneThatWasNotExecuted() {
        List<Reply> first = replies(order(1, 1, fill(2, 8)).get(0));
        assertEquals(
                List.of(Reply.refused(CoreStatus.EXPIRED), first.get(1)),
                replies(order(9, 2, recall(1, 4)).get(1)));
    }

    @Test
    void aRecallShowsNothingOfAnotherKeyOrInstance() {
        order(1, 1, fill(1, 8));
        assertEquals(List.of(), replies(order(ALICE, 7, 2, 1, recall(1, 1)).get(1)));
        assertEquals(
                List.of(), replies(order(KEYS.get(0), 0, 2, 1, recall(1, 1)).get(1)));
    }

    @Test
    void aRecallOfImpossibleNumbersIsRefused() {
        long number = 2 * Limits.ENVELOPE_OPERATIONS_MAX;
        for (var asked : List.of(
                recall(0, 1),
                recall(1, 0),
                recall(1, -1),
                recall(1, Limits.ENVELOPE_OPERATIONS_MAX + 1),
                recall(Long.MAX_VALUE, 2))) {
            List<BatchOutcome.Answer> leaves = order(++number, number, asked);
            assertEquals(1, leaves.size());
            assertTrue(replies(leaves.get(0)).get(0).explanation().contains("the numbers of one envelope"));
        }
    }

    @Test
    void aRecallOfItsOwnEnvelopeIsRefusedAndCallsNoExecutedOperationAhead() {
        List<BatchOutcome.Answer> leaves =
                order(1, 1, List.of(fill(1, 8).get(0), recall(1, 1).get(0)));

        assertEquals(1, leaves.size());
        assertTrue(replies(leaves.get(0)).get(1).is(CoreStatus.MALFORMED_COMMAND));
    }

    @Test
    @Tag("full")
    void theLargestAnswerCanBeRecalledAndIsChargedToItsClient() {
        int count = 5;
        for (int i = 1; i <= count; i++) {
            order(i, 1, fill(1, Limits.RESULT_BYTES_MAX - 1));
        }
        List<BatchOutcome.Answer> leaves =
                order(count + 1, 1, Collections.nCopies(100, recall(1, count).get(0)));

        int recalls = 4; // A share pays for 16 MiB of answers.
        assertEquals(1 + recalls, leaves.size());
        assertEquals(Collections.nCopies(recalls, Reply.DONE), replies(leaves.get(0)));
        assertEquals(count, replies(leaves.get(1)).size());
    }
}
