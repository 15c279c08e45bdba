package org.kingcobra.bft.internal.archive.history;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.internal.archive.history.BatchRangeIndex.Piece;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.Breaker;

/**
 * The first verdict of an audit: the batches that a group and its predecessors have certified. It rests on hashes and on the
 * replicas' signatures alone. So it needs no service, and no release can change it. {@link HistoryReplay} gives the second.
 */
public final class CertifiedHistory {
    /** What a history says about a receipt. */
    public enum Confirmation {
        CONFIRMED,
        /** The history ends earlier, or no quorum has signed the answers that it records for that batch. */
        UNPROVEN,
        /** That batch has other answers, or a recovery has dropped it. */
        REFUTED
    }

    final List<HistoryProof.Span> spans;
    private final GroupConfig trusted;
    private final long first;
    private final long last;

    private CertifiedHistory(List<HistoryProof.Span> spans, GroupConfig trusted, long first, long last) {
        this.spans = spans;
        this.trusted = trusted;
        this.first = first;
        this.last = last;
    }

    /**
     * Checks the folders, which may complete each other. A group without one of the wanted batches needs no files.
     *
     * @param last {@link HistoryReplay#TO_THE_END} for all that they prove
     * @throws HistoryException if a batch is missing, or differs from what the group has certified
     */
    public static CertifiedHistory prove(
            List<Path> folders, GroupConfig trusted, long first, long last, HistoryReplay.Listener listener)
            throws IOException {
        ArrayDeque<HistoryProof.Span> spans = new ArrayDeque<>();
        Optional<Succession> next = Optional.empty();
        for (GroupConfig group : lineage(trusted)) {
            if (ChainPoint.startOf(group).sequence() <= last
                    && (spans.isEmpty() || first - 1 <= next.orElseThrow().sequence())) {
                HistoryProof proof = new HistoryProof(folders, group, first, listener);
                spans.addFirst(next.isPresent() ? proof.upTo(next.get()) : proof.upTo(last));
            }
            next = group.succession();
        }
        return new CertifiedHistory(List.copyOf(spans), trusted, first, last);
    }

    /** A group and its predecessors, newest first. */
    public static List<GroupConfig> lineage(GroupConfig group) {
        List<GroupConfig> all = new ArrayList<>(List.of(group));
        group.succession().ifPresent(from -> all.addAll(lineage(from.predecessor())));
        return all;
    }

    /** Looks for a receipt of the group or of a predecessor. It needs the files from that batch to the next certified chain head. */
    public static Confirmation confirm(
            OldReceipt receipt, List<Path> folders, GroupConfig trusted, HistoryReplay.Listener listener)
            throws IOException {
        long batch = receipt.call().sequence();
        if (lineage(trusted).stream()
                .flatMap(group -> group.succession().stream())
                .anyMatch(from -> batch > from.sequence()
                        && from.predecessor()
                                .genesis()
                                .groupId()
                                .equals(receipt.file().group()))) {
            return Confirmation.REFUTED; // The recovery has dropped its batch.
        }
        CertifiedHistory history = prove(folders, trusted, batch, batch, listener);
        HistoryProof.Span span = history.newest();
        boolean isEqual = false;
        for (Piece<Path> piece : history.piecesOf(span)) {
            isEqual |= history.read(piece)
                    .step(batch)
                    .attestation(span.group().genesis().groupId(), span.historyId())
                    .equals(receipt.batch());
        }
        if (history.hasSignedAnswers(batch)) {
            return isEqual ? Confirmation.CONFIRMED : Confirmation.REFUTED;
        }
        return isEqual && receipt.isValid() ? Confirmation.CONFIRMED : Confirmation.UNPROVEN;
    }

    CertifiedHistory between(long firstBatch, long lastBatch) {
        return new CertifiedHistory(spans, trusted, firstBatch, lastBatch);
    }

    HistoryProof.Span newest() {
        return spans.getLast();
    }

    /** After the newest checkpoint, a quorum has signed only the requests. A recovery settles all batches before it. */
    public long signedAnswersUntil() {
        return newest().checkpoint()
                .map(SignedHead::point)
                .orElse(ChainPoint.startOf(trusted))
                .sequence();
    }

    boolean hasSignedAnswers(long batch) {
        return batch <= signedAnswersUntil();
    }

