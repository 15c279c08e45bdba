package org.kingcobra.bft.internal.archive.history;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.common.collect.Iterables;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.archive.backup.BackupFile;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.archive.backup.ReplayCheck;
import org.kingcobra.bft.internal.archive.backup.StoredGroup;
import org.kingcobra.bft.internal.archive.backup.Successor;
import org.kingcobra.bft.internal.archive.history.BatchRangeIndex.Piece;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.execution.ServiceEffect;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.execution.envelope.CheckedEnvelopes;
import org.kingcobra.bft.internal.execution.machine.MachineFailure;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.model.OperationId;

/**
 * The second verdict of an audit: what a release makes of a {@link CertifiedHistory}, from the bootstrap or from a
 * backup on. It holds two files at a time: other threads verify the callers' signatures in the next one.
 */
public final class HistoryReplay {
    /** Stands for the last batch that the files prove. */
    public static final long TO_THE_END = Long.MAX_VALUE;

    /** As much as a replica gives to the largest envelope. Only the used part takes memory. */
    private static final long STACK_BYTES = 256L * Limits.ENVELOPE_BYTES_MAX;

    private static final String USE_THE_RELEASE =
            ": use a release that runs every version as the group did, or begin at a later backup";

    /** One executed operation. Its id has the signing key, and its caller is that key's client, with the party that it had then. */
    public record Call(
            OperationId operation, Requester caller, long agreedTimeMicros, RequestedOperation request, Reply reply) {}

    /** Follows a replay. One thread at a time calls it. */
    public interface Listener {
        /** An operation has run, and its batch is not verified yet. The listener may read the state, but not change it. */
        default void operationExecuted(GroupState state, List<ServiceEffect> effects) {}

        /** A batch has given the recorded answers. */
        default void executed(BatchOutcome batch, List<Call> calls, long agreedTimeMicros) {}

        default void progress(String unit, long done, long total) {}
    }

    /**
     * The end of a replay.
     *
     * @param executor may verify no signatures of envelopes
     * @param group the trusted one, or the predecessor in which the replay has ended
     */
    public record Result(BatchExecutor executor, GroupConfig group) {}

    /** The history is sound, but the given services do not reproduce it. */
    public static final class DiffersException extends HistoryException {
        private final transient List<Call> calls;

        private final long batch;

        DiffersException(String message) {
            this(message, 0, List.of());
        }

        DiffersException(String message, long batch, List<Call> calls) {
            super(message);
            this.batch = batch;
            this.calls = calls;
        }

        /** The batch of the {@link #calls}, if there are any. */
        public long batch() {
            return batch;
        }

        /** The calls of the first batch that differs, as the given services answer them. A history has only the root of their answers. */
        public List<Call> calls() {
            return calls;
        }
    }

    /** The group has run the next batch on another release of KingCobra or Java. */
    public static final class OtherPlatformException extends HistoryException {
        private final transient ReplayCheck refusal;

        OtherPlatformException(ReplayCheck refusal) {
            super(refusal.reason());
            this.refusal = refusal;
        }

        public ReplayCheck refusal() {
            return refusal;
        }
    }

    private final CertifiedHistory history;
    private final List<Mount> mounts;
    private final Listener listener;
    private final boolean needsGroupsPlatform;
    private final ReplayCheck platform = new ReplayCheck();

    /** Unlike the common pool, it has a thread for each core. Signatures take most of the time. */
    private final ForkJoinPool verifiers = new ForkJoinPool();

    private HistoryReplay(
            CertifiedHistory history, List<Mount> mounts, Listener listener, boolean needsGroupsPlatform) {
        this.needsGroupsPlatform = needsGroupsPlatform;
        this.history = history;
        this.mounts = mounts;
        this.listener = listener;
    }

    /**
     * Executes a history on any release of KingCobra and Java. That is safe for a test or an analysis, because each batch must give the
     * recorded answers.
     *
     * @param start the state before its first batch; empty for the bootstrap
     * @throws DiffersException if the services give other results
     * @throws HistoryException if a caller has not signed its command
     */
    public static Result run(
            CertifiedHistory history, Optional<BatchExecutor> start, List<Mount> mounts, Listener listener)
            throws IOException {
        return new HistoryReplay(history, mounts, listener, /* needsGroupsPlatform= */ false).runFrom(start);
    }

