package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.node.client.Replies;
import org.kingcobra.bft.internal.runtime.HeapShares.MemoryBudget;
import org.kingcobra.bft.model.Identity;

/** Unanswered operations have a budget in bytes. A caller that exceeds it waits. */
class MemoryBudgetTest {
    private static final Identity ALICE = Identities.wellKnown("alice");
    private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[1_000]);
    private static final ClientOptions LONG_TIMEOUT =
            ClientOptions.DEFAULT.withEnvelopesInFlight(1).withEnvelopeOperations(1);
    private static final ClientOptions HASTY =
            LONG_TIMEOUT.withRetryInterval(Duration.ofMillis(1)).withTimeout(Duration.ofMillis(1));

    private final FakeGroup group = new FakeGroup();
    private final MemoryBudget budget = new MemoryBudget(3_000); // The budget holds two of them.

    private GroupClient client(ClientOptions options) {
        return group.client(options, ALICE, budget);
    }

    private static void answer(GroupClient client, long operation) {
        for (int replica = 1; replica <= 2; replica++) {
            client.receive(replica, Replies.signed(replica, operation, Replies.reply(ALICE.id(), operation, "done")));
        }
    }

    @Test
    void aCallerThatExceedsTheBudgetContinuesAfterAnAnswer() throws InterruptedException {
        GroupClient client = client(LONG_TIMEOUT);
        List<CompletableFuture<Reply>> replies = new CopyOnWriteArrayList<>();
        Thread producer = new Thread(() -> {
            for (int i = 0; i < 4; i++) {
                replies.add(client.submit(1, PAYLOAD));
            }
        });
        producer.start();
        for (int answered = 1; answered <= 4; answered++) {
            int submitted = Math.min(4, answered + 1);
            Awaitility.await().until(() -> replies.size() == submitted && isWaitingOrDone(producer));
            answer(client, answered);
        }
        producer.join();
        replies.forEach(reply -> assertEquals("done", reply.join().text()));
    }

    private static boolean isWaitingOrDone(Thread producer) {
        return producer.getState() == Thread.State.TIMED_WAITING || !producer.isAlive();
    }

    @Test
    void aCallerThatTimesOutOnTheBudgetLearnsThatNothingWasSent() {
        Client client = client(LONG_TIMEOUT);
        List<CompletableFuture<Reply>> sent = new ArrayList<>(
                List.of(untyped(client).submit(1, PAYLOAD), untyped(client).submit(1, PAYLOAD)));
        NotSentException told =
                assertThrows(NotSentException.class, () -> client(HASTY).submit(1, PAYLOAD));
        assertTrue(String.valueOf(told.getMessage()).endsWith("nothing was sent"));
        client.close();
        sent.add(client(HASTY).submit(1, PAYLOAD)); // A closed client's operations are no longer charged.
        assertEquals(3, sent.size());
    }

    @Test
    void aCallerInterruptedWhileItWaitsForTheBudgetLearnsThatNothingWasSent() {
        Client client = client(LONG_TIMEOUT);
        List<CompletableFuture<Reply>> sent =
                List.of(untyped(client).submit(1, PAYLOAD), untyped(client).submit(1, PAYLOAD));
        Thread.currentThread().interrupt();
        assertThrows(NotSentException.class, () -> untyped(client).submit(1, PAYLOAD));
        assertTrue(Thread.interrupted());
        assertEquals(2, sent.size());
    }

    @Test
    void anOperationLargerThanTheBudgetIsAdmittedAlone() throws InterruptedException {
        assertTrue(budget.take(10_000, 0, () -> false));
        assertFalse(budget.take(1, 0, () -> false));
        budget.give(10_000);
        assertTrue(budget.take(1, 0, () -> false));
        assertFalse(budget.take(10_000, 0, () -> false));
    }

    @Test
    void closingEndsAWaitForMemoryThatAnotherClientHolds() {
        budget.grow(3_000);
        Client client = client(LONG_TIMEOUT);
        FutureTask<Reply> call = new FutureTask<>(() -> untyped(client).execute(1, PAYLOAD));
        Thread caller = new Thread(call);
        caller.start();
        Awaitility.await().until(() -> isWaitingOrDone(caller));
        client.close();
        Awaitility.await().until(call::isDone);
        assertInstanceOf(
                NotSentException.class,
                assertThrows(ExecutionException.class, call::get).getCause());
    }
}
