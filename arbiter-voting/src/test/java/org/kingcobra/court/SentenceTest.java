package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.CourtFixture.GOOD;
import static org.kingcobra.court.CourtFixture.GOODS;
import static org.kingcobra.court.CourtFixture.POOR;
import static org.kingcobra.court.CourtFixture.PRICE;
import static org.kingcobra.court.CourtFixture.assertRefused;
import static org.kingcobra.court.CourtFixture.key;
import static org.kingcobra.court.CourtFixture.withRoll;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Standing;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.CourtCommands.Cite;
import org.kingcobra.court.CourtCommands.Dismiss;
import org.kingcobra.court.CourtCommands.Enroll;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.Leave;
import org.kingcobra.court.CourtCommands.Lift;
import org.kingcobra.court.CourtCommands.Lifted;
import org.kingcobra.court.CourtCommands.ListLifts;
import org.kingcobra.court.CourtCommands.LookUpTree;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.court.CourtFixture.Trader;
import org.kingcobra.court.client.CourtReader;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.ReadingLimits;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.Reading;
import org.kingcobra.fusion.service.SignedReading;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.DoubleSpend;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.exchange.ExchangeRequests.PlaceOrder;
import org.kingcobra.mac.exchange.ExchangeStatus;
import org.kingcobra.mac.exchange.LimitOrder;
import org.kingcobra.mac.exchange.LimitOrder.Side;
import org.kingcobra.mac.exchange.StockExchange;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.RequestId;

/** Bonds, proofs, and the sentences that every service honors. */
class SentenceTest {
    private static final Duration MONTH = Duration.ofDays(30);

    /** Raises an alarm against a key, with a suspension of this length. */
    record Watch(ClientId key, Duration suspension) implements Command<Done> {}

    /** Proves that a key has caused the client a damage. */
    record Charge(ClientId key, long damage) implements Command<Done> {}

    private static final class Park {
        Park(Definition service) {
            service.action(
                    Charge.class,
                    (charge, call) -> Offense.named("vandalism")
                            .prove(
                                    call,
                                    charge.key,
                                    "bench " + call.nextId(),
                                    ByteString.EMPTY,
                                    new Offense.Damage(call.client(), charge.damage)));
            service.action(
                    Watch.class,
                    (watch, call) -> IntStream.range(0, 6)
                            .forEach(seen -> Offense.named("littering")
                                    .withSuspension(watch.suspension)
                                    .observe(call, watch.key, /* isBad= */ true)));
        }
    }

    private final CourtFixture court = withRoll(5, 0, StockExchange.mount(key("authority")), Services.mount(Park::new));
    private final Trader eve = court.seller("eve", 0);
    private final Trader victim = court.trader("victim", 100);

    @AfterEach
    void theBooksAreRight() {
        court.assertSound();
    }

    /** Signs a slip for a new coin, and then gives the coin to an accomplice. */
    private PaymentSlip promiseAndSpend(Trader payer, long value, Trader receiver) {
        CoinId coin = court.authority.call(new Mint(value, 1, payer.key)).first();
        PaymentSlip slip = PaymentSlip.sign(
                ServiceHarness.groupId(), payer.identity, new Spend(coin, 0, receiver.key), Long.MAX_VALUE);
        payer.client.call(new Transfer(List.of(new Spend(coin, 0, key("accomplice")))));
        return slip;
    }

    private void redeem(Trader receiver, PaymentSlip slip) {
        assertFalse(new MacClient(receiver.client).redeem(slip).join().orThrow().isPaid());
        court.pass(Duration.ZERO);
    }

