package org.kingcobra.bft.internal.history;

import com.google.common.base.Ticker;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.CoseReceipt;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.order.PeerRateLimit;
import org.kingcobra.bft.internal.util.FolderLock;
import org.kingcobra.bft.internal.wire.HeadProto;
import org.kingcobra.bft.internal.wire.HistoryRequestProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after a replica's history folder. It checks each closed file, compacts it, fills holes and serves the peers. It has no
 * thread and no clock of its own, so the simulator runs it too. One thread may call {@link #turn}, and another {@link #answer}.
 */
public final class HistoryUpkeep implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryUpkeep.class);
    private static final long WARNING_MICROS = 60_000_000;
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Each response holds one file at most, so an asker gets about 16 MiB a second. */
    private static final int RESPONSES_PER_SECOND = 8;

    /** The replica around a history folder. One thread at a time calls it. */
    public interface Host {
        int replicaId();

        /** The oldest batch that the replica keeps. */
        long firstBatch();

        ConfigurationChain configurations();

        /** Asks a peer's {@link HistoryUpkeep#answer}, and opens links if there are none. */
        Future<ByteString> ask(int peer, HistoryRequestProto request);

        /** Closes those links, if they are open. */
        void hangUp();

        void suspect(int peer, String reason);

        /** Reports the size of the newest hole; 0 if there is none. */
        void lacks(long batches);
    }

    private final HistoryFolder folder;
    private final Digest groupId;
    private final long start;
    private final Host host;
    private final FolderLock lock;
    private final HistoryWriter writer;
    private final BatchRangeIndex<Path> index = new BatchRangeIndex<>(HistoryFolder::read);
    private final HoleFilling filling;
    private final PeerRateLimit responses = new PeerRateLimit(RESPONSES_PER_SECOND, 1_000_000);
    private final Ticker ticker;
    private volatile boolean isStopping;

    /** The closed files that lead to the replica's own chain head. */
    private volatile List<BatchRangeIndex.Piece<Path>> proven = List.of();

    /** The last batch of each intact file that still holds decisions. */
    private final Map<Path, Long> uncompacted = new TreeMap<>();

    private Optional<ChainPoint> completeTo = Optional.empty();
    private OptionalLong warnedAtMicros = OptionalLong.empty();

    /**
     * Opens the history's subfolder.
     *
     * @throws IOException if the folder cannot be made, or another replica uses it
     */
    public HistoryUpkeep(Path parent, GroupConfig group, Digest historyId, Host host, Ticker ticker)
            throws IOException {
        this.ticker = ticker;
        this.host = host;
        filling = new HoleFilling(
                () -> Membership.first(host.configurations(), Ed25519.fastest()).inHistory(historyId));
        folder = HistoryFolder.in(parent, group.genesis().groupId(), historyId);
        start = Math.max(ChainPoint.startOf(group).sequence(), host.firstBatch() - 1);
        groupId = group.genesis().groupId();
        Files.createDirectories(folder.path());
        HistoryFolder.sync(parent);
        writer = new HistoryWriter(folder, host.replicaId(), group.rules().pageBytes(), start + 1, ticker);
        lock = FolderLock.take(folder.path(), "lock", "replica");
    }

    public HistoryWriter writer() {
        return writer;
    }

    /** Works until the folder is complete and compact, or no peer can be asked now. */
    public void turn() throws IOException, InterruptedException {
        boolean hasMore = true;
        while (hasMore && !isStopping) {
            HistoryWriter.Progress progress = writer.takeProgress();
            progress.closed().stream()
                    .takeWhile(file -> !isStopping)
                    .forEach(file -> add(file, HistoryFolder.read(file)));
            Optional<BatchRangeIndex.Hole> hole = findHole(progress.reach());
            compactUpTo(progress.checkpoint());
            hasMore = hole.isPresent() && !progress.isFailing() && fetch(hole.get());
        }
    }

    /** The later batches of a file get a new one first. A failure leaves the file in use. */
    private boolean movesToCold(Path file, BatchRange range) {
        try {
            if (range.end().sequence() > start) {
                BatchRange kept = range.between(start, range.end().sequence());
                Path rest = folder.newFile(kept.start());
                folder.write(
                        rest,
                        BatchRangeCodec.encode(kept)
                                .concat(range.checkpoint()
                                        .map(BatchRangeCodec::entry)
                                        .orElse(ByteString.EMPTY)));
                add(rest, kept);
            }
            folder.moveToCold(file);
            return true;
        } catch (IOException e) {
            LOG.error(
                    "replica {} cannot move {} to cold storage ({}): check the disk, and restart it",
                    host.replicaId(),
                    file,
                    e.toString());
            return false;
        }
    }

    private void add(Path file, BatchRange range) {
        if (range.start().sequence() < start && !isStopping && movesToCold(file, range)) {
            return;
        }
        index.add(file, range.start(), range.end());
        if (range.isDamaged() && !isStopping) {
            LOG.warn(
                    "replica {} cannot read {} after batch {}, and takes later batches from its log or its peers",
                    host.replicaId(),
                    file,
                    range.end().sequence());
        } else if (range.hasDecisions()) {
            uncompacted.put(file, range.end().sequence());
        }
    }

    private Optional<BatchRangeIndex.Hole> findHole(Optional<ChainPoint> reach) {
        if (reach.equals(completeTo)) {
            return Optional.empty();
        }
        BatchRangeIndex.Route<Path> route = index.route(start, reach.orElseThrow());
        proven = route.pieces();
        Optional<BatchRangeIndex.Hole> hole = route.hole();
        host.lacks(hole.map(found -> found.end().sequence() - found.after()).orElse(0L));
        if (hole.isPresent()) {
            warn(
                    "lacks " + hole.get()
                            + " in its history, and asks its peers. If this lasts, copy the files of a complete history into its folder and restart it, or give it a later --history-from");
        } else {
            if (completeTo.isEmpty() || warnedAtMicros.isPresent()) {
                LOG.info("replica {} has a complete history in {}", host.replicaId(), folder.path());
            }
            warnedAtMicros = OptionalLong.empty();
            completeTo = reach;
            host.hangUp();
        }
        return hole;
    }

    void warn(String what) {
        if (!isStopping && (warnedAtMicros.isEmpty() || nowMicros() - warnedAtMicros.getAsLong() >= WARNING_MICROS)) {
            warnedAtMicros = OptionalLong.of(nowMicros());
            LOG.warn("replica {} {}", host.replicaId(), what);
        }
    }

    private void compactUpTo(long checkpoint) throws IOException {
        for (Path file : List.copyOf(
                Maps.filterValues(uncompacted, last -> last <= checkpoint).keySet())) {
            BatchRange range = HistoryFolder.read(file);
            if (!range.isDamaged()) {
                folder.write(file, BatchRangeCodec.compact(range));
            }
            uncompacted.remove(file);
        }
    }

    /** Returns false if no peer can be asked now. */
    private boolean fetch(BatchRangeIndex.Hole hole) throws IOException, InterruptedException {
        Optional<Integer> peer = filling.nextPeer(
                Sets.filter(host.configurations().newest().members().keySet(), id -> id != host.replicaId()),
                nowMicros());
        if (peer.isEmpty()) {
            return false;
        }
        try {
            ByteString response =
                    host.ask(peer.get(), HoleFilling.request(hole)).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            Optional<BatchRange> proven = filling.onResponse(peer.get(), hole, response, nowMicros());
            if (proven.isPresent()) {
                Path file = folder.newFile(proven.get().start());
                folder.write(file, BatchRangeCodec.encode(proven.get()));
                add(file, proven.get());
            } else if (!response.isEmpty()) {
                host.suspect(peer.get(), "it sent batches that are not in the group's history");
            }
        } catch (ExecutionException | TimeoutException e) {
            filling.onSilence(peer.get(), nowMicros());
        }
        return true;
    }

    /**
     * The last batches that lead to the requested head. The response is empty if the folder lacks them, or the asker exceeds its
     * quota. The caller has checked that the asker may read all data.
     */
    public ByteString answer(int asker, HistoryRequestProto request) {
        return responses.take(asker, 1, nowMicros()) ? find(request) : ByteString.EMPTY;
    }

    /**
     * Signs the batch with this chain head again, as for a receipt. It is empty unless the files lead from that head to the replica's
     * own. So neither a peer nor a changed file can make the replica sign a batch that its state does not rest on.
     */
    public ByteString attest(int asker, HeadProto batch, Identity key) {
        long sequence = batch.getSequence();
        if (!responses.take(asker, 1, nowMicros())) {
            return ByteString.EMPTY;
        }
        return Stream.concat(proven.stream(), writer.openFile().stream())
                .filter(piece -> piece.start().sequence() < sequence
                        && sequence <= piece.end().sequence())
                .findFirst()
                .flatMap(HistoryFolder::reread)
                .map(range -> range.step(sequence))
                .filter(step -> step.after().head().bytes().equals(batch.getChainHead()))
                .map(step -> key.sign(CoseReceipt.signedBytes(key.id(), step.attestation(groupId, folder.historyId()))))
                .orElse(ByteString.EMPTY);
    }

    private ByteString find(HistoryRequestProto request) {
        ChainPoint end;
        try {
            end = ChainPoint.decode(request.getEnd());
        } catch (IllegalArgumentException e) {
            return ByteString.EMPTY;
        }
        return Stream.concat(index.holding(end.sequence()).stream(), writer.openFile().stream())
                .map(BatchRangeIndex.Piece::file)
                .map(HistoryFolder::read)
                .filter(range -> range.passes(end) && !range.start().equals(end))
                .findFirst()
                .map(range -> BatchRangeCodec.encode(range.between(request.getAfter(), end.sequence())))
                .orElse(ByteString.EMPTY);
    }

    private long nowMicros() {
        return TimeUnit.NANOSECONDS.toMicros(ticker.read());
    }

    /** Lets a running turn end soon. Any thread may call this. */
    void stop() {
        isStopping = true;
    }

    /** The replica's thread and the last turn must have ended. */
    @Override
    public void close() {
        host.hangUp();
        writer.closeFile();
        try {
            lock.close();
        } catch (IOException e) {
            LOG.warn("replica {} cannot unlock {}", host.replicaId(), folder.path(), e);
        }
    }
}
