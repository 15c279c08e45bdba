package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.AUTHORITY;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.KEYS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.WINDOW;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.expect;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.governance.Sanctions;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.FaultRecord.Availability;
import org.kingcobra.bft.status.ReplicaFault.Kind;
import org.kingcobra.bft.status.ReportedReplica;
import org.kingcobra.bft.testing.ServiceHarness;

/** Rules 20 and 21 on one executor, with the voters 0 to 3 and the standbys 4 and 5. */
class ConvictionsTest {
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final Genesis GENESIS = GovernedExecutor.GENESIS.withStandbys(
            List.of(KEYS.get(4).id(), KEYS.get(5).id()));
    private static final Digest OTHER = Digest.of(ByteString.copyFromUtf8("other"));
    private static final ByteString LEAF = Leaf.newBuilder()
            .setReply(EnvelopeReply.getDefaultInstance())
            .build()
            .toByteString();

    private final GovernedExecutor group = new GovernedExecutor(GENESIS);

    private static SignedReply falseReply(int replica, long sequence, ByteString historyId) {
        return SignedReplies.alone(
                KEYS.get(replica),
                Attestation.newBuilder()
                        .setGroup(GENESIS.groupId().bytes())
                        .setHistory(historyId)
                        .setReplica(replica)
                        .setSequence(sequence)
                        .setChainHead(OTHER.bytes()),
                LEAF);
    }

    private static SignedReply falseReply(int replica, long sequence) {
        return falseReply(replica, sequence, ByteString.EMPTY);
    }

    private SignedReply trueReplyToNextBatch(int replica) {
        byte[] envelope = group.envelope(ALICE, 1, ALICE.id().key()).toByteArray();
        BatchOutcome batch = group.executor.apply(
                DecidedBatch.wrapping(group.executor.state().sequence() + 1, List.of(envelope)));
        ByteString attestation = BatchReplies.attestation(GENESIS, replica, batch);
        return BatchReplies.reply(batch, 0, attestation, SignedReplies.sign(KEYS.get(replica), attestation));
    }

    private static ByteString doubleVote(int replica, Digest historyId, Digest second) {
        Membership signers = Membership.first(ConfigurationChain.of(GENESIS), Ed25519.fastest())
                .inHistory(historyId);
        Vote first = signers.sign(replica, KEYS.get(replica), SignedKind.WRITE, signers.slot(0, 1), Digest.ZERO);
        Vote other = signers.sign(replica, KEYS.get(replica), SignedKind.WRITE, signers.slot(0, 1), second);
        return CoreRequests.accuseOfVotes(MessageCodec.encode(new Evidence.Equivocation(first, other), signers));
    }

    private Reply accuse(SignedReply reply) {
        return group.order(ALICE, CoreRequests.accuseOfReply(reply, Limits.ACCUSATION_BYTES_MAX));
    }

    private void convict(int replica) {
        group.idle(1);
        accuse(falseReply(replica, group.executor.state().sequence())).orThrow();
    }

    private void confirm(int... voters) {
        for (int voter : voters) {
            Identity key = KEYS.get(voter);
            group.executor
                    .state()
                    .toConfirm(key.id())
                    .ifPresent(command -> group.order(key, command).orThrow());
        }
    }

    /** The voters confirm a conviction that this executor has not recorded. */
    private void confirmOnTrust(int replica, int... voters) {
        for (int voter : voters) {
            group.order(
                            KEYS.get(voter),
                            CoreCommands.confirmConvicted(KEYS.get(replica).id().key()))
                    .orThrow();
        }
    }

    private void sanction(int replica) {
        convict(replica);
        confirm(0, 1, 2, 3, 4, 5);
        group.idle(WINDOW + 1);
    }

    private Reply takeOver(int standby) {
        return group.order(
                KEYS.get(standby), CoreCommands.takeOver(group.executor.state().sequence()));
    }

    private List<Integer> skipped() {
        return group.executor.state().newestMembership().skipped();
    }

    private void assertRefused(String reason, Reply reply) {
        expect(CoreStatus.ACCUSATION_REFUSED, reply);
        assertTrue(reply.explanation().contains(reason), reply::text);
    }

    private List<String> reported() {
        return reportsFor(ALICE).stream()
                .map(each -> each.replica() + " by " + each.clients())
                .toList();
    }

