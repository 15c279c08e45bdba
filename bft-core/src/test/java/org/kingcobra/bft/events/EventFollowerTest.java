package org.kingcobra.bft.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.base.Preconditions;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.events.Diary.Change;
import org.kingcobra.bft.events.Diary.EraseLater;
import org.kingcobra.bft.events.Diary.Erased;
import org.kingcobra.bft.events.Diary.Write;
import org.kingcobra.bft.events.Diary.WriteAbout;
import org.kingcobra.bft.events.Diary.Written;
import org.kingcobra.bft.events.PositionLostException.Reason;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.request.UntypedClient;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

@SuppressWarnings("SameNameButDifferent") // A client matches an event by its simple name.
class EventFollowerTest {
    private static final Mount PLAIN = Diary.mount(service -> {});

    private ServiceHarness group = ServiceHarness.with(Diary.retaining(3));

    private Client client() {
        return group.client("alice");
    }

    private void write(String... texts) {
        for (String text : texts) {
            client().call(new Write(text));
        }
    }

    private void writeMany(int count, String text) {
        ByteString write = NamedRequest.payloadOf(new Write(text));
        group.executeTogether(
                        ServiceHarness.identity("alice"),
                        NamedRequest.TAG,
                        IntStream.range(0, count).mapToObj(_ -> write).toList())
                .forEach(reply -> assertTrue(reply.isDone(), reply::toString));
    }

    private EventFollower<Change> follower() {
        return EventFollower.of(client(), Diary.NAME, Change.class);
    }

    private EventFollower<Change> after(EventPosition position) {
        EventFollower<Change> follower = follower();
        follower.seek(EventPosition.parse(position.toString()));
        return follower;
    }

    private EventFollower<Change> fromOldest() {
        EventFollower<Change> follower = follower();
        follower.seekToOldest();
        return follower;
    }

    private static <E> EventPage<E> page(EventFollower<E> follower) throws InterruptedException {
        return follower.poll(Duration.ZERO).orElseThrow();
    }

    private static List<String> texts(EventPage<? extends Change> page) {
        return page.events().stream()
                .map(event -> event.value() instanceof Written written
                        ? written.text()
                        : "-" + ((Erased) event.value()).text())
                .toList();
    }

    private static PositionLostException lost(EventFollower<?> follower) {
        return assertThrows(PositionLostException.class, () -> page(follower));
    }

    private long retained() throws InterruptedException {
        EventFollower<Change> follower = follower();
        follower.seekToNewest();
        return page(follower).position().number() - lost(follower()).oldest().number();
    }

    @Test
    void eventsOfAllTypesComeInOneOrderAlsoFromTimers() throws InterruptedException {
        write("a");
        client().call(new EraseLater("a"));
        group.advance(Duration.ofSeconds(2));
        write("b");
        EventPage<Change> page = page(follower());
        assertEquals(List.of("a", "-a", "b"), texts(page));
        EventPage.Event<Change> erased = page.events().get(1);
        assertEquals(
                List.of(2L, "Erased", Instant.ofEpochSecond(1)),
                List.of(erased.position().number(), erased.name(), erased.time()));
        assertEquals(List.of("b"), texts(page(after(erased.position()))));
    }

    @Test
    void aFollowerThatHasCaughtUpGetsOnlyNewEvents() throws InterruptedException {
        EventFollower<Change> follower = follower();
        assertEquals(new EventPage<>(List.of(), EventPosition.START, true), page(follower));
        assertEquals(Optional.empty(), follower.poll(Duration.ZERO));
        write("a");
        assertEquals(List.of("a"), texts(page(follower)));
        assertEquals(Optional.empty(), follower.poll(Duration.ZERO));
        follower.close();
        assertThrows(IllegalStateException.class, follower::next);
    }

