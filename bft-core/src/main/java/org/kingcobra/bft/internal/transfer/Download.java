package org.kingcobra.bft.internal.transfer;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.TreeBasedTable;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.StateImage;

/** The taking of one checkpoint's state, from several donors in turn: each chunk is asked of one, and of the next if it fails. */
final class Download {
    /** How often every donor may be late before other donors are looked for: in a row, or at all if none of them needs to be correct. */
    private static final int MISSES_MAX = 4;

    private static final int MANIFEST = -1;

    /** What a donor that has nothing to do is asked for, too, and when. */
    private record Repeat(int index, int donor, long atMicros) {}

    private final Certificate target;
    private final List<Integer> donors;
    private final Set<Integer> namedBy;
    private final int oneCorrect;
    private final int fanOut;
    private final int inFlightMax;
    private final long usualMicros;
    private final long timeoutMicros;
    private final TreeMap<Digest, Page> verified;
    /** What is asked for, of which donors, and since when. */
    private final TreeBasedTable<Integer, Integer, Long> inFlight = TreeBasedTable.create();

    /** Of what the manifest names and is not there yet, where it stands first. */
    private final TreeMap<Digest, Integer> missing = new TreeMap<>();
    /** Places of missing chunks for which nobody is asked at the moment. */
    private final TreeSet<Integer> unasked = new TreeSet<>();

    private final Consumer<TransferEffect> effects;
    private Optional<Manifest> manifest = Optional.empty();
    /** The digests of all chunks as far as they are known: first those of the index, and by these those of the pages. */
    private @Nullable Digest[] chunks = {};

    private int unknownIndexes;

    private boolean isGettingOn;
    private boolean isGone;
    private int turn;
    /** How often each donor was late. The most punctual one is asked first. */
    private final TreeMap<Integer, Integer> misses = new TreeMap<>();

    /** Of donors that were late, how many questions each may have at a time: a slow link is not to be filled with repeats. */
    private final TreeMap<Integer, Integer> pace = new TreeMap<>();

    /**
     * @param doublings of the time that a donor is given
     * @param verified chunks, for this or another checkpoint; what states have in common is not asked for again
     * @param effects where this puts what is to be done
     */
    Download(
            Certificate target,
            CheckpointPoll poll,
            TransferSettings settings,
            int doublings,
            Verified verified,
            Consumer<TransferEffect> effects) {
        this.target = target;
        this.donors = new ArrayList<>(poll.donors(target));
        this.namedBy = ImmutableSet.copyOf(donors);
        this.oneCorrect = poll.oneCorrect();
        this.fanOut = Snapshot.fanOut(settings.chunkBytes());
        this.inFlightMax = settings.chunksInFlight();
        this.usualMicros = settings.answerMicros();
        this.timeoutMicros = settings.answerMicros() << doublings;
        this.verified = verified.byDigest();
        this.effects = effects;
    }

    /** Verified chunks by what they are. */
    record Verified(TreeMap<Digest, Page> byDigest) {}

    Certificate target() {
        return target;
    }

    /** Who said that they have it. */
    Set<Integer> namedBy() {
        return namedBy;
    }

    /** Otherwise all that announced it may be faulty. */
    boolean isAnnouncedByCorrectDonor() {
        return namedBy.size() >= oneCorrect;
    }

    private boolean isACorrectOneLeft() {
        return donors.size() >= oneCorrect;
    }

    /** If all remaining donors may be faulty, the others have a newer state. Then nobody gets extra time. */
    private long timeoutMicros() {
        return isAnnouncedByCorrectDonor() && !isACorrectOneLeft() ? usualMicros : timeoutMicros;
    }

    /** Whether nobody is left, or willing, to go on with. */
    boolean isHopeless() {
        return donors.isEmpty() || fewestMisses() > MISSES_MAX;
    }

    /** Whether donors are there and nothing came of them in time: they may need more of it. */
    boolean isTooSoon() {
        return !donors.isEmpty() && !isGettingOn;
    }

    /** Whether those who have left had the state no more: that says nothing of how long they need. */
    boolean isGone() {
        return donors.isEmpty() && isGone;
    }

    private int fewestMisses() {
        return donors.stream().mapToInt(this::missesOf).min().orElse(0);
    }

    private int missesOf(int donor) {
        return misses.getOrDefault(donor, 0);
    }

    Optional<TransferEffect.Install> result() {
        return manifest.filter(known -> missing.isEmpty()).map(known -> new TransferEffect.Install(state(known)));
    }