    /**
     * As {@link #run}, for a verdict or a backup. A difference is then never due to those releases.
     *
     * @throws OtherPlatformException before the first batch that the group has run on another of them
     */
    public static Result runOnGroupsPlatform(
            CertifiedHistory history, Optional<BatchExecutor> start, List<Mount> mounts, Listener listener)
            throws IOException {
        return new HistoryReplay(history, mounts, listener, /* needsGroupsPlatform= */ true).runFrom(start);
    }

    /**
     * Writes the state at the end of a replay as a backup, from which another replay can continue.
     *
     * @throws HistoryException if the folders hold no signed checkpoint of that state
     */
    public static void save(Result end, List<Path> folders, List<Mount> mounts, Path file) throws IOException {
        BatchExecutor executor = end.executor();
        GroupRecord group =
                GroupRecord.of(end.group()).with(executor.state().configurations(), GroupRecord.servicesOf(mounts));
        BackupFile.Contents contents = signedState(executor, folders, end.group());
        Digest historyId = end.group().historyId().orElseThrow();
        BackupFile.write(file, group, new StoredGroup.Restored(executor, file, group, historyId, contents), contents);
    }

    private static BackupFile.Contents signedState(BatchExecutor executor, List<Path> folders, GroupConfig group)
            throws IOException {
        StateImage image = executor.snapshot();
        Certificate signed = new HistoryProof(folders, group, executor.state().sequence(), new Listener() {})
                .checkpointOf(StoredGroup.digestOf(image.summary(), image.pages()))
                .orElseThrow(
                        () -> new HistoryException("the history holds no signed checkpoint of the state after batch "
                                + executor.state().sequence()
                                + ": add the history folder of a replica that has stopped at that batch"));
        return new BackupFile.Contents(Optional.of(new RecoveryResult.Snapshot(signed, image)), List.of(), List.of());
    }

    /**
     * Continues a state with the later batches of history folders, for a backup. A history drops the signatures of batches that a
     * checkpoint covers. So the state's executor runs up to the newest checkpoint, whose certificate then covers its snapshot.
     * A change of a release before that checkpoint ends the backup, with a warning.
     */
    public static BackupFile.Contents extend(
            StoredGroup.Restored old, List<Path> folders, GroupConfig group, Consumer<String> warnings)
            throws IOException {
        Listener nobody = new Listener() {};
        BatchExecutor executor = old.executor();
        CertifiedHistory later =
                CertifiedHistory.prove(folders, group, executor.state().sequence() + 1, TO_THE_END, nobody);
        later.shortfall().ifPresent(reason -> warnings.accept("The history may be longer: " + reason + "."));
        Optional<RecoveryResult.Snapshot> snapshot = old.contents().snapshot();
        List<Message.Decided> decisions = new ArrayList<>(old.contents().decisions());
        List<HeadProto> heads = new ArrayList<>(old.contents().heads());
        if (later.signedAnswersUntil() > executor.state().sequence()) {
            Certificate signed = later.newest().checkpoint().orElseThrow().certificate();
            try {
                runOnGroupsPlatform(
                        later.between(executor.state().sequence() + 1, signed.sequence()),
                        Optional.of(executor),
                        List.of(),
                        nobody);
            } catch (OtherPlatformException e) {
                if (!e.refusal().isAtChange()) {
                    throw e;
                }
                BackupFile.Contents untilChange = signedState(executor, folders, group);
                warnings.accept("The history is longer than this backup, because " + e.getMessage()
                        + ". For the rest, repeat this command with "
                        + e.refusal().needed()
                        + ", and with this backup as --from.");
                return untilChange;
            }
            StateImage image = executor.snapshot();
            snapshot = Optional.of(new RecoveryResult.Snapshot(signed, image));
            decisions.clear();
            if (!StoredGroup.digestOf(image.summary(), image.pages()).equals(signed.digest())) {
                throw new DiffersException("the given services do not reach the signed state" + USE_THE_RELEASE);
            }
        }
        CertifiedHistory rest = later.between(executor.state().sequence() + 1, TO_THE_END);
        List<Ruling.Signed> rulings = old.contents().rulings();
        for (Piece<Path> piece : rest.piecesOf(rest.newest())) {
            for (BatchRange.Step step : rest.read(piece).steps()) {
                if (!step.breakers().stream()
                        .allMatch(breaker -> rulings.stream()
                                .anyMatch(signed -> signed.ruling().breaker().equals(Optional.of(breaker))))) {
                    warnings.accept(
                            "The history continues with a circuit breaker in batch "
                                    + step.after().sequence()
                                    + ", whose signatures it lacks. Add the data folder of a replica that has executed that batch.");
                    return new BackupFile.Contents(snapshot, decisions, heads, rulings);
                }
                decisions.add(new Message.Decided(step.decision().orElseThrow(), step.batch()));
                heads.add(step.after().encode());
            }
        }
        return new BackupFile.Contents(snapshot, decisions, heads, rulings);
    }

