package org.kingcobra.sim.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.sim.check.InvariantId.FAULTS_ARE_REPORTED;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.internal.event.SimEvent.Crashed;
import org.kingcobra.sim.internal.event.SimEvent.Reported;
import org.kingcobra.sim.internal.event.SimEvent.Started;

/** Tests {@code faults-are-reported}: the faults that a correct replica must report, and those that it need not. */
class ReportsTest {
    private final CheckFixture fixture = new CheckFixture();

    @Test
    void aReplicaThatReceivesTwoVotesMustReportTheirSigner() {
        hear(0, fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "a"));
        hear(0, fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "b"));
        fixture.expect(FAULTS_ARE_REPORTED);
    }

    @Test
    void twoVotesToDifferentReplicasNeedNoReport() {
        hear(0, fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "a"));
        hear(1, fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "b"));
        hear(0, fixture.vote(CheckFixture.FAULTY, SignedKind.ACCEPT, "b"));
        fixture.expect();
    }

    @Test
    void aCrashedReplicaMayForgetTheVotesThatItReceived() {
        hear(0, fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "a"));
        fixture.checks.on(new Crashed(1, 0));
        hear(0, fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "b"));
        fixture.expect();
    }

    @Test
    void aReportOfTheDoubleVoterSatisfiesTheCheck() {
        Vote one = fixture.vote(CheckFixture.FAULTY, SignedKind.ACCEPT, "a");
        Vote other = fixture.vote(CheckFixture.FAULTY, SignedKind.ACCEPT, "b");
        hear(0, one);
        hear(0, other);
        fixture.checks.on(new Reported(1, 0, new Evidence.Equivocation(one, other)));
        fixture.expect();
    }

    @Test
    void anotherReplicasReportExcusesNoReplicaThatReceivedBothVotes() {
        Vote one = fixture.vote(CheckFixture.FAULTY, SignedKind.ACCEPT, "a");
        Vote other = fixture.vote(CheckFixture.FAULTY, SignedKind.ACCEPT, "b");
        hear(0, one);
        hear(0, other);
        fixture.checks.on(new Reported(1, CheckFixture.FAULTY, new Evidence.Equivocation(one, other)));
        fixture.checks.on(new Reported(1, 1, new Evidence.Equivocation(one, other)));
        fixture.expect(FAULTS_ARE_REPORTED);
    }

    @Test
    void anAmnesiacReplicaMustReportTheVotesOfItsPresentRun() {
        fixture.amnesiac.add(0);
        hear(0, fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "a"));
        hear(0, fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "b"));
        fixture.expect(FAULTS_ARE_REPORTED);
    }

    @Test
    void aRestartedReplicaMustReportTheVotesSinceItsStart() {
        fixture.checks.on(new Crashed(1, 0));
        begin(0);
        hear(0, fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "a"));
        hear(0, fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "b"));
        fixture.expect(FAULTS_ARE_REPORTED);
    }

    private void begin(int replicaId) {
        fixture.checks.on(new Started(
                fixture.nowMicros,
                replicaId,
                new Incarnation(Digest.ZERO, Roster.genesis(4), Optional.empty(), Optional.empty(), List.of())));
    }

    @Test
    void aReplicaHasTimeToReportVotesThatHaveJustArrived() {
        hear(0, fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "a"));
        hear(0, fixture.vote(CheckFixture.FAULTY, SignedKind.WRITE, "b"));
        assertEquals(List.of(), fixture.end());
    }

    @Test
    void aLeaderThatProposesTwiceMustBeReported() {
        propose(0, fixture.signed(fixture.alice, 1, 1));
        propose(0, fixture.signed(fixture.bob, 1, 1));
        fixture.expect(FAULTS_ARE_REPORTED);
    }

    @Test
    void aProposalThatCouldNotBeUsedBindsNobody() {
        fixture.keeps = false;
        propose(0, fixture.signed(fixture.alice, 1, 1));
        fixture.keeps = true;
        propose(0, fixture.signed(fixture.bob, 1, 1));
        fixture.expect();
    }

    @Test
    void proposalsForExecutedSequencesAreIgnored() {
        ByteString first = fixture.signed(fixture.alice, 1, 1);
        propose(0, first);
        fixture.executeEverywhere(first);
        propose(0, fixture.signed(fixture.bob, 1, 1));
        fixture.expect();
    }

    @Test
    void aReplicaThatJudgesAForgedEnvelopeMustReportItsProposer() {
        propose(0, forged());
        fixture.expect(FAULTS_ARE_REPORTED);
    }

    @Test
    void aProposalOfAForgedEnvelopeMayStayUnjudged() {
        fixture.judges = false;
        propose(0, forged());
        fixture.expect();
    }

    /** The envelope with a changed last byte, which belongs to its signature. */
    private ByteString forged() {
        byte[] bytes = fixture.secretly(fixture.alice, 1, 1).toByteArray();
        bytes[bytes.length - 1]++;
        return ByteString.copyFrom(bytes);
    }

    private void propose(int replicaId, ByteString envelope) {
        Batch batch = Batch.of(List.of(envelope));
        Vote vote = fixture.membership.sign(
                CheckFixture.FAULTY,
                fixture.replicas.get(CheckFixture.FAULTY),
                SignedKind.PROPOSE,
                CheckFixture.SLOT,
                batch.digest());
        fixture.receivedFromFaulty(fixture.nowMicros, replicaId, new Message.Propose(vote, batch));
    }

    private void hear(int replicaId, Vote vote) {
        fixture.receivedFromFaulty(fixture.nowMicros, replicaId, new Message.VoteMessage(vote));
    }
}
