package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.TimedReplica;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.node.client.FastRead;
import org.kingcobra.bft.internal.node.client.Replies;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

class PendingReadsTest {

    private static final Map<Integer, ClientId> CLIENTS = new ConcurrentHashMap<>();
    private static final List<String> PARTIES = List.of("acme", "bolt", "cedar", "delta");
    private static final long HOLD_MICROS = 1_000;

    private long readSteps;
    private int resultBytes;
    private long accepted;
    private long numbers;
    private int runs;
    private boolean hasRoom = true;
    private final List<ReadResponse> responses = new ArrayList<>();
    private final BatchExecutor executor = new BatchExecutor(
            Replies.GENESIS,
            new EnvelopeCheck(Replies.GENESIS.groupId(), Ed25519.fastest()),
            List.of(Mounts.of(1, "sized", space -> new Service() {
                @Override
                public Reply apply(Ordered command, Context context) {
                    return Reply.DONE;
                }

                @Override
                public Reply read(ByteString query) {
                    runs++;
                    space.work().spend(readSteps);
                    return Reply.done("x".repeat(resultBytes));
                }
            })));
    private final PendingReads reads = new PendingReads(
            executor::state,
            () -> Optional.of(new ReadMark(
                    0,
                    Math.max(accepted, executor.state().sequence()),
                    executor.state().sequence())),
            HOLD_MICROS);
    private final List<Integer> answered = new ArrayList<>();

    private void ask(int client, long minimum) {
        ask(client, ++numbers, minimum);
    }

    private void ask(int client, long number, long minimum) {
        reads.add(request(client, number, minimum), 0);
    }

    private PendingReads.ReadRequest request(int client, long number, long minimum) {
        ClientId key = CLIENTS.computeIfAbsent(
                client, i -> ServiceHarness.identity("client " + i).id());
        return new PendingReads.ReadRequest(
                new PendingReads.ReadId(new ClientInstance(key, 0), number),
                minimum,
                Optional.of(new RequestedOperation(1, ByteString.EMPTY)),
                answer -> {
                    responses.add(answer);
                    answer.result().ifPresent(bytes -> answered.add(client));
                },
                () -> hasRoom);
    }

    private void execute(long nowMicros) {
        executor.apply(new DecidedBatch(executor.state().sequence() + 1, List.of()));
        reads.settle(nowMicros);
    }

    @Test
    void aReadIsAnsweredOnceWhenItsMinimumIsExecutedUnlessItHasExpired() {
        ask(2, 2);
        ask(0, 0);
        ask(4, 4);
        execute(0);
        assertEquals(List.of(0), answered);
        execute(0);
        execute(0);
        execute(HOLD_MICROS + 1);
        assertEquals(List.of(0, 2), answered);
    }

    @Test
    void expensiveReadsTakeTurnsWithOrderingAndWithOtherClients() {
        readSteps = PendingReads.ROUND_STEPS;
        IntStream.range(0, 10).forEach(again -> ask(1, 0));
        ask(2, 0);
        assertEquals(List.of(1), answered);
        assertTrue(reads.isBusy());
        reads.settle(0);
        reads.settle(0);
        assertEquals(List.of(1, 1, 2), answered);
    }

    @Test
    void theLargestResultIsSentOnceAndARepeatIsDeclined() {
        resultBytes = Limits.RESULT_BYTES_MAX;
        ask(1, 7, 0);
        ask(1, 7, 0);
        execute(0);
        assertEquals(1, runs);
        assertEquals(List.of(1), answered);
        assertEquals(ReadResponse.declined(new ReadMark(0, 1, 1)), responses.get(1));
        FastRead read = new FastRead(List.of(0), 0);
        responses.forEach(answer -> read.add(0, answer));
        assertEquals(FastRead.Next.DONE, read.next(List.of(0)));

        ask(1, 7, 1);
        assertEquals(2, runs, "the client needs a newer state");
    }

    @Test
    void aReadDoesNotRunWhileItsLinkIsFullAndItsRepeatsKeepItAlive() {
        hasRoom = false;
        ask(1, 7, 0);
        reads.add(request(1, 7, 0), HOLD_MICROS);
        reads.settle(HOLD_MICROS + 1);
        assertEquals(0, runs);
        assertEquals(PendingReads.LINK_POLL_MICROS, reads.nextWakeMicros(0));

        hasRoom = true;
        reads.settle(HOLD_MICROS + 2);
        assertEquals(1, runs);
        assertEquals(1, responses.size());
        assertEquals(Long.MAX_VALUE, reads.nextWakeMicros(0));
    }

