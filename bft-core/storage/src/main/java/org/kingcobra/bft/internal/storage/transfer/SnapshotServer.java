package org.kingcobra.bft.internal.storage.transfer;

import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.order.PeerRateLimit;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.model.Digest;

/**
 * Serves snapshots of stable checkpoints to peers that are catching up. It retains the newest snapshots and those that
 * peers are still downloading, up to {@link TransferSettings#snapshotsMax} in total.
 */
final class SnapshotServer {
    /** The most chunks that one peer gets in the timeout of one answer. */
    private static final int CHUNKS_PER_PERIOD = 1024;

    /** This number of small answers weighs as much as one chunk. */
    private static final int SMALL_ANSWERS = 8;

    private record Asked(long sequence, long atMicros) {}

    private final long timeoutMicros;
    private final int leastBytes;
    private final PeerRateLimit rateLimit;
    private final Consumer<TransferEffect> effects;
    private final TreeMap<Long, Snapshot> kept = new TreeMap<>();
    /** The snapshot that each peer has requested last. */
    private final TreeMap<Integer, Asked> asked = new TreeMap<>();

    /** @param effects receives the effects */
    SnapshotServer(TransferSettings settings, Consumer<TransferEffect> effects) {
        this.timeoutMicros = TransferSettings.ASKED_PERIODS * settings.answerMicros();
        this.leastBytes = Math.max(1, settings.chunkBytes() / SMALL_ANSWERS);
        this.rateLimit = new PeerRateLimit((long) CHUNKS_PER_PERIOD * settings.chunkBytes(), settings.answerMicros());
        this.effects = effects;
    }

    void keep(Snapshot snapshot, long nowMicros) {
        kept.put(snapshot.sequence(), snapshot);
        int old = kept.size() - TransferSettings.SNAPSHOTS_KEPT;
        Iterator<Snapshot> oldestFirst = kept.values().iterator();
        for (int i = 0; i < old; i++) {
            Snapshot oldest = oldestFirst.next();
            // A peer that keeps asking must not keep erased data on this disk.
            if (!isBeingFetched(oldest.sequence(), nowMicros)
                    || oldest.state().erasedAt() < snapshot.state().erasedAt()) {
                oldestFirst.remove();
            }
        }
    }

    private boolean isBeingFetched(long sequence, long nowMicros) {
        return asked.values().stream()
                .anyMatch(last -> last.sequence() == sequence && nowMicros - last.atMicros() < timeoutMicros);
    }

    int size() {
        return kept.size();
    }

    /** Adds the chunks of the newest snapshot, by their digests. */
    void addChunksTo(Map<Digest, Page> verified) {
        if (!kept.isEmpty()) {
            Snapshot newest = kept.lastEntry().getValue();
            newest.state().pages().stream()
                    .filter(page -> !page.isLost())
                    .forEach(page -> verified.putIfAbsent(page.digest(), page));
            newest.index().forEach(page -> verified.putIfAbsent(page.digest(), page));
        }
    }

    /** The pages of all kept snapshots. */
    Stream<Page> pages() {
        return kept.values().stream().flatMap(snapshot -> snapshot.state().pages().stream());
    }

    void askedForCheckpoint(int peer) {
        Optional<Certificate> newest =
                Optional.ofNullable(kept.lastEntry()).map(Map.Entry::getValue).map(Snapshot::checkpoint);
        send(peer, new TransferMessage.NewestCheckpoint(newest));
    }

    void askedForManifest(int peer, long sequence, long nowMicros) {
        Optional<Manifest> found = askedFor(peer, sequence, nowMicros).map(Snapshot::manifest);
        found.ifPresent(manifest -> sendWithinLimit(
                peer, new TransferMessage.FoundManifest(sequence, manifest), manifest.bytes(), nowMicros));
    }

    void askedForChunk(int peer, TransferMessage.AskChunk question, long nowMicros) {
        long sequence = question.sequence();
        int index = question.index();
        Optional<ByteString> found = askedFor(peer, sequence, nowMicros).flatMap(state -> intactChunk(state, index));
        found.ifPresent(bytes ->
                sendWithinLimit(peer, new TransferMessage.FoundChunk(sequence, index, bytes), bytes.size(), nowMicros));
    }

    /** On a lost page: do not reply, so that the peer asks another donor. The store has noted the loss. */
    private static Optional<ByteString> intactChunk(Snapshot state, int index) {
        try {
            return state.chunk(index);
        } catch (LostPageException e) {
            return Optional.empty();
        }
    }

    /** The requested state, if the peer is within its rate limit. If the state is not here: reply GONE. */
    private Optional<Snapshot> askedFor(int peer, long sequence, long nowMicros) {
        Optional<Snapshot> found = Optional.ofNullable(kept.get(sequence));
        asked.put(peer, new Asked(sequence, nowMicros)); // A state that becomes stable later is kept too.
        if (found.isEmpty()) {
            sendWithinLimit(peer, new TransferMessage.Gone(sequence), 0, nowMicros);
        }
        return found.filter(state -> rateLimit.take(peer, 0, nowMicros));
    }

    private void sendWithinLimit(int to, TransferMessage answer, long bytes, long nowMicros) {
        if (rateLimit.take(to, Math.max(bytes, leastBytes), nowMicros)) {
            send(to, answer);
        }
    }

    private void send(int to, TransferMessage answer) {
        effects.accept(new TransferEffect.Send(to, answer));
    }
}
