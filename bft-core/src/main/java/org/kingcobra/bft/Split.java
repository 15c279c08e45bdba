package org.kingcobra.bft;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.model.Digest;

/**
 * Voters that report different results of the same batches. Their reports are testimony, and convict nobody.
 *
 * @param batch the first one after which they differ
 * @param isExact whether they agree on the batch before it. Otherwise the cause may be earlier
 * @param isOfStates whether only their states differ, which shows at a checkpoint
 * @param sides the ids of the voters that agree with each other, the largest side first
 * @param isOfTheService whether more than f voters contradict each side. Then correct replicas differ, and no party is to blame
 */
public record Split(
        long batch, boolean isExact, boolean isOfStates, List<List<Integer>> sides, boolean isOfTheService) {
    /** The page to which every message about a split points. */
    public static final String PAGE = "docs/how-to/repair-a-split.md";

    /**
     * The first eight bytes of some of a replica's digests, by batch.
     *
     * @param heads its chain heads before it saw a peer differ; empty while none does
     * @param states its states at its latest checkpoints
     */
    public record Trace(Map<Long, Long> heads, Map<Long, Long> states) {
        /** The trace of a replica without a checkpoint or a difference. */
        public static final Trace NONE = new Trace(ImmutableMap.of(), ImmutableMap.of());

        /** The part of a digest that a trace holds. */
        public static long prefixOf(Digest digest) {
            return digest.bytes().asReadOnlyByteBuffer().getLong();
        }
    }

    /** A faulty replica can claim an earlier difference, so one that the service must have caused comes first. */
    static Optional<Split> among(Map<Integer, GroupStatus.SelfReport> voters, int f) {
        Table<Long, Integer, Long> heads = TreeBasedTable.create();
        Table<Long, Integer, Long> states = TreeBasedTable.create();
        voters.forEach((id, report) -> {
            heads.column(id).putAll(report.trace().heads());
            heads.put(report.sequence(), id, Trace.prefixOf(report.chainHead()));
            states.column(id).putAll(report.trace().states());
        });
        List<Split> all = Stream.concat(in(heads, /* isOfStates= */ false, f), in(states, /* isOfStates= */ true, f))
                .toList();
        return all.stream()
                .filter(Split::isOfTheService)
                .findFirst()
                .or(() -> all.stream().findFirst());
    }

    private static Stream<Split> in(Table<Long, Integer, Long> digests, boolean isOfStates, int f) {
        return digests.rowKeySet().stream().filter(batch -> batch > 0).flatMap(batch -> {
            List<List<Integer>> sides = sidesOf(digests.row(batch));
            boolean isExact = sidesOf(digests.row(batch - 1)).stream()
                    .anyMatch(before -> sides.stream()
                                    .filter(side -> !Collections.disjoint(side, before))
                                    .count()
                            > 1);
            return sides.size() < 2
                    ? Stream.empty()
                    : Stream.of(new Split(
                            batch,
                            isExact,
                            isOfStates,
                            sides,
                            digests.row(batch).size() - sides.get(0).size() > f));
        });
    }

    private static List<List<Integer>> sidesOf(Map<Integer, Long> digests) {
        return digests.values().stream()
                .distinct()
                .map(digest ->
                        List.copyOf(Maps.filterValues(digests, digest::equals).keySet()))
                .sorted(Comparator.comparingInt(side -> -side.size()))
                .toList();
    }

    /** The split and the next step, in a few sentences. */
    public String describe() {
        return (isOfStates ? "The states" : "The results") + " differ from batch " + batch
                + (isExact ? " on" : " on, or from an earlier one") + ". The replicas that agree are "
                + Joiner.on(" against ").join(sides) + ". "
                + (isOfTheService
                        ? "That is too many for faulty replicas, so a service is to blame, and no party."
                        : "The minority has another release, a service that depends on its host, or was tampered with.")
                + " Follow " + PAGE + ".";
    }
}