    @Test
    void theLastPositionWithinTheRetentionResumesAndTheOneBeforeItIsLost() throws InterruptedException {
        write("a");
        EventPosition afterA = page(follower()).position();
        write("b", "c", "d");
        assertEquals(List.of("b", "c", "d"), texts(page(after(afterA))));
        assertEquals(afterA, lost(follower()).oldest());

        write("e");
        EventFollower<Change> late = after(afterA);
        PositionLostException lost = lost(late);
        assertEquals(Reason.BEYOND_RETENTION, lost.reason());
        assertEquals(List.of("c", "d", "e"), texts(page(after(lost.oldest()))));
        assertEquals(Reason.BEYOND_RETENTION, lost(late).reason());
        write("f");
        late.seekToOldest();
        assertEquals(List.of("d", "e", "f"), texts(page(late)));
    }

    @Test
    void bytesLimitTheRetentionButTheNewestEventStays() throws InterruptedException {
        group = ServiceHarness.with(Diary.mount(service -> service.retainEvents(100, 3 * 128)));
        write("a", "b", "c", "d");
        assertEquals(List.of("b", "c", "d"), texts(page(fromOldest())));
        write("x".repeat(1_000));
        assertEquals(List.of("x".repeat(1_000)), texts(page(fromOldest())));
        write("e", "f");
        assertEquals(List.of("e", "f"), texts(page(fromOldest())));
    }

    @Test
    void aRefusedCommandNeitherAddsAnEventNorDropsOne() throws InterruptedException {
        write("a", "b", "c");
        assertThrows(RefusedException.class, () -> write("refused!"));
        EventPage<Change> before = page(follower());
        assertEquals(List.of("a", "b", "c"), texts(before));
        write("d");
        assertEquals(
                4, page(after(before.position())).events().get(0).position().number());
    }

    @Test
    void aPositionSurvivesASnapshot() throws InterruptedException {
        write("a", "b");
        EventPosition afterB = page(follower()).position();
        write("c");
        ServiceHarness original = group;
        group = group.restoredCopy();
        write("d", "e");
        assertEquals(List.of("c", "d", "e"), texts(page(after(afterB))));
        original.client("alice").call(new Write("d"));
        original.client("alice").call(new Write("e"));
        assertEquals(original.stateRoots(), group.stateRoots());
    }

    @Test
    void aPositionOfALostHistoryIsRefusedAlsoWhenItsNumberIsUsedAgain() throws InterruptedException {
        write("a");
        ServiceHarness backup = group.restoredCopy();
        write("lost", "same");
        List<EventPage.Event<Change>> seen = page(follower()).events();
        group = backup;
        assertEquals(Reason.OTHER_HISTORY, lost(after(seen.get(2).position())).reason());
        write("other", "same");
        assertEquals(Reason.OTHER_HISTORY, lost(after(seen.get(2).position())).reason());
        assertEquals(List.of("other", "same"), texts(page(after(seen.get(0).position()))));
        write("b", "c", "d");
        assertEquals(Reason.OTHER_HISTORY, lost(after(seen.get(2).position())).reason());
    }

    @Test
    void aFollowerGetsOnlyTheTypesAndTheSubjectThatItNames() throws InterruptedException {
        write("public");
        client().call(new WriteAbout("bob", "for bob"));
        client().call(new WriteAbout("carol", "for carol"));
        EventPage<Change> open = page(follower());
        assertEquals(List.of("public"), texts(open));
        assertEquals(3, open.position().number());
        assertEquals(List.of("for bob"), texts(page(EventFollower.of(client(), Diary.NAME, "bob", Written.class))));
        assertEquals(List.of(), texts(page(EventFollower.of(client(), Diary.NAME, Erased.class))));
    }

