package org.kingcobra.mac.economy.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.economy.flow.GainCycles.Exchange;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph.Edge;
import org.kingcobra.mac.economy.flow.PovertyProgram.Plan;
import org.kingcobra.mac.economy.flow.PovertyProgram.Policy;

class FlowOraclesTest {
    private static final MoneyFlowGraph<String> NOTES =
            graph("mint a 10,mint b 6,a b 3,a c 4,b d 8,c d 5,d sink 12,c a 2,d b 1");
    private static final Map<String, Long> TOY = Map.of("a", 100L, "b", 60L, "c", 10L, "d", 5L);
    private static final Rational TENTH = Rational.of(1, 10);

    private static MoneyFlowGraph<String> graph(String edges) {
        MoneyFlowGraph.Builder<String> builder = MoneyFlowGraph.builder();
        lists(edges).forEach(edge -> builder.add(edge.get(0), edge.get(1), Long.parseLong(edge.get(2))));
        return builder.build();
    }

    private static List<List<String>> lists(String text) {
        return Splitter.on(',')
                .splitToStream(text)
                .map(Splitter.on(' ').omitEmptyStrings()::splitToList)
                .toList();
    }

    @Test
    void paymentsOfSeveralAssetsMakeNoGraph() {
        ClientId party = ClientId.keyless(Digest.ZERO);
        List<Payment> payments = Stream.of("coin", "EUR")
                .map(asset ->
                        new Payment(1, Instant.EPOCH, party, party, 1, Optional.empty(), Payment.Kind.SENT, asset))
                .toList();
        assertThrows(IllegalArgumentException.class, () -> MoneyFlowGraph.of(payments.iterator()));
    }

    @Test
    void theMaximumFlowIsTwelveAndTwoCutsTie() {
        MaximumFlow<String> flow = MaximumFlow.of(NOTES, "mint", "sink");
        assertEquals(12, flow.value());
        assertEquals(Set.of("mint", "a", "b"), flow.sourceSide());
        new MaximumFlow<>(
                        "mint",
                        "sink",
                        12,
                        flow.flows(),
                        ImmutableSortedSet.of("mint", "a", "b", "c", "d"),
                        List.of(new Edge<>("d", "sink", 12, 1)))
                .verify(NOTES);
        assertEquals(
                List.of("d"), VertexCut.of(NOTES, "mint", "sink").orElseThrow().parties());
    }

    @Test
    void aGreedyPathIsTakenBack() {
        assertEquals(
                2,
                MaximumFlow.of(graph("s a 1,s b 1,a b 1,a t 1,b t 1"), "s", "t").value());
    }

    @Test
    void theLargestVolumeIsExactAndMoreIsRefused() {
        String all = "s t " + Long.MAX_VALUE;
        assertEquals(Long.MAX_VALUE, MaximumFlow.of(graph(all), "s", "t").value());
        assertThrows(IllegalArgumentException.class, () -> graph(all + ",a b 1"));
    }

    @Test
    void aLongChainNeedsNoDeepStack() throws Exception {
        MoneyFlowGraph.Builder<Integer> chain = MoneyFlowGraph.builder();
        IntStream.range(0, 4_000).forEach(i -> chain.add(i, i + 1, 7));
        FutureTask<Long> task =
                new FutureTask<>(() -> MaximumFlow.of(chain.build(), 0, 4_000).value());
        new Thread(null, task, "small stack", 200_000).start();
        assertEquals(7, task.get());
    }

    @Test
    void thereAreFourStrongComponents() {
        Components<String> components = Components.of(NOTES);
        assertEquals(lists("mint,a c,b d,sink"), components.strong());
        assertEquals(lists("a c,b d"), components.cycles(NOTES));
        assertEquals(
                new Edge<>(1, 2, 8, 2),
                components.condensation(NOTES).edgesFrom(1).get(0));
    }

