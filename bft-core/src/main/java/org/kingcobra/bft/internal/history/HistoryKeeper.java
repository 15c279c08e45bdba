package org.kingcobra.bft.internal.history;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.order.PeerRateLimit;
import org.kingcobra.bft.internal.util.FolderLock;
import org.kingcobra.bft.internal.wire.HistoryRequestProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after a replica's history folder. One thread checks each closed file, compacts it and fills holes. Another serves the
 * peers. {@link StretchIndex} and {@link HoleFilling} decide.
 */
public final class HistoryKeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryKeeper.class);
    private static final long PERIOD_MILLIS = 500;
    private static final long WARNING_MICROS = 60_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Each response holds one file at most, so an asker gets about 16 MiB a second. */
    private static final int RESPONSES_PER_SECOND = 8;

    /** The replica around a keeper. One thread at a time calls it. */
    public interface Host {
        int replicaId();

        ConfigurationChain configurations();

        /** Asks a peer's {@link HistoryKeeper#answer}, and opens links if there are none. */
        Future<ByteString> ask(int peer, HistoryRequestProto request);

        /** Closes those links, if they are open. */
        void hangUp();

        void suspect(int peer, String reason);

        /** Reports the size of the newest hole; 0 if there is none. */
        void lacks(long batches);
    }

    private final HistoryFolder folder;
    private final long start;
    private final Host host;
    private final FolderLock lock;
    private final HistoryWriter writer;
    private final StretchIndex<Path> index = new StretchIndex<>(HistoryFolder::read);
    private final HoleFilling filling;
    private final Set<Integer> askers = ConcurrentHashMap.newKeySet();
    private final PeerRateLimit responses = new PeerRateLimit(RESPONSES_PER_SECOND, 1_000_000);
    private final ScheduledExecutorService upkeep;
    private final ExecutorService serving;

    /** The last batch of each intact file that still holds decisions. */
    private final Map<Path, Long> uncompacted = new TreeMap<>();

    private Optional<ChainPoint> completeTo = Optional.empty();
    private OptionalLong warnedAtMicros = OptionalLong.empty();

    /**
     * Opens the history's subfolder, and starts the threads.
     *
     * @throws IOException if the folder cannot be made, or another replica uses it
     */
    public HistoryKeeper(Path parent, GroupConfig group, Digest history, Host host) throws IOException {
        this.host = host;
        filling = new HoleFilling(
                () -> Membership.first(host.configurations(), Ed25519.fastest()).inHistory(history));
        folder = HistoryFolder.in(parent, group.genesis().groupId(), history);
        start = ChainPoint.startOf(group).sequence();
        Files.createDirectories(folder.path());
        HistoryFolder.sync(parent);
        writer = new HistoryWriter(folder, host.replicaId());
        lock = FolderLock.take(folder.path(), "lock", "replica");
        ThreadFactory threads = new ThreadFactoryBuilder()
                .setDaemon(true)
                .setNameFormat("kingcobra-history-%d")
                .build();
        serving = Executors.newSingleThreadExecutor(threads);
        upkeep = Executors.newSingleThreadScheduledExecutor(threads);
        var unused = upkeep.scheduleWithFixedDelay(this::turn, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    public HistoryWriter writer() {
        return writer;
    }

    @SuppressWarnings("IllegalCatch") // A thread boundary: the next turn tries again.
    private void turn() {
        try {
            boolean hasMore = true;
            while (hasMore && !upkeep.isShutdown()) {
                HistoryWriter.Progress progress = writer.takeProgress();
                progress.closed().stream()
                        .takeWhile(file -> !upkeep.isShutdown())
                        .forEach(file -> add(file, HistoryFolder.read(file)));
                Optional<StretchIndex.Hole> hole = findHole(progress.reach());
                compactUpTo(progress.checkpoint());
                hasMore = hole.isPresent() && !progress.isFailing() && fetch(hole.get());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            warn("cannot complete or compact its history (" + e + "): check the disk");
        }
    }

    private void add(Path file, Stretch stretch) {
        index.add(file, stretch.start(), stretch.end());
        if (stretch.isDamaged() && !upkeep.isShutdown()) {
            LOG.warn(
                    "replica {} cannot read {} after batch {}, and takes later batches from its log or its peers",
                    host.replicaId(),
                    file,
                    stretch.end().sequence());
        } else if (stretch.hasDecisions()) {
            uncompacted.put(file, stretch.end().sequence());
        }
    }

    private Optional<StretchIndex.Hole> findHole(Optional<ChainPoint> reach) {
        if (reach.equals(completeTo)) {
            return Optional.empty();
        }
        Optional<StretchIndex.Hole> hole =
                index.route(start, reach.orElseThrow()).hole();
        host.lacks(hole.map(found -> found.end().sequence() - found.after()).orElse(0L));
        if (hole.isPresent()) {
            warn(
                    "lacks " + hole.get()
                            + " in its history, and asks its peers. If this lasts, copy the files of a complete history into its folder, and restart it");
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

    private void warn(String what) {
        if (!upkeep.isShutdown()
                && (warnedAtMicros.isEmpty() || nowMicros() - warnedAtMicros.getAsLong() >= WARNING_MICROS)) {
            warnedAtMicros = OptionalLong.of(nowMicros());
            LOG.warn("replica {} {}", host.replicaId(), what);
        }
    }

    private void compactUpTo(long checkpoint) throws IOException {
        for (Path file : List.copyOf(
                Maps.filterValues(uncompacted, last -> last <= checkpoint).keySet())) {
            Stretch stretch = HistoryFolder.read(file);
            if (!stretch.isDamaged()) {
                folder.write(file, StretchCodec.compact(stretch));
            }
            uncompacted.remove(file);
        }
    }

    /** Returns false if no peer can be asked now. */
    private boolean fetch(StretchIndex.Hole hole) throws IOException, InterruptedException {
        Optional<Integer> peer = filling.nextPeer(
                Sets.filter(host.configurations().newest().members().keySet(), id -> id != host.replicaId()),
                nowMicros());
        if (peer.isEmpty()) {
            return false;
        }
        try {
            ByteString response =
                    host.ask(peer.get(), HoleFilling.request(hole)).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            Optional<Stretch> proven = filling.onResponse(peer.get(), hole, response, nowMicros());
            if (proven.isPresent()) {
                Path file = folder.newFile(proven.get().start());
                folder.write(file, StretchCodec.encode(proven.get()));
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
    public CompletableFuture<ByteString> answer(int asker, HistoryRequestProto request) {
        if (serving.isShutdown() || !askers.add(asker)) {
            return CompletableFuture.completedFuture(ByteString.EMPTY);
        }
        return CompletableFuture.supplyAsync(
                        () -> responses.take(asker, 1, nowMicros()) ? find(request) : ByteString.EMPTY, serving)
                .whenComplete((response, failure) -> askers.remove(asker));
    }

    private ByteString find(HistoryRequestProto request) {
        ChainPoint end;
        try {
            end = ChainPoint.decode(request.getEnd());
        } catch (IllegalArgumentException e) {
            return ByteString.EMPTY;
        }
        return Stream.concat(
                        index.holding(end.sequence()).stream().map(StretchIndex.Piece::file),
                        writer.openFile().stream())
                .map(HistoryFolder::read)
                .filter(stretch -> stretch.passes(end) && !stretch.start().equals(end))
                .findFirst()
                .map(stretch -> StretchCodec.encode(stretch.between(request.getAfter(), end.sequence())))
                .orElse(ByteString.EMPTY);
    }

    private static long nowMicros() {
        return TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
    }

    /** The replica's thread must have ended. */
    @Override
    public void close() {
        upkeep.shutdownNow();
        serving.shutdownNow();
        MoreExecutors.shutdownAndAwaitTermination(upkeep, TIMEOUT);
        host.hangUp();
        writer.closeFile();
        try {
            lock.close();
        } catch (IOException e) {
            LOG.warn("replica {} cannot unlock {}", host.replicaId(), folder.path(), e);
        }
    }
}
