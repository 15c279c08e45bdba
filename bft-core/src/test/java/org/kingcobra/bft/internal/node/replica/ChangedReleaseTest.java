package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.log.WriteBarrier;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.status.ServiceStatus;

/** One release logs some batches, and another one replays them. Both give the same answers, with the same work. */
class ChangedReleaseTest {
    private static final Identity REPLICA = Identities.wellKnown("replica");
    private static final Identity CLIENT = Identities.wellKnown("client");
    private static final Genesis GENESIS = new Genesis(Digest.ZERO.bytes(), List.of(REPLICA.id()));

    record Open() implements Command<Answer.Done> {}

    record Charge() implements Command<Answer.Done> {}

    record Remind(int amount) {}

    enum Rejected {
        CLOSED
    }

    record State(
            ServiceMap<Integer, Integer> map,
            ServiceMap<Integer, Integer> other,
            ServiceCell<Integer> cell,
            ReplicatedMap<Long, Long> inMemory) {}

    /** The body of the handler, in release 1 or 2. */
    interface Handler {
        void run(State state, Invocation call, int release);
    }

    private static Arguments change(String name, Handler handler) {
        return argumentSet(name, handler);
    }

    static Stream<Arguments> changes() {
        return Stream.of(
                change("a value", (state, call, release) -> state.map.put(1, release)),
                change("a key", (state, call, release) -> state.map.put(release, 7)),
                change("a removal", (state, call, release) -> state.map.remove(release)),
                change("a map", (state, call, release) -> (release == 1 ? state.map : state.other).put(1, 7)),
                change("a cell", (state, call, release) -> state.cell.set(release)),
                change(
                        "a delay",
                        (state, call, release) -> call.afterRunningTime(Duration.ofDays(release), new Remind(1))),
                change(
                        "a timer",
                        (state, call, release) -> call.afterRunningTime(Duration.ofDays(1), new Remind(release))),
                change("an untyped map", (state, call, release) -> state.inMemory.put(1L, (long) release)));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void aReplayWithOtherWritesIsRefusedAndNamesOnlyTheChangedCommand(Handler handler) {
        replay(handler, 1);
        assertRefused("store different values than before for Charge.", handler);
    }

    @Test
    void aChangedTimerNamesItsService() {
        assertRefused(
                "for the timers, expiries and migrations of the service shop.",
                (state, call, release) -> call.at(Instant.EPOCH, new Remind(1)));
    }

    @Test
    void aRewordedRefusalNamesItsCommand() {
        assertRefused(
                "return different answers or events than before for Charge.",
                (state, call, release) -> call.require(false, Rejected.CLOSED, "wording " + release));
    }

    @Test
    void writesThatARefusalUndoesMayDiffer() {
        assertDoesNotThrow(() -> replay(
                (state, call, release) -> {
                    state.inMemory.put(1L, (long) release);
                    state.map.put(1, release);
                    call.require(false, Rejected.CLOSED);
                },
                2));
    }

    private static void assertRefused(String expected, Handler handler) {
        String message = String.valueOf(assertThrows(IncompatibleServicesException.class, () -> replay(handler, 2))
                .getMessage());
        assertTrue(message.contains(expected) && message.contains("service.since(4) in shop"), message);
    }

    private static void replay(Handler handler, int release) {
        BatchOutcome first = execute(handler, 1);
        LogRecord logged = new LogRecord.Executed(
                1,
                GENESIS.groupId(),
                first.chainHead(),
                first.steps(),
                List.copyOf(first.checksums().values()));
        WriteBarrier barrier = new InMemoryGroup(1)
                .replica(0)
                .read(Durability.MEMORY)
                .orElseThrow()
                .barrier();
        new ReplayDivergenceCheck(List.of(logged), 0, barrier)
                .add(
                        GENESIS.groupId(),
                        execute(handler, release),
                        () -> List.of(new ServiceStatus(1, "shop", 1, 3, 3, 1, List.of())));
    }

    private static BatchOutcome execute(Handler handler, int release) {
        Mount shop = Services.mount("shop", service -> {
            State state = new State(
                    service.map("map", Integer.class, Integer.class),
                    service.map("other", Integer.class, Integer.class),
                    service.cell("cell", Integer.class, 0),
                    Services.unwrap(service, StateSpace.class).map("in-memory", Codec.LONG, Codec.LONG));
            service.action(Open.class, (open, call) -> {
                IntStream.range(0, 4)
                        .forEach(key -> Stream.of(state.map, state.other).forEach(map -> map.put(key, 5)));
            });
            service.action(Charge.class, (charge, call) -> handler.run(state, call, release));
            service.timer(Remind.class, (remind, call) -> state.cell.set(release));
            return state;
        });
        List<RequestedOperation> commands = Stream.of(new Open(), new Charge())
                .map(command -> new RequestedOperation(NamedRequest.TAG, NamedRequest.payloadOf(command)))
                .toList();
        RequestedOperation reading = new RequestedOperation(CoreRequests.TAG, CoreCommands.clockReading(1_000_000));
        return new BatchExecutor(GENESIS, new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest()), List.of(shop))
                .apply(new DecidedBatch(
                        1,
                        List.of(
                                new EnvelopeSigner(GENESIS.groupId(), CLIENT).sign(1, 1, commands),
                                new EnvelopeSigner(GENESIS.groupId(), REPLICA).sign(1, 1, List.of(reading)))));
    }
}