    @Test
    void doubleSpendPaysNobodyAndTheWholeBondIsBurnt() {
        PaymentSlip slip = promiseAndSpend(eve, 20, victim);
        assertEquals(0, eve.balance());
        redeem(victim, slip);
        redeem(victim, slip);

        Verdict verdict = court.onlyConviction();
        Verdict.Proof proof = (Verdict.Proof) verdict.ground();
        assertEquals(
                List.of(eve.key, 100L, 0L, 100L),
                List.of(verdict.accused(), proof.forfeited(), proof.compensation(), victim.balance()));
        assertEquals(
                "",
                DoubleSpend.decode(proof.evidence())
                        .match(
                                spent -> spent.reasonAgainst(ServiceHarness.groupId(), spent.accused()),
                                reason -> reason));

        Trader second = court.trader("second victim", 0);
        redeem(second, promiseAndSpend(eve, 20, second));
        assertEquals(0, second.balance());
        assertEquals(0, court.ledger().supply().retired());
        court.pass(MONTH);
        assertEquals(100, court.ledger().supply().retired());
        assertEquals(
                List.of(Standing.UNBONDED, "", 0L),
                List.of(eve.record().standing(), eve.record().name(), eve.balance()));
    }

    @Test
    void thiefThatStagesADoubleSpendGetsNothingAndALiftRestoresTheWholeBond() {
        Trader thief = court.trader("thief", 0);
        redeem(thief, promiseAndSpend(eve, 50, thief));
        assertEquals(Standing.SUSPENDED, eve.record().standing());

        court.authority.call(new Lift(eve.key, "its key was stolen"));
        court.pass(MONTH);
        assertEquals(
                List.of(0L, 100L, Standing.GOOD),
                List.of(thief.balance(), eve.record().bond(), eve.record().standing()));
    }

    @Test
    void bondPaysTheVictimsOfAServicesProofAndTheRestIsBurnt() {
        Trader second = court.trader("second victim", 0);
        victim.client.call(new Charge(eve.key, 20));
        second.client.call(new Charge(eve.key, 20));
        court.pass(Duration.ZERO);
        assertEquals(
                List.of(120L, 20L, 0L),
                List.of(
                        victim.balance(),
                        second.balance(),
                        court.ledger().supply().retired()));
        court.pass(MONTH);
        assertEquals(60, court.ledger().supply().retired());
    }

    @Test
    void onlyTheCurrentKeyCanConvictItsClient() {
        PaymentSlip ofOldKey = promiseAndSpend(eve, 20, victim);
        Identity newKey = CourtFixture.identity("new key");
        eve.client.call(ClientRequests.ReplaceKey.signedBy(newKey, ServiceHarness.groupId(), eve.key));
        assertFalse(new MacClient(victim.client).redeem(ofOldKey).join().isDone());
        assertEquals(List.of(), court.convictions());

        redeem(victim, PaymentSlip.sign(ServiceHarness.groupId(), newKey, ofOldKey.spend(), Long.MAX_VALUE));
        Verdict verdict = court.onlyConviction();
        assertEquals(eve.key, verdict.accused());
        assertEquals(
                newKey.id().toHex(),
                DoubleSpend.decode(((Verdict.Proof) verdict.ground()).evidence())
                        .match(proof -> proof.slip().signer().toHex(), reason -> reason));
    }

    @Test
    void offenderWhoIsItsOwnVictimLosesHalfOfTheBond() {
        Trader puppet = court.trader("puppet", 0);
        for (long damage : List.of(20L, 100L, 100L)) {
            puppet.client.call(new Charge(eve.key, damage));
        }
        court.pass(MONTH);
        court.pass(MONTH);
        assertEquals(List.of(50L, 0L), List.of(puppet.balance(), eve.balance()));
    }

    @Test
    void bondOfALeavingMemberIsStillAtStake() {
        eve.client.call(new Leave());
        assertRefused(MarketStatus.NOT_A_MEMBER, eve.client, new RegisterOffer(GOODS, "goods", 1, 0, Optional.empty()));
        court.pass(MONTH.minusDays(1));
        victim.client.call(new Charge(eve.key, 100));
        court.pass(MONTH);
        assertEquals(List.of(150L, 0L), List.of(victim.balance(), eve.balance()));
    }

    @Test
    void alarmLeavesASentenceByProofAsItIs() {
        redeem(victim, promiseAndSpend(eve, 20, victim));
        Optional<MemberRecord.Sentence> byProof = eve.record().integrity().sentence();
        victim.client.call(new Watch(eve.key, Duration.ofDays(1)));

        assertEquals(2, court.convictions().size());
        assertEquals(byProof, eve.record().integrity().sentence());
    }

