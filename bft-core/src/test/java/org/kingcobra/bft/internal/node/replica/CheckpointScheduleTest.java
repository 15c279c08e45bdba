package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.storage.state.Journal;

/** The rule with the settings that ship, and K = 16. */
class CheckpointScheduleTest {
    private static final OrderSettings SETTINGS = OrderSettings.DEFAULT.withWindow(8, 16);
    private static final int MEBIBYTE_PAGES = (1 << 20) / Journal.PAGE_BYTES;

    /** The first three checkpoints after the one at 160, of a state that keeps its size. */
    private static List<Long> checkpoints(int pages, int batchBytes, long changedAt) {
        CheckpointSchedule schedule = new CheckpointSchedule(SETTINGS, Journal.PAGE_BYTES);
        schedule.restored(160, pages);
        List<Long> taken = new ArrayList<>();
        for (long sequence = 161; taken.size() < 3 && sequence < 100_000; sequence++) {
            schedule.logged(batchBytes);
            if (schedule.isDue(sequence, () -> changedAt)) {
                schedule.taken(sequence, pages);
                taken.add(sequence - 160);
            }
        }
        return taken;
    }

    @Test
    void aCheckpointIsDueWhenTheLogHasGrownByHalfOfTheState() {
        assertEquals(List.of(256L, 512L, 768L), checkpoints(MEBIBYTE_PAGES, 0, 0));
        assertEquals(List.of(1_024L, 2_048L, 3_072L), checkpoints(8 * MEBIBYTE_PAGES, 2_048, 0));
    }

    @Test
    void noStateDefersACheckpointBeyond8192Batches() {
        assertEquals(List.of(8_192L, 16_384L, 24_576L), checkpoints(Integer.MAX_VALUE, 0, 0));
    }

    @Test
    void fullBatchesGetACheckpointAtEveryMultipleOfK() {
        assertEquals(List.of(16L, 32L, 48L), checkpoints(Integer.MAX_VALUE, SETTINGS.batchBytesMax(), 0));
    }

    @Test
    void aCheckpointWithoutPagesIsTriedAgainAtTheNextMultipleOfK() {
        assertEquals(List.of(16L, 32L, 48L), checkpoints(0, 0, 0));
    }

    @Test
    void theTwoCheckpointsAfterANewConfigurationOrVersionAreNotDeferred() {
        assertEquals(List.of(16L, 32L, 288L), checkpoints(MEBIBYTE_PAGES, 0, 161));
        assertEquals(List.of(16L, 32L, 288L), checkpoints(MEBIBYTE_PAGES, 0, 176));
    }
}