    private Snapshot state(Manifest known) {
        List<Page> found = new ArrayList<>(chunks.length);
        for (Digest chunk : chunks) {
            found.add(verified.get(chunk));
        }
        StateImage state = new StateImage(known.summary(), found.subList(0, known.pages()));
        return new Snapshot(target, state, found.subList(known.pages(), found.size()));
    }

    long nextWakeMicros() {
        long late = inFlight.values().stream()
                .mapToLong(since -> since + timeoutMicros())
                .min()
                .orElse(Long.MAX_VALUE);
        return Math.min(late, repeat().map(Repeat::atMicros).orElse(Long.MAX_VALUE));
    }

    /** Asks for what is missing, and again for what was not answered in time. */
    void advance(long nowMicros) {
        giveUp(asked -> asked.getValue() + timeoutMicros() <= nowMicros).forEach(this::wasLate);
        if (manifest.isEmpty() && inFlight.isEmpty()) {
            nextDonor().ifPresent(donor -> ask(MANIFEST, donor, nowMicros));
        }
        askWhatIsUnasked(nowMicros);
        Optional<Repeat> next = repeat();
        while (next.isPresent() && next.get().atMicros() <= nowMicros) {
            ask(next.get().index(), next.get().donor(), nowMicros);
            next = repeat();
        }
    }

    private void askWhatIsUnasked(long nowMicros) {
        while (!unasked.isEmpty() && inFlight.rowKeySet().size() < inFlightMax) {
            OptionalInt donor = nextDonor();
            if (donor.isEmpty()) {
                return;
            }
            ask(unasked.pollFirst(), donor.getAsInt(), nowMicros);
        }
    }

    /**
     * On an idle donor, if nothing is left to ask for: ask it for an overdue chunk. So a silent donor delays nobody.
     */
    private Optional<Repeat> repeat() {
        Optional<Integer> idle = donors.stream()
                .filter(donor -> !inFlight.containsColumn(donor))
                .min(Comparator.comparingInt(this::missesOf));
        if (idle.isEmpty() || !unasked.isEmpty()) {
            return Optional.empty();
        }
        return inFlight.rowMap().entrySet().stream()
                .map(asked -> new Repeat(
                        asked.getKey(),
                        idle.get(),
                        Collections.max(asked.getValue().values()) + usualMicros))
                .min(Comparator.comparingLong(Repeat::atMicros));
    }

    private void wasLate(int donor) {
        misses.merge(donor, 1, Integer::sum);
        pace.put(donor, Math.max(1, paceOf(donor) / 2));
    }

    private int paceOf(int donor) {
        return pace.getOrDefault(donor, share());
    }

    private int share() {
        return (inFlightMax + donors.size() - 1) / Math.max(1, donors.size());
    }

    /** Questions that nobody will answer any more, or that nobody is to be believed about; of whom they were asked. */
    private Set<Integer> giveUp(Predicate<Map.Entry<Integer, Long>> inVain) {
        TreeSet<Integer> of = new TreeSet<>();
        for (int index : ImmutableSet.copyOf(inFlight.rowKeySet())) {
            Map<Integer, Long> asked = inFlight.row(index);
            asked.entrySet().stream().filter(inVain).map(Map.Entry::getKey).forEach(of::add);
            asked.entrySet().removeIf(inVain);
            if (asked.isEmpty() && index != MANIFEST) {
                unasked.add(index);
            }
        }
        return of;
    }

    private void ask(int index, int donor, long nowMicros) {
        inFlight.put(index, donor, nowMicros);
        TransferMessage question = index == MANIFEST
                ? new TransferMessage.AskManifest(target.sequence())
                : new TransferMessage.AskChunk(target.sequence(), index);
        effects.accept(new TransferEffect.Send(donor, question));
    }

    /**
     * Asks donors in turn. A donor that is late more often gets one request at a time. None gets more than an equal
     * share, so a slow one cannot hold up the rest.
     */
    private OptionalInt nextDonor() {
        int fewest = fewestMisses();
        OptionalInt late = OptionalInt.empty();
        for (int i = 0; i < donors.size(); i++) {
            int donor = donors.get((turn + i) % donors.size());
            int holds = inFlight.column(donor).size();
            if (missesOf(donor) == fewest && holds < Math.min(share(), paceOf(donor))) {
                turn += i + 1;
                return OptionalInt.of(donor);
            }
            late = late.isEmpty() && missesOf(donor) > fewest && holds == 0 ? OptionalInt.of(donor) : late;
        }
        return late;
    }

