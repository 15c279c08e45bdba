package org.kingcobra.bft.internal.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.Limits;

/** Programs may block in callbacks, be interrupted, and close a group from anywhere. */
abstract class CallersContract extends FaultyReplicaContract {
    /** Replicas that hold their answers back while the gate is shut. */
    private static final class Gate implements FaultyAnswers {
        private final AtomicBoolean shut = new AtomicBoolean();
        private final CountDownLatch reached = new CountDownLatch(1);
        private final CountDownLatch opened = new CountDownLatch(1);

        @Override
        public ByteString falsify(int replica, ByteString leaf) {
            if (shut.get()) {
                reached.countDown();
                await(opened);
            }
            return leaf;
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** A calling thread, and its outcome. */
    private static final class Caller extends Thread {
        private final AtomicReference<Throwable> told = new AtomicReference<>();
        private final AtomicBoolean stillInterrupted = new AtomicBoolean();

        Caller(Client client, String line) {
            super(() -> untyped(client).execute(Chronicle.TAG, Chronicle.line(line)));
            setUncaughtExceptionHandler((thread, thrown) -> {
                told.set(thrown);
                stillInterrupted.set(Thread.currentThread().isInterrupted());
            });
            start();
        }

        void awaitWaiting() {
            Awaitility.await().atMost(ContractGroup.TIMEOUT).until(() -> getState() == State.WAITING);
        }

        <T extends Throwable> T interrupted(Class<T> expected) throws InterruptedException {
            interrupt();
            join(ContractGroup.TIMEOUT.toMillis());
            assertTrue(stillInterrupted.get());
            return assertInstanceOf(expected, told.get());
        }
    }

    @Test
    void callbacksMayAskAgainAndWait() {
        try (ContractGroup contract = start()) {
            List<CompletableFuture<Reply>> second = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                Client client = contract.client();
                second.add(untyped(client)
                        .submit(Chronicle.TAG, Chronicle.line("one " + i))
                        .thenApply(one -> untyped(client).execute(Chronicle.TAG, Chronicle.time())));
            }
            ContractGroup.awaitAll(second);
            second.forEach(reply -> assertEquals("1000000", reply.join().text()));
        }
    }

    @Test
    void aCallbackMayWaitForAnAnswerThatComesWithItsOwn() {
        ClientOptions together = ClientOptions.DEFAULT.withLinger(Duration.ofMillis(100));
        try (ContractGroup contract = start(engine().withClient(together));
                Client client = contract.client()) {
            CompletableFuture<Reply> one = untyped(client).submit(Chronicle.TAG, Chronicle.line("one"));
            CompletableFuture<Reply> two = untyped(client).submit(Chronicle.TAG, Chronicle.line("two"));
            CompletableFuture<Reply> last = one.thenApply(reply -> two.join());
            ContractGroup.awaitAll(List.of(last));
            assertEquals("1", last.join().text());
        }
    }

    @Test
    void anInterruptedCallerLearnsThatTheOutcomeIsIndeterminateAndCanRetry() throws InterruptedException {
        Gate gate = new Gate();
        try (ContractGroup contract = start(engine(), gate);
                Client client = contract.client()) {
            gate.shut.set(true);
            Caller caller = new Caller(client, "open");
            await(gate.reached);
            caller.awaitWaiting();
            IndeterminateOutcomeException told = caller.interrupted(IndeterminateOutcomeException.class);
            CompletableFuture<Reply> again = client.retry(told.operation());
            gate.opened.countDown();
            ContractGroup.awaitAll(List.of(again));
            assertEquals("0", again.join().text());
            assertOneHistory(contract, 1);
        }
    }

    @Test
    void aCallerInterruptedBeforeSendingLearnsThatNothingWasSent() throws InterruptedException {
        Gate gate = new Gate();
        ClientOptions oneByOne = ClientOptions.DEFAULT.withEnvelopesInFlight(1).withEnvelopeOperations(1);
        try (ContractGroup contract = start(engine().withClient(oneByOne), gate);
                Client client = contract.client()) {
            gate.shut.set(true);
            CompletableFuture<Reply> first = untyped(client).submit(Chronicle.TAG, Chronicle.line("first"));
            await(gate.reached);
            Caller caller = new Caller(client, "never");
            caller.awaitWaiting();
            caller.interrupted(NotSentException.class);
            gate.opened.countDown();
            ContractGroup.awaitAll(List.of(first));
            assertOneHistory(contract, 1);
        }
    }

    @Test
    void anInterruptedThreadCanStartAndCloseAGroup() {
        List<Thread> before = threads();
        Thread.currentThread().interrupt();
        ContractGroup contract = start();
        boolean stillInterrupted = Thread.interrupted();
        try (Client client = contract.client()) {
            untyped(client).execute(Chronicle.TAG, Chronicle.line("alive"));
        }
        Thread.currentThread().interrupt();
        contract.close();
        assertTrue(Thread.interrupted() && stillInterrupted);
        assertNoThreadBeside(before);
    }

    @Test
    void callbacksAndListenersMayCloseTheGroup() {
        List<Thread> before = threads();
        ContractGroup one = start();
        CompletableFuture<Void> closed = untyped(one.client())
                .submit(Chronicle.TAG, Chronicle.line("the end"))
                .thenRun(one::close);
        ContractGroup other = start();
        other.group.onStop(stop -> other.close());
        other.crash(0);
        closed.join();
        assertNoThreadBeside(before);
    }

    @Test
    void aReadSeesEveryCompletedCommandAndChangesNothing() {
        ByteString orderedQuery = ByteString.copyFrom(new byte[Limits.UNORDERED_QUERY_BYTES_MAX + 1]);
        try (ContractGroup contract = start();
                Client writer = contract.client();
                Client reader = contract.client()) {
            for (int lines = 1; lines <= 10; lines++) {
                if (lines == 6 && contract.group.guarantees().crashes() > 0) {
                    contract.crash(replicas() - 1);
                }
                untyped(writer).execute(Chronicle.TAG, Chronicle.line("line " + lines));
                assertEquals(
                        Reply.done(Integer.toString(lines)), untyped(reader).read(Chronicle.TAG, ByteString.EMPTY));
                assertEquals(
                        Reply.done(Integer.toString(lines)),
                        untyped(reader).submitRead(Chronicle.TAG, orderedQuery).join());
            }
            assertTrue(untyped(reader).read(77, ByteString.EMPTY).is(CoreStatus.UNKNOWN_SERVICE));
            assertTrue(untyped(reader).read(77, orderedQuery).is(CoreStatus.UNKNOWN_SERVICE));
            assertOneHistory(contract, 10);
        }
    }

    /** A stalled machine may make a read fall back, so not every read is required to stay unordered. */
    @Test
    void onlyTheDefaultEngineReadsWithoutOrdering() {
        try (ContractGroup contract = start();
                Client reader = contract.client()) {
            long before = contract.settled().get(0).sequence();
            for (int i = 0; i < 20; i++) {
                untyped(reader).read(Chronicle.TAG, ByteString.EMPTY).orThrow();
            }
            assertEquals(engine().engine().isEmpty(), contract.settled().get(0).sequence() - before < 20);
        }
    }
}
