package org.kingcobra.bft.internal.history;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.FutureTask;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.backup.GroupRecord;
import org.kingcobra.bft.internal.backup.StoredGroup;
import org.kingcobra.bft.internal.backup.Successor;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.CheckedEnvelopes;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.EnvelopeCheck;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.execution.UnfitServicesException;
import org.kingcobra.bft.internal.history.StretchIndex.Piece;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.MalformedStateException;

/**
 * Executes a group's history again, from the founding of its first predecessor on. It executes only batches that
 * {@link HistoryProof} has proven. It holds two files at a time: other threads verify the callers' signatures in the next one.
 */
public final class HistoryReplay {
    /** Stands for the last batch that the files prove. */
    public static final long TO_THE_END = Long.MAX_VALUE;

    /** As much as a replica gives to the largest envelope. Only the used part takes memory. */
    private static final long STACK_BYTES = 256L * Limits.ENVELOPE_BYTES_MAX;

    private static final String USE_THE_RELEASE = ": give a release that runs every version as the group did";

    /** One executed operation, with the party that its caller had then. */
    public record Call(
            OperationId operation, Requester caller, long agreedTimeMicros, RequestedOperation request, Reply reply) {}

    /** Follows a replay. One thread at a time calls it. */
    public interface Listener {
        /** A batch has given the recorded answers. */
        default void executed(Execution batch, List<Call> calls, long agreedTimeMicros) {}

        default void progress(String unit, long done, long total) {}
    }

    /**
     * The end of a replay.
     *
     * @param executor verifies no signatures of envelopes
     * @param group the trusted one, or the predecessor in which the replay has ended
     * @param shortfall why the history must be longer than what the files prove
     * @param notes about each recovery on the way, or a history that only the folder names
     */
    public record Result(BatchExecutor executor, GroupConfig group, Optional<String> shortfall, List<String> notes) {}

    private record Checked(Stretch stretch, Optional<Long> forged) {}

    private final List<Mount> mounts;
    private final long last;
    private final Listener listener;

    /** Unlike the common pool, it has a thread for each core. Signatures take most of the time. */
    private final ForkJoinPool verifiers = new ForkJoinPool();

    private HistoryReplay(List<Mount> mounts, long last, Listener listener) {
        this.mounts = mounts;
        this.last = last;
        this.listener = listener;
    }

    /**
     * Checks the folders, which may complete each other, and executes their batches up to one.
     *
     * @throws HistoryException if a batch is missing or altered, or the services give other results
     * @throws IOException if a folder cannot be read
     */
    public static Result run(List<Path> folders, GroupConfig trusted, List<Mount> mounts, long last, Listener listener)
            throws IOException {
        ArrayDeque<HistoryProof.Span> spans = new ArrayDeque<>();
        Optional<Succession> next = Optional.empty();
        for (GroupConfig group : lineage(trusted)) {
            if (ChainPoint.startOf(group).sequence() <= last) {
                HistoryProof proof = new HistoryProof(folders, group, listener);
                spans.addFirst(next.isPresent() ? proof.upTo(next.get()) : proof.upTo(last));
            }
            next = group.succession();
        }
        long proven = spans.getLast().end().sequence();
        if (last != TO_THE_END && proven < last) {
            throw new HistoryException("the history is proven only up to batch " + proven + ", and not up to batch "
                    + last + ": add a newer history folder, or name an earlier batch");
        }
        HistoryReplay replay = new HistoryReplay(mounts, Math.min(last, proven), listener);
        FutureTask<Result> task = new FutureTask<>(() -> replay.executeAll(List.copyOf(spans), last == TO_THE_END));
        new Thread(null, task, "kingcobra-replay", STACK_BYTES).start();
        try {
            return requireNonNull(Uninterruptibles.getUninterruptibly(task));
        } catch (ExecutionException e) {
            Throwable cause = requireNonNull(e.getCause());
            if (cause instanceof UnfitServicesException || cause instanceof MalformedStateException) {
                throw new HistoryException(
                        "the given services do not fit the history. A replica with them would report: "
                                + cause.getMessage(),
                        e);
            }
            Throwables.throwIfInstanceOf(cause, IOException.class);
            Throwables.throwIfUnchecked(cause);
            throw new IllegalStateException(e);
        } finally {
            replay.verifiers.shutdownNow();
        }
    }

    /** A group and its predecessors, newest first. */
    public static List<GroupConfig> lineage(GroupConfig group) {
        List<GroupConfig> all = new ArrayList<>(List.of(group));
        group.succession().ifPresent(from -> all.addAll(lineage(from.predecessor())));
        return all;
    }

    /** An executor at a group's genesis that takes each envelope as signed. */
    public static BatchExecutor executorOf(GroupConfig group, List<Mount> mounts) {
        return StoredGroup.newExecutor(
                GroupRecord.of(group),
                group.history().orElseThrow(),
                new CheckedEnvelopes(envelopeCheck(group)).decided(),
                mounts);
    }

    private static EnvelopeCheck envelopeCheck(GroupConfig group) {
        return new EnvelopeCheck(
                group.genesis().groupId(), Ed25519.fastest(), group.rules().envelopeBytesMax());
    }

    /** The first batch with an envelope that its caller has not signed. */
    static Optional<Long> firstForged(Stretch stretch, GroupConfig group) {
        EnvelopeCheck check = envelopeCheck(group);
        return stretch.steps().parallelStream()
                .filter(step -> step.batch().envelopes().stream().anyMatch(check::isForged))
                .findFirst()
                .map(step -> step.after().sequence());
    }