    private List<ReportedReplica> reportsFor(Identity reader) {
        Reply listing = group.order(reader, AuthorityCommands.reportedReplicas());
        return Answer.of(listing, RecordCodec.of(ReportedReplica.Listing.class))
                .orThrow()
                .replicas();
    }

    @Test
    void onlyAnOperatorLearnsWhoHasReportedAReplica() {
        Identity bob = ServiceHarness.identity("bob");
        for (Identity reporter : List.of(ALICE, bob)) {
            group.order(reporter, CoreRequests.reportFalseRead(KEYS.get(1).id()))
                    .orThrow();
        }

        assertEquals(
                List.of(bob.id(), ALICE.id()),
                reportsFor(GovernedExecutor.AUTHORITY).getFirst().reporters());
        assertEquals(List.of(), reportsFor(ALICE).getFirst().reporters());
    }

    @Test
    void reportsOfFalseReadsAreCountedByClientForADayAndHaveNoEffect() throws MalformedStateException {
        FaultRecord before = group.executor.state().faultRecord();
        for (int i = 0; i < 2 * ReportedReplica.CLIENTS_MAX; i++) {
            group.order(ALICE, CoreRequests.reportFalseRead(KEYS.get(1).id())).orThrow();
            group.order(
                            ServiceHarness.identity("reporter " + i),
                            CoreRequests.reportFalseRead(KEYS.get(2).id()))
                    .orThrow();
        }
        assertRefused("has left", group.order(ALICE, CoreRequests.reportFalseRead(ALICE.id())));
        group.idle(WINDOW + 1);
        group.transferState();

        assertEquals(List.of("1 by 1", "2 by 16"), reported());
        assertEquals(before, group.executor.state().faultRecord());

        long tomorrowMicros = group.executor.state().agreedTimeMicros() + TimeUnit.HOURS.toMicros(25);
        KEYS.subList(0, 4).forEach(voter -> group.order(voter, CoreCommands.clockReading(tomorrowMicros)));
        assertEquals(List.of(), reported());
    }

    @Test
    void aFalseReplyConvictsItsSignerOnceAndTheRecordSurvivesAStateTransfer() throws MalformedStateException {
        group.idle(2);
        SignedReply falsehood = falseReply(3, 2);
        group.transferState();
        accuse(falsehood).orThrow();
        group.transferState();
        assertRefused("convicted already", accuse(falseReply(3, 1)));

        Conviction conviction =
                group.executor.state().faultRecord().convictions().get(0);
        assertEquals(
                List.of(3, KEYS.get(3).id(), Kind.CONTRADICTS_ITS_BATCH, 2L, ALICE.id(), 3L),
                List.of(
                        conviction.replica(),
                        conviction.key(),
                        conviction.offense(),
                        conviction.offenseSequence(),
                        conviction.accuser(),
                        conviction.sequence()));
        assertEquals(
                falsehood.toByteString(),
                group.executor.state().read(0, AuthorityCommands.evidenceOf(1)).result());
        assertEquals(List.of(3), group.executor.state().faultRecord().convictedVoters());
    }

    @Test
    void theSignedRootAloneConvicts() {
        group.idle(1);
        group.order(ALICE, CoreRequests.accuseOfReply(falseReply(2, 1), 0)).orThrow();
        assertEquals(List.of(2), group.executor.state().faultRecord().convictedVoters());
    }

    @Test
    void nothingThatACorrectReplicaSignsIsEvidence() {
        SignedReply honest = trueReplyToNextBatch(1);
        assertRefused("correct results", accuse(honest));
        assertRefused("correct results", accuse(honest.toBuilder().setLeaf(LEAF).build()));
        assertRefused("a different history", accuse(falseReply(1, 1, OTHER.bytes())));
        assertRefused("a different history", accuse(falseReply(1, Long.MAX_VALUE, OTHER.bytes())));
        assertRefused(
                "not signed by a current member",
                accuse(falseReply(1, 1).toBuilder()
                        .setSignature(honest.getSignature())
                        .build()));
        assertRefused("do not prove a fault", group.order(ALICE, doubleVote(1, GENESIS.groupId(), Digest.ZERO)));
        assertRefused("a different history", group.order(ALICE, doubleVote(1, OTHER, OTHER)));
        assertEquals(List.of(), group.executor.state().faultRecord().convictions());
    }

