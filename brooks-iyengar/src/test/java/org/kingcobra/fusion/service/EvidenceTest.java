package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.fusion.service.FusionRig.OUTSIDER;
import static org.kingcobra.fusion.service.FusionRig.OWNER;
import static org.kingcobra.fusion.service.FusionRig.ROOM;
import static org.kingcobra.fusion.service.FusionRig.assertBeyondTheLimits;
import static org.kingcobra.fusion.service.FusionRig.interval;
import static org.kingcobra.fusion.service.FusionRig.rules;
import static org.kingcobra.fusion.service.FusionRig.sensor;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.fusion.FusionResult.Outcome;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.ChannelRules.ReadingLimits;
import org.kingcobra.fusion.service.FusionRequests.ChannelSensors;
import org.kingcobra.fusion.service.FusionRequests.GetEvidence;
import org.kingcobra.fusion.service.FusionRequests.GetSensors;
import org.kingcobra.fusion.service.FusionRequests.SensorFile;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.SensorEvidence.AccusationKind;

/** The evidence that accumulates against a sensor, and the events that do not count against it. */
class EvidenceTest {
    private static final long[] GOOD = interval(10, 20);
    private static final long[] OFF = interval(300, 310);

    private final FusionRig rig = FusionRig.of(4, 1);

    /** All sensors are correct except the last. */
    private void round(long round, long[] last) {
        rig.submitAll(round, GOOD, interval(12, 22), interval(11, 21));
        rig.submit(4, round, last[0], last[1]);
        rig.close(round);
    }

    private void rounds(long first, long end, long[] last) {
        LongStream.range(first, end).forEach(round -> round(round, last));
    }

    @Test
    void fourRoundsOffInARowBreakTheContractAndASingleOneAccusesNobody() {
        rounds(0, 3, OFF);
        assertEquals(3, rig.record(4).counts().broken());
        assertEquals(List.of(), rig.accused);
        round(3, OFF);
        assertEquals(1, rig.accused.size());
        SensorAccused accused = rig.accused.get(0);
        assertEquals(sensor(4).id(), accused.sensor());
        assertEquals(ROOM, accused.channel());
        assertEquals(OWNER.id(), accused.owner());
        assertEquals(AccusationKind.BROKEN_CONTRACT, accused.kind());
        assertEquals(EvidenceClass.STATISTICAL, accused.evidenceClass());
        assertEquals(
                Optional.of(new ContractEvidence(ROOM, 3, new Interval(300, 310), new Interval(12, 20), 4, 1, 4 * 83)),
                ContractEvidence.decode(accused.evidence()));
        assertEquals(1, rig.record(4).counts().alarms());
        assertEquals(0, rig.record(1).counts().broken());
    }

    @Test
    void aLongGoodTimeEarnsNoCredit() {
        rounds(0, 44, GOOD);
        rounds(44, 47, OFF);
        assertEquals(List.of(), rig.accused);
        round(47, OFF);
        assertEquals(1, rig.accused.size());
    }

    @Test
    void aSensorThatStaysOffIsAccusedOnce() {
        rounds(0, 20, OFF);
        assertEquals(1, rig.accused.size());
        assertEquals(1, rig.record(4).counts().alarms());
        assertEquals(List.of(3), rig.watch(19).alarmed());
    }

    /** The others agree on [12, 20]. With the last sensor's reading, three agree from 11 on. */
    @Test
    void anAlarmNamesASensorUntilItsScoreIsZeroAndItsReadingsStillCount() {
        rounds(0, 4, OFF);
        rounds(4, 4 + 111, GOOD); // 332 sixteenths of a bit fall by 3 a round
        for (int round : new int[] {4, 113}) {
            assertEquals(List.of(3), rig.watch(round).alarmed());
            assertEquals(4, rig.fused(round).present());
            assertEquals(new Interval(11, 20), rig.fused(round).bounds());
            assertEquals(rig.fused(round), rig.published().get(round).result());
        }
        assertEquals(List.of(), rig.watch(114).alarmed());
        assertEquals(new Interval(11, 20), rig.fused(114).bounds());
        rounds(115, 119, OFF);
        assertEquals(
                List.of(3L, 118L),
                rig.accused.stream().map(SensorAccused::round).toList());
    }

    @Test
    void anAlarmDoesNotShieldASensorFromProof() {
        rounds(0, 5, OFF);
        assertTrue(rig.show(OUTSIDER, rig.told(4, OUTSIDER, new Reading(4, 10, 20)))
                .isDone());
        assertEquals(AccusationKind.EQUIVOCATION, rig.accused.get(1).kind());
        assertEquals(OWNER.id(), rig.accused.get(1).owner());
    }