    @Test
    void aReadThatFindsNoPlaceOrNeverGetsItsStateIsDeclined() {
        IntStream.rangeClosed(0, PendingReads.CLIENTS_MAX).forEach(client -> ask(client, 7, 9));
        ReadResponse declined = ReadResponse.declined(new ReadMark(0, 0, 0));
        assertEquals(List.of(declined), responses);
        reads.add(request(1, 7, 9), HOLD_MICROS);
        reads.settle(HOLD_MICROS + 1);
        assertEquals(Collections.nCopies(PendingReads.CLIENTS_MAX + 1, declined), responses);
    }

    @Test
    void onlyTheLastReadsAreRemembered() {
        for (int number = 0; number <= AnsweredReads.CAPACITY; number++) {
            ask(1, number, 0);
            reads.settle(0);
        }
        runs = 0;
        ask(1, 1, 0);
        assertEquals(0, runs);
        ask(1, 0, 0);
        assertEquals(1, runs);
    }

    @Test
    void aFloodIsBoundedAndDisplacesNoOtherClient() {
        ask(0, 1);
        IntStream.range(0, 1_000).forEach(again -> ask(1, 1));
        IntStream.range(2, 1_000).forEach(client -> ask(client, 1));
        execute(0);
        assertTrue(answered.contains(0));
        assertEquals(Limits.UNORDERED_READS_MAX + PendingReads.CLIENTS_MAX - 1, answered.size());
    }

    @Test
    void aFirstRequestGetsTheMarkAtOnceAndRunsWhenThatIsExecuted() {
        accepted = 2;
        ask(1, 0);
        accepted = 3;
        execute(0);
        assertEquals(List.of(ReadResponse.markOnly(new ReadMark(0, 2, 0))), responses);
        execute(0);
        assertEquals(List.of(1), answered);
        execute(0);
        assertEquals(1, runs);
    }

    @Test
    void aRequestForTheMarkRunsNothingAndCancelsNoQuery() {
        var forMark = new PendingReads.ReadRequest(request(1, 7, 0).id(), 0, Optional.empty(), responses::add);
        accepted = 1;
        reads.add(forMark, 0);
        execute(0);
        assertEquals(List.of(ReadResponse.markOnly(new ReadMark(0, 1, 0))), responses);
        assertEquals(0, runs);

        ask(1, 7, 2);
        reads.add(forMark, 0);
        execute(0);
        assertEquals(List.of(1), answered);
    }

    @Test
    void theKeysOfOnePartyDisplaceNoReadOfAnother() {
        ServiceHarness group = ServiceHarness.ofParties(List.of("acme", "delta"), 2);
        GroupState state = group.unwrap(BatchExecutor.class).state();
        PendingReads held = new PendingReads(
                () -> state, () -> Optional.of(new ReadMark(0, state.sequence(), state.sequence())), HOLD_MICROS);
        List<Identity> keys = IntStream.range(0, 71)
                .mapToObj(i -> ServiceHarness.identity("client " + i))
                .toList();
        keys.forEach(key -> new GroupAuthority(group.client(keys.indexOf(key) < 70 ? "delta" : "acme")).permit(key));
        for (int i = 0; i < 64 * keys.size(); i++) {
            int key = i % keys.size();
            held.add(request(key, i, state.sequence() + 1), 0);
        }

        group.advanceTo(1);
        held.settle(0);
        held.settle(0);

        assertEquals(64, Collections.frequency(answered, 70));
    }

    record Count(long steps) implements Query<Long> {}

    private static ServiceHarness counters() {
        return ServiceHarness.ofParties(PARTIES, 3, costly());
    }

    private static Mount costly() {
        return Services.mount("costly", service -> {
            service.query(Count.class, count -> {
                service.spend(count.steps());
                return 0L;
            });
            return service;
        });
    }

    private static PendingReads readsOf(ServiceHarness group) {
        GroupState state = group.unwrap(BatchExecutor.class).state();
        return new PendingReads(
                () -> state, () -> Optional.of(new ReadMark(0, state.sequence(), state.sequence())), 500_000);
    }

    private static ClientId clientOfDelta(ServiceHarness group, int number) {
        Identity key = ServiceHarness.identity("client " + number);
        new GroupAuthority(group.client("delta")).permit(key);
        return key.id();
    }

