package org.kingcobra.bft.internal.execution.session;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.session.ClientSession.SessionHistory;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.ReadResults;
import org.kingcobra.bft.internal.util.wire.ClientSessionState;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.ExecutedRunState;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.OperationResult;
import org.kingcobra.bft.internal.util.wire.PassedRunState;
import org.kingcobra.bft.internal.util.wire.RaiseState;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.MalformedStateException;

/** Encodes client sessions and replies. Equal sessions give equal bytes. */
public final class SessionCodec {
    private static final OperationResult DONE =
            OperationResult.newBuilder().setEffective(true).build();

    private static final OperationResult AHEAD =
            OperationResult.newBuilder().setStatus(CoreStatus.AHEAD.code()).build();

    private SessionCodec() {}

    /** @param forgottenAt the sequence at which the session was evicted; 0 if it is in the table */
    static ByteString encode(ClientSession session, long forgottenAt) {
        ClientSessionState.Builder state = ClientSessionState.newBuilder()
                .setClient(session.owner().client().key())
                .setInstance(session.owner().id())
                .setKeyWatermark(session.keyWatermark())
                .setParty(session.party())
                .setFloor(session.floor())
                .setLastActive(session.lastActive())
                .setOpenedAt(session.openedAt())
                .setForgottenAt(forgottenAt);
        session.runs().forEach(run -> state.addRuns(encode(run)));
        session.history()
                .raises()
                .forEach(raise -> state.addRaises(
                        RaiseState.newBuilder().setSequence(raise.sequence()).setFrom(raise.from())));
        session.history()
                .passed()
                .forEach(run -> state.addPassed(PassedRunState.newBuilder()
                        .setFirst(run.first())
                        .setEnd(run.end())
                        .setExecutedAt(run.executedAt())
                        .setPassedAt(run.passedAt())));
        return state.build().toByteString();
    }

    private static ExecutedRunState encode(ExecutedRun run) {
        ExecutedRunState.Builder encoded =
                ExecutedRunState.newBuilder().setFirst(run.first()).setSequence(run.sequence());
        long different = run.hasEqualReplies() ? run.first() + 1 : run.end();
        for (long number = run.first(); number < run.end(); number++) {
            encoded.addFingerprints(run.fingerprint(number));
            if (number < different) {
                encoded.addResults(encode(run.reply(number)));
            }
        }
        return encoded.build();
    }

    /** The leaf that answers an envelope. */
    public static ByteString answer(Envelope envelope, String party, List<Reply> replies) {
        return answer(envelope.sender(), party, envelope.firstOperation(), replies);
    }

    public static ByteString answer(ClientInstance sender, String party, long firstOperation, List<Reply> replies) {
        EnvelopeReply.Builder answer = EnvelopeReply.newBuilder()
                .setClient(sender.client().key())
                .setInstance(sender.id())
                .setFirstOperation(firstOperation)
                .setParty(party);
        replies.forEach(reply -> answer.addResults(encode(reply)));
        return Leaf.newBuilder().setReply(answer).build().toByteString();
    }

    /** The answer to an unordered read. Equal answers give equal bytes. */
    public static ByteString encodeRead(Reply reply) {
        return encode(reply).toByteString();
    }

    static OperationResult encode(Reply reply) {
        if (reply.effective() && reply.isDone() && reply.result().isEmpty()) {
            return DONE;
        } else if (EnvelopeExecution.isPutOff(reply)) {
            return AHEAD;
        }
        return OperationResult.newBuilder()
                .setEffective(reply.effective())
                .setStatus(reply.status())
                .setResult(reply.result())
                .build();
    }

    /**
     * A decoded session.
     *
     * @param forgottenAt the sequence at which the session was evicted; 0 if it is in the table
     */
    record Stored(ClientSession session, long forgottenAt) {}

    static Stored decode(ByteString chunk) throws MalformedStateException {
        try {
            ClientSessionState state = ClientSessionState.parseFrom(chunk);
            if (state.getFloor() < 1 || state.getLastActive() < 0) {
                throw new MalformedStateException("expected a floor of at least 1 and a count, got " + state.getFloor()
                        + " and " + state.getLastActive());
            }
            List<ExecutedRun> runs = new ArrayList<>();
            long free = 1;
            for (ExecutedRunState encoded : state.getRunsList()) {
                ExecutedRun run = decode(encoded);
                if (run.first() < free
                        || run.end() <= state.getFloor()
                        || run.end() - state.getFloor() > Limits.WINDOW_OPERATIONS) {
                    throw new MalformedStateException("expected runs of the session, ascending, each once");
                }
                free = run.end();
                runs.add(run);
            }
            ClientInstance owner = new ClientInstance(new ClientId(state.getClient()), state.getInstance());
            ClientSession session = new ClientSession(
                    owner, state.getParty(), state.getFloor(), state.getOpenedAt(), state.getKeyWatermark());
            session.restore(state.getLastActive(), runs);
            state.getRaisesList()
                    .forEach(raise ->
                            session.history().add(new SessionHistory.Raise(raise.getSequence(), raise.getFrom())));
            state.getPassedList()
                    .forEach(run -> session.history()
                            .add(new SessionHistory.Passed(
                                    run.getFirst(), run.getEnd(), run.getExecutedAt(), run.getPassedAt())));
            return new Stored(session, state.getForgottenAt());
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new MalformedStateException("expected the session of a client", e);
        }
    }

    private static ExecutedRun decode(ExecutedRunState encoded) throws MalformedStateException {
        int count = encoded.getFingerprintsCount();
        if (count < 1
                || count > Limits.ENVELOPE_OPERATIONS_MAX
                || (encoded.getResultsCount() != 1 && count != encoded.getResultsCount())) {
            throw new MalformedStateException("expected one result, or as many as fingerprints, got "
                    + encoded.getResultsCount() + " and " + count);
        }
        ExecutedRun run = new ExecutedRun(encoded.getFirst(), count);
        run.executedAt(encoded.getSequence());
        Reply first = ReadResults.decode(encoded.getResults(0));
        for (int i = 0; i < count; i++) {
            run.add(
                    encoded.getFingerprints(i),
                    encoded.getResultsCount() == 1 ? first : ReadResults.decode(encoded.getResults(i)));
        }
        return run;
    }
}
