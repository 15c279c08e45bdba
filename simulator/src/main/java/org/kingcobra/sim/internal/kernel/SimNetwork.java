package org.kingcobra.sim.internal.kernel;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.random.RandomStream;

/**
 * The links between nodes. A message is delayed, and may be lost, duplicated, corrupted, cut off by a partition or held
 * in a clogged link. Its fate is decided by the network's own random stream.
 */
public final class SimNetwork<M> {
    /** A node that receives messages. */
    @FunctionalInterface
    public interface Receiver<M> {
        void receive(int from, M message);
    }

    /** Corrupts a message. The result is empty if no readable message is left. */
    @FunctionalInterface
    public interface Corruption<M> {
        Optional<? extends M> corrupt(M message, RandomStream random);
    }

    /** Decides whether the messages of one node reach another. */
    @FunctionalInterface
    public interface Reachability {
        boolean reaches(int from, int to);
    }

    /** An interceptor between a node and its links, for both directions. */
    public interface Tap<M> {
        /** Gets a message for the node. {@link #handTo} passes it on. */
        void receive(int from, M message);

        /** Gets a message from the node. {@link #transmit} passes it on. */
        void send(int to, M message);
    }

    /** Sees every transmitted message, and also its corrupted form. */
    @FunctionalInterface
    public interface Wire<M> {
        void passes(int from, int to, M message);
    }

    /**
     * The way of one message.
     *
     * @param departureMicros the time until it leaves its sender
     * @param delayMicros the delay that the link policy has chosen for it
     */
    public record Trip(int from, int to, long departureMicros, long delayMicros) {}

    /** Decides when a message arrives. */
    @FunctionalInterface
    public interface Carrier<M> {
        void carry(Trip trip, M message, Runnable arrival);
    }

    /** The tap that passes everything on. */
    private final class Untapped implements Tap<M> {
        private final int node;

        Untapped(int node) {
            this.node = node;
        }

        @Override
        public void receive(int from, M message) {
            handTo(from, node, message);
        }

        @Override
        public void send(int to, M message) {
            transmit(node, to, message);
        }
    }

    private record Link(int from, int to) {}

    /** A message, with the key under which its sender has sent it. */
    private record Frame<M>(Object key, M message) {}

    private final RandomStream random;
    private final List<Receiver<M>> receivers = new ArrayList<>();
    private final List<Tap<M>> taps = new ArrayList<>();
    private final Corruption<M> corruption;
    private final Map<Link, ArrayDeque<Frame<M>>> clogged = new HashMap<>(); // never iterated
    private final Set<Link> damaged = new HashSet<>(); // never iterated
    private Wire<M> wire = (from, to, message) -> {};
    private IntToLongFunction departureMicros = from -> 0;
    private IntFunction<Object> keys = node -> node;
    private LinkPolicy policy = LinkPolicy.RELIABLE;
    private Reachability reachability = (from, to) -> true;
    private Carrier<M> carrier;
    private long lost;
    private long duplicated;
    private long corrupted;

    public SimNetwork(EventQueue queue, RandomStream random, Corruption<M> corruption) {
        this.carrier = (trip, message, arrival) -> queue.after(trip.departureMicros() + trip.delayMicros(), arrival);
        this.random = random;
        this.corruption = corruption;
    }

    /** Adds a node; the first is number 0. */
    public void attach(Receiver<M> receiver) {
        taps.add(new Untapped(receivers.size()));
        receivers.add(receiver);
    }

    public void watch(Wire<M> newWire) {
        wire = newWire;
    }

    /** Puts an interceptor between the node and its links. */
    public void tap(int node, Tap<M> tap) {
        taps.set(node, tap);
    }

    /** Removes the node's interceptor. */
    public void untap(int node) {
        taps.set(node, new Untapped(node));
    }

    /** Sets, by sender, the delay before a message leaves, because the sender is still computing it. */
    public void setDepartures(IntToLongFunction micros) {
        departureMicros = micros;
    }

    /** Sets the present key of each node. As over TLS, a message is lost if its sender's key changes before it arrives. */
    public void setKeys(IntFunction<Object> keyOfNode) {
        keys = keyOfNode;
    }

    /** Whether no partition lies between two nodes, in this direction. */
    public boolean reaches(int from, int to) {
        return reachability.reaches(from, to);
    }

    public void setCarrier(Carrier<M> newCarrier) {
        carrier = newCarrier;
    }

    public void setPolicy(LinkPolicy newPolicy) {
        policy = newPolicy;
    }

    public void setReachability(Reachability newReachability) {
        reachability = newReachability;
    }

    /** Holds back the messages from one node to another. */
    public void clog(int from, int to) {
        clogged.putIfAbsent(new Link(from, to), new ArrayDeque<>());
    }

    /** Delivers the messages that were held back, and opens the link. */
    public void unclog(int from, int to) {
        Optional.ofNullable(clogged.remove(new Link(from, to)))
                .ifPresent(waiting -> waiting.forEach(frame -> deliver(from, to, frame)));
    }

    public long lost() {
        return lost;
    }

    public long duplicated() {
        return duplicated;
    }

    public long corrupted() {
        return corrupted;
    }

    /** Whether the link has ever corrupted a message in this direction. */
    public boolean hasDamaged(int from, int to) {
        return damaged.contains(new Link(from, to));
    }

    public void send(int from, int to, M message) {
        taps.get(from).send(to, message);
    }

    /** Sends, past the tap of the sender. */
    public void transmit(int from, int to, M message) {
        wire.passes(from, to, message);
        if (!reachability.reaches(from, to) || happensWithProbability(policy.lossPpm())) {
            lost++;
            return;
        }
        Frame<M> frame = new Frame<>(keys.apply(from), message);
        Optional<ArrayDeque<Frame<M>>> waiting = waitingIn(from, to);
        if (waiting.isPresent()) {
            waiting.get().add(frame);
            return;
        }
        deliver(from, to, frame);
        if (happensWithProbability(policy.duplicationPpm())) {
            duplicated++;
            deliver(from, to, frame);
        }
    }

    private Optional<ArrayDeque<Frame<M>>> waitingIn(int from, int to) {
        return clogged.isEmpty() ? Optional.empty() : Optional.ofNullable(clogged.get(new Link(from, to)));
    }

    private void deliver(int from, int to, Frame<M> frame) {
        long delayMicros = policy.delayLeastMicros() + random.exponential(policy.delayMeanMicros());
        Trip trip = new Trip(from, to, departureMicros.applyAsLong(from), delayMicros);
        if (happensWithProbability(policy.corruptionPpm())) {
            corrupted++;
            damaged.add(new Link(from, to));
            corruption.corrupt(frame.message(), random).ifPresent(changed -> {
                wire.passes(from, to, changed);
                arrive(trip, new Frame<>(frame.key(), changed));
            });
        } else {
            arrive(trip, frame);
        }
    }

    private void arrive(Trip trip, Frame<M> frame) {
        carrier.carry(trip, frame.message(), () -> {
            if (frame.key().equals(keys.apply(trip.from()))) {
                taps.get(trip.to()).receive(trip.from(), frame.message());
            }
        });
    }

    /** Brings a message to a node, past links and its tap. */
    public void handTo(int from, int to, M message) {
        receivers.get(to).receive(from, message);
    }

    private boolean happensWithProbability(int ppm) {
        return ppm > 0 && random.below(LinkPolicy.MILLION) < ppm;
    }
}