    @Test
    void aSignatureOnABatchThatIsNotExecutedYetConvicts() {
        assertRefused("correct results", accuse(trueReplyToNextBatch(0))); // The newest batch is not in the future.
        accuse(falseReply(1, group.executor.state().sequence() + 1)).orThrow(); // This batch holds the accusation.
        accuse(falseReply(2, Long.MAX_VALUE)).orThrow();
        accuse(falseReply(3, 0)).orThrow();

        assertEquals(
                List.of(Kind.CONTRADICTS_ITS_BATCH, Kind.CONTRADICTS_ITS_BATCH, Kind.SIGNED_NONSENSE),
                group.executor.state().faultRecord().convictions().stream()
                        .map(Conviction::offense)
                        .toList());
    }

    @Test
    void anUnknownFieldDoesNotShieldAFalseReply() {
        group.idle(1);
        UnknownFieldSet padding = UnknownFieldSet.newBuilder()
                .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
        accuse(falseReply(1, 1).toBuilder().setUnknownFields(padding).build()).orThrow();
    }

    @Test
    void anExecutorJudgesInItsOwnHistory() {
        group.executor = group.fresh(options -> options.inHistory(OTHER));
        group.idle(1);
        assertRefused("a different history", accuse(falseReply(1, 1)));
        accuse(falseReply(1, 1, OTHER.bytes())).orThrow();
        group.order(ALICE, doubleVote(2, OTHER, OTHER)).orThrow();
    }

    @Test
    void aReplyIsJudgedUntilItsBatchLeavesTheRing() {
        SignedReply overwritten = trueReplyToNextBatch(1);
        SignedReply oldest = trueReplyToNextBatch(1);
        group.idle(BatchFingerprints.BATCHES_KEPT - 1);
        assertRefused("correct results", accuse(oldest));
        accuse(falseReply(2, 3)).orThrow();
        assertRefused("one of the last", accuse(overwritten));
        assertRefused("one of the last", accuse(oldest));
    }

    @Test
    void anAccusationIsBoundedInSize() {
        ByteString large = ByteString.copyFrom(new byte[Limits.ACCUSATION_BYTES_MAX]);
        assertRefused("at most", group.order(ALICE, CoreRequests.accuseOfVotes(large)));
    }

    @Test
    void aReplicaAccusesAndStandsByInAGroupOfListedClients() {
        group.order(AUTHORITY, AuthorityCommands.serve(ClientPolicy.LISTED)).orThrow();
        ByteString accusation = doubleVote(0, GENESIS.groupId(), OTHER);
        expect(CoreStatus.CLIENT_NOT_PERMITTED, group.order(ALICE, accusation));
        group.order(KEYS.get(4), accusation).orThrow();
        assertEquals(
                Kind.VOTED_TWICE,
                group.executor.state().faultRecord().convictions().get(0).offense());
    }

    @Test
    void aLeaderIsSkippedOnceAQuorumHasConfirmedItsConviction() {
        convict(3);
        confirm(0, 1, 4);
        expect(
                CoreStatus.NOT_A_REPLICA,
                group.order(
                        KEYS.get(4),
                        CoreCommands.confirmConvicted(KEYS.get(3).id().key())));
        assertEquals(List.of(), skipped());
        confirm(2);
        assertEquals(List.of(3), skipped());
        assertEquals(
                group.executor.state().sequence() + WINDOW,
                group.executor.state().newestMembership().firstSequence());
    }

    /** The convicted replica itself has such a state, because its own history refutes none of its replies. */
    @Test
    void anExecutorWithoutTheConvictionFollowsTheQuorum() {
        confirmOnTrust(3, 0, 1, 2);
        assertEquals(List.of(3), skipped());
    }

    @Test
    void atMostFVotersAreSkippedAndARejoinDoesNotEndThat() {
        sanction(2);
        sanction(0);
        group.order(KEYS.get(2), CoreCommands.rejoin(OTHER.bytes())).orThrow();
        assertEquals(List.of(2), skipped());
        assertTrue(group.executor.state().faultRecord().advice().orElseThrow().contains("not deterministic"));
    }