    @Test
    void aFollowerOfAllSubjectsGetsThoseThatTheGuardShowsIt() throws InterruptedException {
        group = ServiceHarness.with(Services.mount(Diary.NAME, service -> {
            service.retainEvents(100, 1 << 20);
            service.event(Erased.class);
            service.event(Written.class, (subject, reader) -> {
                RefusedException.unless(!subject.equals("refused"), Diary.Refusal.TOO_LOUD);
                return !subject.equals("secret/");
            });
            service.action(WriteAbout.class, (write, call) -> {
                call.publish(write.subject(), new Written(0, write.text()));
                call.publish(write.subject(), new Erased(write.text()));
            });
            return service;
        }));
        List.of("bob", "secret/", "", "refused", "a/b/")
                .forEach(subject -> client().call(new WriteAbout(subject, "x")));
        EventPage<Written> page = page(EventFollower.ofAllSubjects(client(), Diary.NAME, Written.class));
        assertEquals(
                List.of("bob", "", "a/b/"),
                page.events().stream().map(EventPage.Event::subject).toList());
        assertEquals(10, page.position().number());
        assertTrue(assertThrows(
                        RefusedException.class,
                        () -> page(EventFollower.of(client(), Diary.NAME, "secret/", Written.class)))
                .is(CoreStatus.NOT_A_READER));
    }

    @Test
    void onlyAKeyThatMayLackEventsOfItsOwnPartyIsDeniedAll() throws InterruptedException {
        group = ServiceHarness.ofParties(List.of("acme", "bolt"), 2, Services.mount(Diary.NAME, service -> {
            service.event(Erased.class, (party, reader) -> reader.isOf(party));
            service.event(Written.class, (id, reader) -> reader.mayView(new ClientId(ByteString.fromHex(id))));
            service.action(WriteAbout.class, (write, call) -> {
                call.publish(call.party().orElseThrow(), new Erased(write.text()));
                call.publish(call.client().toHex(), new Written(0, write.text()));
            });
            return service;
        }));
        new GroupAuthority(group.client("acme")).permit(ServiceHarness.identity("alice"));
        group.client("bolt").call(new WriteAbout("", "of a rival"));
        EventFollower<Change> byClient = EventFollower.ofAllSubjects(client(), Diary.NAME, Written.class);
        for (EventFollower<Change> each : List.of(
                byClient,
                EventFollower.<Change>ofAllSubjects(client(), Diary.NAME, Erased.class),
                EventFollower.<Change>ofAllSubjects(group.client("acme"), Diary.NAME, Written.class))) {
            assertEquals(List.of(), page(each).events());
            assertEquals(each.equals(byClient), each.isDeniedAll());
        }
        client().call(new WriteAbout("", "own"));
        assertEquals(List.of("own"), texts(byClient.next()));
        assertEquals(List.of(true, false), List.of(byClient.isRestricted(), byClient.isDeniedAll()));
    }

    @Test
    void aListenerThatStartsAfterHiddenEventsIsNotDeniedAll() {
        group = ServiceHarness.with(Services.mount(Diary.NAME, service -> {
            service.event(Written.class, (subject, reader) -> subject.equals("own"));
            service.action(
                    WriteAbout.class, (write, call) -> call.publish(write.subject(), new Written(0, write.text())));
            return service;
        }));
        client().call(new WriteAbout("other", "hidden"));
        EventFollower<Change> follower = EventFollower.of(client(), Diary.NAME, "own", Written.class);

        var _ = follower.advance(UntypedClient.untyped(client()).read(NamedRequest.TAG, follower.requestForNewest()));

        assertEquals(List.of(true, false), List.of(follower.isRestricted(), follower.isDeniedAll()));
    }

    @Test
    void aPositionRevealsNothingAboutAnEventWithASubject() throws InterruptedException {
        ServiceHarness other = group.restoredCopy();
        client().call(new WriteAbout("bob", "yes"));
        EventPosition position = page(follower()).position();
        group = other;
        client().call(new WriteAbout("carol", "no"));
        assertEquals(position, page(follower()).position());
    }

