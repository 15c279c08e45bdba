package org.kingcobra.arbiter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.arbiter.WatchedMarket.AUTHORITY;
import static org.kingcobra.arbiter.WatchedMarket.CUSTOMER;
import static org.kingcobra.arbiter.WatchedMarket.TYPE;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.arbiter.surveillance.FlagCusum;
import org.kingcobra.arbiter.surveillance.Indicator;
import org.kingcobra.arbiter.surveillance.MarketAuditor;
import org.kingcobra.arbiter.surveillance.MarketAuditor.Signal;
import org.kingcobra.arbiter.surveillance.Sector;
import org.kingcobra.arbiter.surveillance.SurveillanceService;
import org.kingcobra.arbiter.surveillance.SurveillanceStatus;
import org.kingcobra.arbiter.surveillance.wire.AuditFindings;
import org.kingcobra.arbiter.surveillance.wire.MemberCycle;
import org.kingcobra.arbiter.surveillance.wire.MemberFlow;
import org.kingcobra.arbiter.surveillance.wire.SurveillanceCommand;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.Rational;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.Spend;

/** Member 0 is honest, and the others try to frame them. */
class SurveillanceTest {
    private final ServiceHarness replica = ServiceHarness.with(WatchedMarket.mounts(ServiceHarness.genesis()));
    private final AtomicLong clock = new AtomicLong(1_000_000);
    private final WatchedMarket market = new WatchedMarket(
            new InThreadClient.Wire(replica)::client, () -> replica.advanceTo(clock.addAndGet(1_000)));
    private final Sector sector = market.watch(6, FlagCusum.USUAL);

    @AfterEach
    void theStateRestoresAndNoServiceThrew() {
        assertEquals(List.of(), replica.failures());
        assertEquals(replica.stateRoots(), replica.restoredCopy().stateRoots());
    }

    private void assertFlags(Indicator... expected) {
        assertEquals(
                List.of(expected),
                market.audit().stream()
                        .filter(signal -> signal.member().equals(market.id(0)))
                        .map(Signal::indicator)
                        .toList());
    }

    @Test
    void neitherStrangersNorAMinorityOfPeersCanLowerTheMedian() {
        market.quote(0, 125);
        IntStream.of(1, 2, 50, 51, 52, 53, 54).forEach(attacker -> market.quote(attacker, 1));
        market.quote(3, 100);
        assertFlags();
        market.quote(4, 100);
        market.quote(5, 100);
        assertFlags();
        market.quote(0, 126);
        assertFlags(Indicator.PEER_PRICE);
    }

    @Test
    void aBuyerCannotTurnOneHighQuoteIntoManyFlags() {
        market.quote(0, 150);
        List<Runnable> replies =
                Stream.generate(() -> market.order(CUSTOMER, 0)).limit(4).toList();
        replies.get(0).run();
        replies.get(1).run();
        assertFlags(Indicator.PARITY);
        replies.get(2).run();
        assertFlags(Indicator.PARITY); // a late reply does not hide a quote that still stands
        market.quote(0, 100);
        replies.get(3).run();
        assertFlags();
    }

    @Test
    void aRingCannotEncloseAMemberWhoDoesNotOverpayInThatRound() {
        market.quote(0, 110);
        market.quote(1, 100);
        market.buy(1, 0);
        market.buy(0, 1);
        assertFlags();
        market.quote(1, 110);
        market.buy(1, 0);
        market.buy(0, 1);
        Runnable delayed = market.order(0, 1);
        assertFlags(Indicator.GAIN_CYCLE);
        delayed.run();
        market.buy(1, 0);
        assertFlags();
    }

    @Test
    void cyclesThatShareAPurchaseFlagAllTheirMembers() {
        IntStream.range(0, 6).forEach(member -> market.quote(member, 110));
        market.buy(0, 1);
        for (int member = 2; member < 5; member++) {
            market.buy(1, member);
            market.buy(member, 0);
        }
        market.buy(1, 5);
        assertEquals(
                IntStream.range(0, 5).mapToObj(market::id).toList(),
                market.audit().stream()
                        .filter(signal -> signal.indicator() == Indicator.GAIN_CYCLE)
                        .map(Signal::member)
                        .toList());
    }

    @Test
    void keepingAGiftOrReturningItLaterIsNoAnomaly() {
        everybodySells();
        market.pay(0, CUSTOMER, 60);
        assertFlags(Indicator.FLOW_ANOMALY);
        everybodySells();
        market.pay(CUSTOMER, 0, 80);
        assertFlags();
        everybodySells();
        market.pay(0, CUSTOMER, 80);
        assertFlags();
        everybodySells();
        market.pay(0, 50, 80); // wages are no round trip
        assertFlags();
    }

    @Test
    void newTermsDoNotJudgeEarlierPayments() {
        everybodySells();
        market.pay(0, CUSTOMER, 60);
        market.auditor.watch(sector);

        assertFlags();
    }

    @Test
    void circulatingHugeCoinsDoesNotStopTheAudit() {
        long first = new MacClient(market.client(AUTHORITY))
                .mint(WatchedMarket.HUGE_VALUE, 4_000, market.id(1))
                .join()
                .orThrow()
                .serial();
        for (int hop = 0; hop < 17; hop++) { // Their sum exceeds a long.
            List<Spend> spends = new ArrayList<>();
            for (long coin = first; coin < first + 4_000; coin++) {
                spends.add(new Spend(new CoinId(coin), hop, market.id(2 - hop % 2)));
            }
            market.client(1 + hop % 2)
                    .execute(Ledger.TAG, LedgerCommands.transfer(spends))
                    .orThrow();
        }

        assertFlags();
    }