    @Test
    void theCoresAreThoseOfTheExample() {
        assertEquals(
                lists("a b c d mint,"),
                Stream.of(2, 3).map(HubAnalysis.of(NOTES)::core).toList());
        assertEquals(
                lists("a b c d,a b c d mint,a b c d sink,,"),
                Stream.of(new int[][] {{1, 1}, {0, 1}, {1, 0}, {0, 2}, {2, 0}})
                        .map(least ->
                                HubAnalysis.directed(NOTES, least[0], least[1]).parties())
                        .toList());
    }

    @Test
    void storageSumsToZero() {
        assertEquals(List.of(5L, 2L, -3L, 0L, -16L, 12L), Lists.transform(NOTES.parties(), NOTES::storage));
    }

    @Test
    void moneyIsStoredForLaterWindowsButNotForEarlierOnes() {
        FlowWindows<String> windows = new FlowWindows<>(10);
        windows.add(35, "a", "t", 3, 1);
        windows.add(9, "a", "t", 5, 1);
        windows.add(10, "s", "a", 9, 1);
        assertEquals(Set.of(0L, 10L, 30L), windows.graphs().keySet());
        assertEquals(8, MaximumFlow.of(windows.whole(), "s", "t").value());
        assertEquals(3, windows.maximumFlow("s", "t"));
    }

    @Test
    void thePovertyToyTakesTheMostEqualOptimum() {
        PovertyProgram<String> program = new PovertyProgram<>(TOY, Map.of(), new Policy(40, 40, 30));
        Plan<String> plan = program.solve();
        assertEquals(Rational.of(145), program.objective(TOY));
        assertEquals(Rational.of(85), program.objective(plan.balances()));
        assertEquals(
                Stream.of(140, 120, 45, 45)
                        .map(halves -> Rational.of(halves, 2))
                        .toList(),
                List.copyOf(plan.fractionalBalances().values()));
        assertEquals(List.of(70L, 60L, 23L, 22L), List.copyOf(plan.balances().values()));
        assertEquals(0.4786, LorenzCurve.of(TOY.values()).gini().toDouble(), 5e-5);
        assertEquals(0.3071, LorenzCurve.of(List.of(70L, 60L, 40L, 5L)).gini().toDouble(), 5e-5);
        assertEquals(
                0.2571, LorenzCurve.of(List.of(140L, 120L, 45L, 45L)).gini().toDouble(), 5e-5);
        assertEquals(Rational.of(15, 175), LorenzCurve.of(TOY.values()).share(2));
    }

    private static ColoredMoney.Estimate estimate(long in, long out, long tenths) {
        return new ColoredMoney.Estimate(Rational.of(in), Rational.of(out), TENTH, Rational.of(tenths, 10));
    }

    @Test
    void theEstimateKeepsItsSign() {
        Map.of(0, 4, 1, 3, 4, 0, 10, -6).forEach((collected, tenths) -> {
            assertEquals(Rational.of(tenths, 10), estimate(16, 12, collected).signed());
            assertEquals(
                    Rational.of(Math.abs(tenths), 10),
                    estimate(16, 12, collected).absolute());
            assertEquals(
                    Rational.of(Math.abs(tenths), 10),
                    estimate(16, 12, collected).fromStorage());
        });
        assertEquals(Rational.of(5, 10), estimate(12, 16, 1).absolute());
        assertEquals(Rational.of(3, 10), estimate(12, 16, 1).fromStorage());
    }

    @Test
    void theIndirectEstimateScalesWithTheUnitUnlikeGdpSquared() {
        assertEquals(Rational.of(30), ColoredMoney.indirect(Rational.of(1_000), TENTH, Rational.of(70)));
        assertEquals(Rational.of(3_000), ColoredMoney.indirect(Rational.of(100_000), TENTH, Rational.of(7_000)));
    }

