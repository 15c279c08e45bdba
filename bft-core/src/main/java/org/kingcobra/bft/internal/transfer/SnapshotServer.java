package org.kingcobra.bft.internal.transfer;

import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.order.PeerRateLimit;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Archive;
import org.kingcobra.bft.state.Page;

/**
 * Serves the states of stable checkpoints. It keeps the newest ones and those that peers are fetching, at most {@link
 * TransferSettings#snapshotsMax}.
 */
final class SnapshotServer {
    /** What one peer is given in the time that it waits for an answer, in chunks. */
    private static final int PIECES_PER_PERIOD = 1024;

    /** So many small answers count as much as one chunk. */
    private static final int SMALL_ANSWERS = 8;

    /** A byte of an archive file counts so many times, because the replica's thread reads and hashes it first. */
    private static final long FILE_BYTE_WEIGHT = 4;

    private record Asked(long sequence, long atMicros) {}

    private final long timeoutMicros;
    private final int leastBytes;
    private final PeerRateLimit rateLimit;
    private final Consumer<TransferEffect> effects;
    private final TreeMap<Long, Snapshot> kept = new TreeMap<>();
    /** By peer, what it has asked for last. */
    private final TreeMap<Integer, Asked> asked = new TreeMap<>();

    /** @param effects where this puts what is to be done */
    SnapshotServer(TransferSettings settings, Consumer<TransferEffect> effects) {
        this.timeoutMicros = TransferSettings.ASKED_PERIODS * settings.answerMicros();
        this.leastBytes = Math.max(1, settings.chunkBytes() / SMALL_ANSWERS);
        this.rateLimit = new PeerRateLimit((long) PIECES_PER_PERIOD * settings.chunkBytes(), settings.answerMicros());
        this.effects = effects;
    }

    void keep(Snapshot snapshot, long nowMicros) {
        kept.put(snapshot.sequence(), snapshot);
        int old = kept.size() - TransferSettings.SNAPSHOTS_KEPT;
        Iterator<Long> oldestFirst = kept.keySet().iterator();
        for (int i = 0; i < old; i++) {
            if (!isBeingTaken(oldestFirst.next(), nowMicros)) {
                oldestFirst.remove();
            }
        }
    }

    private boolean isBeingTaken(long sequence, long nowMicros) {
        return asked.values().stream()
                .anyMatch(last -> last.sequence() == sequence && nowMicros - last.atMicros() < timeoutMicros);
    }

    int size() {
        return kept.size();
    }

    /** The chunks of the newest state, by what they are. */
    void addChunksTo(Map<Digest, Page> verified) {
        if (!kept.isEmpty()) {
            Snapshot newest = kept.lastEntry().getValue();
            newest.state().pages().forEach(page -> verified.putIfAbsent(page.digest(), page));
            newest.index().forEach(page -> verified.putIfAbsent(page.digest(), page));
        }
    }

    /** Of all these states. */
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
        found.ifPresent(manifest ->
                give(peer, new TransferMessage.FoundManifest(sequence, manifest), manifest.bytes(), nowMicros));
    }

    void askedForChunk(int peer, TransferMessage.AskChunk question, long nowMicros) {
        long sequence = question.sequence();
        int index = question.index();
        Optional<ByteString> found = askedFor(peer, sequence, nowMicros).flatMap(state -> state.chunk(index));
        found.ifPresent(
                bytes -> give(peer, new TransferMessage.FoundChunk(sequence, index, bytes), bytes.size(), nowMicros));
    }

    /** Reading and verifying a file costs time, so the limit applies first. */
    void askedForFile(int peer, Digest root, Archive archive, long nowMicros) {
        if (rateLimit.take(peer, leastBytes, nowMicros)) {
            archive.file(root)
                    .ifPresent(file -> give(
                            peer,
                            new TransferMessage.FoundFile(root, file),
                            FILE_BYTE_WEIGHT * file.size(),
                            nowMicros));
        }
    }

    /** The requested state, if the peer is within its rate limit. If the state is not here: reply GONE. */
    private Optional<Snapshot> askedFor(int peer, long sequence, long nowMicros) {
        Optional<Snapshot> found = Optional.ofNullable(kept.get(sequence));
        if (found.isPresent()) {
            asked.put(peer, new Asked(sequence, nowMicros));
        } else {
            give(peer, new TransferMessage.Gone(sequence), 0, nowMicros);
        }
        return found.filter(state -> rateLimit.take(peer, 0, nowMicros));
    }

    private void give(int to, TransferMessage answer, long bytes, long nowMicros) {
        if (rateLimit.take(to, Math.max(bytes, leastBytes), nowMicros)) {
            send(to, answer);
        }
    }

    private void send(int to, TransferMessage answer) {
        effects.accept(new TransferEffect.Send(to, answer));
    }
}
