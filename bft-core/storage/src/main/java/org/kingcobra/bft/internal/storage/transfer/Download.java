package org.kingcobra.bft.internal.storage.transfer;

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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.MessageBodyId;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.PageStore;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.model.Digest;

/**
 * Downloads the snapshot of one checkpoint in chunks, from several peers in parallel.
 *
 * <p>Each chunk is verified against the certified {@link Manifest}, so any peer may act as a source (a <i>donor</i>)
 * without being trusted. A chunk is requested from one donor, and from another if that request fails.
 */
final class Download {
    /** A donor no longer serves once it was late more often than this since its last valid answer. */
    private static final int MISSES_MAX = 4;

    /** Likewise for GONE. The first one may have come before the donor learned of the certificate. */
    private static final int GONES_MAX = 1;

    private static final int MANIFEST = -1;

    /** A request that is repeated to an idle donor, and the time for it. */
    private record Repeat(int index, int donor, long atMicros) {}

    private record Delivery(long askedMicros, long arrivedMicros) {}

    private final Certificate target;
    private final List<Integer> donors;
    private final int oneCorrect;
    private final int fanOut;
    private final int inFlightMax;
    private final long defaultMicros;
    private final long timeoutMicros;
    private final TreeMap<Digest, Page> verified;
    private final PageStore store;
    /** The open requests: the time of each, by chunk and donor. */
    private final TreeBasedTable<Integer, Integer, Long> inFlight = TreeBasedTable.create();

    /** The digests of the missing chunks, each with its first position in the state. */
    private final TreeMap<Digest, Integer> missing = new TreeMap<>();
    /** The positions of missing chunks that have no open request. */
    private final TreeSet<Integer> unasked = new TreeSet<>();

    private final Consumer<TransferEffect> effects;
    private Optional<Manifest> manifest = Optional.empty();
    /**
     * The digests of all chunks as far as they are known. The index chunks come first, and supply the digests of the
     * pages.
     */
    private @Nullable Digest[] chunks = {};

    private int unknownIndexes;

    // Only for the report of progress.
    private int listedPages;
    private int fetchedPages;
    private long fetchedBytes;

    private int turn;

    /** Each donor's last valid answer to an open request. */
    private final TreeMap<Integer, Delivery> deliveries = new TreeMap<>();

    /** The number of timeouts of each donor. The donor with the fewest is asked first. */
    private final TreeMap<Integer, Integer> misses = new TreeMap<>();

    /** How often each donor has replied GONE since its last valid answer. */
    private final TreeMap<Integer, Integer> gones = new TreeMap<>();

    /** The donors that have just replied GONE, each with the time at which it is asked again. */
    private final TreeMap<Integer, Long> pausedUntilMicros = new TreeMap<>();

    /** The limit of open requests for each donor that was late. It keeps repeats from filling a slow link. */
    private final TreeMap<Integer, Integer> pace = new TreeMap<>();

    /**
     * @param verified the verified chunks of this or another checkpoint. Chunks that states share are not requested
     *     again
     * @param effects receives the effects
     */
    Download(
            Certificate target,
            Donors peers,
            TransferSettings settings,
            Verified verified,
            Consumer<TransferEffect> effects) {
        this.target = target;
        this.donors = new ArrayList<>(peers.replicaIds());
        this.oneCorrect = Math.max(1, Math.min(peers.oneCorrect(), donors.size()));
        this.fanOut = Snapshot.fanOut(settings.chunkBytes());
        // The faulty donors of a large group must not be able to hold all requests.
        this.inFlightMax = Math.max(settings.chunksInFlight(), 2 * (oneCorrect - 1));
        this.defaultMicros = settings.answerMicros();
        long transitMicros =
                MessageBodyId.transitMicros(2L * inFlightMax * settings.chunkBytes()); // The chunks share one link.
        this.timeoutMicros = Math.max(defaultMicros, transitMicros) << peers.doublings();
        this.verified = verified.byDigest();
        this.store = verified.store();
        this.effects = effects;
    }

    /**
     * The peers to ask.
     *
     * @param oneCorrect f+1
     * @param doublings the doublings of a donor's timeout
     */
    record Donors(List<Integer> replicaIds, int oneCorrect, int doublings) {}

    /** Verified chunks by their digests, and the store to which each page goes when it arrives. */
    record Verified(TreeMap<Digest, Page> byDigest, PageStore store) {}