    @Test
    void anybodyReadsTheScoreAndStateOfEachSensor() {
        rounds(0, 5, OFF);
        Client reader = rig.client(OUTSIDER);
        ChannelSensors sensors = reader.call(new GetSensors(ROOM));
        assertEquals(new ChannelSensors(rig.config(), 5, sensors.records(), List.of(), sensors.summary()), sensors);
        assertEquals(
                List.of(ContractScore.START, ContractScore.START, ContractScore.START, new ContractScore(415, true)),
                sensors.records().stream().map(SensorRecord::contract).toList());
        assertFalse(sensors.isTauExceeded());
        assertTrue(reader.submit(new GetSensors("nowhere")).join().is(FusionStatus.UNKNOWN_CHANNEL));
    }

    @Test
    void manyRoundsOfOneCommandAccuseOnce() {
        LongStream.range(0, 10).forEach(round -> rig.submitAll(round, GOOD, GOOD, GOOD, OFF));
        rig.close(LongStream.range(0, 10).boxed().toArray(Long[]::new));
        assertEquals(1, rig.accused.size());
        assertEquals(3, rig.accused.get(0).round());
    }

    /** Limits decide which readings count. Only the true value decides whether a sensor is at fault. */
    @Test
    void aSensorThatIsOffIsConvictedEvenWhereTheLimitsKeepItsReadingsOut() {
        rounds(0, 4, interval(5_000, 5_010));
        assertEquals(4, rig.record(4).counts().refused());
        assertEquals(AccusationKind.BROKEN_CONTRACT, rig.accused.get(0).kind());
    }

    /** The next honest reading is signed under the old rules, and those after it break the new ones. */
    @Test
    void anOwnerWhoTightensTheLimitsSoThatNoSensorCanKeepThemAccusesNobody() {
        FusionConfig old = rig.config();
        rig.reconfigure(rules(4, 1).with(new ReadingLimits(-1_000, 1_000, 0, 5)));
        assertTrue(rig.execute(sensor(1), new SubmitReadings(old, List.of(new Reading(0, 10, 20))))
                .is(FusionStatus.SIGNED_UNDER_OTHER_RULES));
        for (long round = 0; round < 20; round++) {
            for (int number = 1; number <= 4; number++) {
                assertBeyondTheLimits(rig.submit(number, round, 10, 20));
            }
            rig.close(round);
        }
        assertEquals(20, rig.record(1).counts().refused());
        assertEquals(List.of(), rig.accused);
    }

    @Test
    void aReadingOfASensorThatWasRemovedMeanwhileIsRefusedAndHeldAgainstNobody() {
        FusionConfig old = rig.config();
        rig.reconfigure(rules(3, 1));
        assertTrue(rig.execute(sensor(4), new SubmitReadings(old, List.of(new Reading(0, 300, 310))))
                .is(FusionStatus.UNKNOWN_SENSOR));
        assertEquals(List.of(), rig.accused);
    }

    /** One honest sensor is late. The two faulty ones and three others then agree on points that leave out the truth. */
    @Test
    void anOwnerWhoClosesBeforeHonestSensorsHaveReportedAccusesNobody() {
        FusionRig seven = FusionRig.of(7, 2);
        for (long round = 0; round < 20; round++) {
            // the truth is 50; sensors 6 and 7 are faulty, sensor 5 is late
            seven.submitAll(round, interval(40, 50), interval(50, 60), interval(50, 60), interval(50, 60));
            seven.submit(6, round, 55, 65);
            seven.submit(7, round, 55, 65);
            seven.close(round);
            assertEquals(1, seven.fused(round).accused().size());
        }
        assertEquals(0, seven.record(1).counts().broken());
        assertEquals(List.of(), seven.accused);
    }

    @Test
    void evidenceUnderOneTauIsNotAddedToEvidenceUnderAnother() {
        rounds(0, 3, OFF);
        rig.reconfigure(rules(4, 0));
        rig.reconfigure(rules(4, 1));
        rounds(3, 6, OFF);
        assertEquals(List.of(), rig.accused);
        round(6, OFF);
        assertEquals(1, rig.accused.size());
    }

