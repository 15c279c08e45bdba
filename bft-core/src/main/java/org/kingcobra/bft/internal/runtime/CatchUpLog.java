package org.kingcobra.bft.internal.runtime;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.kingcobra.bft.internal.storage.transfer.DownloadProgress;
import org.kingcobra.bft.status.CatchUpProgress;
import org.kingcobra.bft.status.CatchUpProgress.Stage;
import org.slf4j.Logger;

/**
 * Follows a replica's catch-up, and logs each stage of a state transfer, and the progress every ten seconds. A shorter replay
 * without a transfer is routine, and is not logged. It is thread-safe, because another thread reports while the loop installs.
 */
final class CatchUpLog {
    private static final long REPORT_MICROS = 10_000_000;

    private final int replicaId;
    private final LongSupplier clockMicros;
    private final Logger log;

    /** It is read without the lock, so that a probe never waits for the log's output. */
    private volatile Optional<CatchUpProgress> progress = Optional.empty();

    private long downloadedSequence;
    private long beginMicros;
    private long reportMicros;
    private boolean hasLogged;

    CatchUpLog(int replicaId, LongSupplier clockMicros, Logger log) {
        this.replicaId = replicaId;
        this.clockMicros = clockMicros;
        this.log = log;
    }

    Optional<CatchUpProgress> progress() {
        return progress;
    }

    boolean isAt(Stage stage) {
        return progress.filter(now -> now.stage() == stage).isPresent();
    }

    synchronized void downloading(DownloadProgress download) {
        boolean isNew = !isAt(Stage.DOWNLOAD) || download.sequence() != downloadedSequence;
        downloadedSequence = download.sequence();
        advance(Stage.DOWNLOAD, download.fetchedBytes(), download.totalBytes());
        if (isNew) {
            write("begins to download its peers' snapshot after batch " + download.sequence());
        }
    }

    synchronized void installing(DownloadProgress download) {
        downloading(download);
        advance(Stage.INSTALL, download.fetchedBytes(), download.fetchedBytes());
        write("has fetched " + (download.fetchedBytes() >> 20) + " MiB, and installs the snapshot");
    }

    synchronized void installed(long sequence) {
        advance(Stage.REPLAY, sequence, sequence);
        write("continues from its peers' state after batch " + sequence + ", and replays the later batches");
    }

    synchronized void replaying(long sequence, long groupSequence) {
        advance(Stage.REPLAY, sequence, groupSequence);
    }

    /** One turn of the loop may execute many batches, so the samples alone would show no progress. */
    void executed(long sequence) {
        progress.filter(now -> now.stage() == Stage.REPLAY)
                .ifPresent(now -> replaying(sequence, Math.max(sequence, now.total())));
    }

    synchronized void caughtUp(long sequence) {
        if (hasLogged) {
            long seconds = TimeUnit.MICROSECONDS.toSeconds(clockMicros.getAsLong() - beginMicros);
            write("has caught up with its peers at batch " + sequence + ", after " + seconds + " s");
        }
        reset();
    }

    synchronized void reset() {
        progress = Optional.empty();
        hasLogged = false;
    }

    synchronized void reportIfDue() {
        if (progress.isPresent() && clockMicros.getAsLong() - reportMicros >= REPORT_MICROS) {
            write("is " + progress.get().describe());
        }
    }

    private void advance(Stage stage, long done, long total) {
        if (progress.isEmpty()) {
            beginMicros = clockMicros.getAsLong();
            reportMicros = beginMicros;
        }
        progress = Optional.of(new CatchUpProgress(stage, done, total));
    }

    private void write(String predicate) {
        hasLogged = true;
        reportMicros = clockMicros.getAsLong();
        log.info("{}", "replica " + replicaId + " " + predicate);
    }
}
