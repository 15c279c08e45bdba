package org.kingcobra.bft.internal.archive.history;

import com.google.common.base.Ticker;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.order.PeerRateLimit;
import org.kingcobra.bft.internal.request.CoseReceipt;
import org.kingcobra.bft.internal.storage.FolderLock;
import org.kingcobra.bft.internal.storage.OwnerOnly;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.internal.util.wire.HistoryRequestProto;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Usage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after a replica's history folder. It checks each closed file, compacts it, applies the retention, fills holes
 * and serves the peers. It has no
 * thread and no clock of its own, so the simulator runs it too. One thread may call {@link #turn}, and another {@link #answer}.
 */
public final class HistoryUpkeep implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryUpkeep.class);
    private static final long WARNING_MICROS = 60_000_000;
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Each response holds one file at most, so an asker gets about 16 MiB a second. */
    private static final int RESPONSES_PER_SECOND = 8;

    /** Syncs of the history are rare. After one of this length, each turn times another, until the disk has recovered. */
    private static final long SLOW_SYNC_MICROS = 30_000;

    /** The replica around a history folder. The writer's thread also asks for the id and the time. */
    public interface Host {
        int replicaId();

        /** They hold the limits of the retention. */
        ReplicaOptions options();

        /** The agreed time of the replica's state; 0 while it has none. */
        long agreedTimeMicros();

        ConfigurationChain configurations();

        /** Asks a peer's {@link HistoryUpkeep#answer}, and opens links if there are none. */
        Future<ByteString> ask(int peer, HistoryRequestProto request);

        /** Closes those links, if they are open. */
        void hangUp();

        void suspect(int peer, String reason);

        /** Reports the size of the newest hole; 0 if there is none. */
        void lacks(long batches);

        /** Reports the oldest batch that the retention has left, the size of all files, and how full their disk is. */
        void holds(long firstBatch, long bytes, Usage disk);
    }

    private final HistoryFolder folder;
    private final Digest groupId;
    private final long groupStart;
    private final HistoryRetention retention;
    private final Host host;
    private final FolderLock lock;
    private final HistoryWriter writer;
    private final BatchRangeIndex<Path> index = new BatchRangeIndex<>(HistoryFolder::read);
    private final HistoryGapRepair filling;
    private final PeerRateLimit responses = new PeerRateLimit(RESPONSES_PER_SECOND, 1_000_000);
    private final Ticker ticker;
    private volatile boolean isStopping;
    private volatile long writerSyncMicros;
    private volatile long probeSyncMicros;
    private volatile long expiredUpTo;
    private long agreedMicros;
    private long agreedSeenMicros;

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
        filling = new HistoryGapRepair(
                () -> Membership.first(host.configurations(), Ed25519.fastest()).inHistory(historyId));
        folder = HistoryFolder.in(parent, group.genesis().groupId(), historyId);
        groupStart = ChainPoint.startOf(group).sequence();
        groupId = group.genesis().groupId();
        OwnerOnly.createFolders(folder.path());
        HistoryFolder.sync(parent);
        retention = new HistoryRetention(folder, host.options(), group.rules().pageBytes());
        for (GroupConfig lost : Iterables.skip(CertifiedHistory.lineage(group), 1)) {
            for (HistoryFolder history :
                    HistoryFolder.allIn(parent, lost.genesis().groupId())) {
                retention.addLost(history);
            }
        }
        writer = new HistoryWriter(folder, host, retention, file -> writerSyncMicros = timeSync(file));
        lock = FolderLock.take(folder.path(), "lock");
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
            retain(progress);
            Optional<BatchRangeIndex.Hole> hole = findHole(progress.reach());
            if (progress.isFailing()) {
                return; // The writer needs any free space first.
            }
            probeDisk();
            compactUpTo(progress.checkpoint());
            hasMore = hole.isPresent() && HistoryGapRepair.hasSpace(folder.usage()) && fetch(hole.get());
        }
    }

    /** How long a sync takes, if two in a row were slow. Any thread may call this. */
    public long syncMicros() {
        return Math.min(writerSyncMicros, probeSyncMicros);
    }

    private long timeSync(FileDescriptor file) throws IOException {
        long beginMicros = nowMicros();
        file.sync();
        return nowMicros() - beginMicros;
    }

    private void probeDisk() throws IOException {
        if (writerSyncMicros > SLOW_SYNC_MICROS) {
            try (FileOutputStream out =
                    new FileOutputStream(folder.path().resolve("probe").toFile())) {
                out.write(0);
                probeSyncMicros = timeSync(out.getFD());
            }
        }
        if (syncMicros() <= SLOW_SYNC_MICROS) {
            writerSyncMicros = 0;
            probeSyncMicros = 0;
        }
    }

    /** Full disks stop agreed time. Files keep aging meanwhile, by the monotonic clock. */
    private void retain(HistoryWriter.Progress progress) throws IOException {
        if (host.agreedTimeMicros() != agreedMicros || agreedMicros == 0) {
            agreedMicros = host.agreedTimeMicros();
            agreedSeenMicros = nowMicros();
        }
        retention.onCheckpoint(progress.checkpoint());
        try {
            retention.enforce(agreedMicros + nowMicros() - agreedSeenMicros, progress.openBytes());
        } finally {
            index.removeBefore(retention.firstBatch());
            uncompacted.values().removeIf(last -> last < retention.firstBatch());
            host.holds(Math.max(start(), expiredUpTo) + 1, retention.bytes() + progress.openBytes(), folder.usage());
        }
    }

    /** The history must have all batches after this one. */
    private long start() {
        return Math.max(groupStart, retention.firstBatch() - 1);
    }

    private void store(Path file, BatchRange range, ByteString bytes) throws IOException {
        folder.write(file, bytes);
        HistoryFolder.date(file, retention.datedMicros(file).orElseGet(host::agreedTimeMicros));
        retention.add(file, range);
    }

    private void add(Path file, BatchRange range) {
        retention.add(file, range);
        index.add(file, range.start(), range.end());
        if (range.isDamaged() && !isStopping) {
            LOG.warn(
                    "replica {} cannot read {} after batch {}, and fetches later batches from its log or"
                            + " its peers",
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
        BatchRangeIndex.Route<Path> route = index.route(start(), reach.orElseThrow());
        proven = route.pieces();
        Optional<BatchRangeIndex.Hole> hole = route.hole();
        if (hole.filter(this::hasExpired).isPresent()) {
            host.lacks(0);
            expiredUpTo = hole.get().end().sequence();
            return hole;
        }
        expiredUpTo = 0;
        host.lacks(hole.map(found -> found.end().sequence() - found.after()).orElse(0L));
        if (hole.isPresent() && !HistoryGapRepair.hasSpace(folder.usage())) {
            warn("lacks " + hole.get()
                    + " in its history, and has no space to fetch them. Enlarge the disk, or set --history-max-size");
        } else if (hole.isPresent()) {
            warn("lacks " + hole.get()
                    + " in its history, and asks its peers. If this persists, copy the files of a complete"
                    + " history into its folder and restart it. See docs/how-to/prove-and-audit.md");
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

    /** A new replica with a retention does not miss the oldest batches if f+1 peers have deleted them. It still asks the others. */
    private boolean hasExpired(BatchRangeIndex.Hole hole) {
        Configuration group = host.configurations().newest();
        return retention.hasLimit()
                && hole.after() == start()
                && group.members().keySet().stream()
                                .filter(peer -> group.votes(peer) && filling.hasDeleted(peer, hole))
                                .count()
                        > group.size().f();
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
                store(file, range, BatchRangeCodec.compact(range));
            }
            uncompacted.remove(file);
        }
    }

    /** Returns false if no peer can be asked now. */
    private boolean fetch(BatchRangeIndex.Hole hole) throws IOException, InterruptedException {
        Set<Integer> holders = Sets.filter(
                host.configurations().newest().members().keySet(),
                id -> id != host.replicaId() && !filling.hasDeleted(id, hole));
        if (holders.isEmpty()) {
            host.hangUp();
        }
        Optional<Integer> peer = filling.nextPeer(holders, nowMicros());
        if (peer.isEmpty()) {
            return false;
        }
        try {
            ByteString response =
                    host.ask(peer.get(), HistoryGapRepair.request(hole)).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            Optional<BatchRange> proven = filling.onResponse(peer.get(), hole, response, nowMicros());
            if (proven.isPresent()) {
                if (filling.isAuditable(peer.get(), proven.get(), retention.checkpoint(), nowMicros())) {
                    Path file = folder.newFile(proven.get().start());
                    store(file, proven.get(), BatchRangeCodec.encode(proven.get()));
                    add(file, proven.get());
                }
            } else if (!response.isEmpty() && !filling.hasDeleted(peer.get(), hole)) {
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
        if (end.sequence() <= Math.max(retention.firstBatch() - 1, expiredUpTo)) {
            return HistoryGapRepair.deletedUpTo(end);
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
        writer.close();
        try {
            lock.close();
        } catch (IOException e) {
            LOG.warn("replica {} cannot unlock {}", host.replicaId(), folder.path(), e);
        }
    }
}
