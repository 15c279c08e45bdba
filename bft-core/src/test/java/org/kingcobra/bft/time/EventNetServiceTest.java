package org.kingcobra.bft.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Status;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.internal.execution.HostCommands;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;

class EventNetServiceTest {
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final Identity BOB = ServiceHarness.identity("bob");
    private static final NetId NET = new NetId(1);
    private static final long DAY_MICROS = 86_400_000_000L;

    private ServiceHarness replica = ServiceHarness.with(EventNetService.mount());

    private Reply execute(Identity who, ByteString command) {
        return replica.execute(who, EventNetService.TAG, command);
    }

    private void refused(Status status, Identity who, ByteString command) {
        Digest root = replica.stateRoots().get(EventNetService.NAME);
        assertEquals(status, Statuses.of(execute(who, command)));
        assertEquals(root, replica.stateRoots().get(EventNetService.NAME));
    }

    private static ByteString create(String name) {
        return EventNetCommands.create(name, List.of(ALICE.id(), BOB.id()));
    }

    private static ByteString append(int process, EventId... causes) {
        return EventNetCommands.append(NET, process, NetEvent.of("e"), List.of(causes));
    }

    @Test
    void aRealGroupGivesTheNotesGraphTheSameStamps() {
        CausalGraph notes = CausalGraphTest.NOTES;
        try (ReplicaGroup group = Replicas.embedded(4, EventNetService.mount())) {
            EventNetClient alice = new EventNetClient(group.client(ALICE));
            EventNetClient bob = new EventNetClient(group.client(BOB));
            CompletableFuture<NetId> removed = new CompletableFuture<>();
            bob.onRemovals(removed::complete);
            NetId net = alice.create("notes", List.of(ALICE.id(), BOB.id(), ALICE.id()))
                    .join()
                    .orThrow();
            for (NetEvent event : notes.events()) {
                EventStamp stamp = notes.stamp(event.name());
                List<EventId> causes = notes.causes(event.name()).stream()
                        .map(cause -> notes.stamp(cause).id())
                        .toList();
                assertEquals(
                        stamp,
                        (stamp.process() == 1 ? bob : alice)
                                .append(net, stamp.process(), event, causes)
                                .join()
                                .orThrow()
                                .stamp());
            }
            group.crash(2);
            List<RecordedEvent> all = bob.events(net).join().orThrow();
            assertEquals(notes.events(), all.stream().map(RecordedEvent::event).toList());
            assertEquals(notes.edges(), RecordedEvent.graph(all).edges());
            assertEquals(
                    EventStamp.Relation.AFTER,
                    bob.relation(net, notes.stamp("e9").id(), notes.stamp("e6").id())
                            .join()
                            .orThrow());
            assertEquals(
                    EventNetStatus.EVENT_UNKNOWN,
                    bob.event(net, new EventId(1, 3)).join().status());
            IntStream.range(0, 130)
                    .mapToObj(i -> bob.append(net, 1, NetEvent.of("tick"), List.of()))
                    .toList()
                    .forEach(CompletableFuture::join);
            assertEquals(
                    "tick@1.132",
                    RecordedEvent.graph(bob.events(net).join().orThrow())
                            .order()
                            .get(139));
            alice.delete(net).join().orThrow();
            assertEquals(net, removed.orTimeout(1, TimeUnit.MINUTES).join());
        }
    }

    @Test
    void nobodyWritesForAnotherOrNamesAFutureCause() {
        refused(EventNetStatus.NET_UNKNOWN, ALICE, append(0));
        Reply created = execute(ALICE, create("a")).orThrow();
        assertEquals(created, execute(ALICE, create("a")));
        refused(EventNetStatus.NET_NAME_TAKEN, ALICE, EventNetCommands.create("a", List.of(BOB.id())));
        for (int process : new int[] {-1, 1, 2}) {
            refused(EventNetStatus.NOT_THE_WRITER, ALICE, append(process));
        }
        refused(EventNetStatus.EVENT_UNKNOWN, ALICE, append(0, new EventId(0, 1)));
        refused(EventNetStatus.NOT_THE_NET_OWNER, BOB, EventNetCommands.delete(NET));
        refused(HostStatus.MALFORMED_COMMAND, ALICE, append(0).concat(ByteString.fromHex("7801")));
        execute(ALICE, EventNetCommands.delete(NET)).orThrow();
        execute(ALICE, create("a")).orThrow();
        refused(EventNetStatus.NET_UNKNOWN, ALICE, append(0));
    }

    @Test
    void aFloodPushesOutOnlyItsOwnEventsAndStampsGoOn() {
        execute(ALICE, EventNetCommands.create("a", Collections.nCopies(64, ALICE.id())))
                .orThrow();
        execute(ALICE, append(1)).orThrow();
        EventStamp first =
                RecordedEvent.decode(execute(ALICE, append(0)).result()).stamp();
        replica.executeTogether(ALICE, EventNetService.TAG, Collections.nCopies(200, append(0)))
                .forEach(Reply::orThrow);
        replica = replica.restoredCopy();
        refused(EventNetStatus.EVENT_FORGOTTEN, ALICE, append(2, first.id()));
        EventStamp last = RecordedEvent.decode(
                        execute(ALICE, append(0, new EventId(1, 1))).orThrow().result())
                .stamp();
        assertEquals(Map.of(0, 202L, 1, 1L), last.vector());
        assertTrue(first.happenedBefore(last));
    }

    @Test
    void placesAreLimitedAndUnusedNetsYieldOrLapse() {
        replica.advanceTo(DAY_MICROS);
        IntStream.range(0, 64)
                .forEach(i -> execute(i < 8 ? ALICE : ServiceHarness.identity("owner " + i / 8), create("n" + i))
                        .orThrow());
        refused(EventNetStatus.NET_QUOTA_EXHAUSTED, ALICE, create("more"));
        refused(EventNetStatus.TOO_MANY_NETS, BOB, create("more"));
        replica.advanceTo(3 * DAY_MICROS);
        execute(ALICE, append(0)).orThrow();
        execute(BOB, create("more")).orThrow();
        refused(EventNetStatus.NET_UNKNOWN, ALICE, EventNetCommands.delete(new NetId(2)));
        replica.advanceTo(32 * DAY_MICROS);
        refused(EventNetStatus.NET_UNKNOWN, ALICE, EventNetCommands.delete(new NetId(3)));
        execute(ALICE, append(0)).orThrow();
    }

    @Test
    void damagedCommandsAndQueriesAreAnswered() {
        execute(ALICE, create("a")).orThrow();
        execute(BOB, append(1)).orThrow();
        for (ByteString bytes :
                List.of(create("a"), append(0, new EventId(1, 1)), EventNetCommands.page(NET, new EventId(1, 1), 1))) {
            List<ByteString> damaged = IntStream.range(0, bytes.size() * Byte.SIZE)
                    .mapToObj(bit -> {
                        byte[] changed = bytes.toByteArray();
                        changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
                        return ByteString.copyFrom(changed);
                    })
                    .toList();
            replica.executeTogether(ALICE, EventNetService.TAG, damaged);
            replica.executeTogether(
                    ALICE,
                    HostCommands.TAG,
                    damaged.stream()
                            .map(query -> HostCommands.read(EventNetService.TAG, query))
                            .toList());
        }
        assertEquals(List.of(), replica.failures());
    }
}
