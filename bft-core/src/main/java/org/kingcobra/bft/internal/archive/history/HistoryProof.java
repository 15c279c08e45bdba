package org.kingcobra.bft.internal.archive.history;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.archive.history.BatchRangeIndex.Piece;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.util.wire.HistoryCheckpointProto;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;

/**
 * Finds out which batches of one group its history files prove, without executing any.
 *
 * <p><b>Problem.</b> The files may come from a faulty replica, and retired keys may have leaked. So an old signature proves nothing.
 * But each batch has a <i>chain head</i>, a digest of it, its answers and the previous head. One trusted head therefore proves all
 * earlier batches.
 *
 * <p><b>Steps.</b>
 *
 * <ol>
 *   <li>It reads each file, computes its first and last head, and collects checkpoints and configurations.
 *   <li>It takes a trusted head from a checkpoint that current keys have signed. For a group that a recovery has replaced, it takes
 *       the head that was hashed into the id of its successor.
 *   <li>It walks back from that head, through files whose heads fit together. At a hole, it names the missing or suspect batches.
 *   <li>It walks forward from the checkpoint for as long as current keys have signed each decision. A decision covers only the
 *       commands of its own batch, and not their answers.
 * </ol>
 *
 * <p><b>Invariants.</b> The proven batches have no gap. A key that the trusted group.yaml knows as retired is assumed to be faulty. A bad
 * file does no harm before the trusted head, if another one has its batches.
 *
 * <p><b>Threads.</b> One thread calls it. It reads files and verifies decisions on the common fork-join pool.
 */
final class HistoryProof {
    private static final String USE_ANOTHER = ": add the history folder of another replica";

    /**
     * The proven batches of a group.
     *
     * @param checkpoint the one that covers them, but for the last
     * @param stored the last batch in the files, proven or not
     * @param configuration the newest one that these batches show
     * @param flaw of the files after the last proven batch
     */
    record Span(
            GroupConfig group,
            Digest historyId,
            List<Piece<Path>> pieces,
            Optional<SignedHead> checkpoint,
            long stored,
            long configuration,
            Optional<String> flaw) {
        Span requireFlawless() throws HistoryException {
            if (flaw.isPresent()) {
                throw new HistoryException(flaw.get());
            }
            return this;
        }

        ChainPoint end() {
            return pieces.isEmpty()
                    ? checkpoint.map(SignedHead::point).orElse(ChainPoint.startOf(group))
                    : pieces.getLast().end();
        }
    }

    private record Scanned(Piece<Path> piece, Optional<HistoryCheckpointProto> checkpoint, boolean isDamaged) {
        static Scanned of(Path file) {
            BatchRange range = HistoryFolder.read(file);
            return new Scanned(new Piece<>(file, range.start(), range.end()), range.checkpoint(), range.isDamaged());
        }
    }

    private final GroupConfig group;
    private final ChainPoint start;
    private final long after;
    private final Digest historyId;
    private final BatchRangeIndex<Path> index = new BatchRangeIndex<>(HistoryFolder::read);
    private final List<SignedHead> checkpoints = new ArrayList<>();

    /** Files by the first batch that is unreadable in them. */
    private final TreeMap<Long, Path> damaged = new TreeMap<>();

    private ConfigurationChain chain;

    /** Reads all files of the group once. It needs none that ends before the batch {@code first}, if a checkpoint follows. */
    HistoryProof(List<Path> parents, GroupConfig group, long first, HistoryReplay.Listener listener)
            throws IOException {
        this.group = group;
        start = ChainPoint.startOf(group);
        after = Math.max(start.sequence(), first - 1);
        chain = group.chain();
        List<HistoryFolder> folders = foldersOf(parents, group);
        historyId = group.historyId().orElseGet(() -> folders.getFirst().historyId());
        List<Path> files = new ArrayList<>();
        for (HistoryFolder folder : folders) {
            files.addAll(folder.files());
        }
        int done = 0;
        for (List<Path> some : Lists.partition(files, Runtime.getRuntime().availableProcessors())) {
            some.parallelStream().map(Scanned::of).toList().forEach(this::add);
            done += some.size();
            listener.progress("file", done, files.size());
        }
    }