    @Test
    void theAuditFindsTheInjectedAmountWhereTheEstimateIsMasked() {
        String payments = "mint a 900,a b 500,b sink 200,a tax 40,b tax 13"; // b owes 30
        ColoredMoney<String> plain = ColoredMoney.audit(graph(payments), "tax", TENTH, Set.of("mint", "sink"));
        assertEquals(Rational.of(17), plain.estimate().signed());
        assertEquals(Rational.of(17), plain.evaded());
        ColoredMoney<String> masked = ColoredMoney.audit(
                graph(payments + ",a tax 12,tax a 2,c sink 70"), "tax", TENTH, Set.of("mint", "sink"));
        assertEquals(Rational.ZERO, masked.estimate().signed());
        assertEquals(Rational.of(17), masked.evaded());
        assertEquals("b", masked.assessments().get(0).party());
    }

    @Test
    void aMissingHopIsHiddenMoney() {
        TrailAudit<String> audit = new TrailAudit<>();
        audit.give(1, 0, "a");
        audit.take(1, 0, "a", 5);
        audit.give(1, 1, "b");
        assertEquals(0, audit.gaps());
        audit.take(1, 3, "b", 5);
        audit.give(1, 4, "c");
        audit.take(1, 4, "d", 5);
        audit.take(2, 0, "a", 100);
        assertEquals(110, audit.hiddenAmount());
    }

    @Test
    void aGainBelowThePrecisionOfDoublesIsFound() {
        long large = 1L << 60;
        Exchange<String> out = new Exchange<>("a", "b", large, 3);
        assertEquals(
                List.of(),
                GainCycles.of(List.of(out, new Exchange<>("b", "a", 3, large))).cycles());
        assertEquals(
                Rational.of(large + 1, large),
                GainCycles.of(List.of(out, new Exchange<>("b", "a", 3, large + 1)))
                        .cycles()
                        .get(0)
                        .gain());
    }

    @Test
    void falseCertificatesAreRefused() {
        MaximumFlow<String> flow = MaximumFlow.of(NOTES, "mint", "sink");
        HubAnalysis<String> cores = HubAnalysis.of(NOTES);
        List<List<String>> one = List.of(NOTES.parties());
        Function<Policy, PovertyProgram<String>> toy = policy -> new PovertyProgram<>(TOY, Map.of(), policy);
        List<Executable> checks = List.of(
                () -> new MaximumFlow<>("mint", "sink", 0, Collections.nCopies(9, 0L), flow.sourceSide(), flow.cut())
                        .verify(NOTES),
                () -> new MaximumFlow<>("mint", "sink", 12, Collections.nCopies(9, 1L), flow.sourceSide(), flow.cut())
                        .verify(NOTES),
                () -> new VertexCut<>("mint", "sink", List.of("b"), lists("b d")).verify(NOTES),
                () -> new VertexCut<>("mint", "sink", List.of("a", "b"), lists("b d,a c d")).verify(NOTES),
                () -> new Components<>(one, one).verify(NOTES),
                () -> new Components<>(lists("mint,a,c,b d,sink"), one).verify(NOTES),
                () -> new HubAnalysis<>(Maps.transformValues(cores.numbers(), number -> 1), cores.peelingOrder())
                        .verify(NOTES),
                () -> new HubAnalysis<>(Maps.transformValues(cores.numbers(), number -> 2), cores.peelingOrder())
                        .verify(NOTES),
                () -> new HubAnalysis.DirectedCore<>(1, 1, List.of(), NOTES.parties()).verify(NOTES),
                () -> new HubAnalysis.DirectedCore<>(1, 1, NOTES.parties(), List.of()).verify(NOTES),
                () -> GainCycles.<String>of(List.of()).verify(List.of(new Exchange<>("a", "a", 1, 2))),
                () -> toy.apply(new Policy(40, 40, 31))
                        .verify(toy.apply(new Policy(40, 40, 30)).solve()),
                () -> toy.apply(new Policy(40, 71, 30))
                        .verify(toy.apply(new Policy(40, 40, 30)).solve()),
                () -> new ColoredMoney<String>(estimate(16, 12, 0), List.of()).verify());
        checks.forEach(check -> assertThrows(IllegalStateException.class, check, "check " + checks.indexOf(check)));
    }
}
