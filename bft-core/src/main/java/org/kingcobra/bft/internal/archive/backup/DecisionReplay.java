package org.kingcobra.bft.internal.archive.backup;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.internal.archive.backup.StoredHistory.isCertified;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Range;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.archive.backup.StoredGroup.Replayed;
import org.kingcobra.bft.internal.archive.backup.StoredGroup.Restored;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.execution.breaker.Rulings;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.status.Breaker;

/**
 * Continues a state with every certified decision in any source. With at most f faulty replicas, a batch has only one, so its
 * source does not matter. Two that differ prove a fork.
 */
final class DecisionReplay {
    /** One pass over the sources looks this many batches ahead, which bounds its memory. The first also looks as far back. */
    private static final long WINDOW_BATCHES = 1 << 16;

    /** A certified decision. Its batch stays in its file. */
    private record Decision(Path source, long membership, Digest digest, Supplier<Message.Decided> read) {}

    /** The chain head after a batch, and the sum of the checksums of all writes since the checkpoint. */
    private record Result(Digest chainHead, long writes) {}

    private final Restored start;
    private final BatchExecutor executor;
    private final List<StoredHistory> sources;
    private final List<Replayed> done = new ArrayList<>();
    private final NavigableMap<Long, Result> results = new TreeMap<>();
    private final Rulings rulings = new Rulings(List.of());
    private final Set<String> requests = new TreeSet<>();
    private final long lastBatch;
    private final ReplayCheck platform = new ReplayCheck();
    private Path lastSource;
    private boolean hasStoppedAtChange;

    DecisionReplay(Restored start, List<StoredHistory> sources, long lastBatch) {
        this.lastBatch = lastBatch;
        this.start = start;
        this.executor = start.executor();
        this.sources = sources;
        lastSource = start.source();
        results.put(executor.state().sequence(), new Result(executor.state().chainHead(), 0));
    }

    /** Makes one pass, and returns whether it has executed a batch. The next pass may know the keys of a newer configuration. */
    boolean advance() throws MalformedStateException {
        int before = done.size();
        long configuration = executor.state().configuration().number();
        for (StoredHistory source : sources) {
            for (Ruling.Signed signed : source.rulings()) {
                if (signed.ruling().configuration() == configuration) {
                    rulings.addIfNews(
                            signed, start.historyId(), executor.state().configurations());
                }
            }
        }
        if (before == 0 && !platform.allowsNextBatch(executor) && !platform.needsOtherKingCobra()) {
            throw new MalformedStateException(platform.reason()); // Restoring the state has run the services too.
        }
        try {
            for (Decision next :
                    certified().tailMap(executor.state().sequence(), false).values()) {
                Message.Decided decided = next.read().get();
                if (decided.certificate().sequence() != executor.state().sequence() + 1
                        || next.membership() != executor.state().membership().id()
                        || executor.state().configuration().number() != configuration
                        || executor.state().sequence() >= lastBatch
                        || !allowsNextBatch()) {
                    break;
                }
                execute(next, decided.batch());
            }
        } catch (IncompatibleServicesException | LostPageException | UncheckedIOException e) {
            throw new MalformedStateException("the given services cannot replay the sources: " + e.getMessage(), e);
        }
        return done.size() > before;
    }

    /** A change of a release ends the replay with a warning, because no source may hold the checkpoint after it. */
    private boolean allowsNextBatch() throws MalformedStateException {
        if (platform.allowsNextBatch(executor)
                && otherWriter().stream().allMatch(release -> platform.allowsRelease(release, executor.state()))) {
            return true;
        } else if (!platform.isAtChange()) {
            throw new MalformedStateException(platform.reason()
                    + (platform.needsOtherKingCobra()
                            ? ". Nothing was written. Start the group, or recover it, with that release. Then move it to this"
                                    + " one: with 'kingcobra govern set release=" + Release.NUMBER
                                    + "', or by a clean stop if it is embedded. See " + Release.PAGE
                            : ""));
        } else if (platform.needsOtherKingCobra() && sources.stream().anyMatch(this::hasAnsweredNext)) {
            throw new MalformedStateException(
                    platform.reason() + ", and the sources hold later answers: run this again with " + platform.needed()
                            + ", and with a backup or folder from after that change. See " + Release.PAGE);
        }
        hasStoppedAtChange = true;
        start.warnings()
                .add("The sources hold later batches, which are left out, because " + platform.reason()
                        + ". Clients may have been told that those batches were executed. To keep them, add a backup or"
                        + " folder from after that change, and use " + platform.needed() + ". See " + platform.page()
                        + ".");
        return false;
    }