    private static List<HistoryFolder> foldersOf(List<Path> parents, GroupConfig group) throws IOException {
        Digest id = group.genesis().groupId();
        List<HistoryFolder> folders = new ArrayList<>();
        for (Path parent : parents) {
            folders.addAll(HistoryFolder.allIn(parent, id));
        }
        folders.removeIf(
                folder -> folder.historyId().equals(Membership.BOOTSTRAP)); // Its decision is about no real batch.
        group.historyId()
                .ifPresent(
                        only -> folders.removeIf(folder -> !folder.historyId().equals(only)));
        List<Digest> histories =
                folders.stream().map(HistoryFolder::historyId).distinct().toList();
        if (histories.isEmpty() && group.succession().isEmpty()) {
            throw new HistoryException("the history of group " + id.abbreviated()
                    + " is missing, from batch 1 on: specify the --history folder of one of its replicas,"
                    + " or begin with a later batch");
        } else if (histories.size() > 1) {
            throw new HistoryException("the folders hold several histories of the group, " + histories
                    + ": add the line 'history: ID' of the correct one to the group.yaml");
        }
        return folders;
    }

    private void add(Scanned file) {
        index.add(file.piece().file(), file.piece().start(), file.piece().end());
        if (file.isDamaged()) {
            damaged.put(file.piece().end().sequence() + 1, file.piece().file());
        }
        file.checkpoint().ifPresent(checkpoint -> {
            checkpoint.getChainList().forEach(page -> chain = chain.extendedBy(page, Ed25519.fastest()));
            SignedHead.decode(checkpoint).ifPresent(checkpoints::add);
        });
    }

    /** A quorum's signatures of a checkpoint with this digest. They prove nothing if those keys are retired. */
    Optional<Certificate> checkpointOf(Digest state) {
        return checkpoints.stream()
                .map(SignedHead::certificate)
                .filter(each -> each.digest().equals(state) && each.isValid(signers(each), SignedKind.CHECKPOINT))
                .findFirst();
    }

    /** The batches of a lost group that its successor continues. */
    Span upTo(Succession succession) throws HistoryException {
        return new Span(
                group,
                historyId,
                route(new ChainPoint(succession.sequence(), succession.chainHead())),
                Optional.empty(),
                index.last(),
                group.chain().newest().number(),
                Optional.empty());
    }

    /** The batches of the trusted group itself. It looks no further than the proof of the batch {@code last} needs. */
    Span upTo(long last) throws HistoryException {
        Optional<SignedHead> checkpoint = checkpoints.stream()
                .sorted(Comparator.<SignedHead, Boolean>comparing(
                                each -> each.point().sequence() < last)
                        .thenComparingLong(each -> each.point().sequence() < last
                                ? -each.point().sequence()
                                : each.point().sequence()))
                .filter(each -> counts(each.certificate(), SignedKind.CHECKPOINT))
                .findFirst();
        ChainPoint end = checkpoint.map(SignedHead::point).orElse(start);
        List<Piece<Path>> pieces = new ArrayList<>(route(end));
        Optional<String> flaw = Optional.empty();
        while (end.sequence() < last) {
            Optional<Piece<Path>> next = decidedAfter(end);
            if (next.isEmpty()) {
                try {
                    requireCleanEnd(end);
                } catch (HistoryException e) {
                    flaw = Optional.ofNullable(e.getMessage());
                }
                break;
            }
            pieces.add(next.get());
            end = next.get().end();
        }
        Stream<Certificate> newest = Stream.concat(
                checkpoint.map(SignedHead::certificate).stream(),
                Streams.findLast(pieces.stream())
                        .flatMap(HistoryFolder::reread)
                        .flatMap(range -> range.step(range.end().sequence()).decision())
                        .filter(decision -> counts(decision, SignedKind.ACCEPT))
                        .stream());
        return new Span(
                group,
                historyId,
                pieces,
                checkpoint,
                index.last(),
                newest.mapToLong(each -> Membership.configurationOf(each.slot().membership()))
                        .max()
                        .orElse(0),
                flaw);
    }

    private List<Piece<Path>> route(ChainPoint trusted) throws HistoryException {
        BatchRangeIndex.Route<Path> route = index.route(after, trusted);
        if (route.hole().isEmpty()) {
            return route.pieces();
        }
        BatchRangeIndex.Hole hole = route.hole().get();
        List<Piece<Path>> claims = index.holding(hole.end().sequence());
        if (claims.isEmpty()) {
            requireUndamaged(hole.after() + 1);
            throw new HistoryException("the history lacks " + hole + USE_ANOTHER + ", or begin with batch "
                    + (hole.end().sequence() + 1));
        }
        Piece<Path> claim = claims.getFirst();
        BatchRange range = HistoryFolder.read(claim.file());
        Optional<Long> altered = range.steps().stream()
                .filter(this::isAltered)
                .map(step -> step.after().sequence())
                .findFirst()
                .or(() -> HistoryReplay.firstForged(range, group));
        throw altered.map(sequence -> altered("batch " + sequence, claim.file()))
                .orElseGet(() -> new HistoryException("one of the batches "
                        + (claim.start().sequence() + 1) + " to " + hole.end().sequence()
                        + ", or an earlier one, differs from the group's in " + claim.file()
                        + ". Its replica has computed other answers, or the file was changed" + USE_ANOTHER));
    }

