package org.kingcobra.advice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.advice.ReportingTree.DEFAULT_MARGIN_MILLIONTHS;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReportingTreeTest {
    @Test
    void eachParentHasEightChildren() {
        assertEquals(
                List.of(ReportingTree.NO_PARENT, 0, 0, 1, 1, 2),
                IntStream.of(0, 1, 8, 9, 16, 17).mapToObj(ReportingTree::parent).toList());
    }

    @Test
    void aMemberRisesOnlyIfItIsBetterByMoreThanTheMargin() {
        assertEquals(List.of(5, 15), ReportingTree.reorganized(List.of(5, 15), qos -> qos, qos -> false, 10));
        assertEquals(List.of(16, 5), ReportingTree.reorganized(List.of(5, 16), qos -> qos, qos -> false, 10));
    }

    @Test
    void noMemberBeatsAnEarlierOneByMoreThanTheMarginAndSuspendedMembersComeLast() {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int[] qos = random.ints(seed % 40, 0, 11)
                    .map(tenths -> tenths * 100_000)
                    .toArray();
            int[] lot = random.ints(qos.length, 0, 5).toArray();
            int margin = random.nextInt(4) * 100_000;
            List<Integer> tree = ReportingTree.reorganized(members(qos.length), m -> qos[m], m -> lot[m] == 0, margin);
            assertEquals(members(qos.length), tree.stream().sorted().toList(), "seed " + seed);
            for (int position = 0; position < tree.size(); position++) {
                int upper = tree.get(position);
                for (int lower : tree.subList(position, tree.size())) {
                    boolean isSamePart = (lot[upper] == 0) == (lot[lower] == 0);
                    assertTrue(isSamePart ? qos[lower] - qos[upper] <= margin : lot[lower] == 0, "seed " + seed);
                }
            }
            assertEquals(tree, ReportingTree.reorganized(tree, m -> qos[m], m -> lot[m] == 0, margin), "seed " + seed);
        }
    }

    @Test
    void withoutAMarginTheParentsTotalQosIsTheBruteForceMaximum() {
        for (int seed = 0; seed < 100; seed++) {
            int[] qos =
                    new SplittableRandom(seed).ints(18 + seed % 8, 0, 1_000_000).toArray();
            int[] children = new int[3];
            IntStream.range(1, qos.length).forEach(position -> children[ReportingTree.parent(position)]++);
            long best = 0;
            for (int a = 0; a < qos.length; a++) {
                for (int b = 0; b < qos.length; b++) {
                    for (int c = 0; c < qos.length; c++) {
                        if (a != b && b != c && a != c) {
                            best = Math.max(best, children[0] * qos[a] + children[1] * qos[b] + children[2] * qos[c]);
                        }
                    }
                }
            }
            List<Integer> tree = ReportingTree.reorganized(members(qos.length), m -> qos[m], m -> false, 0);
            long total = IntStream.range(1, qos.length)
                    .mapToLong(position -> qos[tree.get(ReportingTree.parent(position))])
                    .sum();
            assertEquals(best, total, "seed " + seed);
        }
    }

    @Test
    void theMarginKeepsMostParentsFromDayToDay() {
        assertTrue(shareWithANewParent(DEFAULT_MARGIN_MILLIONTHS) < 0.1);
        assertTrue(shareWithANewParent(0) > 0.8);
    }

    /** 257 members fail at their own rates of up to a half, and serve 20 requests a day. The first 20 days do not count. */
    private static double shareWithANewParent(int margin) {
        SplittableRandom random = new SplittableRandom(1);
        double[] failureRate = random.doubles(257, 0, 0.5).toArray();
        int[] qos = new int[failureRate.length];
        Arrays.fill(qos, Qos.INITIAL_MILLIONTHS);
        List<Integer> tree = members(qos.length);
        long changes = 0;
        for (int day = -20; day < 40; day++) {
            for (int request = 0; request < 20 * qos.length; request++) {
                int member = request % qos.length;
                qos[member] = random.nextDouble() < failureRate[member]
                        ? Qos.afterFailure(qos[member])
                        : Qos.afterReply(qos[member], random.nextInt(500), 1_000);
            }
            int[] before = parents(tree);
            tree = ReportingTree.reorganized(tree, m -> qos[m], m -> false, margin);
            int[] after = parents(tree);
            changes += day < 0
                    ? 0
                    : members(qos.length).stream()
                            .filter(m -> before[m] != after[m])
                            .count();
        }
        return changes / (40.0 * qos.length);
    }

    private static int[] parents(List<Integer> tree) {
        int[] parents = new int[tree.size()];
        for (int position = 0; position < tree.size(); position++) {
            parents[tree.get(position)] = position == 0 ? -1 : tree.get(ReportingTree.parent(position));
        }
        return parents;
    }

    private static List<Integer> members(int count) {
        return IntStream.range(0, count).boxed().toList();
    }
}
