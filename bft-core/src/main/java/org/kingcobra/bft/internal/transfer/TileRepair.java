package org.kingcobra.bft.internal.transfer;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.StoredTiles;
import org.kingcobra.bft.state.StoredTiles.FileId;

/**
 * Detects tile files that are missing from a replica's disk, and fetches them from its peers.
 *
 * <p>Tiles are the immutable older parts of a Merkle log, and a snapshot contains only their root hashes. Each fetched
 * file is verified against such a root, so the peer that supplies it need not be trusted. See rule 14 in
 * {@code docs/explanation/protocol.md}.
 */
final class TileRepair {
    /**
     * A check verifies the newest files up to this size. For older files it reads only the length, and scrubbing does
     * the rest.
     */
    private static final long VERIFIED_BYTES = 16 << 20;

    /** The approximate size that one step reads. */
    private static final long STEP_BYTES = 1 << 20;

    /** The cost of opening a file, as bytes read. */
    private static final long OPEN_BYTES = 16 << 10;

    private static final int MISSING_MAX = 64;
    private static final int DOUBLINGS_MAX = 3;
    private static final long WARNING_MICROS = 10_000_000;

    /** A peer has one request at a time. */
    private static final class Peer {
        private Digest asked = Digest.ZERO;
        private int unanswered;
        private long askMicros;
    }

    private final StoredTiles tiles;
    private final long answerMicros;
    private final Consumer<TransferEffect> effects;
    private final TreeMap<Integer, Peer> peers = new TreeMap<>();
    private final ArrayDeque<FileId> unchecked = new ArrayDeque<>();
    private final ArrayDeque<FileId> unscrubbed = new ArrayDeque<>();
    private final TreeMap<Digest, FileId> missing = new TreeMap<>();
    private final TreeSet<Integer> suspects = new TreeSet<>();
    private long checkedBytes;
    private long warnMicros;
    private long scrubMicros;

    TileRepair(StoredTiles tiles, IntStream others, long answerMicros, Consumer<TransferEffect> effects) {
        this.tiles = tiles;
        this.answerMicros = answerMicros;
        this.effects = effects;
        others.forEach(replicaId -> peers.put(replicaId, new Peer()));
        unchecked.addAll(tiles.topFiles());
    }

    void follow(Set<Integer> others) {
        peers.keySet().retainAll(others);
        others.forEach(replicaId -> peers.putIfAbsent(replicaId, new Peer()));
    }

    StoredTiles tiles() {
        return tiles;
    }

    boolean isComplete() {
        return unchecked.isEmpty() && missing.isEmpty() && !tiles.hasLost();
    }

    private boolean canCheck() {
        return !unchecked.isEmpty() && missing.size() < MISSING_MAX;
    }

    long nextWakeMicros(long nowMicros) {
        if (canCheck() || tiles.hasLost()) {
            return nowMicros;
        }
        return missing.isEmpty()
                ? Long.MAX_VALUE
                : peers.values().stream().mapToLong(peer -> peer.askMicros).reduce(warnMicros, Math::min);
    }

    void advance(long nowMicros) {
        if (reportLost()) { // Only a walk from the top shows whether the state needs that file.
            unchecked.clear();
            unchecked.addAll(tiles.topFiles());
        }
        long end = checkedBytes + STEP_BYTES;
        while (canCheck() && checkedBytes < end) {
            check(unchecked.removeLast());
        }
        if (!missing.isEmpty()) {
            fetch(nowMicros);
        }
    }

    private boolean reportLost() {
        List<Digest> lost = tiles.takeLost();
        for (Digest root : lost) {
            effects.accept(new TransferEffect.Warn(
                    "found tile file " + root + " damaged or missing, and fetches it again: check its disk",
                    /* isDamage= */ true));
        }
        return !lost.isEmpty();
    }

    private void check(FileId id) {
        checkedBytes += OPEN_BYTES;
        if (id.tier() > 0 || checkedBytes < VERIFIED_BYTES || !tiles.has(id.root())) {
            verify(id, unchecked);
        }
    }

    private void verify(FileId id, ArrayDeque<FileId> rest) {
        Optional<ByteString> file = tiles.file(id.root());
        checkedBytes += file.map(ByteString::size).orElse(0);
        Optional<List<FileId>> children =
                file.flatMap(bytes -> id.tier() == 0 ? Optional.of(List.of()) : tiles.children(id, bytes));
        children.ifPresentOrElse(rest::addAll, () -> missing.put(id.root(), id));
        reportLost();
    }

    /** On a stable or deferred checkpoint, at most once a timeout: verify the next file, so that damage is found before a command needs it. */
    void scrub(long nowMicros) {
        if (nowMicros < scrubMicros) {
            return;
        }
        scrubMicros = nowMicros + answerMicros;
        advance(nowMicros);
        if (unscrubbed.isEmpty()) {
            unscrubbed.addAll(tiles.topFiles());
        }
        if (isComplete() && !unscrubbed.isEmpty()) {
            verify(unscrubbed.removeLast(), unscrubbed);
        }
    }

    /** On a peer that has answered or is late, if the disk is not full: ask it for the next missing file. */
    private void fetch(long nowMicros) {
        if (nowMicros >= warnMicros) {
            warnMicros = nowMicros + WARNING_MICROS;
            effects.accept(new TransferEffect.Warn(
                    "lacks at least " + missing.size() + " tile files, such as " + missing.firstKey()
                            + ", and executes nothing until its peers have sent them; if none has them, run 'kingcobra recover' on a backup",
                    /* isDamage= */ false));
        }
        peers.forEach((replicaId, peer) -> {
            if (nowMicros >= peer.askMicros) {
                peer.asked = next(peer);
                peer.askMicros = nowMicros + (answerMicros << peer.unanswered);
                peer.unanswered = Math.min(peer.unanswered + 1, DOUBLINGS_MAX);
                if (tiles.store().flush()) {
                    effects.accept(new TransferEffect.Send(replicaId, new TransferMessage.AskFile(peer.asked)));
                }
            }
        });
    }

    /** A prompt peer gets a file that no other was asked for. A late one gets each in turn, since it may lack some too. */
    private Digest next(Peer peer) {
        return missing.keySet().stream()
                .filter(root ->
                        peer.unanswered == 0 && peers.values().stream().noneMatch(other -> other.asked.equals(root)))
                .findFirst()
                .or(() -> Optional.ofNullable(missing.higherKey(peer.asked)))
                .orElseGet(missing::firstKey);
    }

    /** On a missing file, if it matches its root: store it. Otherwise suspect the sender. */
    void received(int from, TransferMessage.FoundFile found) {
        Peer peer = peers.get(from);
        FileId id = missing.get(found.root());
        if (id != null) {
            Optional<List<FileId>> children = tiles.children(id, found.bytes());
            if (children.isEmpty()) {
                if (suspects.add(from)) {
                    effects.accept(new TransferEffect.Suspect(from, "sent a corrupt tile file " + id.root()));
                }
                return;
            }
            tiles.store().put(id.root(), found.bytes());
            missing.remove(id.root());
            unchecked.addAll(children.get());
        }
        if (peer != null && peer.asked.equals(found.root())) {
            peer.unanswered = 0;
            peer.askMicros = 0;
        }
    }
}