    private Result runFrom(Optional<BatchExecutor> start) throws IOException {
        FutureTask<Result> task = new FutureTask<>(() -> executeAll(start));
        new Thread(null, task, "kingcobra-replay", STACK_BYTES).start();
        try {
            return await(task);
        } finally {
            verifiers.shutdownNow();
        }
    }

    private static <T> T await(FutureTask<T> task) throws IOException {
        try {
            return requireNonNull(Uninterruptibles.getUninterruptibly(task));
        } catch (ExecutionException e) {
            Throwable cause = requireNonNull(e.getCause());
            if (cause instanceof IncompatibleServicesException || cause instanceof MalformedStateException) {
                throw new DiffersException(
                        "the given services do not fit the history. A replica with them would report: "
                                + cause.getMessage());
            }
            if (cause instanceof MachineFailure) {
                throw new IOException(cause.getMessage(), cause);
            }
            Throwables.throwIfInstanceOf(cause, IOException.class);
            Throwables.throwIfUnchecked(cause);
            throw new IllegalStateException(e);
        }
    }

    /** An executor at a group's genesis that takes each envelope as signed. */
    public static BatchExecutor executorOf(GroupConfig group, List<Mount> mounts) {
        return StoredGroup.newExecutor(
                GroupRecord.of(group),
                group.historyId().orElseThrow(),
                new CheckedEnvelopes(envelopeCheck(group)).decided(),
                mounts);
    }

    private static EnvelopeCheck envelopeCheck(GroupConfig group) {
        return new EnvelopeCheck(
                group.genesis().groupId(), Ed25519.fastest(), group.rules().envelopeBytesMax());
    }

    /** The first batch with an envelope that its caller has not signed. */
    static Optional<Long> firstForged(BatchRange range, GroupConfig group) {
        EnvelopeCheck check = envelopeCheck(group);
        return range.steps().parallelStream()
                .filter(step -> step.batch().envelopes().stream().anyMatch(check::isForged))
                .findFirst()
                .map(step -> step.after().sequence());
    }

    private Result executeAll(Optional<BatchExecutor> start) throws IOException, MalformedStateException {
        HistoryProof.Span oldest = history.spans.getFirst();
        BatchExecutor executor =
                start.orElseGet(() -> executorOf(oldest.group().withHistory(oldest.historyId()), mounts));
        executeAndPark(oldest, executor);
        for (HistoryProof.Span next : Iterables.skip(history.spans, 1)) {
            executor = recovered(executor, next.group());
            executeAndPark(next, executor);
        }
        return new Result(
                executor, history.newest().group().withHistory(history.newest().historyId()));
    }

    private BatchExecutor recovered(BatchExecutor old, GroupConfig group)
            throws HistoryException, MalformedStateException {
        Succession from = group.succession().orElseThrow();
        if (!Successor.stateOf(old.state()).equals(from.state())) {
            throw new DiffersException("after batch " + old.state().sequence()
                    + " the given services have a state that differs from the recovered state" + USE_THE_RELEASE);
        }
        if (!platform.allowsRelease(Successor.releaseOf(group.genesis()), old.state()) && needsGroupsPlatform) {
            throw new OtherPlatformException(platform);
        }
        BatchExecutor next = executorOf(group, mounts);
        next.restore(new Successor(old, GroupRecord.of(group), from.clockMicros()).state());
        return next;
    }

