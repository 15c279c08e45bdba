package org.kingcobra.bft.internal.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.EngineGuarantees.Promise;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup.ReplicaStatus;
import org.kingcobra.bft.ReplicaGroup.ReplicaStop;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.contract.ContractGroup.Heard;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.runtime.embedded.LocalGroup;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Invariants;
import org.kingcobra.bft.model.Limits;

/**
 * The behavior that every ordering engine must have. A test that needs more than order among correct replicas names
 * its guarantee. If the engine declines that guarantee, the test shows the limitation and prints it.
 */
public abstract class ReplicaGroupContract extends CallersContract {
    @Test
    void eightConcurrentClientsSeeOneTotalOrder() {
        try (ContractGroup contract = start()) {
            List<CompletableFuture<Reply>> replies = load(contract, CLIENTS);
            ContractGroup.awaitAll(replies);
            List<Long> places = replies.stream()
                    .map(reply -> Long.parseLong(reply.join().text()))
                    .sorted()
                    .toList();
            assertEquals(
                    IntStream.range(0, CLIENTS * OPERATIONS)
                            .mapToObj(Long::valueOf)
                            .toList(),
                    places);
            assertOneHistory(contract, CLIENTS * OPERATIONS);
        }
    }

    @Test
    void impatientRetriesActOnce() {
        try (ContractGroup contract = start(engine().withClient(
                        IMPATIENT.withRetryInterval(Duration.ofMillis(1)).withTimeout(Duration.ofSeconds(20))))) {
            List<CompletableFuture<Reply>> replies = load(contract, 2);
            ContractGroup.awaitAll(replies);
            assertOneHistory(contract, 2 * OPERATIONS);
        }
    }

    /** Nothing else is ordered between the command and its replay. An idle group must answer as a busy one does. */
    @Test
    @Tag("full")
    void aReplayedCommandActsOnceAndItsReplyIsRecalledOnAGroupAtRest() {
        Identity attacker = Identities.generate();
        try (ContractGroup contract = start()) {
            List<Heard> heard = contract.listen(attacker);
            ByteString envelope = contract.envelope(attacker, 1, Chronicle.line("once"));
            retryUntilHeard(contract, envelope, heard, 0);
            contract.settled();
            ByteString leaf = heard.get(0).reply().getLeaf();
            contract.submitToAll(envelope);
            ByteString recall = new EnvelopeSigner(contract.group.genesis().groupId(), attacker)
                    .sign(2, 1, List.of(new RequestedOperation(CoreRequests.TAG, CoreRequests.recall(1, 1))));
            List<Heard> again = contract.listen(attacker);
            retryUntilHeard(contract, recall, again, 0);
            contract.settled();
            Awaitility.await()
                    .atMost(ContractGroup.TIMEOUT)
                    .until(() -> again.stream()
                                    .filter(answer -> answer.reply().getLeaf().equals(leaf))
                                    .map(Heard::replica)
                                    .distinct()
                                    .count()
                            == contract.n());
            assertOneHistory(contract, 1);
        }
    }

    @Test
    void aFurtherClientOfAnIdentityDoesNotGetTheRepliesOfTheFirst() {
        Identity alice = Identities.generate();
        try (ContractGroup contract = start()) {
            try (Client first = contract.group.client(alice)) {
                assertEquals(
                        "0",
                        untyped(first)
                                .execute(Chronicle.TAG, Chronicle.line("a"))
                                .text());
            }
            try (Client second = contract.group.client(alice)) {
                assertEquals(
                        "1",
                        untyped(second)
                                .execute(Chronicle.TAG, Chronicle.line("a"))
                                .text());
            }
        }
    }

    @Test
    void aCrashedLeaderLosesAndRepeatsNothing() {
        crashUnderLoad(0);
    }

    @Test
    @Tag("full")
    void aCrashedFollowerLosesAndRepeatsNothing() {
        crashUnderLoad(replicas() - 1);
    }

    /** Guarantee: one crash. Without it, a client learns that the outcome is indeterminate. */
    private void crashUnderLoad(int replica) {
        ClientOptions client = IMPATIENT.withEnvelopesInFlight(2).withEnvelopeOperations(4);
        try (ContractGroup contract = start(engine().withClient(client))) {
            boolean promised = contract.group.guarantees().crashes() >= 1;
            if (!promised) {
                contract.crash(replica);
                declined(contract, "a crash of replica " + replica + " may stop the group for ever");
                return;
            }
            List<CompletableFuture<Reply>> before = load(contract, 2);
            Awaitility.await()
                    .atMost(ContractGroup.TIMEOUT)
                    .until(() -> before.stream().anyMatch(CompletableFuture::isDone));
            contract.crash(replica);
            List<CompletableFuture<Reply>> after = load(contract, 2);
            ContractGroup.awaitAll(before);
            ContractGroup.awaitAll(after);
            Stream.concat(before.stream(), after.stream())
                    .forEach(reply -> assertTrue(reply.join().isDone()));
            assertOneHistory(contract, 4 * OPERATIONS);
            assertFalse(contract.group.status(replica).running());
        }
    }