    @Test
    void aFloodDisplacesNoReadOfAnotherClientOfItsParty() {
        ServiceHarness group = counters();
        PendingReads held = readsOf(group);
        List.of(0, 1).forEach(client -> clientOfDelta(group, client));
        for (int i = 0; i < 2_000; i++) {
            held.add(request(i < 10 ? 0 : 1, i, group.sequence() + 1), 0);
        }

        group.advanceTo(1);
        held.settle(0);

        assertEquals(10, Collections.frequency(answered, 0));
    }

    /** Each costly query stands for 40 ms, and the test lasts four seconds. */
    @ParameterizedTest
    @CsvSource({"1, false, 100", "1, true, 50", "3, true, 52"})
    void costlyReadsDoNotStopThoseOfAnotherClientOfTheirParty(int hostile, boolean hasRival, int expected) {
        ServiceHarness group = counters();
        PendingReads held = readsOf(group);
        List<ClientId> keys = IntStream.rangeClosed(0, hostile)
                .mapToObj(client -> clientOfDelta(group, client))
                .toList();
        for (int round = 1; round <= 100; round++) {
            long now = round * 40_000L;
            if (hasRival) {
                held.add(count(group.client("acme").id(), 1), now);
            }
            for (int i = 0; i < 10; i++) {
                keys.forEach(key -> held.add(count(key, key.equals(keys.get(0)) ? 0 : 2_000_000), now));
            }
            held.settle(now + 40_000);
            assertTrue(Collections.frequency(answered, 0) >= 10 * (round - 1 - hostile), "in round " + round);
        }
        assertEquals(expected, Collections.frequency(answered, 2_000_000), 2);
    }

    @Test
    void furtherKeysGetTheirPartyOnlyAnOverdraft() {
        ServiceHarness group = counters();
        PendingReads held = readsOf(group);
        List<ClientId> keys = IntStream.range(0, 30)
                .mapToObj(client -> clientOfDelta(group, client))
                .toList();
        ClientId rival = group.client("acme").id();
        for (int round = 1; round <= 30; round++) {
            long now = round * 40_000L;
            held.add(count(rival, 1), now);
            held.add(count(keys.get(round - 1), 2_000_000), now);
            held.settle(now + 40_000);
        }
        assertEquals(15 + 4, Collections.frequency(answered, 2_000_000), 1);
    }

    /** Each query of delta stands for 40 ms, and the test lasts a second. */
    @ParameterizedTest
    @CsvSource({"0, false, 25", "1, false, 13", "3, false, 7", "3, true, 7"})
    void aPartysCostlyReadsTakeAnEqualPartOfTheTimeWhileOthersAreActive(
            int others, boolean sendCommands, int expected) {
        ServiceHarness group = counters();
        TimedReplica replica = new TimedReplica(group, IdempotencyService.mount(), costly());
        GroupState state = replica.state();
        PendingReads held = new PendingReads(
                () -> state, () -> Optional.of(new ReadMark(0, state.sequence(), state.sequence())), 500_000);
        List<ClientId> keys =
                PARTIES.stream().map(party -> group.client(party).id()).toList();
        for (long now = 0; now < 1_000_000; now += 40_000) {
            for (ClientId key : keys.subList(0, others)) {
                if (sendCommands) {
                    held.onExecuted(List.of(new EnvelopeWork(Digest.ZERO, key, 1, 1, true, true)), now);
                } else {
                    held.add(count(key, 0), now);
                }
            }
            held.add(count(keys.get(3), 2_000_000), now);
            held.settle(now + 40_000);
        }
        assertEquals(expected, Collections.frequency(answered, 2_000_000), 1);
        assertEquals(sendCommands ? 0 : 25 * others, Collections.frequency(answered, 0), others);
        assertEquals(
                Duration.ofNanos(Collections.frequency(answered, 2_000_000)),
                replica.totals().get("delta"));
    }

    private PendingReads.ReadRequest count(ClientId key, int steps) {
        return new PendingReads.ReadRequest(
                new PendingReads.ReadId(new ClientInstance(key, 0), ++numbers),
                0,
                Optional.of(new RequestedOperation(NamedRequest.TAG, NamedRequest.payloadOf(new Count(steps)))),
                answer -> answer.result().ifPresent(bytes -> answered.add(steps)));
    }
}
