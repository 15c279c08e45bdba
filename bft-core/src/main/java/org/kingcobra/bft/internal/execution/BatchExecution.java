package org.kingcobra.bft.internal.execution;

import static org.kingcobra.bft.model.Invariants.check;
import static org.kingcobra.bft.model.Invariants.stopUnlessCommon;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Ordered.Origin;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.MountedServices.Route;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.wire.Leaf;
import org.kingcobra.bft.internal.wire.PublishedEvent;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.WorkMeter;

/** One batch on its way: the answers so far and the digest of what was executed. */
final class BatchExecution {
    private final BatchExecutor.Parts parts;
    private final BatchExecutor.OperationListener listener;
    private final long sequence;
    private final Digest.Hasher executed;
    private final List<Execution.Answer> answers = new ArrayList<>();
    private final List<Execution.Answer> events = new ArrayList<>();
    private final List<EnvelopeWork> workDone = new ArrayList<>();
    private final WorkShares shares = new WorkShares();
    private int commandIndex;
    private long answerBytes;

    BatchExecution(
            BatchExecutor.Parts parts, long sequence, Digest chainHead, BatchExecutor.OperationListener listener) {
        this.listener = listener;
        this.parts = parts;
        this.sequence = sequence;
        this.executed = Digest.hasher().add(chainHead).add(sequence);
    }

    void execute(ByteString bytes, Digest digest) {
        Optional<Envelope> valid = parts.check().check(bytes, digest).toOptional();
        executed.add(digest);
        // An envelope that the reader refuses changes nothing (rule 2), nor does one from the future (rule 16).
        valid.filter(envelope -> envelope.isPossibleAt(sequence)).ifPresent(this::execute);
    }

    private void execute(Envelope envelope) {
        ClientTable windows = parts.state().clients;
        if (windows.hasExpiredWithoutWindow(envelope)) {
            // A replayed envelope takes no place from a running instance.
            answer(envelope, windows.answerToSpent(envelope), ByteString.EMPTY);
        } else {
            ClientWindow window = windows.open(envelope.sender());
            window.raiseFloor(envelope.floor());
            execute(envelope, window);
            windows.close(window);
        }
    }

    private void answer(Envelope envelope, ByteString leaf, ByteString request) {
        answerBytes += leaf.size();
        answers.add(new Execution.Answer(Optional.of(envelope.sender()), Optional.empty(), leaf, request));
    }

    private void execute(Envelope envelope, ClientWindow window) {
        WorkShares.Share share = shares.of(envelope.client());
        boolean isReplica = parts.state().configurations.at(sequence).replicaIdOf(envelope.client()) >= 0;
        IntFunction<Reply> ofClient = parts.permits(envelope.client())
                ? index -> reported(envelope, index, run(envelope, index, share))
                : index -> Reply.refused(CoreStatus.CLIENT_NOT_PERMITTED);
        EnvelopeExecution execution = new EnvelopeExecution(
                envelope,
                window,
                index -> isReplica
                                && CoreCommands.isUnmetered(
                                        envelope.operations().get(index))
                        ? runUnmetered(envelope, index)
                        : ofClient.apply(index));
        long stepsBefore = shares.left;
        List<Reply> replies = execution.replies(this::hasRoomAfter);
        boolean isCutShort = execution.resultBytes() < Limits.ENVELOPE_RESULT_BYTES_MAX
                && replies.get(replies.size() - 1).is(CoreStatus.AHEAD);
        workDone.add(new EnvelopeWork(
                envelope.digest(),
                envelope.client(),
                envelope.bytes().size(),
                stepsBefore - shares.left,
                execution.hasProgressed(),
                !isCutShort && !execution.isPutOff()));

        answer(
                envelope,
                WindowCodec.answer(envelope, replies),
                execution.hasUsedNumber() ? ByteString.EMPTY : envelope.digest().bytes());
    }

    /** Whether more can be answered to an envelope, and published: what finds no room is not executed. */
    private boolean hasRoomAfter(long resultBytes) {
        return resultBytes < Limits.ENVELOPE_RESULT_BYTES_MAX
                && answerBytes + resultBytes < parts.rules().batchAnswerBytesMax();
    }