    private void executeAndPark(HistoryProof.Span span, BatchExecutor executor) throws IOException {
        try {
            executeSpan(span, executor);
        } finally {
            executor.parkMachines();
        }
    }

    private void executeSpan(HistoryProof.Span span, BatchExecutor executor) throws IOException {
        List<BatchRange.Step> steps = List.of();
        for (Piece<Path> piece : history.piecesOf(span)) {
            FutureTask<BatchRange> next = new FutureTask<>(() -> readSigned(piece, span.group()));
            verifiers.execute(next);
            for (BatchRange.Step step : steps) {
                executeBatch(step, executor, span);
            }
            steps = await(next).steps();
        }
        for (BatchRange.Step step : steps) {
            executeBatch(step, executor, span);
        }
    }

    private BatchRange readSigned(Piece<Path> piece, GroupConfig group) throws HistoryException {
        BatchRange range = history.read(piece);
        Optional<Long> forged = firstForged(range, group);
        if (forged.isPresent()) {
            throw new HistoryException("batch " + forged.get() + " holds a command that its caller has not signed,"
                    + " so more than f replicas were faulty: keep these files as evidence");
        }
        return range;
    }

    private void executeBatch(BatchRange.Step step, BatchExecutor executor, HistoryProof.Span span)
            throws HistoryException {
        boolean isGroupsPlatform = platform.allowsNextBatch(executor);
        if (needsGroupsPlatform && !isGroupsPlatform) {
            throw new OtherPlatformException(platform);
        }
        String advice =
                USE_THE_RELEASE + (isGroupsPlatform ? "" : ". The group has run that batch on " + platform.needed());
        long sequence = step.after().sequence();
        CallCollector collector = new CallCollector(executor.state(), listener);
        BatchOutcome execution = executor.apply(
                new DecidedBatch(
                        sequence, step.batch().envelopes(), step.batch().digests(), step.breakers()),
                collector);
        List<Call> calls = collector.calls();
        if (!execution.chainHead().equals(step.after().head())) {
            throw new DiffersException(
                    "in batch " + sequence + " the given services answer differently than the history records"
                            + execution.failures().stream()
                                    .findFirst()
                                    .map(failure -> " (" + failure.service() + " threw " + failure.thrown() + ")")
                                    .orElse("")
                            + advice
                            + (history.hasSignedAnswers(sequence)
                                    ? ""
                                    : ". No quorum has signed these answers yet, so also try another replica's folder"),
                    sequence,
                    calls);
        }
        if (span.checkpoint()
                .filter(signed -> signed.point().sequence() == sequence
                        && !signed.roots().isEmpty()
                        && !signed.roots().equals(executor.state().stateRoots()))
                .isPresent()) {
            throw new DiffersException("after batch " + sequence
                    + " the given services have a state that differs from the one that the group signed"
                    + advice);
        }
        listener.executed(execution, calls, executor.state().agreedTimeMicros());
        StoredGroup.reclaimPages(executor);
        listener.progress("batch", sequence, history.lastBatch());
    }

    /** Collects the calls of one batch, and reports each with its effects. */
    public static final class CallCollector implements BatchExecutor.OperationListener {
        private final GroupState state;
        private final Listener listener;
        private final List<Call> calls = new ArrayList<>();
        private List<ServiceEffect> effects = List.of();

        public CallCollector(GroupState state, Listener listener) {
            this.state = state;
            this.listener = listener;
        }

        public List<Call> calls() {
            return calls;
        }

        @Override
        public void caused(List<ServiceEffect> next) {
            effects = next;
        }

        @Override
        public void executed(OperationId id, RequestedOperation request, Reply reply) {
            Requester live = state.requester(id.client());
            Requester caller = Requester.of(live.client(), live.party());
            calls.add(new Call(id, caller, state.agreedTimeMicros(), request, reply));
            listener.operationExecuted(state, effects);
        }
    }
}
