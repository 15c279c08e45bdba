package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.session.SessionCodec;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.OperationResult;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.model.Digest;

/** A faulty replica falsifies replies or clock readings. */
final class ExecutionFaults {
    private ExecutionFaults() {}

    /** Answers clients at once, and wrongly, each time in another way. */
    static final class FalseReplies implements Misbehavior {
        private final BehaviorContext context;
        private long falseResults;

        FalseReplies(BehaviorContext context) {
            this.context = context;
        }

        @Override
        public Optional<ByteString> insteadOfAnswer(int client, ByteString leaf) {
            try {
                Leaf.Builder falsified = Leaf.parseFrom(leaf).toBuilder();
                falsified
                        .getReplyBuilder()
                        .getResultsBuilderList()
                        .forEach(result -> result.setResult(newFalseResult(client)));
                return Optional.of(falsified.build().toByteString());
            } catch (InvalidProtocolBufferException e) {
                return Optional.empty();
            }
        }

        @Override
        public void requested(int client, ByteString envelope) {
            try {
                EnvelopeBody body = EnvelopeBody.parseFrom(
                        SignedEnvelope.parseFrom(envelope).getBody());
                EnvelopeReply.Builder reply = EnvelopeReply.newBuilder()
                        .setClient(body.getClient())
                        .setInstance(body.getInstance())
                        .setFirstOperation(body.getFirstOperation());
                body.getOperationsList()
                        .forEach(operation -> reply.addResults(
                                OperationResult.newBuilder().setEffective(true).setResult(newFalseResult(client))));
                context.environment.answer(
                        client, Leaf.newBuilder().setReply(reply).build().toByteString(), Optional.empty());
            } catch (InvalidProtocolBufferException e) {
                // An unreadable envelope gets no reply.
            }
        }

        /** All replicas with this behavior send the same false result, each with a random mark. */
        @Override
        public Optional<ReadResponse> insteadOfRead(ByteString query, ReadResponse honest) {
            ByteString falsified = SessionCodec.encodeRead(Reply.done("false result of " + query.toStringUtf8()));
            ByteString said = context.onceIn(4) ? honest.result().orElse(falsified) : falsified;
            boolean declines = context.onceIn(4);
            ReadMark stands = honest.mark();
            ReadMark mark = new ReadMark(
                    context.random.pick(List.of(stands.membership(), stands.membership(), 0L, Long.MAX_VALUE)),
                    context.random.pick(List.of(stands.accepted(), 0L, -1L, Long.MAX_VALUE)),
                    context.random.pick(
                            List.of(stands.executed(), stands.executed() + 1, Long.MIN_VALUE, Long.MAX_VALUE)));
            ReadResponse withoutResult = declines ? ReadResponse.declined(mark) : ReadResponse.markOnly(mark);
            return Optional.of(context.onceIn(4) ? withoutResult : ReadResponse.of(mark, said));
        }

        private ByteString newFalseResult(int client) {
            falseResults++;
            return ByteString.copyFromUtf8("false result " + falseResults + " to " + client);
        }
    }

    /**
     * Falsifies each reply, in a form that is meant to escape a conviction. All replicas with this behavior give the
     * same false result.
     */
    record EvasiveReplies(BehaviorContext context) implements Misbehavior {
        private enum Form {
            TRUE_BATCH,
            EARLIER_BATCH,
            FIRST_BATCH,
            NEXT_BATCH,
            FUTURE_BATCH,
            NO_BATCH,
            OTHER_HISTORY,
            UNSIGNED
        }

        private static final ByteString FALSE_RESULT = ByteString.copyFromUtf8("false result");

        @Override
        public SignedReply insteadOfSigned(SignedReply honest) {
            try {
                Leaf.Builder leaf = Leaf.parseFrom(honest.getLeaf()).toBuilder();
                if (!leaf.hasReply()) {
                    return honest;
                }
                leaf.getReplyBuilder().getResultsBuilderList().forEach(result -> result.setResult(FALSE_RESULT));
                Form form = context.random.pick(List.of(Form.values()));
                SignedReply signed = SignedReplies.alone(
                        context.environment.identity(),
                        batch(form, SignedReplies.attestationOf(honest).toBuilder()),
                        leaf.build().toByteString());
                return form == Form.UNSIGNED
                        ? signed.toBuilder().setSignature(honest.getSignature()).build()
                        : signed;
            } catch (InvalidProtocolBufferException e) {
                return honest; // Another behavior has made it unreadable.
            }
        }

        private static Attestation.Builder batch(Form form, Attestation.Builder batch) {
            return switch (form) {
                case TRUE_BATCH, UNSIGNED -> batch;
                case EARLIER_BATCH -> batch.setSequence(batch.getSequence() - 1);
                case FIRST_BATCH -> batch.setSequence(1);
                case NEXT_BATCH -> batch.setSequence(batch.getSequence() + 1);
                case FUTURE_BATCH -> batch.setSequence(Long.MAX_VALUE);
                case NO_BATCH -> batch.setSequence(0);
                case OTHER_HISTORY -> batch.setHistory(Digest.of(FALSE_RESULT).bytes());
            };
        }

        /** The mark is true, so the result competes with those of the correct replicas. */
        @Override
        public Optional<ReadResponse> insteadOfRead(ByteString query, ReadResponse honest) {
            return Optional.of(ReadResponse.of(honest.mark(), SessionCodec.encodeRead(Reply.done(FALSE_RESULT))));
        }
    }

    /** Signs any core command. Their number has a limit, so that the group comes to rest. */
    static final class AnyCoreCommands implements Misbehavior {
        private static final int ENVELOPES_MAX = 24;

        private final BehaviorContext context;
        private int envelopes;

        AnyCoreCommands(BehaviorContext context) {
            this.context = context;
        }

        @Override
        public void takeInitiative() {
            if (envelopes < ENVELOPES_MAX) {
                envelopes++;
                context.environment.anyCoreCommands().ifPresent(context.environment::request);
            }
        }
    }

    /** Signs readings of a clock that is centuries early or late. */
    static final class FalseTime implements Misbehavior {
        private static final int READINGS_MAX = 16;

        private final BehaviorContext context;
        private final EnvelopeSigner signer;
        private long readings;
        private long operation;

        FalseTime(BehaviorContext context) {
            this.context = context;
            this.signer = new EnvelopeSigner(context.environment.group(), context.environment.identity());
        }

        @Override
        public void takeInitiative() {
            if (readings < READINGS_MAX) {
                readings++;
                operation = Math.max(operation + 1, context.environment.freshOperation());
                long micros = context.random.pick(List.of(0L, 1L, 1L << 53, Long.MAX_VALUE, Long.MIN_VALUE, -1L));
                ByteString reading = CoreCommands.clockReading(micros);
                context.environment.request(
                        signer.sign(operation, operation, List.of(new RequestedOperation(CoreRequests.TAG, reading))));
            }
        }
    }
}
