package org.kingcobra.bft.internal.node.replica;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.order.PeerRateLimit;
import org.kingcobra.bft.internal.storage.transfer.StateTransfer;
import org.kingcobra.bft.internal.storage.transfer.TransferCodec;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.internal.util.wire.LinkMark;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * Answers the requests of a client that takes a backup. It serves the snapshot of a stable checkpoint, and the batches
 * decided after that checkpoint. The authority's approvals of circuit breakers arrive the same way, because they cannot be ordered.
 */
final class BackupServer {
    /** A response ends with the piece that makes it larger than this. So it holds up the ordering for about a millisecond. */
    private static final int RESPONSE_BYTES = 1 << 20;

    private static final int QUESTIONS_MAX = 64;

    /** The most responses of any kind that one asker gets in a second. */
    private static final int RESPONSES_PER_SECOND = 256;

    /** The most bytes of decisions that one asker gets in a quarter of a second. {@code SnapshotServer} limits the other pieces. */
    private static final int DECISION_BYTES_PER_PERIOD = 4 << 20;

    private final OrderingReplica order;
    private final StateTransfer transfer;
    private final BreakerVoting breakers;
    private final CheckpointRequests checkpoints;
    private final PeerRateLimit responses = new PeerRateLimit(RESPONSES_PER_SECOND, 1_000_000);

    private final PeerRateLimit decisionBytes = new PeerRateLimit(DECISION_BYTES_PER_PERIOD, 250_000);

    BackupServer(
            OrderingReplica order, StateTransfer transfer, BreakerVoting breakers, CheckpointRequests checkpoints) {
        this.checkpoints = checkpoints;
        this.breakers = breakers;
        this.order = order;
        this.transfer = transfer;
    }

    /** The asker is a replica id, or a negative number for a key of the authority. Beyond its quota the response is empty. */
    BackupResponse.Builder answer(int asker, ClientId key, BackupRequest request, long nowMicros) {
        BackupResponse.Builder response = BackupResponse.newBuilder().setNumber(request.getNumber());
        if (!responses.take(asker, 1, nowMicros)) {
            return response;
        }
        Ruling.Signed.decode(request.getApproval()).ifPresent(approval -> {
            breakers.onApproval(key, approval);
            breakers.signersOf(approval.ruling()).forEach(signer -> response.addApprovers(signer.key()));
        });
        if (request.hasCheckpointAt()) {
            checkpoints.ask(asker, request.getCheckpointAt(), nowMicros);
            response.setTakesCheckpoints(true);
        }
        if (request.hasConfiguration()) {
            breakers.rulingsAfter(order.stableSequence()).forEach(signed -> response.addRulings(signed.encode()));
            breakers.vote().map(RecordCodec.of(Ruling.class)::encode).ifPresent(response::setBreakerVote);
            response.setHistory(order.membership().historyId().bytes())
                    .setLinks(order.membership().chain().linksAfter(request.getConfiguration()));
            order.readMark()
                    .ifPresent(mark -> response.setMark(LinkMark.newBuilder()
                            .setMembership(mark.membership())
                            .setAccepted(mark.accepted())
                            .setExecuted(mark.executed())));
        }
        if (request.hasDecisionsAfter()) {
            addDecisions(asker, request.getDecisionsAfter(), response, nowMicros);
        } else {
            addAnswers(asker, request.getQuestionsList(), response, nowMicros);
        }
        return response;
    }

    private void addDecisions(int asker, long after, BackupResponse.Builder response, long nowMicros) {
        long bytes = 0;
        for (long sequence = after + 1; bytes < RESPONSE_BYTES && decisionBytes.take(asker, 0, nowMicros); sequence++) {
            Optional<ByteString> decision = order.decision(sequence).map(MessageCodec::encode);
            if (decision.isEmpty()) {
                return;
            }
            response.addDecisions(decision.get());
            bytes += decision.get().size();
            var _ = decisionBytes.take(asker, decision.get().size(), nowMicros);
        }
    }

    private void addAnswers(int asker, List<ByteString> questions, BackupResponse.Builder response, long nowMicros) {
        long bytes = 0;
        for (int i = 0; i < Math.min(questions.size(), QUESTIONS_MAX) && bytes < RESPONSE_BYTES; i++) {
            Optional<ByteString> answer = TransferCodec.decode(questions.get(i))
                    .flatMap(question -> transfer.answer(asker, question, nowMicros))
                    .map(TransferCodec::encode);
            if (answer.isEmpty()) {
                return;
            }
            response.addAnswers(answer.get());
            bytes += answer.get().size();
        }
    }
}