    @Test
    void aLiftEndsTheSkippingAndBarsOldEvidence() {
        sanction(3);
        AuthorityCommands.Command lift = AuthorityCommands.lift(KEYS.get(3).id(), "a bad disk was replaced");
        expect(CoreStatus.NOT_THE_AUTHORITY, group.order(ALICE, lift));
        expect(
                CoreStatus.MALFORMED_COMMAND,
                group.order(AUTHORITY, AuthorityCommands.lift(KEYS.get(3).id(), "")));
        group.order(AUTHORITY, lift).orThrow();
        confirm(0, 1, 2);
        assertEquals(List.of(), skipped());
        assertEquals(
                "a bad disk was replaced",
                group.executor
                        .state()
                        .faultRecord()
                        .convictions()
                        .get(0)
                        .lift()
                        .orElseThrow()
                        .reason());
        assertRefused("has lifted", accuse(falseReply(3, 1)));
        convict(3);
        assertEquals(List.of(3), group.executor.state().faultRecord().convictedVoters());
    }

    @Test
    void aStandbyReplacesAConvictedVoterOnlyWhenItAsksAndHasCaughtUp() {
        expect(CoreStatus.RECONFIGURATION_REFUSED, takeOver(4));
        group.order(KEYS.get(4), CoreCommands.rejoin(OTHER.bytes())).orThrow();
        group.idle(WINDOW);
        sanction(1);
        group.idle(Sanctions.STANDBY_LAG_BATCHES_MAX);
        group.endorseAll();
        assertEquals(0, group.executor.state().configurations().newest().number(), "a silent standby changes nothing");
        assertEquals(
                OptionalInt.of(1),
                group.executor.state().rankToTakeOver(KEYS.get(5).id()));
        expect(CoreStatus.RECONFIGURATION_REFUSED, group.order(KEYS.get(5), CoreCommands.takeOver(1)));
        expect(CoreStatus.RECONFIGURATION_REFUSED, takeOver(2));

        takeOver(5).orThrow();
        expect(CoreStatus.RECONFIGURATION_REFUSED, takeOver(4));
        group.endorseAll();
        assertEquals(List.of(0, 2, 3, 5), group.executor.state().configuration().voters());
        assertEquals(List.of(), skipped());
        assertEquals(
                Optional.of(5),
                group.executor.state().faultRecord().convictions().get(0).replacedBy());
    }

    @Test
    void afterFReplacementsTheGroupWaitsForTheAuthority() {
        sanction(1);
        takeOver(4).orThrow();
        group.endorseAll();
        sanction(2);
        expect(CoreStatus.RECONFIGURATION_REFUSED, takeOver(5));
        assertEquals(List.of(2), skipped());
        assertTrue(group.executor.state().faultRecord().advice().orElseThrow().contains("replaces no more"));

        group.order(AUTHORITY, AuthorityCommands.resume()).orThrow();
        takeOver(5).orThrow();
    }

    @Test
    void aConvictedVoterHandsOverWithoutAStandby() {
        sanction(1);
        group.rotate(1, 6);

        assertEquals(List.of(0, 2, 3, 6), group.executor.state().configuration().voters());
        assertEquals(List.of(), skipped(), "the successor is not convicted");
        assertEquals(1, group.executor.state().faultRecord().replacementsLeft());
    }

    @Test
    void aLiftPreventsALaterTakeOver() {
        sanction(1);
        group.order(AUTHORITY, AuthorityCommands.lift(KEYS.get(1).id(), "a test"))
                .orThrow();
        expect(CoreStatus.RECONFIGURATION_REFUSED, takeOver(4));
    }

    @Test
    void aSuccessorTakesTheVoteFromAStandbyThatWasFaster() {
        group.change(AuthorityCommands.addSuccessor(6, 1, KEYS.get(6).id(), ""));
        sanction(1);
        takeOver(4).orThrow();
        group.endorseAll();
        group.rejoin(6).orThrow();
        group.endorseAll();
        assertEquals(List.of(0, 2, 3, 6), group.executor.state().configuration().voters());
    }

    /** The membership must not depend on the convictions, which may differ between the replicas. */
    @Test
    void anExecutorWithoutTheConvictionFollowsALift() {
        confirmOnTrust(3, 0, 1, 2);
        group.idle(WINDOW);
        group.order(AUTHORITY, AuthorityCommands.lift(KEYS.get(3).id(), "a test"))
                .orThrow();
        assertEquals(List.of(), skipped());
    }

