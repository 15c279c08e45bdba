package org.kingcobra.bft.internal.remote;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BiConsumer;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.order.Event;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.replica.Founding;
import org.kingcobra.bft.internal.replica.FoundingProof;
import org.kingcobra.bft.internal.runtime.ReplicaHandle.Self;
import org.kingcobra.bft.internal.runtime.RunningReplica;
import org.kingcobra.bft.internal.wire.LinkHistory;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.FormatVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the history of a replica on the network, and compares it with those of its peers (docs/explanation/network.md). A replica
 * without one joins that of its peers. If they have none either, they found one together. All methods are for any thread.
 */
final class HistoryWatch implements Founding.Io {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryWatch.class);

    /**
     * A peer's last announcement.
     *
     * @param history empty while it has none
     * @param proof only a valid one, of that history
     */
    private record Announcement(Optional<Digest> history, Optional<FoundingProof> proof) {}

    private final Self member;
    private final BootWitness boots;
    private final OrderSettings timers;
    private final BiConsumer<Integer, ByteString> foundingLinks;

    /** The last announcement of each linked peer. */
    private final Map<Integer, Announcement> announced = new TreeMap<>();

    /** The peers whose last announcement named another history. It is read on the event loop, and outlasts their links. */
    private final Set<Integer> foreign = new ConcurrentSkipListSet<>();

    private final Map<Integer, ByteString> tokens = new TreeMap<>();
    private Optional<Founding> founding = Optional.empty();

    /** The links take a replica id and a message of the founding. */
    HistoryWatch(Self member, BootWitness boots, OrderSettings timers, BiConsumer<Integer, ByteString> foundingLinks) {
        this.member = member;
        this.boots = boots;
        this.timers = timers;
        this.foundingLinks = foundingLinks;
        tokens.put(member.replicaId(), boots.token());
    }

    /** This replica's announcement. */
    LinkHistory.Builder announcement() {
        LinkHistory.Builder own = LinkHistory.newBuilder();
        boots.history().ifPresent(history -> own.setHistory(history.bytes()));
        boots.founding().ifPresent(proof -> own.setFounding(proof.encode()));
        return own;
    }

    synchronized void onAnnouncement(int peer, LinkHistory announcement) {
        Optional<Digest> history = Optional.of(announcement.getHistory())
                .filter(bytes -> bytes.size() == Digest.BYTES)
                .map(Digest::new);
        Optional<FoundingProof> proof = FoundingProof.decode(announcement.getFounding())
                .filter(shown -> history.equals(Optional.of(shown.history())))
                .filter(shown -> boots.founding().equals(Optional.of(shown))
                        || shown.isValid(member.genesis(), Ed25519.fastest()));
        announced.put(peer, new Announcement(history, proof));
        compare(peer, history);
    }

    private void compare(int peer, Optional<Digest> history) {
        if (history.isEmpty() || boots.history().isEmpty() || history.equals(boots.history())) {
            foreign.remove(peer);
        } else if (foreign.add(peer)) {
            LOG.warn(
                    "replica {} is in history {}, but replica {} announces history {}: they exchange no messages. Run 'kingcobra status'",
                    member.replicaId(),
                    boots.history().get().abbreviated(),
                    peer,
                    history.get().abbreviated());
        }
    }

    synchronized void onUnlinked(int peer) {
        announced.remove(peer);
    }

    /** A peer sends its boot token on each new link. */
    synchronized void onToken(int peer, ByteString token) {
        tokens.put(peer, token);
        founding.filter(running -> peer < member.genesis().size().n()).ifPresent(running -> {
            running.token(peer, token, RunningReplica.nowMicros());
            running.handle(new Event.Linked(peer), RunningReplica.nowMicros());
        });
    }

    synchronized void onFoundingMessage(int peer, ByteString bytes) {
        founding.filter(running -> peer < member.genesis().size().n())
                .ifPresent(running -> MessageCodec.decode(bytes)
                        .ifPresent(message ->
                                running.handle(new Event.Received(peer, message), RunningReplica.nowMicros())));
    }

    synchronized boolean hasHeard(int peer) {
        return announced.containsKey(peer);
    }

    Set<Integer> foreignPeers() {
        return foreign;
    }

    /**
     * Takes the next step towards a history, and adopts its proof if a peer sends one.
     *
     * @param hasWaited whether every peer has had its chance to announce one
     */
    synchronized void advance(Configuration group, boolean hasWaited) throws IOException {
        if (boots.history().isPresent()) {
            Optional<Announcement> proven = announced.values().stream()
                    .filter(peer -> peer.proof.isPresent() && peer.history.equals(boots.history()))
                    .findFirst();
            if (proven.isPresent() && boots.founding().isEmpty()) {
                boots.enter(boots.history().get(), proven.get().proof);
            }
            return;
        }
        Optional<Announcement> chosen = announced.values().stream()
                .filter(peer -> peer.history.isPresent()
                        && (peer.proof.isPresent()
                                || announcers(peer, group).size() > group.size().f()))
                .max(Comparator.<Announcement>comparingInt(
                                peer -> announcers(peer, group).size())
                        .thenComparing(peer -> peer.proof.isPresent()));
        if (chosen.isEmpty() && boots.isFirstBoot()) {
            chosen = found().map(proof -> new Announcement(Optional.of(proof.history()), Optional.of(proof)));
        }
        if (chosen.isPresent()
                && (hasWaited
                        || founding.isPresent()
                        || announcers(chosen.get(), group).size() > group.size().f())) {
            founding = Optional.empty();
            boots.enter(chosen.get().history.orElseThrow(), chosen.get().proof);
            announced.forEach((peer, last) -> compare(peer, last.history));
        }
    }

    private Set<Integer> announcers(Announcement of, Configuration group) {
        return Maps.filterEntries(
                        announced,
                        peer -> group.votes(peer.getKey())
                                && peer.getValue().history.equals(of.history))
                .keySet();
    }

    private Optional<FoundingProof> found() {
        if (founding.isEmpty()) {
            Founding begun = new Founding(
                    member.genesis(), member.identity(), timers, boots.foundingLog(), Ed25519.fastest(), this);
            founding = Optional.of(begun);
            tokens.forEach((replica, token) -> begun.token(replica, token, RunningReplica.nowMicros()));
        }
        founding.get().handle(new Event.Tick(), RunningReplica.nowMicros());
        return founding.get().proof();
    }

    /** Whether this history has no quorum because too many voters are in other ones. */
    synchronized boolean isOutnumbered(Configuration group) {
        return Sets.intersection(foreign, announced.keySet()).stream()
                        .filter(group::votes)
                        .count()
                > group.size().n() - group.size().quorum();
    }

    /**
     * The reason why this replica must stop, if any: more voters than its history can spare are in another one, which a
     * quorum has founded. Neither is enough alone. A faulty peer may keep the proof of a history that the operator has
     * long given up.
     */
    synchronized Optional<String> reasonToStop(Configuration group) {
        return announced.entrySet().stream()
                .filter(peer ->
                        foreign.contains(peer.getKey()) && peer.getValue().proof.isPresent())
                .map(Map.Entry::getValue)
                .filter(other -> announcers(other, group).size()
                        > group.size().n() - group.size().quorum())
                .findFirst()
                .map(other -> "its folder holds history " + boots.history().orElseThrow() + ", but the replicas "
                        + announcers(other, group)
                        + " run history " + other.history.orElseThrow()
                        + ", which a quorum has founded on empty folders. Its files are kept."
                        + " If its own history is the true one: stop the others, then give them their own folders back, or run 'kingcobra recover' on this folder."
                        + " If theirs is: move this folder away");
    }

    @Override
    public void send(int to, Message message) {
        foundingLinks.accept(to, MessageCodec.encode(message, FormatVersion.V1));
    }

    @Override
    public void log(LogRecord entry) {
        try {
            boots.log(entry);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
