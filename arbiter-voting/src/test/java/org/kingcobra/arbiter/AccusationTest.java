package org.kingcobra.arbiter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.arbiter.CloudBench.BELLA;
import static org.kingcobra.arbiter.CloudBench.EVE;
import static org.kingcobra.arbiter.CloudBench.HAIRCUT;
import static org.kingcobra.arbiter.CloudBench.HOUR;
import static org.kingcobra.arbiter.CloudBench.SALLY;
import static org.kingcobra.arbiter.CloudBench.sensor;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.arbiter.tally.Outcome;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.request.Complaint;
import org.kingcobra.request.ReportId;
import org.kingcobra.request.RequestId;

/** Which accusations come to something: those of offenders, and none that others brought about. */
class AccusationTest {
    /** A minute for evidence, an hour until a charge is heard again. */
    private final ArbiterRules rules = ArbiterRules.usual(CloudBench.AUTHORITY.id(), 1);

    private final CloudBench cloud = new CloudBench(rules.windows());

    private static Complaint about(Identity accused) {
        return new Complaint(accused.id(), Optional.empty(), List.of());
    }

    /** Whether or not it was right before. */
    @ParameterizedTest
    @CsvSource({
        "1,0",
        "1,44",
        "7,0",
        "20,0",
        "30,0",
        "60,0",
        "100,0",
        "600,0",
        "1800,0",
        "3600,0",
        "3600,44",
        "7200,0",
        "43200,0",
        "86400,0",
        "86400,44"
    })
    void aSensorFiftyWidthsOffIsConvictedWithinSixRounds(long intervalSeconds, int roundsBefore) {
        FusionConfig config = cloud.channel();
        for (int round = 1; round <= roundsBefore; round++) {
            cloud.round(config, round, 0);
            cloud.advance(intervalSeconds * 1_000_000);
        }
        int rounds = 0;
        while (cloud.verdicts().isEmpty() && rounds < 100) {
            cloud.round(config, roundsBefore + ++rounds, 5_000);
            cloud.advance(intervalSeconds * 1_000_000);
        }
        Verdict verdict = cloud.judged();
        assertEquals(Outcome.PROVEN, verdict.outcome());
        assertEquals(sensor(4).id(), verdict.file().charge().accused());
        assertTrue(rounds <= 6, "convicted after " + rounds + " rounds");
    }

    @Test
    void driftIsNoCase() {
        FusionConfig config = cloud.channel();
        for (int round = 1; round <= 40; round++) {
            cloud.round(config, round, 90);
        }
        assertEquals(List.of(), cloud.openCases());
        assertEquals(List.of(), cloud.verdicts());
    }

    /** Else a seller could let a buyer complain, deliver, and have the buyer fined. */
    @Test
    void whoComplainedBeforeTheDeadlineIsNoSlandererOnceTheSellerDelivers() {
        RequestId request = cloud.buy();
        cloud.report(request, Claim.NOT_ANSWERED);
        cloud.market(SALLY)
                .reply(request, 3, ByteString.copyFromUtf8("a haircut"))
                .join()
                .orThrow();
        Verdict verdict = cloud.judged();
        assertEquals(Outcome.UNPROVEN, verdict.outcome());
        assertEquals(List.of(), verdict.sanctions());
    }

    /** The seller's program knows only the new price. */
    @Test
    void aBuyerWhoOrdersJustBeforeAPriceGoesUpConvictsNobody() {
        RequestId request = cloud.buy();
        cloud.market(SALLY).offer(HAIRCUT, "sallys-salon", 5, HOUR).join().orThrow();
        cloud.market(SALLY)
                .reply(request, 5, ByteString.copyFromUtf8("a haircut"))
                .join();
        assertEquals(List.of(), cloud.verdicts());
    }

    /** An empty complaint of a friend would settle the matter for an hour, again and again. */
    @Test
    void nobodysComplaintAboutConductStandsInTheWayOfAnothers() {
        cloud.market(EVE).report(about(SALLY)).join().orThrow();
        cloud.judged();
        assertTrue(cloud.market(EVE).report(about(SALLY)).join().is(ArbiterStatus.ALREADY_JUDGED));
        cloud.market(BELLA).report(about(SALLY)).join().orThrow();
    }

    /** A client holds such answers in {@code Client.faults()}: the replica signed them, and only the client knows what is wrong with them. */
    @Test
    void whoReportsAReplicasGenuineAnswerIsNoSlanderer() {
        Identity replica = ServiceHarness.identity("replica 0");
        ByteString content = ReplicaFaultVerifier.content(
                ReplicaFaultVerifierTest.ofTheOnlyReplica(8, "no").toByteString(),
                List.of(ReplicaFaultVerifierTest.ofTheOnlyReplica(7, "yes").toByteString()));
        cloud.market(BELLA)
                .report(new Complaint(
                        replica.id(),
                        Optional.empty(),
                        List.of(ArbiterCommands.attachment(ReplicaFaultVerifier.KIND, content))))
                .join()
                .orThrow();
        Verdict verdict = cloud.judged();
        assertEquals(replica.id(), verdict.file().charge().accused());
        assertEquals(Outcome.UNPROVEN, verdict.outcome());
        assertEquals(List.of(), verdict.sanctions());
    }

    /** Once thrown at the caller, or named as something that the market says. */
    @Test
    void whatTheArbitersRefuseIsAnAnswerOfTheMarket() {
        for (int i = 0; i < rules.openComplaintsMax(); i++) {
            cloud.market(BELLA)
                    .report(about(ServiceHarness.identity("crook " + i)))
                    .join()
                    .orThrow();
        }
        Answer<ReportId> answer = cloud.market(BELLA).report(about(SALLY)).join();
        assertEquals(ArbiterStatus.TOO_MANY_OPEN_COMPLAINTS, answer.status());
    }
}