    /** A replica's own commands never wait for work to be left, and work that falls due at a clock reading is charged to nobody. */
    private Reply runUnmetered(Envelope envelope, int index) {
        parts.journal().work().start(Long.MAX_VALUE);
        return reported(envelope, index, execute(envelope, index));
    }

    private Reply reported(Envelope envelope, int index, Reply reply) {
        if (!EnvelopeExecution.isPutOff(reply)) {
            listener.executed(envelope.operationId(index), envelope.operations().get(index), reply);
        }
        return reply;
    }

    /** Runs the operation if its client's share of the batch allows it; {@link EnvelopeExecution#PUT_OFF} otherwise. */
    private Reply run(Envelope envelope, int index, WorkShares.Share share) {
        int payloadBytes = envelope.operations().get(index).payload().size();
        long steps = share.left(payloadBytes);
        if (steps < 0) {
            return EnvelopeExecution.PUT_OFF;
        }
        WorkMeter work = parts.journal().work();
        work.start(steps);
        Reply reply = execute(envelope, index);
        long spent = ServiceFailure.isError(reply) ? steps : steps - work.stepsLeft();
        share.spent(payloadBytes, spent);
        return EnvelopeExecution.isPutOff(reply) && WorkShares.isWhole(steps, payloadBytes)
                ? Reply.refused(CoreStatus.TOO_MUCH_WORK)
                : reply;
    }

    private Reply execute(Envelope envelope, int index) {
        RequestedOperation operation = envelope.operations().get(index);
        long timeBefore = now();
        Ordered command = new Ordered(
                sequence,
                commandIndex++,
                envelope.operationId(index),
                operation.payload(),
                timeBefore,
                new Origin(envelope.bytes(), index));
        int mark = parts.journal().mark();
        Transition transition = runGuarded(command, operation.service());
        Reply reply = bounded(transition.reply());
        if (reply.effective()) {
            for (int i = 0; i < transition.publications().size(); i++) {
                publish(transition.publications().get(i));
            }
        } else {
            parts.journal().undoTo(mark);
        }
        parts.journal().commit();
        return reply;
    }

    private Transition runGuarded(Ordered command, int tag) {
        CommandContext context = new CommandContext(parts, command);
        if (tag == CoreCommands.TAG) {
            return guarded(CoreState.NAME, context, () -> runHostCommand(command));
        }
        Route route = parts.services().route(tag, command.payload());
        if (route.refusal().isPresent()) {
            return new Transition(route.refusal().get(), List.of());
        }
        parts.journal().work().chargeTo(command.client(), /* hasQuota= */ true);
        return guarded(
                parts.services().name(route.position()),
                context,
                () -> new Transition(context.apply(route), context.publications()));
    }

    /**
     * What a client sends must not stop a replica, even where it finds a bug in a service. What the journal holds is taken back; where
     * a service has changed more than that, the reply says that the rest stands.
     */
    @SuppressWarnings("IllegalCatch") // the boundary to services that others write
    private Transition guarded(String service, CommandContext context, Supplier<Transition> call) {
        int mark = parts.journal().mark();
        WorkMeter work = parts.journal().work();
        try {
            Transition transition = call.get();
            return work.isExhausted() && context.isUndoable() ? Transition.PUT_OFF : transition;
        } catch (Throwable thrown) {
            stopUnlessCommon(thrown);
            parts.journal().undoTo(mark);
            if (work.isExhausted() && context.isUndoable()) {
                return Transition.PUT_OFF;
            }
            if (thrown instanceof RefusedException refusal && context.isUndoable()) {
                return new Transition(refusal.reply(), List.of());
            }
            parts.failures().add(new ServiceFailure(service, context.toString(), thrown));
            return new Transition(ServiceFailure.reply(thrown, context.isUndoable()), List.of());
        }
    }

    private Transition runHostCommand(Ordered command) {
        Reply reply = parts.commands().apply(command, parts.services());
        long now = now();
        if (!reply.effective() || now == command.agreedTimeMicros()) {
            return new Transition(reply, List.of());
        }
        check(now > command.agreedTimeMicros(), "agreed time went from %s to %s", command.agreedTimeMicros(), now);
        return syncClocks(at(now, command), reply);
    }