    /** The client would wait for ten minutes. */
    @Test
    void aGroupThatHasStoppedSaysSoAtOnceAndWhy() {
        List<ReplicaStop> stops = new CopyOnWriteArrayList<>();
        ClientOptions patient = ClientOptions.DEFAULT.withTimeout(Duration.ofMinutes(10));
        try (ContractGroup contract = start(engine().withClient(patient));
                Client client = contract.client()) {
            contract.group.onStop(stops::add);
            IntStream.rangeClosed(0, contract.group.guarantees().crashes()).forEach(contract::crash);
            GroupStoppedException told = assertThrows(
                    GroupStoppedException.class, () -> untyped(client).execute(Chronicle.TAG, Chronicle.line("never")));
            assertTrue(String.valueOf(told.getMessage()).contains("replica 0: the application has called crash()"));
            assertThrows(
                    GroupStoppedException.class,
                    () -> untyped(contract.client()).execute(Chronicle.TAG, Chronicle.time()));
            assertThrows(GroupStoppedException.class, contract.group::syncClocks);
            Awaitility.await()
                    .atMost(ContractGroup.TIMEOUT)
                    .until(() -> stops.size() == contract.group.guarantees().crashes() + 1);
            assertEquals(
                    contract.group.guarantees().crashes() > 0, stops.stream().anyMatch(stop -> !stop.groupStopped()));
            assertTrue(stops.stream().anyMatch(ReplicaStop::groupStopped));
        }
    }

    /** It fails while it answers, as a replica does that finds a bug in itself. */
    @Test
    void aReplicaThatStopsItselfIsReportedToListeners() {
        int last = replicas() - 1;
        AtomicBoolean broken = new AtomicBoolean();
        FaultyAnswers breaking = (replica, leaf) -> {
            Invariants.check(replica != last || !broken.get(), "a test");
            return leaf;
        };
        CompletableFuture<ReplicaStop> stop = new CompletableFuture<>();
        try (ContractGroup contract = start(engine(), breaking);
                Client client = contract.client()) {
            contract.group.onStop(stop::complete);
            broken.set(true);
            CompletableFuture<Reply> reply = untyped(client).submit(Chronicle.TAG, Chronicle.line("the last one here"));
            Awaitility.await().atMost(ContractGroup.TIMEOUT).until(() -> stop.isDone() && reply.isDone());
            assertEquals(last, stop.join().replica());
            assertTrue(stop.join().reason().contains("a test"), stop.join().reason());
            assertEquals(contract.group.guarantees().crashes() == 0, stop.join().groupStopped());
            assertEquals(stop.join().groupStopped(), reply.isCompletedExceptionally());
        }
    }

    /** Guarantee: forged commands never execute. */
    @Test
    void aForgedCommandChangesNothingOnAnyReplica() {
        Identity alice = Identities.generate();
        try (ContractGroup contract = start();
                Client client = contract.client()) {
            assertTrue(contract.group.guarantees().promises(Promise.FORGED_COMMANDS_NEVER_EXECUTE));
            untyped(client).execute(Chronicle.TAG, Chronicle.line("genuine"));
            List<SortedMap<String, Digest>> before = roots(contract);
            forgeries(contract, alice).forEach(contract::submitToAll);
            untyped(client).execute(Chronicle.TAG, Chronicle.time()); // All earlier requests are handled by now.
            List<SortedMap<String, Digest>> after = roots(contract);
            assertEquals(chronicles(before), chronicles(after));
            assertOneHistory(contract, 1);
        }
    }

