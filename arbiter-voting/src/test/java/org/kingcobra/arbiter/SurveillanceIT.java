package org.kingcobra.arbiter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.arbiter.WatchedMarket.AUTHORITY;
import static org.kingcobra.arbiter.WatchedMarket.CUSTOMER;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.arbiter.surveillance.FlagCusum;
import org.kingcobra.arbiter.surveillance.MarketAuditor;
import org.kingcobra.bft.EvidenceClass;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/** From sales on a group of four to verdicts. The seed draws who overcharges, who forms a ring and who pays kickbacks. */
class SurveillanceIT {
    private static final List<Integer> ARBITERS = List.of(20, 21, 22, 23);

    @Test
    void corruptSellersAreConvictedOnStatisticsAndNobodyElse() {
        convictCorruptSellers(new FlagCusum(6));
    }

    @Test
    @Tag("nightly")
    void corruptSellersAreConvictedAtTheUsualFalseAlarmRate() {
        convictCorruptSellers(FlagCusum.USUAL);
    }

    private void convictCorruptSellers(FlagCusum test) {
        AtomicLong clock = new AtomicLong(1_000_000);
        List<Identity> replicas =
                IntStream.range(30, 34).mapToObj(WatchedMarket::identity).toList();
        Genesis genesis = new Genesis(Identities.nonce(), Lists.transform(replicas, Identity::id));
        GroupOptions options = GroupOptions.DEFAULT.withManualClock(clock::get).withGenesis(genesis.nonce(), replicas);
        try (ReplicaGroup group = Replicas.embedded(4, options, WatchedMarket.mounts(genesis))) {
            WatchedMarket market = new WatchedMarket(group::client, () -> {
                clock.addAndGet(1_000);
                group.tellTime();
            });
            ArbiterClient court = new ArbiterClient(market.client(AUTHORITY));
            ARBITERS.forEach(arbiter -> court.enrol(market.id(arbiter)).join().orThrow());
            List<ClientId> corrupt = trade(market, test, new Random(1));

            Map<ClientId, List<String>> convicted = new TreeMap<>();
            List<CaseId> cases = court.openCases(new CaseId(1)).join();
            judge(market, cases);
            for (CaseId id : cases) {
                Verdict verdict = court.verdict(id).join().orElseThrow();
                assertEquals(EvidenceClass.STATISTICAL, verdict.file().charge().evidenceClass());
                assertEquals(List.of(Sanction.Kind.REFUSAL), Lists.transform(verdict.sanctions(), Sanction::kind));
                convicted.put(
                        verdict.file().charge().accused(),
                        Lists.transform(verdict.file().exhibits(), Exhibit::kind));
                for (Exhibit exhibit : verdict.file().exhibits()) {
                    assertEquals(Finding.CORROBORATES, exhibit.finding());
                    assertTrue(
                            exhibit.content().toStringUtf8().contains("false alarms at most " + test.falseAlarmRate()));
                    System.out.println(id + ", " + exhibit.kind() + ", "
                            + exhibit.content().toStringUtf8());
                }
            }
            assertEquals(
                    Map.of(
                            corrupt.get(0),
                            List.of("parity", "peer price"),
                            corrupt.get(1),
                            List.of("gain cycle"),
                            corrupt.get(2),
                            List.of("gain cycle"),
                            corrupt.get(3),
                            List.of("flow anomaly")),
                    convicted);
        }
    }

    private static List<ClientId> trade(WatchedMarket market, FlagCusum test, Random random) {
        List<Integer> sellers = new ArrayList<>(IntStream.range(0, 12).boxed().toList());
        Collections.shuffle(sellers, random);
        market.watch(sellers.size(), test);
        IntStream.range(0, 4).forEach(i -> market.quote(sellers.get(i), i == 0 ? 180 : 110));
        Set<ClientId> accused = new TreeSet<>();
        for (int round = 0; round < 2 * test.alarmBits() && accused.size() < 4; round++) {
            market.buy(CUSTOMER, sellers.get(0));
            market.buy(sellers.get(1), sellers.get(2));
            market.buy(sellers.get(2), sellers.get(1));
            market.buy(CUSTOMER, sellers.get(3));
            market.pay(sellers.get(3), CUSTOMER, 50);
            sellers.stream().skip(4).forEach(seller -> market.tradeHonestly(seller, random));
            market.audit().stream().filter(MarketAuditor.Signal::alarm).forEach(alarm -> accused.add(alarm.member()));
        }
        return sellers.stream().limit(4).map(market::id).toList();
    }

    private static void judge(WatchedMarket market, List<CaseId> cases) {
        for (int stage = 0; stage < 4; stage++) {
            for (int arbiter : ARBITERS) {
                ArbiterProgram program = new ArbiterProgram(
                        market.id(arbiter), market.id(arbiter).key(), ArbiterProgram.Strategy.HONEST);
                cases.stream()
                        .map(id -> new ArbiterClient(market.client(arbiter)).step(program, id))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        }
    }
}
