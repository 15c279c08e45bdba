package org.kingcobra.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.arbiter.ArbiterCommands;
import org.kingcobra.arbiter.ArbiterProgram;
import org.kingcobra.arbiter.ArbiterProgram.Strategy;
import org.kingcobra.arbiter.ArbiterRules;
import org.kingcobra.arbiter.ArbiterService;
import org.kingcobra.arbiter.CaseId;
import org.kingcobra.arbiter.OpenCase;
import org.kingcobra.arbiter.Verdict;
import org.kingcobra.arbiter.tally.ArbiterVote;
import org.kingcobra.arbiter.tally.Judgement.Reason;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Ordered.Origin;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.execution.MerkleTree;
import org.kingcobra.bft.internal.execution.ReplicaHost;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.request.Complaint;
import org.kingcobra.request.RequestService;
import org.kingcobra.sim.check.Check.Executed;
import org.kingcobra.sim.check.Violations;

/** A court and the book that is kept by hand; where the two are told of different votes, that is seen. */
class CourtInvariantsTest {
    private static final List<Identity> ARBITERS = IntStream.range(0, 4)
            .mapToObj(number -> ServiceHarness.identity("arbiter " + number))
            .toList();
    private static final Identity AUTHORITY = ARBITERS.get(0);
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final Identity BOB = ServiceHarness.identity("bob");
    private static final CaseId FIRST = new CaseId(1);

    private final ArbiterRules rules = CourtWorkload.rules(AUTHORITY.id(), ARBITERS.size());
    private final ServiceHarness harness = ServiceHarness.with(
            Ledger.mount(LedgerConfiguration.usual(AUTHORITY.id(), 1_000)),
            RequestService.mount(AUTHORITY.id()),
            ArbiterService.mount(rules, ServiceHarness.genesis()));
    private final CourtBook book = new CourtBook(rules);
    private final Violations findings = new Violations();
    private final CourtInvariants invariants = new CourtInvariants(book, findings);
    private long nowMicros = 1_000_000;

    @BeforeEach
    void aStrangerIsAccusedAndFourArbitersMayJudge() {
        pass(1);
        ARBITERS.forEach(arbiter -> order(AUTHORITY, ArbiterCommands.enrol(arbiter.id())));
        ByteString complaint = NamedRequest.payloadOf(new Complaint(BOB.id(), Optional.empty(), List.of()));
        order(ALICE, NamedRequest.TAG, complaint, complaint);
    }

    private void order(Identity who, ByteString command) {
        order(who, ArbiterService.TAG, command, command);
    }

    /** The court hears of one thing and the book of another. */
    private void order(Identity who, int service, ByteString forCourt, ByteString forBook) {
        Reply reply = harness.execute(who, service, forCourt);
        long sequence = harness.sequence();
        Ordered command = new Ordered(
                sequence, 0, new OperationId(who.id(), sequence), forBook, nowMicros, new Origin(ByteString.EMPTY, 0));
        Optional<Reply> expected = book.apply(service, command);
        if (forCourt.equals(forBook)) {
            assertEquals(expected.orElse(reply), reply);
        }
        look();
    }

    private void pass(long micros) {
        nowMicros += micros;
        harness.advanceTo(nowMicros);
        book.onTime(nowMicros);
        look();
    }

    private void look() {
        long sequence = harness.sequence();
        Execution execution = new Execution(sequence, harness.chainHead(), List.of(), new MerkleTree(List.of()));
        invariants.executed(new Executed(sequence, 2, List.of(), execution, harness.unwrap(ReplicaHost.class)));
    }

    /** Every arbiter does what is asked of her, once; the book may be told of something else. */
    private void everybodyActs(Function<ByteString, ByteString> asTheBookHears, ArbiterVote... votes) {
        for (int i = 0; i < ARBITERS.size(); i++) {
            Identity arbiter = ARBITERS.get(i);
            ArbiterVote vote = i < votes.length ? votes[i] : ArbiterVote.GUILTY;
            Strategy strategy = file -> vote;
            ArbiterProgram program = new ArbiterProgram(
                    arbiter.id(), Digest.of(arbiter.id().key()).bytes(), strategy);
            Optional<OpenCase> open = court().openCase(FIRST);
            open.flatMap(program::next)
                    .ifPresent(command -> order(arbiter, ArbiterService.TAG, command, asTheBookHears.apply(command)));
        }
    }

    private ArbiterService court() {
        return harness.service(ArbiterService.class);
    }

    private void hear(ArbiterVote... votes) {
        pass(2);
        for (int round = 0; round < 4; round++) {
            everybodyActs(Function.identity(), votes);
        }
    }

    private Verdict verdict() {
        return court().verdicts().get(0);
    }

    private List<String> found() {
        return findings.list().stream().map(violation -> violation.invariant()).toList();
    }

    @Test
    void bookAndCourtAgreeOnAConviction() {
        hear(ArbiterVote.GUILTY, ArbiterVote.INNOCENT);
        assertEquals(Reason.PANEL_FOUND_GUILTY, verdict().reason());
        assertEquals(List.of(), found());
    }

    @Test
    void bookAndCourtAgreeThatTwoAreTooFewToConvict() {
        hear(ArbiterVote.GUILTY, ArbiterVote.INNOCENT, ArbiterVote.INSUFFICIENT);
        assertEquals(Reason.PANEL_DID_NOT_AGREE, verdict().reason());
        assertEquals(List.of(), found());
    }

    @Test
    void bookAndCourtAgreeOnWhoComesTooLate() {
        pass(2);
        pass(rules.windows().lotteryMicros());
        everybodyActs(Function.identity());
        pass(rules.windows().lotteryMicros());
        assertEquals(Reason.TOO_FEW_CONTRIBUTIONS, verdict().reason());
        assertEquals(List.of(), found());
    }

    @Test
    void bookAndCourtAgreeThatNothingCountsTwice() {
        pass(2);
        for (int round = 0; round < 4; round++) {
            everybodyActs(Function.identity());
            everybodyActs(Function.identity());
        }
        order(AUTHORITY, ArbiterCommands.openVote(FIRST, ArbiterVote.GUILTY, Digest.ZERO.bytes()));
        order(ALICE, ByteString.copyFromUtf8("?"));
        assertEquals(List.of(), found());
    }

    @Test
    void aConvictionWithoutTheVotesForItIsFound() {
        pass(2);
        for (int round = 0; round < 3; round++) {
            everybodyActs(Function.identity());
        }
        everybodyActs(heard -> ArbiterCommands.readCase(FIRST)); // no vote is revealed, as the book knows
        assertEquals(Reason.PANEL_FOUND_GUILTY, verdict().reason());
        assertTrue(found().contains("I10"));
    }

    @Test
    void aVerdictBeforeItsTimeIsFound() {
        harness.advanceTo(nowMicros + 2);
        order(ALICE, ArbiterCommands.readCase(FIRST));
        assertEquals(List.of("I10"), found());
    }

    @Test
    void aCaseThatNobodyReportedIsFound() {
        ByteString complaint = NamedRequest.payloadOf(new Complaint(AUTHORITY.id(), Optional.empty(), List.of()));
        order(ALICE, NamedRequest.TAG, complaint, ByteString.copyFromUtf8("?"));
        assertEquals(List.of("I10"), found());
    }
}