    /**
     * Tells every service that agreed time advanced. What a service does with it stands or falls by itself: one that fails
     * keeps neither the clock nor the others from going on.
     */
    private Transition syncClocks(Ordered command, Reply reading) {
        Reply reply = reading;
        List<CommandContext.Publication> publications = new ArrayList<>();
        for (int position = 0; position < parts.services().count(); position++) {
            Transition told = syncClocks(command, position);
            publications.addAll(told.publications());
            if (told.reply().is(CoreStatus.SERVICE_FAILED)) {
                reply = Reply.ended(CoreStatus.SERVICE_FAILED, told.reply().result());
            }
        }
        return new Transition(reply, publications);
    }

    private Transition syncClocks(Ordered command, int position) {
        CommandContext context = new CommandContext(parts, command);
        return guarded(parts.services().name(position), context, () -> {
            Reply reply = context.syncClocks(position);
            if (!reply.effective()) {
                throw new IllegalStateException("a service refused what follows from the time: " + reply);
            }
            return new Transition(reply, context.publications());
        });
    }

    private Ordered at(long agreedTimeMicros, Ordered command) {
        return new Ordered(
                command.sequence(),
                command.index(),
                command.operation(),
                command.payload(),
                agreedTimeMicros,
                command.origin());
    }

    /** A copy, since it is remembered: a service may answer with a piece of something large, all of which would stay in memory. */
    private Reply bounded(Reply reply) {
        if (reply.result().isEmpty()) {
            return reply.effective() && reply.isDone() ? Reply.DONE : reply;
        }
        return reply.result().size() <= Limits.RESULT_BYTES_MAX
                ? new Reply(
                        reply.effective(),
                        reply.status(),
                        ByteString.copyFrom(reply.result().asReadOnlyByteBuffer()))
                : Reply.refused(CoreStatus.RESULT_TOO_LARGE);
    }

    private void publish(CommandContext.Publication publication) {
        PublishedEvent event = parts.state().events.next(publication, sequence);
        ByteString leaf = Leaf.newBuilder().setEvent(event).build().toByteString();
        answerBytes += leaf.size();
        events.add(new Execution.Answer(Optional.empty(), Optional.of(publication.topic()), leaf));
    }

    Execution end() {
        parts.state().events.forgetIfTooMany();
        parts.journal().commit();
        answers.addAll(events);
        MerkleTree tree = Execution.tree(parts.state().configurations.chain().groupId(), sequence, answers);
        Digest chainHead = executed.add(tree.root()).digest();
        return new Execution(
                sequence,
                chainHead,
                List.copyOf(answers),
                tree,
                List.copyOf(workDone),
                parts.failures().take());
    }

    private long now() {
        return parts.state().time.get().nowMicros();
    }

    /** The outcome of one command. */
    private record Transition(Reply reply, List<CommandContext.Publication> publications) {
        static final Transition PUT_OFF = new Transition(EnvelopeExecution.PUT_OFF, List.of());
    }

    /**
     * How much work each client may ask of one batch, in steps of {@link org.kingcobra.bft.state.WorkMeter}. A command that finds too
     * little left is not executed in this batch: it is AHEAD, and its envelope stays pending.
     */
    static final class WorkShares {

        /** What any operation costs, and each 16 bytes of its payload. */
        private static final long OPERATION_STEPS = 32;

        private static final int PAYLOAD_BYTES_PER_STEP = 16;

        private final Map<ClientId, Share> byClient = new LinkedHashMap<>();

        private long left = EnvelopeWork.BATCH_STEPS_MAX;

        Share of(ClientId client) {
            return byClient.computeIfAbsent(client, unused -> new Share());
        }

        /** Whether no batch has more room for a command of this size than {@code steps}. */
        static boolean isWhole(long steps, int payloadBytes) {
            return steps == EnvelopeWork.CLIENT_STEPS_MAX - own(payloadBytes);
        }

        private static long own(int payloadBytes) {
            return OPERATION_STEPS + payloadBytes / PAYLOAD_BYTES_PER_STEP;
        }

        /** One client's part. */
        final class Share {
            private long ownLeft = EnvelopeWork.CLIENT_STEPS_MAX;

            /** What the next command may cost beside its size; below 0 if it has to wait. */
            long left(int payloadBytes) {
                return Math.min(left, ownLeft) - own(payloadBytes);
            }

            void spent(int payloadBytes, long steps) {
                long all = own(payloadBytes) + steps;
                left -= all;
                ownLeft -= all;
            }
        }
    }
}