    /** Whether a replay of these batches passes a certified state, which would expose a false one at its start. */
    public boolean certifiesAState() {
        return spans.size() > 1
                || newest().checkpoint()
                        .filter(each -> !each.roots().isEmpty()
                                && each.point().sequence() >= first
                                && each.point().sequence() <= last)
                        .isPresent();
    }

    /** The last of the wanted batches that is proven. */
    public long lastBatch() {
        return Math.min(last, newest().end().sequence());
    }

    /** The chain head that the files give after {@link #lastBatch}. */
    public Digest chainHead() throws HistoryException {
        List<Piece<Path>> pieces = piecesOf(newest());
        return pieces.isEmpty()
                ? (lastBatch() == newest().end().sequence() ? newest().end() : ChainPoint.startOf(newest().group()))
                        .head()
                : read(pieces.getLast()).end().head();
    }

    /** Returns this history, unless it ends with damage, or before a batch that was named. */
    public CertifiedHistory requireReached() throws HistoryException {
        newest().requireFlawless();
        long named = last == HistoryReplay.TO_THE_END ? first - 1 : last;
        if (lastBatch() < named) {
            throw new HistoryException("the history is proven only up to batch " + lastBatch()
                    + ", and not up to batch " + named + ": add a newer history folder, or specify an earlier batch");
        }
        return this;
    }

    /** Why the history must be longer than what the files prove. */
    public Optional<String> shortfall() {
        HistoryProof.Span span = newest();
        if (last != HistoryReplay.TO_THE_END || span.flaw().isPresent()) {
            return span.flaw();
        } else if (span.stored() > lastBatch()) {
            return Optional.of(
                    "no quorum of current keys covers batches " + (lastBatch() + 1) + " to " + span.stored()
                            + ", so they are left out: use the newest group.yaml, and copy the folder again after the group's next checkpoint");
        } else if (span.stored() == 0) {
            return Optional.of("the folders hold no batch of group " + nameOf(span)
                    + ": add the history folder of one of its replicas");
        }
        long known = trusted.chain().newest().number();
        return span.configuration() < known
                ? Optional.of("the history ends before configuration " + known
                        + ", which group.yaml knows: add a newer history folder")
                : Optional.empty();
    }

    /** Sentences about each recovery on the way, or about a history that only the folder names. */
    public List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (newest().group().historyId().isEmpty()) {
            notes.add("The group.yaml specifies no history, so these files may belong to a different group"
                    + " start with the same keys: check that kingcobra status prints 'history: " + newest().historyId()
                    + "', and add that line.");
        }
        for (int i = 1; i < spans.size(); i++) {
            HistoryProof.Span lost = spans.get(i - 1);
            long batch = spans.get(i).group().succession().orElseThrow().sequence();
            notes.add("Group " + nameOf(spans.get(i)) + " was recovered from batch " + batch + " of group "
                    + nameOf(lost) + "."
                    + (lost.stored() > batch
                            ? " The recovery has dropped any later batches. The files claim some, up to "
                                    + lost.stored() + "."
                            : ""));
        }
        return notes;
    }

    private static String nameOf(HistoryProof.Span span) {
        return span.group().genesis().groupId().abbreviated();
    }

    /** Passes each batch to the reader, with its sequence, and returns their circuit breakers. It holds one file at a time. */
    public List<Breaker> forEach(ObjLongConsumer<Batch> reader) throws HistoryException {
        List<Breaker> breakers = new ArrayList<>();
        for (HistoryProof.Span span : spans) {
            for (Piece<Path> piece : piecesOf(span)) {
                for (BatchRange.Step step : read(piece).steps()) {
                    reader.accept(step.batch(), step.after().sequence());
                    breakers.addAll(step.breakers());
                }
            }
        }
        return breakers;
    }

    List<Piece<Path>> piecesOf(HistoryProof.Span span) {
        return span.pieces().stream()
                .filter(piece -> piece.start().sequence() < last && piece.end().sequence() >= first)
                .toList();
    }

    /** The wanted batches of a piece. */
    BatchRange read(Piece<Path> piece) throws HistoryException {
        return HistoryFolder.reread(piece)
                .orElseThrow(() -> new HistoryException(
                        piece.file() + " has changed while it was read: work on a copy of the folder"))
                .between(first - 1, Math.min(last, piece.end().sequence()));
    }
}
