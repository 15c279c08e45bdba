package org.kingcobra.arbiter;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.kingcobra.arbiter.ArbiterContext.Turn;
import org.kingcobra.arbiter.tally.ArbiterVote;
import org.kingcobra.arbiter.tally.TrackRecord;
import org.kingcobra.arbiter.wire.ArbiterCommand;
import org.kingcobra.arbiter.wire.OpenContribution;
import org.kingcobra.arbiter.wire.OpenVote;
import org.kingcobra.arbiter.wire.SealContribution;
import org.kingcobra.arbiter.wire.SealVote;
import org.kingcobra.arbiter.wire.SubmitExhibit;
import org.kingcobra.arbiter.wire.VoteCode;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;

/**
 * Judges who is accused: keeps the roll of arbiters, opens cases from what the services below emit, seats panels, counts votes,
 * carries out sanctions. Mounted above money, fusion and requests.
 */
public final class ArbiterService implements Service {
    public static final int TAG = 5;
    public static final String NAME = "arbiter";

    /** Verdicts, as they fall. */
    public static final String VERDICTS_TOPIC = "arbiter/verdicts";
    /** Open cases, whenever one enters a stage. */
    public static final String CASES_TOPIC = "arbiter/cases";

    /** What any command costs beside its changes, and one that does not decode. */
    private static final int COMMAND_STEPS = 64;

    private static final int MALFORMED_STEPS = 512;

    private final ArbiterState state;
    private final Neighbours neighbours;
    private final ArbiterRoll arbiterRoll;
    private final Proceedings proceedings;
    private final Intake intake;
    private final SealedVoting voting;

    private ArbiterService(ArbiterContext arbiters) {
        Sentencing sentencing = new Sentencing(arbiters);
        state = arbiters.state();
        neighbours = arbiters.neighbours();
        arbiterRoll = new ArbiterRoll(arbiters);
        proceedings = new Proceedings(arbiters, sentencing);
        intake = new Intake(arbiters, proceedings, sentencing);
        voting = new SealedVoting(state, proceedings);
    }

    /** The service in a cloud: above {@link CloudNeighbours money, fusion and the market} of the group of this genesis. */
    public static Mount mount(ArbiterRules rules, Genesis genesis) {
        return mount(
                rules,
                new CloudNeighbours(rules.authority()),
                List.of(
                        new DoubleSpendVerifier(genesis.groupId(), Ed25519.fastest()),
                        new SensorProofVerifier(genesis.groupId(), Ed25519.fastest()),
                        new ReplicaFaultVerifier(genesis, Ed25519.fastest())));
    }

    /**
     * The service as it is mounted above services of one's own.
     *
     * @param verifiers one for every kind of evidence that proves something
     */
    public static Mount mount(ArbiterRules rules, Neighbours neighbours, Collection<EvidenceVerifier> verifiers) {
        List<EvidenceVerifier> all = ImmutableList.copyOf(verifiers);
        return new Mount(
                TAG,
                NAME,
                space -> new ArbiterService(new ArbiterContext(
                        rules,
                        new ArbiterState(space, rules, neighbours),
                        new Examiner(all, space.work()),
                        neighbours)));
    }

    @Override
    public Reply on(DomainEvent event, Ordered cause, Context context) {
        Optional<Accusation> accusation = neighbours.accusation(event, context);
        return accusation.isEmpty() ? Reply.DONE : intake.accuse(accusation.get(), new Turn(cause, context));
    }

    @Override
    public void onTime(Ordered cause, Context context) {
        Turn turn = new Turn(cause, context);
        state.onTime(turn);
        proceedings.onTime(turn);
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        state.work.spend(COMMAND_STEPS);
        Optional<ArbiterCommand> decoded = ArbiterCommands.decode(command.payload());
        if (decoded.isEmpty()) {
            state.work.spend(MALFORMED_STEPS);
            return Reply.malformed("expected an ArbiterCommand");
        }
        Reply reply = apply(decoded.get(), new Turn(command, context));
        state.work.spend(reply.result().size() / ArbiterContext.BYTES_PER_STEP);
        return reply;
    }

