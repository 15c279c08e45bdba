package org.kingcobra.bft.internal.archive.history;

import com.google.common.base.Ticker;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.internal.util.wire.HistoryRequestProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/** The threads of a {@link HistoryUpkeep}. One takes its turns, and another serves the peers. */
public final class HistoryUpkeepThreads implements AutoCloseable {
    private static final long PERIOD_MILLIS = 500;

    private final HistoryUpkeep upkeep;
    private final Set<Integer> askers = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService turns;
    private final ExecutorService serving;

    /**
     * Opens the history's subfolder, and starts the threads.
     *
     * @throws IOException if the folder cannot be made, or another replica uses it
     */
    public HistoryUpkeepThreads(Path parent, GroupConfig group, Digest historyId, HistoryUpkeep.Host host)
            throws IOException {
        upkeep = new HistoryUpkeep(parent, group, historyId, host, Ticker.systemTicker());
        ThreadFactory threads = new ThreadFactoryBuilder()
                .setDaemon(true)
                .setNameFormat("kingcobra-history-%d")
                .build();
        serving = Executors.newSingleThreadExecutor(threads);
        turns = Executors.newSingleThreadScheduledExecutor(threads);
        var _ = turns.scheduleWithFixedDelay(this::turn, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    public HistoryWriter writer() {
        return upkeep.writer();
    }

    public long syncMicros() {
        return upkeep.syncMicros();
    }

    @SuppressWarnings("IllegalCatch") // A thread boundary: the next turn tries again.
    private void turn() {
        try {
            upkeep.turn();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            upkeep.warn("cannot complete, compact or prune its history (" + e + "): check the disk");
        }
    }

    /** As {@link HistoryUpkeep#answer}. The response is also empty while the asker has another request open. */
    public CompletableFuture<ByteString> answer(int asker, HistoryRequestProto request) {
        return serve(asker, () -> upkeep.answer(asker, request));
    }

    /** As {@link HistoryUpkeep#attest}, with the same limit. */
    public CompletableFuture<ByteString> attest(int asker, HeadProto batch, Identity key) {
        return serve(asker, () -> upkeep.attest(asker, batch, key));
    }

    private CompletableFuture<ByteString> serve(int asker, Supplier<ByteString> work) {
        if (serving.isShutdown() || !askers.add(asker)) {
            return CompletableFuture.completedFuture(ByteString.EMPTY);
        }
        return CompletableFuture.supplyAsync(work, serving).whenComplete((response, failure) -> askers.remove(asker));
    }

    /** The replica's thread must have ended. */
    @Override
    public void close() {
        upkeep.stop();
        turns.shutdownNow();
        serving.shutdownNow();
        MoreExecutors.shutdownAndAwaitTermination(turns, HistoryUpkeep.TIMEOUT);
        upkeep.close();
    }
}