    /** The halt of release 1 names no successor. So a log shows it if another release has continued from that state. */
    private OptionalInt otherWriter() {
        boolean isOpen = executor.awaitsMigration() && start.group().start().isEmpty();
        return sources.stream()
                .filter(source -> isOpen && hasAnsweredNext(source))
                .flatMapToInt(source -> source.release().stream())
                .filter(release -> release != Release.NUMBER)
                .findFirst();
    }

    private boolean hasAnsweredNext(StoredHistory source) {
        return source.heads().stream()
                .anyMatch(note -> note.getSequence() > executor.state().sequence());
    }

    /** Whether a change of a release has kept it from executing a certified batch. */
    boolean hasStoppedAtChange() {
        return hasStoppedAtChange;
    }

    /** The certified decisions in the window. Those of retired configurations do not count, because their keys may have leaked. */
    private NavigableMap<Long, Decision> certified() throws MalformedStateException {
        Range<Long> window = Range.openClosed(
                executor.state().sequence() - (done.isEmpty() ? WINDOW_BATCHES : 0),
                executor.state().sequence() + WINDOW_BATCHES);
        long configuration =
                Membership.configurationOf(executor.state().membership().id());
        NavigableMap<Long, Decision> found = new TreeMap<>();
        for (StoredHistory source : sources) {
            for (StoredHistory.Decision each : source.decisions()) {
                Certificate signed = each.certificate();
                long membership = signed.slot().membership();
                Decision known = found.get(signed.sequence());
                boolean differs = known != null && !known.digest().equals(signed.digest());
                if (window.contains(signed.sequence())
                        && Membership.configurationOf(membership) >= configuration
                        && (known == null || differs || membership > known.membership())
                        && isCertified(
                                signed, SignedKind.ACCEPT, executor.state().configurations(), source.historyId())) {
                    if (known != null && differs) {
                        throw StoredGroup.fork(known.source(), source.source(), signed.sequence());
                    }
                    found.put(signed.sequence(), new Decision(source.source(), membership, each.batch(), each.read()));
                }
            }
        }
        return found;
    }

    private void execute(Decision next, Batch batch) {
        Digest before = executor.state().chainHead();
        long sequence = executor.state().sequence() + 1;
        List<Breaker> breakers =
                rulings.breakersOf(sequence, executor.state().configuration().number());
        BatchOutcome result = executor.apply(new DecidedBatch(sequence, batch.envelopes(), batch.digests(), breakers));
        done.add(new Replayed(
                next.read(), before, result.tree().root(), result.tree().leafCount(), breakers));
        requests.addAll(result.checksums().keySet());
        long written = LogRecord.Executed.sumOf(result.checksums().values());
        long writes = results.lastEntry().getValue().writes() + written;
        results.put(result.sequence(), new Result(result.chainHead(), writes));
        lastSource = next.source();
    }

    /** The state so far. It has a difference for each source whose notes on a replayed batch all differ from its results. */
    Restored state() {
        Set<String> differences = new LinkedHashSet<>();
        for (StoredHistory source : sources) {
            ListMultimap<Long, HeadProto> notes = Multimaps.index(source.heads(), HeadProto::getSequence);
            results.tailMap(results.firstKey(), false).keySet().stream()
                    .filter(batch -> notes.containsKey(batch)
                            && notes.get(batch).stream().noneMatch(this::agrees))
                    .findFirst()
                    .ifPresent(batch -> differences.add("By batch " + batch
                            + " the given services have answered differently than the unsigned notes in "
                            + source.source() + " say, or have stored other values."));
        }
        List<HeadProto> heads = sources.stream()
                .filter(source -> source.source().equals(lastSource))
                .flatMap(source -> source.heads().stream())
                .toList();
        var contents = new BackupFile.Contents(
                start.contents().snapshot(),
                Lists.transform(done, each -> each.decided().get()),
                heads,
                rulings.after(results.firstKey()));
        return new Restored(
                executor,
                lastSource,
                start.group(),
                start.historyId(),
                contents,
                done,
                start.warnings(),
                differences,
                requests);
    }

    /** A history records no writes, and those that began before the checkpoint cannot be compared. */
    private boolean agrees(HeadProto note) {
        Result before = results.get(note.getWritesAfter());
        Result after = requireNonNull(results.get(note.getSequence()));
        return note.getChainHead().equals(after.chainHead().bytes())
                && (before == null || note.getWrites() == 0 || after.writes() - before.writes() == note.getWrites());
    }
}
