package org.kingcobra.bft.internal.execution.machine;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ContiguousSet;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.internal.execution.machine.MachineFailure.Call;
import org.kingcobra.bft.internal.storage.state.FrozenState;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.PendingPages;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.model.OperationId;

/** The snapshots of a database machine: what is written when, and what becomes of a failure. */
class DatabaseStateTest {
    private static final int PAGE_BYTES = 256;
    private static final OperationId OPERATION =
            new OperationId(Identities.wellKnown("alice").id(), 1, 1);

    private final Drawers.Probe probe = new Drawers.Probe();
    private final List<Page> stored = new ArrayList<>();
    private final List<Page> lost = new ArrayList<>();
    private final List<String> bugs = new ArrayList<>();
    private final Path folder;
    private final MachineHost host;
    private final Instance first;

    DatabaseStateTest(@TempDir Path folder) {
        this.folder = folder;
        host = MachineHost.ofReplica(0, Optional.of(folder));
        first = new Instance();
    }

    private final class Instance {
        final StateSpace space = new StateSpace("drawers", new Journal(PAGE_BYTES));
        final HostedMachine<?> service = HostedMachine.of(probe.mount(), space).orElseThrow();
        final DatabaseState state = space.collections(DatabaseState.class).getFirst();

        Instance() {
            service.hostIn(host);
            service.reportBugsTo(
                    bug -> bugs.add(String.valueOf(bug.getMessage()).replaceFirst(" has changed without.*", "")));
            space.enter(1, space.seal());
            space.journal().keepPagesIn(DatabaseStateTest.this::store);
        }

        void apply(String... commands) {
            for (String command : commands) {
                Ordered.Origin origin = new Ordered.Origin(ByteString.EMPTY, 0);
                service.apply(new Ordered(1, 0, OPERATION, ByteString.copyFromUtf8(command), 0, origin))
                        .orThrow();
            }
        }

        String read(int part) {
            return service.read(ByteString.copyFromUtf8("" + part)).text();
        }

        PendingPages begin() {
            return state.beginPages().orElseThrow();
        }
    }

    private Page store(Page page) {
        stored.add(page);
        lost.remove(page);
        return Page.from(new Page.Source() {
            @Override
            public ByteString bytes() {
                return page.bytes();
            }

            @Override
            public boolean isLost() {
                return lost.contains(page);
            }
        });
    }

    private Instance restored(List<Page> pages) throws MalformedStateException {
        Instance next = new Instance();
        next.state.restore(pages);
        return next;
    }

    private List<Integer> partsOfNextSnapshot(Instance instance) {
        probe.writtenParts.clear();
        instance.state.pages();
        return List.copyOf(probe.writtenParts);
    }

    @AfterEach
    void everythingIsClosed() {
        host.close();
        assertEquals(Map.of(), probe.openFolders);
        assertEquals(0, probe.openSnapshots.get());
    }

    @Test
    void onlyChangedPartsAreWrittenAgainAlsoAfterARestore() throws MalformedStateException {
        first.apply("1=a", "7=b", "9=c");
        assertEquals(List.of(0, 1, 7, 9), partsOfNextSnapshot(first));
        assertEquals(List.of(), partsOfNextSnapshot(first));
        List<Page> before = first.state.pages();
        first.apply("7=", "8=d");
        assertEquals(List.of(0, 7, 8), partsOfNextSnapshot(first));
        List<Page> after = first.state.pages();

        Instance second = restored(before);
        second.apply("8=d", "7=");

        assertEquals(List.of(0, 7, 8), partsOfNextSnapshot(second));
        assertEquals(after, second.state.pages());
    }

    @Test
    void everyIntIsTheNumberOfAPart() throws MalformedStateException {
        List<Integer> numbers = List.of(Integer.MIN_VALUE, -2, 0, 3_000_000, Integer.MAX_VALUE);
        numbers.forEach(part -> first.apply(part + "=in " + part));
        assertEquals(numbers, partsOfNextSnapshot(first));

        List<String> before = numbers.stream().map(first::read).toList();
        Instance second = restored(first.state.pages());
        assertEquals(before, numbers.stream().map(second::read).toList());
    }

    @Test
    void theUnchangedPagesOfAPartAreNotStoredAgain() {
        String text = new Random(1).ints(5_000).mapToObj(Integer::toString).collect(Collectors.joining());
        first.apply("0=" + text);
        assertTrue(first.state.pages().size() > 100);
        stored.clear();

        first.apply("0=more" + text);
        first.state.pages();

        assertTrue(!stored.isEmpty() && stored.size() < 5, stored.size() + " pages");
    }

    @Test
    void commandsGoOnWhileFixedSnapshotsAreWritten() throws MalformedStateException {
        probe.mayWrite = new CountDownLatch(1);
        first.apply("1=old");
        PendingPages older = first.begin();
        assertFalse(older.advance());
        first.apply("1=new", "2=new");
        PendingPages newer = first.begin();
        assertFalse(newer.advance());
        first.apply("2=newest");
        probe.mayWrite.countDown();

        Instance second = restored(List.copyOf(newer.await()));
        assertEquals(List.of("new", "new"), List.of(second.read(1), second.read(2)));
        Instance third = restored(older.await());
        assertEquals(List.of("old", ""), List.of(third.read(1), third.read(2)));
    }

    @Test
    void anyOtherSnapshotIsWrittenBeforeTheNextCommand() throws MalformedStateException {
        probe.isFixed = false;
        first.apply("1=old");
        PendingPages pending = first.begin();
        first.apply("1=new");

        assertEquals("old", restored(pending.await()).read(1));
    }