    /** What proves itself is taken also from a donor that is late: nobody knows how long messages take. */
    void received(int from, TransferMessage.FoundManifest answer) {
        if (answer.sequence() != target.sequence() || manifest.isPresent() || !donors.contains(from)) {
            return;
        }
        if (answer.manifest().digest().equals(target.digest())) {
            answered(from, MANIFEST);
            take(answer.manifest());
        } else if (wasAsked(from, MANIFEST)) {
            exclude(from, "a manifest that is not the one of checkpoint " + target.sequence());
        }
    }

    private void answered(int from, int index) {
        if (wasAsked(from, index)) {
            pace.computeIfPresent(from, (donor, questions) -> Math.min(share(), questions + 1));
        }
        inFlight.row(index).clear();
        unasked.remove(index);
        if (isACorrectOneLeft()) { // else liars could give a chunk now and then, and hold up for hours whom others
            // would help at once
            misses.remove(from);
        }
    }

    private void take(Manifest found) {
        manifest = Optional.of(found);
        chunks = new @Nullable Digest[found.chunks()];
        unknownIndexes = found.chunks() - found.pages();
        for (int i = 0; i < found.digests().size(); i++) {
            expect(found.firstChunk() + i, found.digests().get(i));
        }
        forgetOthers();
    }

    /** The state has this chunk. If nobody has given or been asked for an equal one, somebody is to be asked. */
    private void expect(int chunk, Digest digest) {
        chunks[chunk] = digest;
        if (verified.containsKey(digest)) {
            readIfIndex(chunk);
        } else if (missing.putIfAbsent(digest, chunk) == null) {
            unasked.add(chunk);
        }
    }

    /** An index chunk is there: it tells which pages to expect. */
    private void readIfIndex(int chunk) {
        int pages = manifest.orElseThrow().pages();
        if (chunk < pages) {
            return;
        }
        ByteString digests = Objects.requireNonNull(verified.get(chunks[chunk])).bytes();
        int first = (chunk - pages) * fanOut;
        int count = Math.min(fanOut, pages - first);
        check(digests.size() == count * Digest.BYTES, "an index of %s pages has %s bytes", count, digests.size());
        for (int i = 0; i < count; i++) {
            expect(first + i, new Digest(digests.substring(i * Digest.BYTES, (i + 1) * Digest.BYTES)));
        }
        unknownIndexes--;
        forgetOthers();
    }

    /** Once all digests are known, chunks of other states are of no use. */
    private void forgetOthers() {
        if (unknownIndexes == 0) {
            verified.keySet().retainAll(ImmutableSet.copyOf(chunks));
        }
    }

    void received(int from, TransferMessage.FoundChunk answer) {
        int chunk = answer.index();
        if (answer.sequence() != target.sequence() || !donors.contains(from) || !isMissing(chunk)) {
            return;
        }
        Digest expected = Objects.requireNonNull(chunks[chunk]);
        if (Digest.of(answer.bytes()).equals(expected)) {
            answered(from, chunk);
            isGettingOn = true;
            missing.remove(expected);
            verified.put(expected, Page.of(answer.bytes()));
            if (chunk >= manifest.orElseThrow().pages()) {
                readAllEqualTo(expected);
            }
        } else if (wasAsked(from, chunk)) {
            exclude(from, "chunk " + chunk + " of checkpoint " + target.sequence() + ", which is not so");
        }
    }

    /** Index chunks are expected before pages, so an index that looks like a page was asked for as an index. */
    private void readAllEqualTo(Digest index) {
        for (int chunk = manifest.orElseThrow().pages(); chunk < chunks.length; chunk++) {
            if (index.equals(chunks[chunk])) {
                readIfIndex(chunk);
            }
        }
    }

    private boolean isMissing(int chunk) {
        return chunk >= 0
                && chunk < chunks.length
                && chunks[chunk] != null
                && missing.getOrDefault(chunks[chunk], MANIFEST) == chunk;
    }

    private boolean wasAsked(int from, int index) {
        return inFlight.contains(index, from);
    }

    /** Who says so is believed about itself: it is not asked on, and that is all. */
    void received(int from, TransferMessage.Gone answer) {
        if (answer.sequence() == target.sequence() && donors.contains(from)) {
            isGone = true;
            leaveOut(from);
        }
    }

    private void leaveOut(int donor) {
        donors.remove((Integer) donor);
        giveUp(asked -> asked.getKey() == donor);
    }

    private void exclude(int donor, String gave) {
        leaveOut(donor);
        effects.accept(new TransferEffect.Suspect(donor, "gave " + gave));
    }
}