    private static HistoryException altered(String which, Path file) {
        return new HistoryException(
                which + " was altered, so " + file + " differs from what the group has signed" + USE_ANOTHER);
    }

    private void requireUndamaged(long sequence) throws HistoryException {
        if (damaged.containsKey(sequence)) {
            throw new HistoryException(
                    "batch " + sequence + " is damaged or cut off in " + damaged.get(sequence) + USE_ANOTHER);
        }
    }

    /** The longest run of proven decisions in one file. */
    private Optional<Piece<Path>> decidedAfter(ChainPoint point) {
        List<Piece<Path>> runs = new ArrayList<>();
        for (Piece<Path> piece : index.holding(point.sequence() + 1)) {
            BatchRange range = HistoryFolder.read(piece.file());
            if (range.passes(point)) {
                BatchRange rest = range.between(point.sequence(), range.end().sequence());
                long last = rest.steps().parallelStream()
                        .filter(step -> step.decision()
                                .filter(decision -> step.isSubjectOf(decision) && counts(decision, SignedKind.ACCEPT))
                                .isEmpty())
                        .findFirst()
                        .map(step -> step.after().sequence() - 1)
                        .orElse(rest.end().sequence());
                runs.add(new Piece<>(
                        piece.file(),
                        point,
                        rest.between(point.sequence(), last).end()));
            }
        }
        return runs.stream()
                .filter(run -> !run.end().equals(point))
                .max(Comparator.comparingLong(run -> run.end().sequence()));
    }

    /** After the last proven batch the files may end, or go on with batches that a later checkpoint will cover. */
    private void requireCleanEnd(ChainPoint end) throws HistoryException {
        long next = end.sequence() + 1;
        for (Piece<Path> piece : index.holding(next)) {
            BatchRange range = HistoryFolder.read(piece.file());
            if (range.steps().stream().anyMatch(step -> step.after().sequence() == next && isAltered(step))) {
                throw altered("batch " + next, piece.file());
            }
        }
        long last = end.sequence();
        while (!index.holding(last + 1).isEmpty()) {
            last = index.holding(last + 1).getFirst().end().sequence();
        }
        requireUndamaged(Objects.requireNonNullElse(damaged.higherKey(last), last + 1));
        OptionalLong later = index.firstAfter(last);
        if (later.isPresent()) {
            throw new HistoryException("the history lacks "
                    + new BatchRangeIndex.Hole(last, new ChainPoint(later.getAsLong() - 1, Digest.ZERO)) + USE_ANOTHER
                    + ", or leave out "
                    + index.holding(later.getAsLong()).getFirst().file() + ", whose batches are unproven");
        }
    }

    private boolean isAltered(BatchRange.Step step) {
        return step.decision()
                .filter(decision -> step.hasFalseDecision(signers(decision)))
                .isPresent();
    }

    private Membership signers(Certificate certificate) {
        return Membership.first(chain, Ed25519.fastest())
                .inHistory(historyId)
                .numbered(certificate.slot().membership());
    }

    /**
     * As for a receipt, a quorum has signed, and more than f of those still vote. A decision needs a whole quorum of them, because a
     * correct replica may accept a batch that is never decided.
     */
    private boolean counts(Certificate certificate, SignedKind kind) {
        Membership signers = signers(certificate);
        Configuration trusted = group.chain().newest();
        if (signers.configuration().number() >= trusted.number()) {
            return certificate.isValid(signers, kind);
        }
        long current = certificate.signatures().keySet().stream()
                .filter(replica -> signers.isVoter(replica)
                        && signers.configuration()
                                .key(replica)
                                .filter(key -> trusted.votes(trusted.replicaIdOf(key))
                                        && signers.isSignedBy(certificate, replica, key))
                                .isPresent())
                .count();
        return certificate.isValid(signers, kind)
                && current
                        >= (kind == SignedKind.ACCEPT
                                ? signers.size().quorum()
                                : signers.size().oneCorrect())
                && current > trusted.size().f();
    }
}
