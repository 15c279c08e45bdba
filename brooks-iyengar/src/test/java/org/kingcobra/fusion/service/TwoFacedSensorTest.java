package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.fusion.service.FusionRig.OUTSIDER;
import static org.kingcobra.fusion.service.FusionRig.OWNER;
import static org.kingcobra.fusion.service.FusionRig.assertBeyondTheLimits;
import static org.kingcobra.fusion.service.FusionRig.interval;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.SensorReport;
import org.kingcobra.fusion.service.SensorEvidence.AccusationKind;

/** The five processors of Brooks and Iyengar (1996): S5 sends each receiver another reading. Readings are in tenths. */
class TwoFacedSensorTest {
    private static final long[][] HONEST = {
        interval(27, 67), interval(0, 32), interval(15, 45), interval(8, 28),
    };

    /** The readings that S5 sends to S1 to S4, each with a half-width of 1.6. */
    private static final long[][] FALSE_READINGS = {
        interval(14, 46), interval(-6, 26), interval(26, 58), interval(9, 41)
    };

    private static List<SensorReport> view(long[] falseReading) {
        List<SensorReport> view = new ArrayList<>();
        for (long[] honest : HONEST) {
            view.add(SensorReport.reading(honest[0], honest[1]));
        }
        view.add(SensorReport.reading(falseReading[0], falseReading[1]));
        return view;
    }

    @Test
    void receiversThatFuseDirectReadingsDisagree() {
        ReceiverViews views = new ReceiverViews(new FusionParameters(5, 1), Estimator.BI_MIDPOINT);
        for (long[] falseReading : FALSE_READINGS) {
            views.add(view(falseReading));
        }
        assertEquals(Rational.of(683, 26), views.estimates().get(0)); // E1
        assertEquals(Rational.of(683, 26), views.estimates().get(3)); // E3
        assertTrue(views.disagreement().compareTo(Rational.of(0)) > 0);
    }

    @Test
    void receiversThatFuseOrderedReadingsAgreeExactly() {
        List<FusionRig> replicas =
                List.of(FusionRig.of(5, 1), FusionRig.of(5, 1), FusionRig.of(5, 1), FusionRig.of(5, 1));
        ReceiverViews views = new ReceiverViews(new FusionParameters(5, 1), Estimator.BI_MIDPOINT);
        List<FusionResult> results = new ArrayList<>();
        for (FusionRig replica : replicas) {
            replica.submitAll(0, HONEST);
            for (long[] falseReading : FALSE_READINGS) {
                replica.submit(5, 0, falseReading[0], falseReading[1]);
            }
            results.add(replica.closed(0));
            views.add(view(FALSE_READINGS[0])); // The first reading that was ordered counts.
        }
        assertEquals(Rational.of(0), views.disagreement());
        assertEquals(1, results.stream().distinct().count());
        assertEquals(1, replicas.stream().map(FusionRig::root).distinct().count());
    }

    @Test
    void aReceiverProvesThatItsReadingDiffersFromTheOrderedOne() {
        FusionRig rig = FusionRig.of(5, 1);
        SignedReading told = rig.told(5, OUTSIDER, new Reading(0, FALSE_READINGS[2][0], FALSE_READINGS[2][1]));
        assertTrue(rig.show(OUTSIDER, told).is(FusionStatus.NOTHING_TO_COMPARE));
        rig.submitAll(0, HONEST);
        rig.submit(5, 0, FALSE_READINGS[0][0], FALSE_READINGS[0][1]);
        assertTrue(rig.show(OUTSIDER, told).isDone());
        assertProven(rig, told);
    }

    @Test
    void theProofHoldsAsLongAsTheRoundsResultIsKept() {
        FusionRig rig = FusionRig.of(5, 1);
        SignedReading told = rig.told(5, OUTSIDER, new Reading(0, FALSE_READINGS[2][0], FALSE_READINGS[2][1]));
        rig.submitAll(0, HONEST);
        rig.submit(5, 0, FALSE_READINGS[0][0], FALSE_READINGS[0][1]);
        rig.close(0L);
        assertTrue(rig.restored().show(OUTSIDER, told).isDone());
        assertProven(rig, told);
    }

    private static void assertProven(FusionRig rig, SignedReading told) {
        assertEquals(1, rig.accused.size());
        SensorAccused accused = rig.accused.get(0);
        assertEquals(AccusationKind.EQUIVOCATION, accused.kind());
        assertEquals(EvidenceClass.PROOF, accused.evidenceClass());
        assertEquals(told.signer().asId(), accused.sensor());
        EquivocationProof proof = EquivocationProof.decode(accused.evidence()).orElseThrow();
        assertEquals(new EquivocationProof(told, FALSE_READINGS[0][0], FALSE_READINGS[0][1]), proof);
        assertTrue(proof.isAgainst(told.signer().asId(), ServiceHarness.groupId(), Ed25519.fastest()));
        assertFalse(proof.isAgainst(OUTSIDER.id(), ServiceHarness.groupId(), Ed25519.fastest()));
        assertFalse(proof.isAgainst(told.signer().asId(), Digest.ZERO, Ed25519.fastest()));
    }