    @Test
    void pagesFitIntoUnorderedReadsAndTheLargestEventTravelsAlone() throws InterruptedException {
        group = ServiceHarness.with(Diary.retaining(1_000)).expectingFailures();
        writeMany(300, "x".repeat(100));
        write("y".repeat(Limits.RESULT_BYTES_MAX - 300), "z");
        assertTrue(client().submit(new Write("y".repeat(Limits.RESULT_BYTES_MAX - 256)))
                .join()
                .is(CoreStatus.SERVICE_FAILED));

        ByteString first = RecordCodec.of(ReadEvents.class)
                .encode(new ReadEvents(ReadEvents.Start.OLDEST, ReadEvents.Position.START, List.of("Written")));
        ByteString answer = untyped(client())
                .read(NamedRequest.TAG, new NamedRequest(ReadEvents.nameFor(Diary.NAME), first).encode())
                .orThrow()
                .result();
        assertTrue(answer.size() <= 16 << 10, () -> answer.size() + " bytes");

        EventFollower<Written> follower = EventFollower.of(client(), Diary.NAME, Written.class);
        List<Integer> numbers = new ArrayList<>();
        EventPage<Written> page;
        do {
            page = page(follower);
            page.events().forEach(event -> numbers.add((int) event.value().number()));
        } while (!page.isCaughtUp());
        assertEquals(IntStream.rangeClosed(1, 302).boxed().toList(), numbers);
    }

    @Test
    void theEventsOfOtherTypesAndSubjectsCostAFollowerNoPage() throws InterruptedException {
        group = ServiceHarness.with(Diary.retaining(5_000));
        client().call(new WriteAbout("bob", "first"));
        writeMany(2_500, "x");
        client().call(new WriteAbout("bob", "second"));
        group = group.restoredCopy();
        EventPage<Change> quiet = page(EventFollower.of(client(), Diary.NAME, "bob", Change.class));
        assertEquals(List.of("first", "second"), texts(quiet));
        assertTrue(quiet.isCaughtUp());
        assertTrue(page(EventFollower.ofAllSubjects(client(), Diary.NAME, Erased.class))
                .isCaughtUp());
    }

    private record Named(List<String> names) {
        Named {
            Preconditions.checkArgument(!names.isEmpty());
        }
    }

    /** It would stop each follower until it expires. */
    @Test
    void anEventThatDoesNotDecodeFailsItsCommandAlthoughNoServiceListens() {
        group = ServiceHarness.with(Services.mount(Diary.NAME, service -> {
            service.event(Named.class);
            service.command(Write.class, (write, call) -> {
                Named event = new Named(new ArrayList<>(List.of(write.text())));
                event.names().clear();
                call.publish(event);
                return 0L;
            });
            return service;
        }));
        assertThrows(IllegalArgumentException.class, () -> client().call(new Write("a")));
    }

    /** A client that names only the type without a guard. */
    @SuppressWarnings("UnusedNestedClass") // The follower finds the case by reflection.
    private interface Rival {
        sealed interface Change {}

        record Erased(String text) implements Change {}
    }

    /** Otherwise the end of a page would tell a rival how many events that subject has, and which. */
    @Test
    void theEventsOfAHiddenSubjectDoNotEndAPageOfItsInterface() throws InterruptedException {
        group = ServiceHarness.with(Services.mount(Diary.NAME, service -> {
            service.event(Written.class, (subject, reader) -> false);
            service.event(Erased.class);
            service.command(Write.class, (write, call) -> {
                call.publish(write.text(), new Written(0, ""));
                return 0L;
            });
            return service;
        }));
        writeMany(2_500, "bob");
        assertTrue(page(EventFollower.of(client(), Diary.NAME, "bob", Rival.Change.class))
                .isCaughtUp());
    }

    @Test
    void aReadOfHiddenEventsEndsAfterBoundedWorkAndRunsTheGuardOnceForEachTopic() throws InterruptedException {
        List<String> checked = new ArrayList<>();
        group = ServiceHarness.with(Services.mount(Diary.NAME, service -> {
            service.event(Written.class, (subject, reader) -> !checked.add(subject));
            service.command(Write.class, (write, call) -> {
                call.publish(write.text(), new Written(0, ""));
                return 0L;
            });
            return service;
        }));
        writeMany(2_500, "x");
        EventFollower<Written> follower = EventFollower.ofAllSubjects(client(), Diary.NAME, Written.class);
        assertFalse(page(follower).isCaughtUp());
        assertEquals(1, Collections.frequency(checked, "x"));
        assertEquals(2_500, page(follower).position().number());
    }

