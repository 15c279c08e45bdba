package org.kingcobra.bft.internal.execution.machine;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.DatabaseStateMachine.Snapshot;
import org.kingcobra.bft.internal.storage.state.ContentChunker;
import org.kingcobra.bft.internal.storage.state.Page;

/**
 * Has a snapshot write some of its parts, and cuts each into digested pages.
 *
 * <p><b>Threads.</b> Only the replica's thread may store pages, so the receiver always runs there. After {@link #startThread},
 * another thread writes, cuts and digests, and hands the pages over through a bounded queue.
 */
final class PartWriter {
    /** This bounds the heap of a snapshot at 16 MiB, and the work of one {@link #step}. */
    private static final int QUEUED_PAGES_MAX = 128;

    private static final Duration POLL = Duration.ofMillis(2);

    private record Piece(int part, Page page) {}

    private final Snapshot snapshot;
    private final Iterator<Integer> parts;
    private final ObjIntConsumer<Page> receiver;
    private final ContentChunker chunker;
    private final BlockingQueue<Piece> queue = new ArrayBlockingQueue<>(QUEUED_PAGES_MAX);

    /** The state machine may close it, which has no effect. */
    private final OutputStream out = new OutputStream() {
        @Override
        public void write(int value) {
            chunker.write(value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            chunker.write(bytes, offset, length);
        }
    };

    private @Nullable Thread thread;

    /** The part that is being written. Only the writing thread uses it. */
    private int part;

    private boolean hasEmitted;
    private volatile boolean hasMore;

    private volatile boolean isCancelled;
    private volatile @Nullable Throwable failure;

    /** @param receiver gets each page with the number of its part, in order */
    PartWriter(Snapshot snapshot, SortedSet<Integer> parts, int pageBytes, ObjIntConsumer<Page> receiver) {
        this.snapshot = snapshot;
        this.parts = List.copyOf(parts).iterator();
        this.receiver = receiver;
        this.chunker = new ContentChunker(pageBytes, chunk -> emit(Page.of(chunk)));
        this.hasMore = !parts.isEmpty();
    }

    void startThread(String name) {
        thread = Thread.ofPlatform().name(name).daemon().unstarted(() -> {
            while (hasMore) {
                writePart();
            }
        });
        thread.start();
    }

    @SuppressWarnings("IllegalCatch") // State machines of users may throw anything. The replica's thread judges it.
    private void writePart() {
        try {
            requireWanted();
            part = parts.next();
            snapshot.write(part, out);
            chunker.endStream();
            hasMore = parts.hasNext();
        } catch (Throwable thrown) {
            failure = thrown;
            hasMore = false;
        }
    }

    private void emit(Page page) {
        var _ = page.digest();
        if (thread == null) {
            hasEmitted = true;
            receiver.accept(page, part);
            return;
        }
        try {
            do {
                requireWanted();
            } while (!queue.offer(new Piece(part, page), POLL.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the snapshot has interrupted its thread", e);
        }
    }

    private void requireWanted() {
        if (isCancelled) {
            throw new CancellationException("the state machine is about to close");
        }
    }

    /** Takes the pages that its thread has queued, or else writes one part that is not empty. Returns whether all pages are received. */
    boolean step() {
        if (thread == null) {
            hasEmitted = false;
            while (hasMore && !hasEmitted) {
                writePart();
            }
        }
        boolean hasEnded = !hasMore;
        for (int left = queue.size(); left > 0; left--) {
            Piece next = queue.remove();
            receiver.accept(next.page(), next.part());
        }
        return hasEnded;
    }

    /** Returns when all pages are received. */
    void finish() {
        while (!step()) {
            if (thread != null) {
                Uninterruptibles.joinUninterruptibly(thread, POLL);
            }
        }
    }

    /** Returns when the snapshot is no longer in use. It sends no interrupt, which would close a database's file channels. */
    void cancel() {
        isCancelled = true;
        if (thread != null) {
            Uninterruptibles.joinUninterruptibly(thread);
        }
    }

    /** The exception that the snapshot has thrown. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }
}