    private Reply apply(ArbiterCommand command, Turn turn) {
        return switch (command.getCommandCase()) {
            case ENROL -> arbiterRoll.enrol(command.getEnrol().getArbiter(), turn);
            case STRIKE_OFF -> arbiterRoll.strikeOff(command.getStrikeOff().getArbiter(), turn);
            case SUBMIT_EXHIBIT -> submitExhibit(command.getSubmitExhibit(), turn);
            case SEAL_CONTRIBUTION -> sealContribution(command.getSealContribution(), turn);
            case OPEN_CONTRIBUTION -> openContribution(command.getOpenContribution(), turn);
            case SEAL_VOTE -> sealVote(command.getSealVote(), turn);
            case OPEN_VOTE -> openVote(command.getOpenVote(), turn);
            case READ_CASE ->
                inCase(command.getReadCase().getCaseId(), open -> Reply.done(ArbiterCodecs.OPEN_CASE.encode(open)));
            case READ_VERDICT ->
                arbiterRoll.readVerdict(command.getReadVerdict().getCaseId());
            case READ_DOCKET -> arbiterRoll.readDocket(command.getReadDocket().getFromCaseId());
            case LIFT_SENTENCE -> arbiterRoll.liftSentence(command.getLiftSentence(), turn);
            case READ_SENTENCES ->
                arbiterRoll.readSentences(command.getReadSentences().getClient());
            case COMMAND_NOT_SET -> Reply.malformed("expected one of the arbiters' commands, got none");
        };
    }

    private Reply submitExhibit(SubmitExhibit submission, Turn turn) {
        Accusation.Item item = Accusation.Item.of(
                submission.getEvidence().getKind(), submission.getEvidence().getContent());
        return inCase(submission.getCaseId(), open -> intake.submit(open, item, turn));
    }

    private Reply sealContribution(SealContribution seal, Turn turn) {
        ByteString commitment = seal.getCommitment();
        return notSecretBytes("commitment", commitment)
                .orElseGet(() ->
                        inCase(seal.getCaseId(), open -> voting.sealContribution(open, new Digest(commitment), turn)));
    }

    private Reply openContribution(OpenContribution reveal, Turn turn) {
        return notSecretBytes("nonce", reveal.getNonce())
                .orElseGet(() ->
                        inCase(reveal.getCaseId(), open -> voting.openContribution(open, reveal.getNonce(), turn)));
    }

    private Reply sealVote(SealVote seal, Turn turn) {
        ByteString commitment = seal.getCommitment();
        return notSecretBytes("commitment", commitment)
                .orElseGet(() -> inCase(seal.getCaseId(), open -> voting.sealVote(open, new Digest(commitment), turn)));
    }

    private Reply openVote(OpenVote reveal, Turn turn) {
        if (reveal.getVote() == VoteCode.VOTE_UNSPECIFIED || reveal.getVote() == VoteCode.UNRECOGNIZED) {
            return Reply.malformed("expected a vote: guilty, insufficient or innocent");
        }
        ArbiterVote vote = ArbiterVote.valueOf(reveal.getVote().name());
        return notSecretBytes("salt", reveal.getSalt())
                .orElseGet(
                        () -> inCase(reveal.getCaseId(), open -> voting.openVote(open, vote, reveal.getSalt(), turn)));
    }

    private static Optional<Reply> notSecretBytes(String what, ByteString bytes) {
        return bytes.size() == Seals.SECRET_BYTES
                ? Optional.empty()
                : Optional.of(Reply.malformed("expected a " + what + " of 32 bytes, got " + bytes.size()));
    }

    private Reply inCase(long number, Function<OpenCase, Reply> action) {
        Optional<OpenCase> open = number < 1 ? Optional.empty() : state.docket.open(new CaseId(number));
        return open.map(action).orElseGet(() -> Reply.refused(ArbiterStatus.CASE_UNKNOWN));
    }

    /**
     * Takes an accusation from a service mounted above, within one of its commands. It must have no complainant. That
     * service must ensure that nobody can bring about its evidence against an honest party.
     */
    public void accuse(Accusation accusation, Ordered cause, Context context) {
        checkArgument(accusation.complainant().isEmpty(), "expected an accusation without a complainant");
        intake.accuse(accusation, new Turn(cause, context));
    }

    /** The arbiters, in order of key. */
    public List<ClientId> roll() {
        return List.copyOf(state.roll());
    }

    /** The case if it is open. */
    public Optional<OpenCase> openCase(CaseId id) {
        return state.docket.open(id);
    }

    /** The open cases in order of number. */
    public List<OpenCase> openCases() {
        return List.copyOf(state.docket.openCases().values());
    }

    /** The newest verdicts in order of case. */
    public List<Verdict> verdicts() {
        return List.copyOf(state.docket.verdicts().values());
    }

    /** What became of somebody's complaints. */
    public TrackRecord record(ClientId complainant) {
        return state.record(complainant);
    }
}