    /**
     * Two pairs of sensors disagree, each pair in turn. So every sensor looks faulty to the others, although tau allows
     * only one.
     */
    @Test
    void moreAlarmsThanTauAreAWrongTauAndAccuseNobody() {
        for (long round = 0; round < 30; round++) {
            boolean even = round / 6 % 2 == 0;
            rig.submitAll(round, GOOD, GOOD, even ? GOOD : OFF, even ? OFF : GOOD);
            rig.close(round);
        }
        assertEquals(List.of(3), rig.watch(8).alarmed());
        assertFalse(rig.watch(8).tauOrWidthIsWrong());
        assertEquals(List.of(2, 3), rig.watch(29).alarmed());
        assertTrue(rig.watch(29).tauOrWidthIsWrong());
        assertTrue(rig.accused.stream()
                .allMatch(accused -> accused.sensor().equals(sensor(4).id())));
        int before = rig.accused.size();
        rounds(30, 40, OFF);
        assertEquals(before, rig.accused.size());
        assertEquals(Outcome.FUSED, rig.published().get(39).result().outcome());
        assertTrue(rig.client(OWNER).call(new GetSensors(ROOM)).isTauExceeded());
        rig.reconfigure(rules(4, 1));
        round(40, GOOD);
        assertEquals(4, rig.fused(40).present());
    }

    /** Otherwise each glitch of a good sensor would wipe the score of a faulty one. */
    @Test
    void aRoundOnWhichNobodyAgreesWarnsTheOwnerAndChangesNoScore() {
        rounds(0, 3, OFF);
        rig.submitAll(3, GOOD, GOOD, OFF, interval(600, 610));
        rig.close(3L);
        assertTrue(rig.watch(3).tauOrWidthIsWrong());
        assertEquals(new ContractScore(3 * 83, false), rig.record(4).contract());
        assertEquals(ContractScore.START, rig.record(3).contract());
        assertEquals(List.of(), rig.accused);
        round(4, OFF);
        assertFalse(rig.watch(4).tauOrWidthIsWrong());
        assertEquals(1, rig.accused.size());
    }

    @Test
    void aSensorThatIsMissingIsCountedAndNeverAccused() {
        for (long round = 0; round < 50; round++) {
            rig.submitAll(round, GOOD, interval(12, 22), interval(11, 21));
            rig.close(round);
        }
        assertEquals(50, rig.record(4).counts().omitted());
        assertEquals(0, rig.record(4).counts().compared());
        assertEquals(ContractScore.START, rig.record(4).contract());
        assertEquals(List.of(), rig.accused);
    }

    @Test
    void roundsOnWhichNobodyAgreesAdvanceNoTest() {
        rig.submitAll(0, interval(0, 1), interval(10, 11), interval(20, 21), interval(30, 31));
        rig.close(0L);
        assertEquals(SensorRecord.NEW, rig.record(1));
    }

    @Test
    void aFreeRiderShowsInTheInformationScore() {
        rig.submitAll(0, GOOD, interval(12, 22), interval(11, 21), interval(-100, 300));
        rig.close(0L);
        long bounds = rig.fused(0).bounds().width();
        assertEquals(bounds * 1_000 / 400, rig.record(4).counts().informationPermilleSum());
        assertEquals(bounds * 1_000 / 10, rig.record(1).counts().informationPermilleSum());
    }

    @Test
    void theEvidenceAgainstASensorIsAskedForProofsFirst() {
        rounds(0, 4, OFF);
        rig.submit(4, 4, 10, 20);
        rig.show(OUTSIDER, rig.told(4, OUTSIDER, new Reading(4, 11, 21)));
        SensorFile file =
                rig.client(OUTSIDER).call(new GetEvidence(ROOM, sensor(4).id()));
        assertEquals(rig.record(4), file.record());
        assertEquals(rig.evidence(4), file.evidence());
        assertEquals(
                List.of(AccusationKind.EQUIVOCATION, AccusationKind.BROKEN_CONTRACT),
                file.evidence().stream().map(SensorEvidence::kind).toList());
        assertTrue(rig.execute(OWNER, new GetEvidence(ROOM, OUTSIDER.id())).is(FusionStatus.UNKNOWN_SENSOR));
        assertTrue(rig.execute(OUTSIDER, new GetEvidence("nowhere", sensor(1).id()))
                .is(FusionStatus.UNKNOWN_CHANNEL));
        ByteString shortKey = new NamedRequest("fusion.GetEvidence", ByteString.fromHex("0a04726f6f6d120101")).encode();
        assertTrue(rig.execute(OUTSIDER, shortKey).is(CoreStatus.MALFORMED_COMMAND));
    }
}