    @Test
    void alarmLocksTheBondOfALeavingMemberUntilTheSentenceEnds() {
        eve.client.call(new Leave());
        court.pass(Duration.ofDays(1));
        victim.client.call(new Watch(eve.key, MONTH));
        court.pass(MONTH.minusHours(1));
        assertEquals(0, eve.balance());
        court.pass(Duration.ofHours(1));
        assertEquals(100, eve.balance());
    }

    @Test
    void clientCannotTakeCoinsOutOfTheCourtsAccount() {
        assertRefused(LedgerStatus.ONLY_FOR_SERVICES, eve.client, new Money.Payout(eve.key, 100));
        assertRefused(LedgerStatus.INSUFFICIENT_FUNDS, eve.client, new Money.Burn(100));
        ClientId account = Money.account(Court.TAG);
        assertRefused(
                LedgerStatus.ONLY_FOR_SERVICES, eve.client, new Money.PayFor(account, new Money.Pay(eve.key, 100)));
        assertRefused(
                LedgerStatus.ONLY_FOR_SERVICES, eve.client, new Money.HoldFor(account, new Money.Hold(eve.key, 100)));
    }

    @Test
    void bondComesBackAfterThirtyDays() {
        eve.client.call(new Cite(victim.key, 5));
        eve.client.call(new Leave());
        court.pass(MONTH.minusSeconds(1));
        assertEquals(0, eve.balance());
        court.pass(Duration.ofSeconds(1));
        assertEquals(100, eve.balance());
        assertEquals(List.of(), new CourtReader(eve.client).citations());
        assertFalse(eve.client.call(new LookUpTree()).contains(eve.key));
    }

    @Test
    void suspendedMemberNeitherSellsNorJudgesNorCitesButStillPays() {
        court.authority.call(new Enroll(eve.key));
        IntStream.range(1, 5).forEach(i -> court.authority.call(new Dismiss(key("arbiter " + i))));
        Trader seller = court.seller("seller", 100);
        eve.stop();
        long sitting = victim.dispute(victim.buy(seller, POOR));
        court.run();
        court.authority.call(new LedgerCommands.Mint(20, 1, eve.key));
        RequestId open = victim.order(eve);
        redeem(victim, promiseAndSpend(eve, 20, victim));

        assertRefused(
                MarketStatus.SERVICE_REFUSED, eve.client, new RegisterOffer(GOODS, "goods", 1, 0, Optional.empty()));
        assertRefused(MarketStatus.SERVICE_REFUSED, eve.client, new ReplyToRequest(open, PRICE, GOOD));
        assertTrue(
                assertThrows(RefusedException.class, () -> victim.order(eve)).is(MarketStatus.PROVIDER_OUT_OF_SERVICE));
        assertRefused(CourtStatus.SUSPENDED, eve.client, new SealVote(sitting, 0, Digest.ZERO));
        assertRefused(CourtStatus.SUSPENDED, eve.client, new Cite(victim.key, -10));
        assertRefused(CourtStatus.SUSPENDED, eve.client, new Join("eve again"));
        assertTrue(eve.client
                .submit(new PlaceOrder("ACME", Side.SELL, 1, 1, LimitOrder.Validity.GOOD_TILL_CANCELED))
                .join()
                .is(ExchangeStatus.SUSPENDED));
        long later = victim.dispute(victim.buy(seller, POOR));
        court.run();
        assertEquals(
                1,
                ((Verdict.Decision) court.verdict(later).ground())
                        .panels()
                        .get(0)
                        .seats());

        CoinId coin = court.authority.call(new Mint(1, 1, eve.key)).first();
        eve.client.call(new Transfer(List.of(new Spend(coin, 0, victim.key))));
    }

