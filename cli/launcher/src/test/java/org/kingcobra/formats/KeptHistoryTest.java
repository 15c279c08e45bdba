package org.kingcobra.formats;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.archive.history.CertifiedHistory;
import org.kingcobra.bft.internal.archive.history.HistoryReplay;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.model.Digest;

/**
 * Builds with the same {@link Release#NUMBER} run side by side, and replay each other's batches. So each of them must execute
 * a kept history with the same answers, writes, states and steps of work.
 */
class KeptHistoryTest {
    static final Path KEPT = Path.of("src", "test", "resources", "formats", "history");

    @Test
    void thisBuildReproducesTheKeptHistory(@TempDir Path temporary) throws Exception {
        boolean renews = Boolean.getBoolean("kingcobra.renew.history");
        if (renews) {
            assertTrue(RenewalRule.allows(), RenewalRule.ADVICE);
            HistorySample.record(temporary, KEPT);
        }
        List<BatchOutcome> batches = new ArrayList<>();
        List<String> lines = replay(batches);
        if (renews) {
            Files.write(KEPT.resolve("steps.txt"), lines);
        }
        assertIterableEquals(Files.readAllLines(KEPT.resolve("steps.txt")), lines, "Follow CONTRIBUTING.md");
        assertTrue(batches.stream().anyMatch(batch -> !batch.waitingOn().isEmpty()), "No batch is full.");
        String name = "kept history "
                + Digest.of(ByteString.copyFromUtf8(lines.toString())).abbreviated();
        assertTrue(
                Files.readString(Path.of("../..", "CHANGELOG.md")).contains(name),
                "Say in CHANGELOG.md why there is a " + name);
    }

    /** Collects the batches, and returns the lines of {@code steps.txt}. It throws if an answer differs. */
    static List<String> replay(List<BatchOutcome> batches) throws Exception {
        GroupConfig group = GroupConfig.load(KEPT.resolve(GroupConfig.FILE_NAME));
        HistoryReplay.Listener listener = new HistoryReplay.Listener() {
            @Override
            public void executed(BatchOutcome batch, List<HistoryReplay.Call> calls, long agreedTimeMicros) {
                batches.add(batch);
            }
        };

        CertifiedHistory history = CertifiedHistory.prove(List.of(KEPT), group, 1, HistoryReplay.TO_THE_END, listener);
        BatchExecutor end = HistoryReplay.run(history, Optional.empty(), HistorySample.mounts(group, 2), listener)
                .executor();

        List<String> lines = new ArrayList<>(Lists.transform(
                batches,
                batch -> batch.sequence() + " " + batch.steps() + " "
                        + batch.checksums().values()));
        end.state().stateRoots().forEach((service, root) -> lines.add(service + " " + root));
        return lines;
    }
}