    Certificate target() {
        return target;
    }

    /** It assumes that each page is missing unless its digest is known, and has the mean size of the fetched ones. */
    DownloadProgress progress() {
        int pagesLeft = manifest.map(Manifest::pages).orElse(0) - listedPages + missing.size() - unknownIndexes;
        long bytesLeft = fetchedPages == 0 ? 0 : Math.max(0, pagesLeft) * (fetchedBytes / fetchedPages);
        return new DownloadProgress(target.sequence(), fetchedBytes, fetchedBytes + bytesLeft);
    }

    /** Whether at most f donors still serve. They may all be faulty, while the others have a newer state. */
    boolean hasFailed() {
        return donors.stream()
                        .filter(donor -> missesOf(donor) <= MISSES_MAX && gones.getOrDefault(donor, 0) <= GONES_MAX)
                        .count()
                < oneCorrect;
    }

    /** Whether a donor was late too often. It may need a longer timeout. */
    boolean needsLongerTimeout() {
        return donors.stream().anyMatch(donor -> missesOf(donor) > MISSES_MAX);
    }

    /** The donors that may be asked now. */
    private Stream<Integer> unpaused() {
        return donors.stream().filter(donor -> !pausedUntilMicros.containsKey(donor));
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
        long late = inFlight.rowMap().values().stream()
                .flatMap(byDonor -> byDonor.entrySet().stream())
                .mapToLong(asked -> dueMicros(asked.getKey(), asked.getValue()))
                .min()
                .orElse(Long.MAX_VALUE);
        long resumed = pausedUntilMicros.values().stream().reduce(Long.MAX_VALUE, Math::min);
        return Math.min(Math.min(late, resumed), repeat().map(Repeat::atMicros).orElse(Long.MAX_VALUE));
    }

    /** On a thin link, a donor's chunks wait behind each other. A request is not late while earlier ones keep arriving. */
    private long dueMicros(int donor, long askedMicros) {
        Delivery last = deliveries.get(donor);
        if (last == null || last.askedMicros() > askedMicros) {
            return askedMicros + timeoutMicros;
        }
        return Math.max(askedMicros, last.arrivedMicros()) + timeoutMicros;
    }

    /** Requests the missing chunks, and repeats the requests that have timed out. */
    void advance(long nowMicros) {
        cancel(asked -> dueMicros(asked.getKey(), asked.getValue()) <= nowMicros)
                .forEach(this::wasLate);
        pausedUntilMicros.values().removeIf(until -> until <= nowMicros);
        if (hasFailed()) {
            return;
        }
        if (manifest.isEmpty()) { // All are asked, so that all keep the state from now on.
            unpaused().filter(donor -> !wasAsked(donor, MANIFEST)).forEach(donor -> ask(MANIFEST, donor, nowMicros));
        }
        requestMissingChunks(nowMicros);
        Optional<Repeat> next = repeat();
        while (next.isPresent() && next.get().atMicros() <= nowMicros) {
            ask(next.get().index(), next.get().donor(), nowMicros);
            next = repeat();
        }
    }

    private void requestMissingChunks(long nowMicros) {
        while (!unasked.isEmpty() && inFlight.rowKeySet().size() < inFlightMax) {
            OptionalInt donor = nextDonor();
            if (donor.isEmpty()) {
                return;
            }
            ask(unasked.pollFirst(), donor.getAsInt(), nowMicros);
        }
    }

    /**
     * On an idle donor, if every chunk is requested: ask it for an overdue chunk. So a silent donor causes no delay.
     */
    private Optional<Repeat> repeat() {
        Optional<Integer> idle = unpaused()
                .filter(donor -> !inFlight.containsColumn(donor))
                .min(Comparator.comparingInt(this::missesOf));
        if (idle.isEmpty() || !unasked.isEmpty()) {
            return Optional.empty();
        }
        return inFlight.rowMap().entrySet().stream()
                .map(asked -> new Repeat(
                        asked.getKey(),
                        idle.get(),
                        Collections.max(asked.getValue().values()) + defaultMicros))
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
        int askable = Math.max(1, donors.size() - pausedUntilMicros.size());
        return Math.ceilDiv(inFlightMax, askable);
    }

