package org.kingcobra.bft.internal.node.replica;

import com.google.common.collect.ImmutableSortedSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Digest;

/**
 * Records which history each peer claims to belong to, and counts these claims for {@link Startup}. A <i>history</i> is
 * everything that a group has ordered since it was bootstrapped. Only the claims of voting replicas are counted.
 */
final class HistoryAnnouncements {
    /** @param proof only a valid one, of that history */
    record Announcement(Digest historyId, Optional<BootstrapProof> proof) {}

    /** Learns that a peer has begun to announce another history. */
    @FunctionalInterface
    interface Listener {
        void onForeign(int peer, Digest own, Digest other);
    }

    private final Listener listener;

    /** The last announcement of each linked peer; empty if the peer has no history. */
    private final Map<Integer, Optional<Announcement>> announced = new TreeMap<>();

    /** The peers whose last announcement named another history. This outlasts their links. */
    private final Set<Integer> foreign = new TreeSet<>();

    private Optional<Digest> own = Optional.empty();

    HistoryAnnouncements(Listener listener) {
        this.listener = listener;
    }

    void put(int peer, Optional<Announcement> announcement) {
        announced.put(peer, announcement);
        compare(peer, announcement);
    }

    void forget(int peer) {
        announced.remove(peer);
    }

    /** This replica has a history from now on. */
    void enter(Digest historyId) {
        own = Optional.of(historyId);
        announced.forEach(this::compare);
    }

    private void compare(int peer, Optional<Announcement> announcement) {
        Optional<Digest> other = announcement.map(Announcement::historyId);
        if (other.isEmpty() || own.isEmpty() || other.equals(own)) {
            foreign.remove(peer);
        } else if (foreign.add(peer)) {
            listener.onForeign(peer, own.get(), other.get());
        }
    }

    boolean hasHeard(int peer) {
        return announced.containsKey(peer);
    }

    Set<Integer> foreignPeers() {
        return ImmutableSortedSet.copyOf(foreign);
    }

    private Stream<Announcement> all() {
        return announced.values().stream().flatMap(Optional::stream);
    }

    boolean holds(BootstrapProof proof) {
        return all().anyMatch(announcement -> announcement.proof.equals(Optional.of(proof)));
    }

    Optional<BootstrapProof> proofOf(Digest historyId) {
        return all().filter(announcement -> announcement.historyId.equals(historyId))
                .flatMap(announcement -> announcement.proof.stream())
                .findFirst();
    }

    /** The history to join: of those with a proof or with f+1 announcers, the one with the most announcers. */
    Optional<Announcement> choose(Configuration group) {
        return all().filter(candidate -> candidate.proof.isPresent() || hasCorrectAnnouncer(candidate, group))
                .max(Comparator.<Announcement>comparingInt(
                                candidate -> announcers(candidate, group).size())
                        .thenComparing(candidate -> candidate.proof.isPresent()));
    }

    boolean hasCorrectAnnouncer(Announcement of, Configuration group) {
        return announcers(of, group).size() > group.size().f();
    }

    private List<Integer> announcers(Announcement of, Configuration group) {
        return announced.entrySet().stream()
                .filter(peer -> group.votes(peer.getKey())
                        && peer.getValue().map(Announcement::historyId).equals(Optional.of(of.historyId)))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The number of voters that a quorum can do without. */
    private static int spare(Configuration group) {
        return group.size().n() - group.size().quorum();
    }

    boolean isOutnumbered(Configuration group) {
        return foreign.stream().filter(this::hasHeard).filter(group::votes).count() > spare(group);
    }

    /**
     * The reason why this replica must stop, if any: more voters than its history can spare are in another one, which a
     * quorum has bootstrapped. Neither is enough alone. A faulty peer may keep the proof of a history that the operator
     * has long given up.
     */
    Optional<String> reasonToStop(Digest historyId, Configuration group) {
        return all().filter(other -> !other.historyId.equals(historyId) && other.proof.isPresent())
                .filter(other -> announcers(other, group).size() > spare(group))
                .findFirst()
                .map(other -> "its folder holds history " + historyId + ", but the replicas " + announcers(other, group)
                        + " run history " + other.historyId
                        + ", which a quorum has started on empty folders. Its files are kept. If its own history is"
                        + " the correct one: stop the others, then restore their original folders, or run"
                        + " 'kingcobra recover' on this folder. If their history is correct: move this folder away");
    }
}