    private void everybodySells() {
        for (int seller = 0; seller < 5; seller++) {
            market.quote(seller, 100);
            market.buy(CUSTOMER, seller);
        }
    }

    private static void assertRefused(SurveillanceStatus status, Runnable command) {
        assertEquals(
                status.name(),
                assertThrows(Reply.CommandFailedException.class, command::run)
                        .reply()
                        .statusName());
    }

    @Test
    void inventedRepeatedAndForeignEvidenceIsRefused() {
        assertRefused(
                SurveillanceStatus.ONLY_THE_AUTHORITY_AUDITS, () -> new MarketAuditor(market.client(1)).audit(TYPE));
        AuditFindings.Builder findings = AuditFindings.newBuilder()
                .setType(1)
                .setRound(1)
                .addAllFlows(Collections.nCopies(6, MemberFlow.getDefaultInstance()))
                .addCycles(MemberCycle.newBuilder().addMembers(0).addMembers(1));
        Runnable submit = () -> market.client(AUTHORITY)
                .execute(
                        SurveillanceService.TAG,
                        SurveillanceCommand.newBuilder()
                                .setAudit(findings)
                                .build()
                                .toByteString())
                .orThrow();
        assertRefused(SurveillanceStatus.CYCLE_IS_NOT_ON_RECORD, submit);
        findings.clearCycles();
        submit.run();
        assertRefused(SurveillanceStatus.AUDIT_IS_STALE, submit);
        market.market(AUTHORITY).deleteType(TYPE).join().orThrow();
        market.market(1).defineType(TYPE, "dearer-service").join().orThrow();
        assertRefused(SurveillanceStatus.TYPE_IS_NOT_THE_AUTHORITYS, market::audit);
        assertRefused(SurveillanceStatus.TYPE_IS_NOT_THE_AUTHORITYS, () -> market.auditor.watch(sector));
        market.auditor.unwatch(TYPE);
        assertRefused(SurveillanceStatus.SECTOR_UNKNOWN, market::audit);
    }

    @Test
    void anHonestBaselineHasFlagsButNoAlarm() {
        tradeHonestly(4);
    }

    @Test
    @Tag("nightly")
    void aLongHonestBaselineHasNoAlarm() {
        tradeHonestly(100);
    }

    private void tradeHonestly(int rounds) {
        Random random = new Random(1);
        List<Signal> flags = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            IntStream.range(0, 6).forEach(seller -> market.tradeHonestly(seller, random));
            flags.addAll(market.audit());
        }
        long alarms = flags.stream().filter(Signal::alarm).count();
        System.out.println("honest baseline: " + 6 * rounds + " seller-rounds, " + flags.size() + " flags, " + alarms
                + " false alarms");
        assertFalse(flags.isEmpty());
        assertEquals(0, alarms);
        assertEquals(List.of(), replica.service(ArbiterService.class).verdicts());
    }

    @Test
    void falseAlarmsStayBelowTheStatedRateAtTheEdgeOfHonesty() {
        for (int bits : new int[] {4, 8, 12, 24}) {
            FlagCusum test = new FlagCusum(bits);
            long honest = alarmsInAMillionRounds(test, 7);
            long corrupt = alarmsInAMillionRounds(test, 2);
            System.out.println(
                    bits + " bits: " + honest + " false alarms in a million rounds; flagged half the time, found in "
                            + 1_000_000 / corrupt + " rounds");
            assertTrue(Rational.of(honest, 1_000_000).compareTo(test.falseAlarmRate()) <= 0);
            assertTrue(corrupt * 2 * bits > 1_000_000);
        }
    }

    private static long alarmsInAMillionRounds(FlagCusum test, int roundsPerFlag) {
        Random random = new Random(1);
        long alarms = 0;
        for (int round = 0, score = 0; round < 1_000_000; round++) {
            score = test.next(score, random.nextInt(roundsPerFlag) == 0);
            alarms += test.isAlarm(score) ? 1 : 0;
        }
        return alarms;
    }

    @Test
    void anAuditFitsItsBudgetWhenEveryMemberRaisesAnAlarm() {
        auditAlarmedMembers(4);
    }

    @Test
    @Tag("nightly")
    void anAuditOfTheLargestSectorFitsItsBudget() {
        auditAlarmedMembers(Sector.MEMBERS_MAX);
    }

    private void auditAlarmedMembers(int members) {
        IntStream.range(70, 74)
                .forEach(arbiter -> new ArbiterClient(market.client(AUTHORITY))
                        .enrol(market.id(arbiter))
                        .join()
                        .orThrow());
        market.watch(members, new FlagCusum(4));
        IntStream.range(0, members).forEach(member -> market.quote(member, 200));
        for (int round = 0; round < 2; round++) {
            IntStream.range(0, members).forEach(member -> market.buy(member, (member + 1) % members));
            assertEquals(2 * members, market.audit().size());
        }
        assertEquals(members, replica.service(ArbiterService.class).openCases().size());
    }
}