    @Test
    void votersThatContradictEachOtherDoNotConfirmAConvictionTogether() {
        group.idle(1);
        long sequence = group.executor.state().sequence() + 1;
        for (int voter = 0; voter < 3; voter++) {
            GovernedExecutor side = new GovernedExecutor(GENESIS);
            side.idle(1);
            var _ = side.order(ALICE, ByteString.copyFromUtf8("only on side " + voter));
            side.order(ALICE, CoreRequests.accuseOfReply(falseReply(3, sequence), Limits.ACCUSATION_BYTES_MAX))
                    .orThrow();
            Identity key = KEYS.get(voter);
            group.order(key, side.executor.state().toConfirm(key.id()).orElseThrow())
                    .orThrow();
        }

        assertEquals(
                OptionalInt.empty(),
                group.executor.state().rankToTakeOver(KEYS.get(4).id()));
    }

    @Test
    void aLiftDropsTheConfirmationsThatNameItsKey() {
        sanction(1);
        convict(2);
        confirm(0, 3);
        ByteString late = group.executor.state().toConfirm(KEYS.get(2).id()).orElseThrow();
        group.order(AUTHORITY, AuthorityCommands.lift(KEYS.get(1).id(), "a test"))
                .orThrow();
        group.order(KEYS.get(2), late).orThrow();
        group.idle(WINDOW);
        assertEquals(List.of(), skipped());
        confirm(0, 2, 3);
        assertEquals(List.of(2), skipped());
    }

    @Test
    void confirmationsAreCountedAgainWhenTheQuorumShrinks() {
        group.change(AuthorityCommands.add(6, KEYS.get(6).id(), ""));
        group.order(KEYS.get(6), CoreCommands.rejoin(OTHER.bytes())).orThrow();
        group.endorseAll();
        assertEquals(4, group.executor.state().configuration().size().quorum());
        confirmOnTrust(3, 0, 1, 2);
        assertEquals(List.of(), skipped());

        group.change(AuthorityCommands.remove(6, /* mayLowerF= */ false));
        assertEquals(List.of(3), skipped());
    }

    @Test
    void theAuthorityListsAStandbyAndAConvictedOneIsPassedOver() {
        group.change(AuthorityCommands.addStandby(6, KEYS.get(6).id(), "host:6"));
        sanction(4);
        sanction(0);
        assertEquals(List.of(5, 6), group.executor.state().faultRecord().standbys());
        assertEquals(
                OptionalInt.empty(),
                group.executor.state().rankToTakeOver(KEYS.get(4).id()));
        assertEquals(
                OptionalInt.of(1),
                group.executor.state().rankToTakeOver(KEYS.get(6).id()));
    }

    /** These replicas report in two rounds, so that each is heard in the interval that the first round begins. */
    private void reportAfter(int minutes, int... replicas) {
        long micros = group.executor.state().agreedTimeMicros() + TimeUnit.MINUTES.toMicros(minutes);
        for (int replica : Ints.concat(replicas, replicas)) {
            group.order(KEYS.get(replica), CoreCommands.clockReading(micros)).orThrow();
        }
    }

    private Availability availability(int replica) {
        return group.executor.state().faultRecord().replicas().get(replica).availability();
    }

    @Test
    void theStandbyThatWasHeardMoreOftenGoesFirst() throws MalformedStateException {
        reportAfter(5, 0, 1, 2, 4, 5);
        reportAfter(5, 0, 1, 2, 5);
        reportAfter(600, 0, 1, 2, 4, 5); // The whole group was down.
        group.transferState();
        sanction(1);

        assertEquals(new Availability(0, 2), availability(3));
        assertEquals(new Availability(1, 2), availability(4));
        assertEquals(new Availability(2, 2), availability(5));
        assertEquals(
                OptionalInt.of(0),
                group.executor.state().rankToTakeOver(KEYS.get(5).id()));
        assertEquals(
                OptionalInt.of(1),
                group.executor.state().rankToTakeOver(KEYS.get(4).id()));
    }

    @Test
    void anAbsenceIsForgottenAfterADay() {
        reportAfter(5, 0, 1);
        for (int interval = 0; interval < 288; interval++) {
            reportAfter(5, 0, 1, 4);
        }
        assertEquals(new Availability(287, 288), availability(4));

        reportAfter(5, 0, 1, 4);
        assertEquals(new Availability(288, 288), availability(4));
    }

    @Test
    void aFaultyVoterAndTheStandbysNeitherMoveTheTimeNorEndAnInterval() {
        reportAfter(5, 0, 1, 2, 3);
        long beforeMicros = group.executor.state().agreedTimeMicros();

        reportAfter(600, 3, 4, 5);

        assertEquals(beforeMicros, group.executor.state().agreedTimeMicros());
        assertEquals(new Availability(0, 0), availability(0));
    }
}