    private Result executeAll(List<HistoryProof.Span> spans, boolean isWhole)
            throws HistoryException, MalformedStateException {
        HistoryProof.Span span = spans.get(0);
        BatchExecutor executor = executorOf(span.group().withHistory(span.history()), mounts);
        executeSpan(span, executor);
        List<String> notes = new ArrayList<>();
        if (spans.size() == 1 && span.group().history().isEmpty()) {
            notes.add(
                    "The group.yaml names no history, so these files may be of another first start with the same keys: check that kingcobra status prints 'history: "
                            + span.history() + "', and add that line.");
        }
        for (HistoryProof.Span next : spans.subList(1, spans.size())) {
            notes.add("Group " + next.group().genesis().groupId().abbreviated() + " was recovered from batch "
                    + executor.sequence()
                    + " of group " + span.group().genesis().groupId().abbreviated() + "."
                    + (span.stored() > executor.sequence()
                            ? " The recovery has dropped the later batches, up to " + span.stored() + "."
                            : ""));
            executor = recovered(executor, next.group());
            span = next;
            executeSpan(span, executor);
        }
        return new Result(
                executor,
                span.group().withHistory(span.history()),
                isWhole ? shortfall(span, executor) : Optional.empty(),
                notes);
    }

    private static Optional<String> shortfall(HistoryProof.Span span, BatchExecutor executor) {
        long known = span.group().chain().newest().number();
        if (span.stored() > executor.sequence()) {
            return Optional.of(
                    "no quorum of current keys covers batches " + (executor.sequence() + 1) + " to " + span.stored()
                            + ", so they are left out: use the newest group.yaml, and copy the folder again after the group's next checkpoint");
        } else if (span.pieces().isEmpty()) {
            return Optional.of("the folders hold no batch of group "
                    + span.group().genesis().groupId().abbreviated()
                    + ": add the history folder of one of its replicas");
        }
        return executor.configurations().newest().number() < known
                ? Optional.of("the history ends before configuration " + known
                        + ", which group.yaml knows: add a newer history folder")
                : Optional.empty();
    }

    private BatchExecutor recovered(BatchExecutor old, GroupConfig group)
            throws HistoryException, MalformedStateException {
        Succession from = group.succession().orElseThrow();
        if (!Successor.stateOf(old).equals(from.state())) {
            throw new HistoryException("after batch " + old.sequence()
                    + " the given services hold another state than the recovery began with" + USE_THE_RELEASE);
        }
        BatchExecutor next = executorOf(group, mounts);
        next.archive().keepIn(old.archive().store());
        next.restore(new Successor(old, GroupRecord.of(group), from.clockMicros()).state());
        return next;
    }

    private void executeSpan(HistoryProof.Span span, BatchExecutor executor) throws HistoryException {
        List<Piece<Path>> pieces = span.pieces().stream()
                .filter(piece -> piece.start().sequence() < last)
                .toList();
        ArrayDeque<ForkJoinTask<Optional<Checked>>> ahead = new ArrayDeque<>();
        Iterator<Piece<Path>> unread = pieces.iterator();
        for (Piece<Path> piece : pieces) {
            while (ahead.size() < 2 && unread.hasNext()) {
                Piece<Path> next = unread.next();
                ahead.add(verifiers.submit(() -> read(next, span.group())));
            }
            Checked checked = ahead.remove()
                    .join()
                    .orElseThrow(() -> new HistoryException(
                            piece.file() + " has changed while it was read: work on a copy of the folder"));
            if (checked.forged().isPresent()) {
                throw new HistoryException(
                        "batch " + checked.forged().get()
                                + " holds a command that its caller has not signed, so more than f replicas were faulty: keep these files as evidence");
            }
            for (Stretch.Step step : checked.stretch().steps()) {
                executeBatch(step, executor, span.checkpoint());
            }
        }
    }

    private Optional<Checked> read(Piece<Path> piece, GroupConfig group) {
        return Optional.of(HistoryFolder.read(piece.file()))
                .filter(stretch -> stretch.passes(piece.start()) && stretch.passes(piece.end()))
                .map(stretch -> stretch.between(
                        piece.start().sequence(), Math.min(last, piece.end().sequence())))
                .map(stretch -> new Checked(stretch, firstForged(stretch, group)));
    }

    private void executeBatch(Stretch.Step step, BatchExecutor executor, Optional<SignedHead> checkpoint)
            throws HistoryException {
        long sequence = step.after().sequence();
        List<Call> calls = new ArrayList<>();
        Execution execution = executor.apply(
                new DecidedBatch(
                        sequence, step.batch().envelopes(), step.batch().digests()),
                (id, request, reply) -> calls.add(
                        new Call(id, executor.requester(id.client()), executor.agreedTimeMicros(), request, reply)));
        if (!execution.chainHead().equals(step.after().head())) {
            throw new HistoryException(
                    "in batch " + sequence + " the given services answer differently than the history records"
                            + execution.failures().stream()
                                    .findFirst()
                                    .map(failure -> " (" + failure.service() + " threw " + failure.thrown() + ")")
                                    .orElse("")
                            + USE_THE_RELEASE + ". If you did, use another replica's folder");
        }
        if (checkpoint
                .filter(signed -> signed.point().sequence() == sequence
                        && !signed.roots().isEmpty()
                        && !signed.roots().equals(executor.stateRoots()))
                .isPresent()) {
            throw new HistoryException("after batch " + sequence
                    + " the given services hold another state than the group has signed" + USE_THE_RELEASE);
        }
        listener.executed(execution, calls, executor.agreedTimeMicros());
        listener.progress("batch", sequence, last);
    }
}
