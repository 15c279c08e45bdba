package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Renamed;
import org.kingcobra.bft.schema.Widened;
import org.kingcobra.bft.testing.ServiceHarness;

@SuppressWarnings("SameNameButDifferent") // Each release has its own records, under the same names.
class FieldChangesTest {
    enum Refusal {
        TAKEN
    }

    static final class Old {
        record Key(int amount) {}

        record Terms(int amount) {}

        record Entry(int amount, List<Short> parts) {}

        record Add(Entry entry) implements Command<List<Key>> {}

        record Due(Entry entry) {}

        Old(Definition service) {
            service.setting("terms", new Terms(3));
            ServiceMap<Key, Entry> entries = service.map("entries", Key.class, Entry.class);
            var index = entries.index("amount", Key.class, entry -> new Key(entry.amount()))
                    .unique(Refusal.TAKEN);
            service.event(Entry.class);
            service.retainEvents(100, 1 << 20);
            service.timer(
                    Due.class,
                    (due, call) -> assertTrue(
                            entries.remove(new Key(due.entry().amount())).isPresent()));
            service.command(Add.class, (add, call) -> {
                entries.put(new Key(add.entry().amount()), add.entry());
                call.publish(add.entry());
                call.afterRunningTime(Duration.ofHours(1), new Due(add.entry()));
                return index.values().map(Map.Entry::getKey).toList();
            });
        }
    }

    static final class New {
        record Key(
                @Renamed(from = "amount", since = 2) @Widened(from = int.class, since = 2)
                long cents) {}

        record Terms(
                @Renamed(from = "amount", since = 2) @Widened(from = int.class, since = 2)
                long cents) {}

        record Entry(
                @Renamed(from = "amount", since = 2) @Widened(from = int.class, since = 2)
                long cents,

                @Widened(from = short.class, since = 2) List<Long> parts) {}

        record Add(Entry entry) implements Command<List<Key>> {}

        record Due(Entry entry) {}

        New(Definition service) {
            service.setting("terms", new Terms(3));
            ServiceMap<Key, Entry> entries = service.map("entries", Key.class, Entry.class);
            var index = entries.index("amount", Key.class, entry -> new Key(entry.cents()))
                    .unique(Refusal.TAKEN);
            service.event(Entry.class);
            service.retainEvents(100, 1 << 20);
            service.timer(
                    Due.class,
                    (due, call) -> assertTrue(
                            entries.remove(new Key(due.entry().cents())).isPresent()));
            service.command(Add.class, (add, call) -> {
                entries.put(new Key(add.entry().cents()), add.entry());
                call.publish(add.entry());
                call.afterRunningTime(Duration.ofHours(1), new Due(add.entry()));
                return index.values().map(Map.Entry::getKey).toList();
            });
        }
    }

    private static final Mount OLD = Services.mount("book", Old::new);
    private static final Mount NEW = Services.mount("book", New::new);
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final long LARGE = 1L << 40;

    private static ServiceHarness running(Mount mount, int version) {
        ServiceHarness harness = ServiceHarness.with(mount);
        harness.switchTo(mount.tag(), version);
        return harness;
    }

    private static New.Add add(long cents) {
        return new New.Add(new New.Entry(cents, List.of(-1L, 7L)));
    }

    @Test
    void beforeItsVersionNewCodeAnswersAndWritesTheSameBytes() {
        ServiceHarness older = running(OLD, 1);
        ServiceHarness newer = older.restoredCopy(NEW);
        for (long cents : List.of(0L, -5L, (long) Integer.MAX_VALUE, LARGE)) {
            ByteString payload = NamedRequest.payloadOf(add(cents));
            Reply reply = older.execute(ALICE, NamedRequest.TAG, payload);
            assertEquals(cents != LARGE, reply.isDone());
            assertEquals(reply, newer.execute(ALICE, NamedRequest.TAG, payload));
        }
        assertEquals(older.stateRoots().get("book"), newer.stateRoots().get("book"));
        assertEquals(Services.schema(List.of(OLD), 1), Services.schema(List.of(NEW), 1));
    }

    @Test
    void keysIndexesTimersAndOldClientsSurviveTheSwitch() {
        ServiceHarness older = running(OLD, 1);
        older.client(ALICE).call(new Old.Add(new Old.Entry(Integer.MAX_VALUE, List.of())));
        ServiceHarness newer = older.restoredCopy(NEW);
        newer.switchTo(NEW.tag(), 2);
        Client alice = newer.client(ALICE);

        alice.call(add(LARGE));
        assertEquals(
                List.of(new New.Key(-LARGE), new New.Key(Integer.MAX_VALUE), new New.Key(LARGE)),
                alice.call(add(-LARGE)));
        newer.advance(Duration.ofHours(2));
        assertEquals(List.of(new Old.Key(1)), alice.call(new Old.Add(new Old.Entry(1, List.of()))));
    }

    @Test
    void aLargeNumberIsNeverCut() {
        RecordCodec<New.Entry> codec = RecordCodec.of(New.Entry.class);
        for (New.Entry entry : List.of(new New.Entry(LARGE, List.of()), new New.Entry(0, List.of(40_000L)))) {
            assertFails("activate version 2", () -> codec.encode(entry, 1));
            assertThrows(
                    MalformedStateException.class,
                    () -> RecordCodec.of(Old.Entry.class).decodeAnswer(codec.encode(entry)));
        }
    }

    record Key(long cents) {}

    private static Mount withKey(Class<?> key) {
        return Services.mount("keys", service -> {
            service.since(2).capacity(1 << 30);
            service.map("keys", key, String.class);
            return service;
        });
    }

    @Test
    void aMissingOrRemovedAnnotationStopsTheStartAndIsNamed() {
        assertFails("@Renamed(from = ", () -> running(withKey(Old.Key.class), 1).restoredCopy(withKey(Key.class)));
        assertFails("@Widened(from = ", () -> running(withKey(New.Key.class), 2).restoredCopy(withKey(Key.class)));
    }

    record Twice(
            @Renamed(from = "a", since = 2)
            @Renamed(from = "b", since = 4)
            @Widened(from = byte.class, since = 3)
            @Widened(from = int.class, since = 4)
            long c) {}

    @Test
    void aFieldCanChangeSeveralTimes() {
        assertEquals(
                List.of("Twice: Byte a", "Twice: Byte b", "Twice: int32 b", "Twice: int64 c"),
                IntStream.rangeClosed(1, 4)
                        .mapToObj(RecordCodec.of(Twice.class)::layout)
                        .toList());
    }

    record Real(@Widened(from = float.class, since = 2) double value) {}

    record Early(@Renamed(from = "a", since = 1) int value) {}

    @Test
    void anImpossibleChangeSaysWhatToDo() {
        assertFails("add a field with @Since", () -> RecordCodec.of(Real.class));
        assertFails("its own version after 1", () -> RecordCodec.of(Early.class));
    }

    private static void assertFails(String expected, Executable work) {
        String message = assertThrows(RuntimeException.class, work).toString();
        assertTrue(message.contains(expected), message);
    }
}