    @Test
    void aFailedSnapshotGivesAnEmptyCheckpointAndLeavesItsPartsToTheNext() throws MalformedStateException {
        List<Throwable> failures = new ArrayList<>();
        FrozenState frozen = new FrozenState(1, Digest.ZERO).emptyOnFailure(failures::add);
        first.state.pages();
        first.apply("1=a");
        first.space.addTo(frozen);
        first.apply("2=b");
        PendingPages next = first.begin();
        probe.failingWrites.set(1);

        assertEquals(new FrozenState(1, Digest.ZERO).image(), frozen.image());
        assertEquals(1, failures.size());
        assertEquals("a", restored(next.await()).read(1));
    }

    @Test
    void aPartWithALostPageIsWrittenAgain() {
        first.apply("1=a", "2=b");
        lost.add(first.state.pages().getLast());

        assertEquals(List.of(2), partsOfNextSnapshot(first));
        assertEquals(List.of(), lost);
    }

    @Test
    void anotherVersionWritesAllPartsAgain() {
        first.apply("1=a", "2=b");
        first.state.pages();
        first.space.enter(2, List.of("parts"));

        assertEquals(List.of(0, 1, 2), partsOfNextSnapshot(first));
    }

    @Test
    void aCommandThatReportsNothingHasAllPartsCheckedAndNamed() throws MalformedStateException {
        first.apply("1=a", "7=100");
        first.state.pages();
        probe.unreportedPart = 7;
        first.apply("7=0");

        assertEquals("0", restored(first.state.pages()).read(7));
        assertEquals(List.of("part 7"), bugs);
    }

    @Test
    void aCheckpointOfASmallStateFindsTheForgottenOneOfTwoParts() throws MalformedStateException {
        first.apply("1=a", "7=100");
        first.state.pages();
        probe.unreportedPart = 7;
        probe.alsoReported = 1;
        first.apply("7=");

        first.state.checkSample(32);

        assertEquals("", restored(first.state.pages()).read(7));
        assertEquals(List.of("part 7"), bugs);
    }

    @Test
    void aDeclaredPartIsCheckedAlthoughItWasNeverReported() throws MalformedStateException {
        probe.declaredParts = 8;
        first.state.pages();
        probe.unreportedPart = 7;
        first.apply("7=new");

        assertEquals("new", restored(first.state.pages()).read(7));
        assertEquals(List.of("part 7"), bugs);
    }

    @Test
    void theSamplesOfALargeStateAreSmallAndReachEveryPart() {
        SortedSet<Integer> all = ContiguousSet.closedOpen(0, 1_000);
        Set<Integer> reached = new TreeSet<>();
        for (long checkpoint = 1; checkpoint <= 100; checkpoint++) {
            PartChanges changes = new PartChanges();
            changes.checkSample(checkpoint * 1_000);
            Set<Integer> sample = changes.choose(all, 150 << 20);
            assertEquals(100, sample.size());
            reached.addAll(sample);
        }
        assertEquals(all, reached);
    }

    @Test
    void noCallFollowsAFailedMigration() {
        first.apply("1=a");
        first.space.enter(2, List.of("parts"));
        probe.failingMigrations.add(0);
        assertEquals(
                Call.SET_VERSION,
                assertThrows(MachineFailure.class, () -> first.read(1)).call());
        probe.failingMigrations.clear();

        assertThrows(MachineFailure.class, () -> first.apply("1=b"));
        assertThrows(MachineFailure.class, first.state::pages);
    }

    @Test
    void aRestoreThatLosesDataIsRefused() {
        first.apply("1=a", "2=b");
        List<Page> pages = first.state.pages();
        probe.forgottenPart = 2;

        String message = assertThrows(MalformedStateException.class, () -> restored(pages))
                .toString();

        assertTrue(message.contains("other bytes for part 2"), message);
    }

    @Test
    void aConstructorThatRevivesAnEmptiedPartIsRefused() {
        probe.firstTexts = Map.of(3, "welcome");
        first.apply("3=");
        List<Page> pages = first.state.pages();

        assertThrows(MalformedStateException.class, () -> restored(pages));
    }

    @Test
    void aDirectoryThatNamesMissingPagesIsRefused() {
        first.apply("1=a", "2=b");
        List<Page> pages = first.state.pages();

        assertThrows(MalformedStateException.class, () -> restored(pages.subList(0, 2)));
        assertThrows(MalformedStateException.class, () -> restored(List.of()));
    }

    @Test
    void closingEndsAnEndlessSnapshotAndNoCallFollows() {
        probe.paddingBytes = Long.MAX_VALUE;
        assertFalse(first.begin().advance());
        Path own = requireNonNull(probe.openFolders.get(0));

        host.close();

        assertFalse(Files.exists(own));
        assertThrows(IllegalStateException.class, () -> first.read(1));
        assertEquals(List.of(0), probe.starts);
    }

    @Test
    void aParkedMachineIsClosedUntilTheNextQuery() {
        first.apply("1=a");
        first.service.park();
        List<Page> pages = first.state.pages();
        assertEquals(Map.of(), probe.openFolders);

        assertEquals("a", first.read(1));
        assertEquals(pages, first.state.pages());
    }

    @Test
    void theDatabaseOfACrashedProcessIsDeleted() throws IOException {
        Path left = Files.createDirectories(folder.resolve(MachineHost.FOLDER).resolve("1/tables"));

        first.service.open();

        assertFalse(Files.exists(left.getParent()));
    }
}
