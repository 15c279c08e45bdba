package org.kingcobra.bft.status;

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
import org.kingcobra.bft.model.GroupSize;

/**
 * Voters that report different results of the same batches. Their reports are testimony, and convict nobody.
 *
 * @param batch the first one after which they differ
 * @param isExact whether they agree on the batch before it. Otherwise the cause may be earlier
 * @param isOfStates whether only their states differ, which shows at a checkpoint
 * @param sides the ids of the voters that agree with each other, the largest side first
 */
public record Split(long batch, boolean isExact, boolean isOfStates, List<List<Integer>> sides, Cause cause) {
    /** What the sizes of the sides show. */
    public enum Cause {
        /** More than f voters contradict each side. So correct replicas differ, and no party is to blame. */
        SERVICE,
        /** A quorum agrees. */
        MINORITY,
        /** Too few voters have reported that batch. */
        UNKNOWN
    }

    /** The page to which every message about a split points. */
    public static final String PAGE = "docs/how-to/handle-an-incident.md";

    /**
     * The first eight bytes of some of a replica's digests, by batch.
     *
     * @param heads its chain heads before it saw a peer differ; empty while none does
     * @param states its states at its latest checkpoints
     */
    public record Trace(Map<Long, Long> heads, Map<Long, Long> states) {
        /** The trace of a replica without a checkpoint or a difference. */
        public static final Trace NONE = new Trace(ImmutableMap.of(), ImmutableMap.of());
    }

    /** A faulty replica can claim an earlier difference, so one that the service must have caused comes first. */
    static Optional<Split> among(Map<Integer, GroupStatus.SelfReport> voters, GroupSize size) {
        Table<Long, Integer, Long> heads = TreeBasedTable.create();
        Table<Long, Integer, Long> states = TreeBasedTable.create();
        voters.forEach((id, report) -> {
            heads.column(id).putAll(report.trace().heads());
            heads.put(report.sequence(), id, report.chainHead().prefix());
            states.column(id).putAll(report.trace().states());
        });
        List<Split> all = Stream.concat(
                        in(heads, /* isOfStates= */ false, size), in(states, /* isOfStates= */ true, size))
                .toList();
        return all.stream()
                .filter(Split::isOfTheService)
                .findFirst()
                .or(() -> all.stream().findFirst());
    }

    private static Stream<Split> in(Table<Long, Integer, Long> digests, boolean isOfStates, GroupSize size) {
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
                            causeOf(sides.getFirst().size(), digests.row(batch).size(), size)));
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

    private static Cause causeOf(int largestSide, int reports, GroupSize size) {
        return reports - largestSide > size.f()
                ? Cause.SERVICE
                : largestSide >= size.quorum() ? Cause.MINORITY : Cause.UNKNOWN;
    }

    /** Whether the convictions that each side records mean nothing. */
    public boolean isOfTheService() {
        return cause == Cause.SERVICE;
    }

    /** The split and the next step, in a few sentences. */
    public String describe() {
        return (isOfStates ? "The states" : "The results") + " differ from batch " + batch
                + (isExact ? " on" : " on, or from an earlier one") + ". The replicas that agree are "
                + Joiner.on(" against ").join(sides) + ". "
                + switch (cause) {
                    case SERVICE -> "That is too many for faulty replicas, so a service is to blame, and no party.";
                    case MINORITY ->
                        "The minority runs a different release, has a service that depends on its host,"
                                + " or was tampered with.";
                    case UNKNOWN -> "Too few replicas have reported to determine the cause.";
                }
                + " Follow " + PAGE + ".";
    }
}