    @Test
    void malformedAndOversizedCommandsAreRefusedAndTheGroupGoesOn() {
        Identity attacker = Identities.generate();
        try (ContractGroup contract = start();
                Client client = contract.client()) {
            ByteString tooLarge = ByteString.copyFrom(new byte[Limits.ENVELOPE_BYTES_MAX]);
            contract.submitToAll(ByteString.EMPTY);
            contract.submitToAll(ByteString.copyFromUtf8("no envelope at all"));
            contract.submitToAll(tooLarge);
            contract.submitToAll(contract.envelope(attacker, 1, tooLarge));
            contract.submitToAll(contract.envelope(attacker, 0, Chronicle.line("number 0")));
            contract.submitToAll(contract.envelope(attacker, Long.MAX_VALUE, Chronicle.line("the last number")));
            assertThrows(IllegalArgumentException.class, () -> untyped(client).submit(Chronicle.TAG, tooLarge));
            assertTrue(untyped(client)
                    .execute(Chronicle.TAG, ByteString.copyFromUtf8("?"))
                    .is(CoreStatus.MALFORMED_COMMAND));
            assertTrue(untyped(client)
                    .execute(Chronicle.TAG, Chronicle.answerOf(Limits.RESULT_BYTES_MAX + 1))
                    .is(CoreStatus.RESULT_TOO_LARGE));
            assertTrue(untyped(client).execute(77, ByteString.EMPTY).is(CoreStatus.UNKNOWN_SERVICE));
            ByteString large = Chronicle.line("x".repeat(1 << 20));
            assertEquals("0", untyped(client).execute(Chronicle.TAG, large).text());
            assertOneHistory(contract, 1);
        }
    }

    @Test
    @Tag("full")
    void aCommandThatOverflowsTheStackIsRefusedAndTheGroupGoesOn() {
        try (ContractGroup contract = start();
                Client client = contract.client()) {
            assertEquals(
                    "99",
                    untyped(client).execute(Chronicle.TAG, Chronicle.calls(99)).text());
            boolean hasBreakers = !contract.group.guarantees().engine().equals("bftsmart");
            Reply reply = untyped(client).execute(Chronicle.TAG, Chronicle.calls(Long.MAX_VALUE));
            assertTrue(!reply.effective()
                    && reply.is(hasBreakers ? CoreStatus.CIRCUIT_BREAKER_OPEN : CoreStatus.SERVICE_FAILED));
            assertEquals(
                    "0",
                    untyped(client)
                            .execute(Chronicle.TAG, Chronicle.line("the next"))
                            .text());
            assertOneHistory(contract, 1);
            assertTrue(contract.settled().stream().allMatch(ReplicaStatus::running));
        }
    }

    @Test
    void closingUnderLoadLeavesNoFutureWaitingAndNoThread() {
        List<Thread> before = threads();
        ContractGroup contract = start();
        List<CompletableFuture<Reply>> replies = load(contract, CLIENTS);
        contract.close();
        ContractGroup.awaitAll(replies);
        replies.forEach(reply -> reply.handle((answer, failure) -> {
                    if (failure != null) {
                        assertInstanceOf(ClientException.class, failure);
                    }
                    return true;
                })
                .join());
        assertThrows(ClientException.class, contract::client);
        contract.close();
        assertNoThreadBeside(before);
    }

    @Test
    @Tag("full")
    void startingAndClosingManyGroupsLeaksNoThread() {
        List<Thread> before = threads();
        for (int round = 0; round < groupsToStart(); round++) {
            try (ContractGroup contract = start();
                    Client client = contract.client()) {
                untyped(client).execute(Chronicle.TAG, Chronicle.line("alive"));
            }
        }
        assertNoThreadBeside(before);
    }

    @Test
    void aSnapshotRestoredIntoAFreshHostHasEqualRootsAndChainHead() throws Exception {
        try (ContractGroup contract = start()) {
            ContractGroup.awaitAll(load(contract, 2));
            contract.group.syncClocks();
            ReplicaStatus status = contract.settled().get(0);
            for (int replica : contract.running()) {
                BatchExecutor fresh = freshHost(contract);
                assertNotEquals(status.stateRoots(), fresh.state().stateRoots());
                fresh.restore(((LocalGroup<?>) contract.group).snapshot(replica));
                assertEquals(status.stateRoots(), fresh.state().stateRoots());
                assertEquals(status.chainHead(), fresh.state().chainHead());
                assertEquals(status.sequence(), fresh.state().sequence());
            }
        }
    }

    @Test
    @Tag("full")
    void eventsArriveInOrderAndTrueAlthoughOneReplicaFalsifiesThemAndAllHintsAreLost() {
        List<String> lines =
                IntStream.range(0, OPERATIONS).mapToObj(i -> "line " + i).toList();
        List<String> heard = new CopyOnWriteArrayList<>();
        try (ContractGroup contract =
                        new ContractGroup(replicas(), engine(), this::falsifyingAndWithoutHints, Chronicle.EVENTS);
                Client client = contract.client()) {
            client.on(Chronicle.Appended.class, event -> heard.add(event.text()));
            lines.forEach(line -> untyped(client).execute(Chronicle.TAG, Chronicle.line(line)));
            Awaitility.await().atMost(ContractGroup.TIMEOUT).until(() -> heard.size() >= OPERATIONS);
            assertEquals(lines, heard);
        }
    }