    /** A restarted program may submit two readings to the group. The refused one has deceived no receiver. */
    @Test
    void aReadingThatTheOrderRefusedContradictsNobody() {
        FusionRig rig = FusionRig.of(5, 1);
        SignedReading told = rig.told(1, OUTSIDER, new Reading(0, 27, 67));
        rig.submit(1, 0, 27, 67);
        assertTrue(rig.submit(1, 0, 28, 68).is(FusionStatus.FIRST_READING_STANDS));
        assertTrue(rig.show(OUTSIDER, told).is(FusionStatus.READINGS_AGREE));
        SignedReading ofLimits = rig.told(2, OUTSIDER, new Reading(0, 1, 2));
        assertBeyondTheLimits(rig.submit(2, 0, 1, 2_000));
        assertTrue(rig.show(OUTSIDER, ofLimits).is(FusionStatus.NOTHING_TO_COMPARE));
        assertEquals(List.of(), rig.accused);
    }

    @Test
    void nobodyCanForgeASecondReadingOfAnHonestSensor() {
        FusionRig rig = FusionRig.of(5, 1);
        rig.submit(1, 0, 27, 67);
        SignedReading told = rig.told(1, OUTSIDER, new Reading(0, 27, 67));
        assertRefused(rig, FusionStatus.SIGNED_TO_SOMEBODY_ELSE, OWNER, told);
        assertRefused(rig, FusionStatus.SIGNATURE_DOES_NOT_VERIFY, OUTSIDER, with(told, new Reading(0, 28, 68)));
        assertRefused(rig, FusionStatus.NOTHING_TO_COMPARE, OUTSIDER, with(told, new Reading(1, 28, 68)));
        // signed for another group, where the same channel measured something else
        SignedReading elsewhere =
                SignedReading.of(FusionRig.sensor(1), Digest.ZERO, OUTSIDER.id(), rig.config(), new Reading(0, 1, 2));
        assertRefused(rig, FusionStatus.SIGNATURE_DOES_NOT_VERIFY, OUTSIDER, elsewhere);
        // an honest sensor may read again under new rules
        rig.reconfigure(FusionRig.rules(5, 2));
        rig.submit(1, 0, 30, 70);
        assertRefused(rig, FusionStatus.SIGNED_UNDER_OTHER_RULES, OUTSIDER, told);
        assertEquals(List.of(), rig.accused);
    }

    @Test
    void onlyTheCurrentKeyOfASensorCanAccuseIt() {
        FusionRig rig = FusionRig.of(5, 1);
        Identity next = rig.replaceKey(FusionRig.sensor(1));
        Digest group = ServiceHarness.groupId();
        SignedReading honest = new FusionClient(rig.client(next))
                .sign(next, group, OUTSIDER.id(), rig.config(), new Reading(0, 27, 67))
                .join()
                .orThrow();
        Reading other = new Reading(0, 1, 2);

        assertRefused(rig, FusionStatus.READINGS_AGREE, OUTSIDER, honest);
        assertRefused(rig, FusionStatus.SIGNER_REVOKED, OUTSIDER, rig.told(1, OUTSIDER, other));
        rig.show(rig.replaceKey(OUTSIDER), SignedReading.of(next, group, OUTSIDER.id(), rig.config(), other))
                .orThrow();

        SensorAccused accused = rig.accused.get(0);
        assertEquals(FusionRig.sensor(1).id(), accused.sensor());
        assertTrue(EquivocationProof.decode(accused.evidence())
                .orElseThrow()
                .isAgainst(next.id(), group, Ed25519.fastest()));
    }

    private static SignedReading with(SignedReading told, Reading reading) {
        return new SignedReading(
                told.signer(), told.receiver(), told.channel(), told.rules(), reading, told.signature());
    }

    private static void assertRefused(FusionRig rig, FusionStatus expected, Identity sender, SignedReading reading) {
        Digest before = rig.root();
        Reply reply = rig.show(sender, reading);
        assertTrue(reply.is(expected), () -> "expected " + expected + ", got " + reply);
        assertEquals(before, rig.root());
    }

    @Test
    @Tag("full")
    void aFaultySensorWithOneOrderedReadingLooksTheSameToAll() {
        // Only one of the readings reaches the group, so there is no proof and no disagreement.
        FusionRig one = FusionRig.of(5, 1);
        FusionRig other = FusionRig.of(5, 1);
        for (FusionRig replica : List.of(one, other)) {
            replica.submitAll(0, HONEST);
            replica.submit(5, 0, FALSE_READINGS[1][0], FALSE_READINGS[1][1]);
        }
        assertEquals(one.closed(0), other.closed(0));
        assertEquals(List.of(), one.accused);
    }
}
