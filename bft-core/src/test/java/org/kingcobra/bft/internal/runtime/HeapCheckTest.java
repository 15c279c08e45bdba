package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.testing.FreeAddresses;

class HeapCheckTest {
    private static HeapCheck withHeap(long mebibytes) {
        return new HeapCheck(
                new HeapShares(mebibytes << 20, 1),
                ExecutionLimits.SEQUENTIAL.withinHeap(2L << 30, /* isOnDisk= */ true));
    }

    @Test
    void theHeapOfTheRulesHoldsWhateverTheyAdmit() {
        assertEquals(Optional.empty(), withHeap(1_900).refusal(30L << 30));
        assertEquals(Optional.empty(), withHeap(1_900).warning());
    }

    @Test
    void aSmallerHeapServesWithAWarningWhileTheStateFits() {
        assertTrue(withHeap(256).warning().isPresent());
        assertEquals(Optional.empty(), withHeap(256).refusal(2L << 30));
        assertEquals(
                Optional.of(
                        "its Java heap of 256 MiB is too small for the 3072 MiB that the services store: start Java with -Xmx2048m"),
                withHeap(256).refusal(3L << 30));
    }

    @Test
    void aReplicaDoesNotStartWithAFarSmallerHeap(@TempDir Path folder) {
        GroupConfig config = GroupConfig.create(
                folder,
                List.of(FreeAddresses.next()),
                GroupConfig.Rules.forHeap(16 * Runtime.getRuntime().maxMemory()));
        GroupStartException refused =
                assertThrows(GroupStartException.class, () -> Replicas.join(config, 0, Chronicle.MOUNT));
        assertTrue(
                String.valueOf(refused.getMessage()).contains("is too small for the group's rules"),
                refused::getMessage);
    }

    @Test
    void cachedBlocksGiveWayToTheIndex() {
        assertEquals((32L + 256) << 20, withHeap(2_048).blockCacheBytes(0));
        assertEquals(32L << 20, withHeap(2_048).blockCacheBytes(20L << 30));
        assertEquals((4L + 32) << 20, withHeap(256).blockCacheBytes(0));
    }
}