    /** Replica 0 falsifies its answers to ordered and to unordered reads, unless the group tolerates no fault. */
    private Links falsifyingAndWithoutHints(Links direct) {
        int faulty = replicas() < 4 ? -1 : 0;
        Links signed = FaultyAnswers.links(FalseAnswers.inReplies(faulty)).apply(direct);
        return new Links() {
            @Override
            public void send(int from, int to, Topic topic, ByteString message) {
                direct.send(from, to, topic, message);
            }

            @Override
            public void request(int to, ByteString envelope) {
                direct.request(to, envelope);
            }

            @Override
            public void answer(int from, SignedReply reply, Consumer<SignedReply> client) {
                signed.answer(from, reply, client);
            }

            @Override
            public void notice(int from, ReplicaNotice notice, Consumer<ReplicaNotice> client) {
                if (from == faulty && notice instanceof ReplicaNotice.ReadReply read) {
                    client.accept(new ReplicaNotice.ReadReply(
                            read.number(), ReadResponse.of(read.answer().mark(), ByteString.copyFromUtf8("a lie"))));
                } else if (!(notice instanceof ReplicaNotice.EventHint)) {
                    client.accept(notice);
                }
            }
        };
    }

    @Test
    void listenersMayWaitForRepliesThemselves() {
        List<Reply> answers = new CopyOnWriteArrayList<>();
        List<Client.Subscription> subscriptions = new ArrayList<>();
        try (ContractGroup contract =
                        new ContractGroup(replicas(), engine(), UnaryOperator.identity(), Chronicle.EVENTS);
                Client asking = contract.client();
                Client telling = contract.client()) {
            for (int i = 0; i < 4; i++) {
                AtomicBoolean told = new AtomicBoolean();
                subscriptions.add(asking.on(Chronicle.Appended.class, event -> {
                    if (told.compareAndSet(false, true)) {
                        answers.add(untyped(asking).execute(Chronicle.TAG, Chronicle.line("heard")));
                    }
                }));
            }
            untyped(telling).execute(Chronicle.TAG, Chronicle.line("tell"));
            Awaitility.await().atMost(ContractGroup.TIMEOUT).until(() -> answers.size() == 4);
            subscriptions.forEach(Client.Subscription::close);
        }
    }

    @Test
    void aListenerThatThrowsIsReportedBeforeItsNextEvent() {
        List<String> heard = new CopyOnWriteArrayList<>();
        try (ContractGroup contract =
                        new ContractGroup(replicas(), engine(), UnaryOperator.identity(), Chronicle.EVENTS);
                Client client = contract.client();
                Client.Subscription subscription = client.on(Chronicle.Appended.class, event -> {
                    assertEquals("good", event.text());
                    heard.add(event.text());
                })) {
            subscription.onFailure(failure -> heard.add(failure.getClass().getSimpleName()));
            List.of("bad", "good").forEach(line -> untyped(client).execute(Chronicle.TAG, Chronicle.line(line)));
            Awaitility.await().atMost(ContractGroup.TIMEOUT).until(() -> heard.contains("good"));
            assertEquals(List.of("IllegalStateException", "good"), heard);
        }
    }

    @Test
    void theFirstCommandRunsAtAnAgreedTime() {
        try (ContractGroup contract = start();
                Client client = contract.client()) {
            assertEquals("1000000", agreedTime(client));
        }
    }

    @Test
    void agreedTimeAdvancesAndOneFalseClockCannotPushIt() {
        try (ContractGroup contract = start();
                Client client = contract.client()) {
            assertEquals("1000000", agreedTime(client));
            contract.group
                    .replicas()
                    .get(0)
                    .submitAsReplica(CoreCommands.clockReading(Long.MAX_VALUE))
                    .join();
            if (contract.f() == 0) {
                assertEquals(Long.toString(Long.MAX_VALUE), agreedTime(client));
                declined(contract, "with f = 0 a false clock reading is accepted");
                return;
            }
            assertEquals("1000000", agreedTime(client));
            contract.clockMicros.set(2_000_000);
            contract.group.syncClocks();
            assertEquals("2000000", agreedTime(client));
        }
    }
}