    @Test
    void authorityLiftsASentenceWithARecordedReason() {
        PaymentSlip slip = promiseAndSpend(eve, 20, victim);
        redeem(victim, slip);
        assertRefused(CourtStatus.NOT_THE_AUTHORITY, eve.client, new Lift(eve.key, "I am sorry"));
        Lifted lifted = court.authority.call(new Lift(eve.key, "her key was stolen"));

        assertEquals(List.of(lifted), eve.client.call(new ListLifts()));
        assertEquals(court.convictions().get(0).number(), lifted.verdict());
        redeem(victim, slip);
        assertEquals(
                List.of(Standing.GOOD, 100L),
                List.of(eve.record().standing(), eve.record().bond()));
        court.pass(MONTH);
        assertEquals(Standing.GOOD, eve.record().standing());
    }

    @Test
    void liftRestoresOnlyWhatNoVictimHasGot() {
        victim.client.call(new Charge(eve.key, 20));
        court.authority.call(new Lift(eve.key, "a first offense"));
        assertEquals(
                List.of(Standing.UNBONDED, 80L),
                List.of(eve.record().standing(), eve.record().bond()));
        court.authority.call(new Mint(20, 1, eve.key));
        eve.client.call(new Join("eve"));
        court.pass(MONTH);
        assertEquals(Standing.GOOD, eve.record().standing());
    }

    @Test
    void keyWithoutABondIsNamedAndSuspendedForThirtyDays() {
        Trader outsider = court.trader("stranger", 100);
        redeem(victim, promiseAndSpend(outsider, 20, victim));
        assertEquals(
                List.of(Standing.SUSPENDED, 100L), List.of(outsider.record().standing(), victim.balance()));
        court.pass(MONTH);
        outsider.client.call(new Join("stranger"));
    }

    private FusionConfig channel(String owner, String name) {
        List<Sensor> sensors = IntStream.range(0, 5)
                .mapToObj(i -> new Sensor(key("sensor " + i), "S" + i))
                .toList();
        ChannelRules rules = new ChannelRules(
                new ChannelRules.Unit("Cel", 1),
                sensors,
                1,
                ReadingLimits.ANY,
                Estimator.BI_MIDPOINT,
                CloseRule.every(Duration.ofMillis(100)),
                1);
        return court.harness.client(owner).call(new CreateChannel(name, rules));
    }

    private void measure(FusionConfig channel, int rounds) {
        long first =
                channel.rules().closeRule().roundAt(Instant.ofEpochMilli(court.harness.agreedTimeMicros() / 1_000));
        for (long round = first; round < first + rounds; round++) {
            for (int i = 0; i < 5; i++) {
                long lo = i == 4 ? 5_000 : i;
                court.harness.execute(
                        ServiceHarness.identity("sensor " + i),
                        new FusionRequests.SubmitReadings(channel, List.of(new Reading(round, lo, lo + 100))));
            }
        }
        court.pass(Duration.ZERO);
    }

    @Test
    void sensorAlarmReachesTheRecordOnlyFromAChannelOfTheAuthority() {
        measure(channel("eve", "trap"), 6);
        assertEquals(List.of(), court.convictions());
        measure(channel("authority", "hall"), 6);
        Verdict verdict = court.onlyConviction();
        assertEquals(
                List.of(key("sensor 4"), EvidenceClass.STATISTICAL),
                List.of(verdict.accused(), verdict.evidenceClass()));
    }

    @Test
    void sensorThatSignsTwoReadingsIsConvictedByProofInAnyChannel() {
        FusionConfig channel = channel("eve", "attic");
        measure(channel, 1);
        SignedReading told = SignedReading.of(
                ServiceHarness.identity("sensor 0"),
                ServiceHarness.groupId(),
                victim.key,
                channel,
                new Reading(
                        victim.client
                                .call(new GetLatest("attic", 1, Optional.empty()))
                                .get(0)
                                .round(),
                        500,
                        600));
        victim.client.call(new ShowReading(told));
        Verdict verdict = court.onlyConviction();
        assertEquals(
                List.of(key("sensor 0"), EvidenceClass.PROOF), List.of(verdict.accused(), verdict.evidenceClass()));
    }
}
