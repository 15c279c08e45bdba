package org.kingcobra.mac.internal.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Ints;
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
import org.kingcobra.bft.state.MerkleLog;
import org.kingcobra.bft.state.Page;
import org.kingcobra.mac.internal.format.PackedBlock;
import org.kingcobra.mac.ledger.RecordProof;

class RecordLogProperties {
    @Property(tries = 200)
    void everyRecordIsProvedAndNoOtherIs(@ForAll @IntRange(min = 1, max = 3_000) int size, @ForAll int place) {
        RecordLog log = filled(size);
        int index = Math.floorMod(place, size);
        RecordProof proof = log.proof(index);
        assertTrue(proof.leadsTo(log.root()));
        assertEquals(index, proof.record().asReadOnlyByteBuffer().getInt());
        int other = Math.floorMod(index + PackedBlock.BLOCK_RECORDS, size);
        boolean sameBlock = other / PackedBlock.BLOCK_RECORDS == index / PackedBlock.BLOCK_RECORDS;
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
    void computingTheRootEarlyDoesNotChangeIt(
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
        RecordLog log = empty(journal);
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
        List<Page> good = filled(2_050).pages();
        List<Page> gap = List.of(good.get(0), filled(2_016).pages().get(1), good.get(1), good.get(2));
        List<Page> cut = List.of(good.get(0), Page.of(good.get(1).bytes().substring(1)), good.get(2));
        assertThrows(MalformedStateException.class, () -> log.restore(gap));
        assertThrows(MalformedStateException.class, () -> log.restore(cut));
    }

    @Example
    void logsOfDifferentLengthHaveDifferentRoots() {
        List<Digest> roots = new ArrayList<>();
        for (int size = 0; size < 200; size++) {
            roots.add(filled(size).root());
        }
        assertEquals(200, roots.stream().distinct().count());
    }

    @Property(tries = 100)
    void aColumnOfOneElementIsThatValueInEveryRecord(
            @ForAll @IntRange(min = 0, max = 70) int before, @ForAll @IntRange(min = 2, max = 130) int count) {
        RecordLog log = filled(before);
        int[] numbers = IntStream.range(before, before + count).toArray();
        int[] inverted = IntStream.of(numbers).map(i -> ~i).toArray();
        int[] multiples = IntStream.of(numbers).map(i -> i * 31).toArray();

        log.appendAll(new int[][] {numbers, inverted, multiples, {7}}, count);

        assertEquals(filled(before + count).root(), log.root());
    }

    /** With small pages, so that tiles are in tile files, and reopened by an undo. */
    @Property(tries = 100)
    void wordsOfAnyWidthSurvivePackingUndoingAndRestoring(@ForAll long seed) throws MalformedStateException {
        Random random = new Random(seed);
        Journal journal = new Journal(2_048);
        RecordLog log = empty(journal);
        List<Integer> expected = new ArrayList<>();
        for (int command = 0; command < 8; command++) {
            int mask = -1 >>> random.nextInt(32) << random.nextInt(32);
            int count = 1 + random.nextInt(300);
            int[] words = random.ints(4L * count)
                    .map(word -> (word & mask) ^ (int) seed)
                    .toArray();
            int[][] columns = new int[4][count];
            for (int i = 0; i < words.length; i++) {
                columns[i % 4][i / 4] = words[i];
            }
            log.appendAll(columns, count);
            if (random.nextBoolean()) {
                assertTrue(log.proof(random.nextLong(log.size())).leadsTo(log.root()));
            }
            if (random.nextBoolean()) {
                journal.undoTo(0);
            } else {
                expected.addAll(Ints.asList(words));
            }
            journal.commit();
        }
        RecordLog copy = empty(journal);
        copy.restore(log.pages());
        assertEquals(log.root(), copy.root());
        assertEquals(
                expected,
                IntStream.range(0, 4 * (int) copy.size())
                        .mapToObj(i -> copy.field(i / 4, i % 4))
                        .toList());
    }

    @Property(tries = 500)
    void aDamagedPageIsRefusedOrIsAnotherLog(
            @ForAll @IntRange(max = 999) int place, @ForAll @IntRange(min = 1, max = 255) int flipped) {
        List<Page> pages = new ArrayList<>(filled(34).pages());
        byte[] bytes = pages.get(place % 3).bytes().toByteArray();
        bytes[place % bytes.length] ^= (byte) flipped;
        RecordLog log = filled(0);
        try {
            pages.set(place % 3, Page.of(ByteString.copyFrom(bytes)));
            log.restore(pages);
            assertNotEquals(filled(34).root(), log.root());
        } catch (MalformedStateException e) {
            assertTrue(String.valueOf(e.getMessage()).startsWith("expected "));
        }
    }

    private static RecordLog filled(int size) {
        RecordLog log = empty(new Journal());
        append(log, 0, size);
        return log;
    }

    private static void append(RecordLog log, int from, int to) {
        for (int i = from; i < to; i++) {
            log.append(i, ~i, i * 31, 7);
        }
    }

    private static RecordLog empty(Journal journal) {
        return new RecordLog(journal, MerkleLog.withTileFiles(journal), 4);
    }
}
