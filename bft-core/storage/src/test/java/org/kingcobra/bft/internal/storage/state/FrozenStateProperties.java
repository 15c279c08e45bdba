package org.kingcobra.bft.internal.storage.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;

/** Frozen states stay the same while the live state changes, is undone and is digested. */
class FrozenStateProperties {
    private static final int PAGE_BYTES = 64;

    /** A service's state of every kind of collection. */
    private static final class Contents {
        final Journal journal = new Journal(PAGE_BYTES);
        final StateSpace space = new StateSpace("space", journal);
        final ReplicatedMap<Long, String> map = space.map("map", Codec.LONG, Codec.STRING);
        final ReplicatedCell<Long> cell = space.cell("cell", Codec.LONG, 0L);

        void change(Random random) {
            int number = random.nextInt(200);
            switch (random.nextInt(3)) {
                case 0 -> map.put((long) number, "x".repeat(random.nextInt(40)));
                case 1 -> map.remove((long) number);
                default -> cell.set((long) number);
            }
        }

        FrozenState freeze() {
            FrozenState frozen = new FrozenState(1, Digest.ZERO);
            space.addTo(frozen);
            return frozen;
        }

        /** Applies each change to a new state, in which nothing was digested before. */
        Contents rebuilt() {
            Contents other = new Contents();
            new TreeMap<>(map.view()).descendingMap().forEach(other.map::put);
            other.cell.set(cell.get());
            return other;
        }
    }

    @Property(tries = 300)
    @Tag("heavy")
    void aFrozenStateStaysAndFollowsFromTheContentsAlone(@ForAll long seed) throws MalformedStateException {
        Random random = new Random(seed);
        Contents contents = new Contents();
        List<FrozenState> frozen = new ArrayList<>();
        List<StateImage> expected = new ArrayList<>();
        for (int command = 0; command < 150; command++) {
            int changes = random.nextInt(8);
            for (int i = 0; i < changes; i++) {
                contents.change(random);
            }
            if (random.nextInt(4) == 0) {
                contents.space.root(); // This asks for pages in the middle of a command.
            }
            if (random.nextInt(4) == 0) {
                contents.journal.undoTo(0);
            }
            contents.journal.commit();
            if (random.nextInt(10) == 0) {
                expected.add(contents.rebuilt().freeze().image());
                frozen.add(contents.freeze());
            }
            frozen.forEach(state -> state.digest(random.nextInt(3)));
        }
        for (int i = 0; i < frozen.size(); i++) {
            StateImage image = frozen.get(i).image();
            assertEquals(expected.get(i), image);
            for (Page page : image.pages()) {
                assertEquals(Digest.of(page.bytes()), page.digest());
            }
            Contents restored = new Contents();
            restored.space.restore(image.layout().get(0), image.pages().iterator());
            assertEquals(image, restored.freeze().image());
        }
    }

    /** Keys that were chosen to make one page grow still have different digests. */
    @Example
    void noPageOfAMapIsLargerThanItMayBeUnlessOneEntryIs() {
        ReplicatedMap<Long, String> map = new ReplicatedMap<>("test", new Journal(), Codec.LONG, Codec.STRING);
        for (long key = 0; key < 20_000; key++) {
            map.put(key << 40, "x".repeat(20));
        }
        map.put(7L, "y".repeat(100_000));
        long large = map.pages().stream()
                .filter(page -> page.bytes().size() > Journal.PAGE_BYTES / 4)
                .count();
        assertEquals(1, large);
        assertTrue(map.pages().size() < 400, () -> map.pages().size() + " pages of 800 kB");
    }
}