    /** Cancels the matching requests, and returns their donors. */
    private Set<Integer> cancel(Predicate<Map.Entry<Integer, Long>> isCancelled) {
        TreeSet<Integer> affected = new TreeSet<>();
        for (int index : ImmutableSet.copyOf(inFlight.rowKeySet())) {
            Map<Integer, Long> asked = inFlight.row(index);
            asked.entrySet().stream().filter(isCancelled).map(Map.Entry::getKey).forEach(affected::add);
            asked.entrySet().removeIf(isCancelled);
            if (asked.isEmpty() && index != MANIFEST) {
                unasked.add(index);
            }
        }
        return affected;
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
        int fewest = unpaused().mapToInt(this::missesOf).min().orElse(0);
        OptionalInt late = OptionalInt.empty();
        for (int i = 0; i < donors.size(); i++) {
            int donor = donors.get((turn + i) % donors.size());
            if (pausedUntilMicros.containsKey(donor)) {
                continue;
            }
            int holds = inFlight.column(donor).size();
            if (missesOf(donor) == fewest && holds < Math.min(share(), paceOf(donor))) {
                turn += i + 1;
                return OptionalInt.of(donor);
            }
            late = late.isEmpty() && missesOf(donor) > fewest && holds == 0 ? OptionalInt.of(donor) : late;
        }
        return late;
    }

    /** A valid manifest is accepted even from a late donor, because message delays have no known bound. */
    void received(int from, TransferMessage.FoundManifest answer, long nowMicros) {
        if (answer.sequence() != target.sequence() || manifest.isPresent() || !donors.contains(from)) {
            return;
        }
        if (answer.manifest().digest().equals(target.digest())) {
            answered(from, MANIFEST, nowMicros);
            take(answer.manifest());
        } else if (wasAsked(from, MANIFEST)) {
            exclude(from, "a manifest that is not the one of checkpoint " + target.sequence());
        }
    }

    private void answered(int from, int index, long nowMicros) {
        if (wasAsked(from, index)) {
            deliveries.put(from, new Delivery(Objects.requireNonNull(inFlight.get(index, from)), nowMicros));
            pace.computeIfPresent(from, (donor, questions) -> Math.min(share(), questions + 1));
        }
        inFlight.row(index).clear();
        unasked.remove(index);
        misses.remove(from);
        gones.remove(from);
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

    /** Notes the digest of a chunk. The chunk is requested, unless an equal one is already here or requested. */
    private void expect(int chunk, Digest digest) {
        chunks[chunk] = digest;
        listedPages += chunk < manifest.orElseThrow().pages() ? 1 : 0;
        if (verified.containsKey(digest)) {
            readIfIndex(chunk);
        } else if (missing.putIfAbsent(digest, chunk) == null) {
            unasked.add(chunk);
        }
    }

    /** On a verified index chunk: expect the pages whose digests it lists. */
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

    void received(int from, TransferMessage.FoundChunk answer, long nowMicros) {
        int chunk = answer.index();
        if (answer.sequence() != target.sequence() || !donors.contains(from) || !isMissing(chunk)) {
            return;
        }
        Digest expected = Objects.requireNonNull(chunks[chunk]);
        Page page = Page.of(answer.bytes());
        if (page.digest().equals(expected)) {
            answered(from, chunk, nowMicros);
            missing.remove(expected);
            boolean isIndex = chunk >= manifest.orElseThrow().pages();
            verified.put(expected, isIndex ? page : store.put(page));
            if (isIndex) {
                readAllEqualTo(expected);
            } else {
                fetchedPages++;
                fetchedBytes += answer.bytes().size();
            }
        } else if (wasAsked(from, chunk)) {
            exclude(from, "chunk " + chunk + " of checkpoint " + target.sequence() + ", which has the wrong digest");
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

    /**
     * On GONE: pause the donor for the configured response timeout. It may have the state by then, and is not
     * suspected.
     */
    void received(int from, TransferMessage.Gone answer, long nowMicros) {
        if (answer.sequence() == target.sequence() && donors.contains(from) && !pausedUntilMicros.containsKey(from)) {
            gones.merge(from, 1, Integer::sum);
            pausedUntilMicros.put(from, nowMicros + defaultMicros);
            cancel(asked -> asked.getKey() == from);
        }
    }

    private void exclude(int donor, String description) {
        donors.remove(/* element */ (Integer) donor);
        pausedUntilMicros.remove(donor);
        cancel(asked -> asked.getKey() == donor);
        effects.accept(new TransferEffect.Suspect(donor, "sent " + description));
    }
}