    @Test
    void aWrongServiceOrTypeIsRefused() {
        assertTrue(assertThrows(RefusedException.class, () -> page(EventFollower.of(client(), "dairy", Change.class)))
                .is(CoreStatus.UNKNOWN_REQUEST));
        assertTrue(assertThrows(RefusedException.class, () -> page(EventFollower.of(client(), Diary.NAME, Write.class)))
                .is(CoreStatus.MALFORMED_COMMAND));
        assertThrows(IllegalArgumentException.class, () -> EventFollower.of(client(), Diary.NAME, Runnable.class));
        assertThrows(IllegalArgumentException.class, () -> EventPosition.parse("17"));
    }

    @Test
    void aSealedInterfaceDeclaresItsCases() throws InterruptedException {
        group = ServiceHarness.with(Services.mount(Diary.NAME, service -> {
            service.retainEvents(3, 1 << 20);
            service.event(Change.class);
            service.action(EraseLater.class, (erase, call) -> call.publish(new Erased(erase.text())));
            return service;
        }));
        client().call(new EraseLater("a"));
        assertEquals(
                List.of("Erased", "Written"),
                Describe.ask(client()).entries().stream()
                        .filter(entry -> entry.kind() == ApiSchema.Kind.EVENT)
                        .map(ApiSchema.Entry::name)
                        .toList());
        assertEquals(List.of("-a"), texts(page(follower())));
    }

    @Test
    void anUpgradeReplacesTheDefaultRetentionAndLeavesTheOldVersionAsItWas() throws InterruptedException {
        Mount next = Diary.mount(service -> service.since(2).retainEvents(3, 1 << 20));
        ServiceHarness older = ServiceHarness.with(PLAIN);
        older.switchTo(PLAIN.tag(), 1);
        group = older.restoredCopy(next);
        older.client("alice").call(new Write("before"));
        write("before");
        assertEquals(older.stateRoots(), group.stateRoots());
        assertEquals(List.of("before"), texts(page(follower())));

        group.switchTo(next.tag(), 2);
        write("a", "b", "c");
        assertEquals(List.of("a", "b", "c"), texts(page(fromOldest())));
        assertEquals(
                Services.schema(List.of(PLAIN), RecordCodec.NEWEST),
                Services.schema(List.of(next), RecordCodec.NEWEST));
    }

    @Test
    void aReplicaWithAnotherRetentionForTheSameVersionDoesNotStart() {
        group.switchTo(PLAIN.tag(), 1);
        String message = assertThrows(RuntimeException.class, () -> group.restoredCopy(Diary.retaining(4)))
                .toString();
        assertTrue(message.contains("differs in the setting retainEvents"), message);
    }

    @Test
    void aLowerRetentionIsReachedOverSeveralCommands() throws InterruptedException {
        group = ServiceHarness.with(Diary.mount(service -> {
            service.retainEvents(100, 1 << 20);
            service.since(2).retainEvents(2, 1 << 20);
        }));
        group.switchTo(PLAIN.tag(), 1);
        writeMany(10, "x");
        group.switchTo(PLAIN.tag(), 2);
        write("x");
        assertEquals(9, retained());
        writeMany(10, "x");
        assertEquals(2, retained());
    }

    /** A position must outlast every release. The root covers all collections of the service, so only a new release may change it. */
    @Test
    void theStateAndThePositionsKeepTheirBytes() throws InterruptedException {
        write("a", "b", "c", "d");
        assertEquals(
                "4-e2c8a44301f10000 c5493fac",
                page(fromOldest()).position() + " "
                        + group.stateRoots()
                                .getOrDefault(Diary.NAME, Digest.ZERO)
                                .abbreviated());
    }
}
