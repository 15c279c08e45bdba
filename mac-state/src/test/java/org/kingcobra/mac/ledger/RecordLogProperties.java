package org.kingcobra.mac.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.Page;

class RecordLogProperties {
    @Property(tries = 200)
    void everyRecordIsProvedAndNoOtherIs(@ForAll @IntRange(min = 1, max = 3_000) int size, @ForAll int place) {
        RecordLog log = filled(size);
        int index = Math.floorMod(place, size);
        RecordProof proof = log.proof(index);
        assertTrue(proof.leadsTo(log.root()));
        assertEquals(index, proof.record().asReadOnlyByteBuffer().getLong());
        int other = Math.floorMod(index + RecordLog.BLOCK_RECORDS, size);
        boolean sameBlock = other / RecordLog.BLOCK_RECORDS == index / RecordLog.BLOCK_RECORDS;
        // an index in another block does not fit the block that the proof carries
        assertTrue(sameBlock || !leadsToAs(other, proof, log.root()));
    }

    private static boolean leadsToAs(int index, RecordProof proof, Digest root) {
        try {
            return new RecordProof(index, proof.count(), proof.block(), proof.path(), proof.peaks(), proof.tail())
                    .leadsTo(root);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    @Property(tries = 100)
    void whenTheRootIsTakenDoesNotMatter(
            @ForAll @IntRange(min = 0, max = 500) int first, @ForAll @IntRange(min = 0, max = 500) int more) {
        RecordLog watched = filled(first);
        watched.root();
        append(watched, first, first + more);
        assertEquals(filled(first + more).root(), watched.root());
    }

    @Property(tries = 100)
    void undoingLeavesNoTrace(
            @ForAll @IntRange(min = 0, max = 300) int kept, @ForAll @IntRange(min = 1, max = 300) int undone) {
        Journal journal = new Journal();
        RecordLog log = new RecordLog(journal);
        append(log, 0, kept);
        journal.commit();
        Digest before = log.root();
        append(log, 1_000, 1_000 + undone);
        assertNotEquals(before, log.root());
        journal.undoTo(0);
        assertEquals(before, log.root());
        append(log, kept, kept + undone);
        assertEquals(filled(kept + undone).root(), log.root());
    }

    @Property(tries = 20)
    void aSnapshotRestores(@ForAll @IntRange(min = 0, max = 6_000) int size) throws MalformedStateException {
        RecordLog log = filled(size);
        RecordLog copy = filled(100);
        copy.root();
        copy.restore(log.pages());
        assertEquals(log.root(), copy.root());
        append(log, size, size + 40);
        append(copy, size, size + 40);
        assertEquals(log.root(), copy.root());
    }

    @Example
    void pagesThatAreNoRecordsAreRefused() {
        RecordLog log = filled(0);
        ByteString whole = filled(2_048).pages().get(0).bytes();
        List<Page> gap = List.of(filled(2_016).pages().get(0), Page.of(whole));
        assertThrows(MalformedStateException.class, () -> log.restore(gap));
        assertThrows(MalformedStateException.class, () -> log.restore(List.of(Page.of(whole.substring(1)))));
    }

    @Example
    void logsOfDifferentLengthHaveDifferentRoots() {
        List<Digest> roots = new ArrayList<>();
        for (int size = 0; size < 200; size++) {
            roots.add(filled(size).root());
        }
        assertEquals(200, roots.stream().distinct().count());
    }

    /** With small pages, so that they are sealed, and unsealed by an undo. */
    @Property(tries = 100)
    void wordsOfAnyWidthSurvivePackingUndoingAndRestoring(@ForAll long seed) throws MalformedStateException {
        Random random = new Random(seed);
        Journal journal = new Journal(2_048);
        RecordLog log = new RecordLog(journal);
        List<Long> expected = new ArrayList<>();
        for (int command = 0; command < 8; command++) {
            long mask = -1L >>> random.nextInt(64) << random.nextInt(64);
            long[] words = random.longs(4L + 4L * random.nextInt(300))
                    .map(word -> (word & mask) ^ seed)
                    .toArray();
            log.appendAll(words, words.length / 4);
            if (random.nextBoolean()) {
                assertTrue(log.proof(random.nextInt(log.size())).leadsTo(log.root()));
            }
            if (random.nextBoolean()) {
                journal.undoTo(0);
            } else {
                expected.addAll(Longs.asList(words));
            }
            journal.commit();
        }
        RecordLog copy = new RecordLog(journal);
        copy.restore(log.pages());
        assertEquals(log.root(), copy.root());
        assertEquals(
                expected,
                IntStream.range(0, 4 * copy.size())
                        .mapToObj(i -> copy.word(i / 4, i % 4))
                        .toList());
    }

    @Property(tries = 500)
    void aDamagedPageIsRefusedOrIsAnotherLog(
            @ForAll @IntRange(max = 999) int place, @ForAll @IntRange(min = 1, max = 255) int flipped) {
        byte[] bytes = filled(34).pages().get(0).bytes().toByteArray();
        bytes[place % bytes.length] ^= (byte) flipped;
        RecordLog log = filled(0);
        try {
            log.restore(List.of(Page.of(ByteString.copyFrom(bytes))));
            assertNotEquals(filled(34).root(), log.root());
        } catch (MalformedStateException e) {
            assertTrue(String.valueOf(e.getMessage()).startsWith("expected "));
        }
    }

    private static RecordLog filled(int size) {
        RecordLog log = new RecordLog(new Journal());
        append(log, 0, size);
        return log;
    }

    private static void append(RecordLog log, int from, int to) {
        for (int i = from; i < to; i++) {
            log.append(i, ~i, i * 31L, 7);
        }
    }
}
