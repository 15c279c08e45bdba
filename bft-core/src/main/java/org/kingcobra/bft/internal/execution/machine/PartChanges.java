package org.kingcobra.bft.internal.execution.machine;

import com.google.common.hash.Hashing;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Chooses the parts that one snapshot of a database writes: those that the machine has reported, and others as a check.
 *
 * <p>A checked part enters the checkpoint with its present bytes. So the choice depends only on values that all replicas share.
 */
final class PartChanges {
    /** A sample has about this size. It equals the log between two checkpoints, so it at most doubles their work. */
    private static final long SAMPLE_BYTES = 16 << 20;

    /** Even an empty part costs a lookup. */
    private static final int PART_BYTES_MIN = 256;

    private final SortedSet<Integer> reported = new TreeSet<>();
    private boolean areAllReported;
    private boolean checksAll;
    private OptionalLong sampledAt = OptionalLong.empty();

    void report(int part) {
        reported.add(part);
    }

    void reportAll() {
        report(0);
        areAllReported = true;
    }

    void checkAll() {
        checksAll = true;
    }

    /** Checks a sample that depends on the checkpoint's batch. It is all of a small state. */
    void checkSample(long sequence) {
        sampledAt = OptionalLong.of(sequence);
    }

    /** Takes over the work of a snapshot that has failed. */
    void add(PartChanges others) {
        reported.addAll(others.reported);
        areAllReported |= others.areAllReported;
        checksAll |= others.checksAll;
    }

    SortedSet<Integer> reported() {
        return reported;
    }

    boolean isReported(int part) {
        return areAllReported || reported.contains(part);
    }

    /** Whether the snapshot may write more than the {@link #reported} parts. */
    boolean needsAllNumbers() {
        return areAllReported || checksAll || sampledAt.isPresent();
    }

    /** The parts to write, for a state of these parts and this size. */
    SortedSet<Integer> choose(Set<Integer> all, long stateBytes) {
        NavigableSet<Integer> chosen = new TreeSet<>(reported);
        if (areAllReported || checksAll) {
            chosen.addAll(all);
        } else if (sampledAt.isPresent()) {
            long samples = 1 + (stateBytes + (long) PART_BYTES_MIN * all.size()) / SAMPLE_BYTES;
            // Checkpoints often lie at equal distances, so the sequence itself might never reach some samples.
            long offset =
                    Hashing.murmur3_32_fixed().hashLong(sampledAt.getAsLong()).asInt();
            all.stream().filter(part -> (part + offset) % samples == 0).forEach(chosen::add);
        }
        return chosen;
    }
}
